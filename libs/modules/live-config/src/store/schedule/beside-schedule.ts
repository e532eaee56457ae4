/**
 * An ordinary change never waits for a scheduled one, because it may be the fix of an incident. Its author learns what it displaces.
 *
 * The scheduler finds out from the history that a key has got another value. A change that states a temporary value again, as the commit
 * that makes it permanent does, leaves no trace there, so it ends the revert itself, or its approval does.
 */
import type { Draft } from '../../plan/draft.js';
import { type DroppedRevert, utcText } from '../../records/scheduled-change.js';
import type { ReleaseRequest, ReleaseResult } from '../../records/types.js';
import { LiveConfigError } from '../../values/errors.js';
import type { DocumentKeyName } from '../../values/names.js';
import { identitiesOf } from '../policy/identity.js';
import type { Displaced, Intent, PlannedRelease, Publisher } from '../publishing/publisher.js';
import type { StoreParts } from '../store-parts.js';
import { dropRevert } from './drop-revert.js';
import { readChangedSettings } from './flag-settings.js';
import { checkMayCancel } from './schedule.js';
import { changedKeysOf, holderOf, isAmong, nameOf, readChangeOf, statedBy } from './timed-keys.js';
import type { TimedProposal } from './timed-proposals.js';

type Request = Pick<ReleaseRequest, 'edits'>;

/** What a change does to the keys and the settings of flags. */
interface Effect {
  readonly changed: readonly DocumentKeyName[];
  /** The change gives these keys the values that they have already. */
  readonly repeated: readonly DocumentKeyName[];
}

export async function planBesideSchedule(
  request: Request,
  intent: Intent,
  publisher: Publisher,
  parts: StoreParts,
): Promise<PlannedRelease> {
  const [planned, waiting] = await Promise.all([publisher.plan(intent), readWaiting(intent, parts)]);
  if (waiting.length === 0) return planned;
  const effect = await readPlannedEffect(request, planned, intent, parts);
  const isProposal = planned.policy.requireApproval === true && planned.record.changes.length > 0;
  const warnings = await warnAbout(waiting, effect, async (revert) =>
    checkMayCancel(revert, isProposal ? [] : await identitiesOf(parts.client, intent), parts, intent.signal),
  );
  return { ...planned, warnings: [...planned.warnings, ...warnings] };
}

export async function publishBesideSchedule(
  request: Request,
  intent: Intent,
  publisher: Publisher,
  parts: StoreParts,
): Promise<ReleaseResult> {
  let draft: Draft | undefined;
  const build: Intent['build'] = async (base) => (draft = await intent.build(base));
  const displaces: Intent['displaces'] = (planned) => findDisplaced(request, planned, intent, parts);
  const [result, waiting] = await Promise.all([
    publisher.make({ ...intent, build, displaces }),
    readWaiting(intent, parts),
  ]);
  if (waiting.length === 0) return result;
  // The release has been made, so a read that fails must not fail the call.
  const effect = effectOf(request, draft, await readChangedKeys(result, intent, parts).catch(() => []));
  const own = await warnAbout(waiting, effect, (revert) => endRevert(revert, effect, intent, parts));
  const warnings = [...(result.warnings ?? []), ...own];
  return warnings.length === 0 ? result : { ...result, warnings };
}

async function readPlannedEffect(
  request: Request,
  planned: PlannedRelease,
  { scope, signal }: Intent,
  parts: StoreParts,
): Promise<Effect> {
  const context = { ...parts, scope, signal };
  const settings = await readChangedSettings(planned.base, planned.draft, context);
  return effectOf(request, planned.draft, [...(await changedKeysOf(planned, context)), ...settings]);
}

function effectOf({ edits }: Request, draft: Draft | undefined, changed: readonly DocumentKeyName[]): Effect {
  const stated = [...statedBy(edits), ...(draft?.findings?.confirmed ?? [])];
  return { changed, repeated: stated.filter((key) => !isAmong(key, changed)) };
}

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

/** Returns the keys of a revert whose temporary values are asked for again. If that is one setting of a flag, it stands for all. */
function findRepeatedKeys({ timing: { keys, reverts } }: TimedProposal, { repeated }: Effect): DocumentKeyName[] {
  if (reverts === undefined) return [];
  const holders = keys.filter((key) => isAmong(key, repeated) || isAmong(holderOf(key), repeated)).map(holderOf);
  return keys.filter((key) => isAmong(holderOf(key), holders));
}

function describeDrop(revert: TimedProposal, effect: Effect, author: string): DroppedRevert {
  const repeated = findRepeatedKeys(revert, effect);
  const isComplete = revert.timing.keys.every((key) => repeated.includes(key) || isAmong(key, effect.changed));
  const reason = `${author} has set ${nameOf(repeated[0]!)} without an end`;
  return { id: revert.approval.id, status: isComplete ? 'replaced' : 'failed', reason };
}

/** @throws ForbiddenError | ConflictError */
async function endRevert(revert: TimedProposal, effect: Effect, intent: Intent, parts: StoreParts): Promise<void> {
  const { client, clock, timed } = parts;
  const { author = parts.author, scope, signal } = intent;
  await checkMayCancel(revert, await identitiesOf(client, intent), parts, signal);
  await dropRevert(describeDrop(revert, effect, author), { scope, timed, atMs: clock.wallClockMs(), signal });
}

/** The approver reads the warnings and is a second identity, so even the author of a temporary change may propose to keep it. */
async function findDisplaced(
  request: Request,
  planned: PlannedRelease,
  intent: Intent,
  parts: StoreParts,
): Promise<Displaced> {
  const waiting = await readWaiting(intent, parts);
  if (waiting.length === 0) return { warnings: [], reverts: [] };
  const effect = await readPlannedEffect(request, planned, intent, parts);
  const reverts: DroppedRevert[] = [];
  const warnings = await warnAbout(waiting, effect, async (revert) => {
    await checkMayCancel(revert, [], parts, intent.signal);
    reverts.push(describeDrop(revert, effect, planned.record.author));
  });
  return { warnings, reverts };
}

/** `keep` is called for each revert whose values are asked for again, and throws if they cannot stay. */
async function warnAbout(
  waiting: readonly TimedProposal[],
  effect: Effect,
  keep: (revert: TimedProposal) => Promise<void>,
): Promise<string[]> {
  const warnings: string[] = [];
  for (const each of waiting) {
    const { author, id } = each.approval;
    const { atMs, keys, reverts } = each.timing;
    const time = atMs === undefined ? 'its approval' : utcText(atMs);
    const dropped = `release ${reverts?.at(-1)} is no longer reverted at ${time}`;
    if (findRepeatedKeys(each, effect).length > 0)
      warnings.push(
        await keep(each).then(
          () => `${dropped}, because this sets its key without an end`,
          (error: unknown) => {
            const cause = error instanceof LiveConfigError ? ` (${error.message})` : '';
            return `the present value ends at ${time}; to keep it, cancel the scheduled revert ${id}${cause}`;
          },
        ),
      );
    else if (keys.some((key) => isAmong(key, effect.changed)))
      warnings.push(
        reverts === undefined
          ? `the change ${id} by ${author}, which waits for ${time}, has the same key and is no longer released; schedule it again`
          : `${dropped}, because this changes its key`,
      );
  }
  return warnings;
}
