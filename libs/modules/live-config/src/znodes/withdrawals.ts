import { CONTROLLER } from '../plan/supplies.js';
import type { CurrentRelease } from '../records/current-release.js';
import { type ReleaseRecord, revertedBy } from '../records/record.js';
import type { Scope } from '../values/names.js';
import type { ScopeReader } from './scope-reader.js';

export interface Withdrawal {
  readonly reason: string;
  /** True if the release was in force until a rollback, and false if its rollout never brought it into force. */
  readonly isUndone: boolean;
}

/** Why releases were taken back, by their numbers. */
export type Withdrawals = ReadonlyMap<number, Withdrawal>;

/** `records` are the newest releases, newest first. */
export function withdrawalsOf(records: readonly ReleaseRecord[], current: CurrentRelease): Withdrawals {
  const reasons = new Map<number, Withdrawal>();
  /** The rollbacks that took effect, newest first. */
  const rollbacks: ReleaseRecord[] = [];
  records.forEach((record, i) => {
    const { release, rollbackOf } = record;
    if (release === current.rollout?.candidate.release) return;
    const unfinished = whyUnfinished(record, records[i - 1], current);
    if (unfinished !== undefined) return void reasons.set(release, { reason: unfinished, isUndone: false });
    const undoing = rollbacks.findLast((later) => later.rollbackOf! < release);
    if (undoing !== undefined)
      reasons.set(release, { reason: `rolled back by release ${undoing.release}`, isUndone: true });
    if (rollbackOf !== undefined) rollbacks.push(record);
    // A revert by a person is an ordinary change, but the watch reverts only what it has proven to be bad.
    for (const each of undoing === undefined && record.author === CONTROLLER ? revertedBy(record) : [])
      reasons.set(each, { reason: `reverted by release ${release}`, isUndone: true });
  });
  return reasons;
}

/** A rollout counts as completed only with evidence: an emergency rollback trusts the answer. */
function whyUnfinished(
  { isGradual, isTest, parent, release }: ReleaseRecord,
  next: ReleaseRecord | undefined,
  { lastRollout, removal, stable }: CurrentRelease,
): string | undefined {
  if (isTest === true) return 'it was made only for a test';
  const ended = [lastRollout, next?.unfinishedBefore].find((each) => each?.release === release);
  if (ended !== undefined) {
    const { outcome, reason } = ended;
    return outcome === 'completed' ? undefined : `${outcome.replace('-', ' ')}: ${reason}`;
  }
  // A release is made from the one in force, so the next one shows whether a rollout was completed.
  const inForceAfter = next?.removedRelease ?? next?.parent ?? stable?.release ?? removal?.release ?? 0;
  if (isGradual !== true || inForceAfter === release) return undefined;
  return inForceAfter === parent ? 'its rollout was not completed' : 'the outcome of its rollout is unknown';
}

/** The withdrawals among `first` and all later releases. The newest release requires no read. */
export async function withdrawalsSince(
  reader: ScopeReader,
  { current, first, scope }: { readonly current: CurrentRelease; readonly first: number; readonly scope: Scope },
  signal: AbortSignal | undefined,
): Promise<Withdrawals> {
  const { lastRelease, rollout, stable } = current;
  if (first > lastRelease || (first === lastRelease && first === (rollout?.candidate ?? stable)?.release))
    return new Map();
  const numbers = (await reader.retainedReleases(scope, signal)).filter((each) => each >= first && each <= lastRelease);
  const records = await Promise.all(numbers.map((release) => reader.intactRecord(scope, release, signal)));
  return withdrawalsOf(
    records.filter((record) => record !== undefined),
    current,
  );
}

/** Yields the retained releases, newest first, each with the reason if it was withdrawn. One that is being rolled out is left out. */
export async function* releasesBackwards(
  reader: ScopeReader,
  scope: Scope,
  signal: AbortSignal | undefined,
): AsyncGenerator<{ readonly record: ReleaseRecord; readonly withdrawal: Withdrawal | undefined }> {
  const { current } = await reader.current(scope, signal);
  const newer: ReleaseRecord[] = [];
  for (const release of await reader.retainedReleases(scope, signal)) {
    const record = release > current.lastRelease ? undefined : await reader.intactRecord(scope, release, signal);
    if (record === undefined) continue;
    newer.push(record);
    if (release !== current.rollout?.candidate.release)
      yield { record, withdrawal: withdrawalsOf(newer, current).get(release) };
  }
}

/**
 * Returns the last release that was in force before the present documents, and has not been withdrawn. After a rollback, that is the release
 * that it has restored, so two people who roll back in one incident do not go back twice.
 */
export async function previousRelease(
  reader: ScopeReader,
  scope: Scope,
  signal: AbortSignal | undefined,
): Promise<number | undefined> {
  const { stable } = (await reader.current(scope, signal)).current;
  let present = stable?.release;
  // An online restore keeps the records of the releases that it has undone, and only the next release's parent shows that.
  let parent = Infinity;
  for await (const { record, withdrawal } of releasesBackwards(reader, scope, signal)) {
    if (withdrawal !== undefined || record.release > parent) continue;
    if (record.release !== present) return record.release;
    parent = record.parent || Infinity;
    if (record.changes.length === 0 && record.rollbackOf === undefined) present = record.parent;
  }
  return undefined;
}
