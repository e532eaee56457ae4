/** Says which past changes are still in effect. A rollback or a revert can itself be undone, and then what it had undone counts again. */
import { type ReleaseRecord, revertedBy } from '../records/record.js';
import type { RolloutOutcome } from '../records/rollout-state.js';

export interface PastRelease {
  readonly record: ReleaseRecord;
  /** The release that has undone it, or its own number if its rollout was not completed. It is absent while the change is in effect. */
  readonly undoneBy?: number | undefined;
  /** The release since which it has been undone without a break. It is later than `undoneBy` if that was itself undone for a while. */
  readonly undoneSince?: number | undefined;
  /** Whether an emergency has aborted its rollout, which says nothing against the change. */
  readonly isDisplaced: boolean;
  /** The oldest release to which a rollback or a revert from this one on refers, or `Infinity`. */
  readonly oldestUndone: number;
}

const takesBack = (record: ReleaseRecord, earlier: number): boolean =>
  revertedBy(record).includes(earlier) || ((record.rollbackOf ?? Infinity) < earlier && earlier < record.release);

/** `records` are newest first. */
export async function* traceLineage(
  records: AsyncIterable<ReleaseRecord>,
  lastRollout: RolloutOutcome | undefined,
): AsyncGenerator<PastRelease> {
  const reverts = new Map<number, number>();
  /** The rollbacks and reverts that are undone themselves, so that what they had undone is back in effect. */
  const lifted: PastRelease[] = [];
  let rollback: ReleaseRecord | undefined;
  let next: ReleaseRecord | undefined;
  let oldestUndone = Infinity;
  for await (const record of records) {
    const { release, revertOf, rollbackOf } = record;
    const ending = [lastRollout, next?.unfinishedBefore].find((each) => each?.release === release)?.outcome;
    // A rollback to a release whose rollout had failed puts it in force after all.
    const wasNeverInForce = record.isTest === true || (ending ?? 'completed') !== 'completed';
    const isUnfinished = wasNeverInForce && release !== rollback?.rollbackOf;
    const isDisplaced =
      isUnfinished && ending === 'aborted' && next?.emergency === true && next.rollbackOf === undefined;
    const rolledBackBy = rollback !== undefined && release > rollback.rollbackOf! ? rollback.release : undefined;
    const undoneBy = isUnfinished ? release : (rolledBackBy ?? reverts.get(release));
    if (undoneBy === undefined && rollbackOf !== undefined) rollback = record;
    if (undoneBy === undefined) for (const each of revertedBy(record)) reverts.set(each, release);
    oldestUndone = Math.min(oldestUndone, ...revertedBy(record), rollbackOf ?? Infinity);
    const lifting = lifted.find(({ record: undo }) => undoneBy !== undefined && takesBack(undo, undoneBy));
    const undoneSince = undoneBy && (isUnfinished ? undoneBy : Math.max(undoneBy, lifting?.undoneBy ?? 0));
    const past = { record, undoneBy, undoneSince, isDisplaced, oldestUndone };
    if (undoneBy !== undefined && !isUnfinished && (rollbackOf ?? revertOf) !== undefined) lifted.push(past);
    yield past;
    next = record;
  }
}
