/** An ordinary change never waits for a scheduled one, because it may be the fix of an incident. Its author learns what it displaces. */
import { utcText } from '../../records/scheduled-change.js';
import type { ReleaseRequest, ReleaseResult } from '../../records/types.js';
import type { Intent, PlannedRelease, Publisher } from '../publishing/publisher.js';
import type { StoreParts } from '../store-parts.js';
import { readChangedSettings } from './flag-settings.js';
import { changedKeysOf, isAmong, readChangeOf, switchesOf, withRequestedKeys } from './timed-keys.js';
import type { TimedProposal } from './timed-proposals.js';
import type { DocumentKeyName } from '../../values/names.js';

type Request = Pick<ReleaseRequest, 'edits'>;

export async function planBesideSchedule(
  { edits }: Request,
  intent: Intent,
  publisher: Publisher,
  parts: StoreParts,
): Promise<PlannedRelease> {
  const { scope, signal } = intent;
  const [planned, waiting] = await Promise.all([publisher.plan(intent), readWaiting(intent, parts)]);
  if (waiting.length === 0) return planned;
  const context = { ...parts, scope, signal };
  const settings = await readChangedSettings(planned.base, planned.draft, context);
  const changed = [...(await changedKeysOf(planned, context)), ...settings];
  const warnings = warningsAbout(waiting, changed, requestedBy(edits));
  return { ...planned, warnings: [...planned.warnings, ...warnings] };
}

export async function publishBesideSchedule(
  { edits }: Request,
  intent: Intent,
  publisher: Publisher,
  parts: StoreParts,
): Promise<ReleaseResult> {
  const [result, waiting] = await Promise.all([publisher.make(intent), readWaiting(intent, parts)]);
  if (waiting.length === 0) return result;
  // The release has been made, so a read that fails must not fail the call.
  const changed = await readChangedKeys(result, intent, parts).catch(() => []);
  const warnings = [...(result.warnings ?? []), ...warningsAbout(waiting, changed, requestedBy(edits))];
  return warnings.length === 0 ? result : { ...result, warnings };
}

const requestedBy = (edits: Request['edits']): DocumentKeyName[] => [
  ...withRequestedKeys([], { edits }),
  ...switchesOf(edits),
];

/** A direct client may lack the right to read the schedule, which must not stop its release. */
const readWaiting = ({ scope, signal }: Intent, { timed }: StoreParts): Promise<TimedProposal[]> =>
  timed.waitingIn(scope, signal).catch(() => []);

async function readChangedKeys(
  { isUnchanged, release }: ReleaseResult,
  { scope, signal }: Intent,
  parts: StoreParts,
): Promise<DocumentKeyName[]> {
  if (isUnchanged === true) return [];
  const record = await parts.reader.recordOf(scope, release.release, signal);
  return readChangeOf(record, { ...parts, scope, signal });
}

function warningsAbout(
  waiting: readonly TimedProposal[],
  changed: readonly DocumentKeyName[],
  requested: readonly DocumentKeyName[],
): string[] {
  return waiting.flatMap(({ approval: { author, id }, timing: { atMs, keys, reverts } }) => {
    const time = atMs === undefined ? 'its approval' : utcText(atMs);
    const isChanged = keys.some((key) => isAmong(key, changed));
    if (isChanged && reverts === undefined)
      return `the change ${id} by ${author}, which waits for ${time}, has the same key and is no longer released; schedule it again`;
    if (isChanged) return `release ${reverts!.at(-1)} is no longer reverted at ${time}, because this changes its key`;
    const isRepeated = reverts !== undefined && keys.some((key) => isAmong(key, requested));
    return isRepeated ? `the present value ends at ${time}; to keep it, cancel the scheduled revert ${id}` : [];
  });
}
