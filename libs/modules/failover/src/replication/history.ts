/**
 * These rules decide whether a copy of the data belongs to the group's history. Timeline numbers alone cannot tell, because every promotion
 * of a standby, even one by hand, takes the next number.
 */
import type { Lineage, TimelineMark } from '../database/lineage.js';
import { comparePositions, type Position, reported, type ReportedPosition } from '../database/position.js';
import type { ReplicationRecord } from '../database/replica-state.js';

/** How many timelines a record remembers. */
export const TIMELINES_MAX = 100;

/** A major upgrade gives a database a new system identifier, so this may be the only current copy of the data. */
const OTHER_SYSTEM =
  'it holds another database system than the group has recorded. If it is the upgraded database, promote it with switch --force --accept-data-loss --to ID; ' +
  'if it is not needed, empty it to get a new copy';

/** Whether the record knows a promotion. `conflicting` means that the record has given the same number to another promotion. */
export type Standing = 'known' | 'unknown' | 'conflicting';

/** Whether the record knows the promotion that a member remembers. Earlier releases record no ids, so their timelines count by number. */
export function standingOf({ id, timeline }: TimelineMark, { begun = [], timelineMax }: ReplicationRecord): Standing {
  if (timeline > timelineMax) return 'unknown';
  if (id === '' || timeline < (begun[0]?.timeline ?? Infinity)) return 'known';
  const recorded = begun.find((each) => each.timeline === timeline);
  if (recorded === undefined) return 'unknown';
  return recorded.id === id ? 'known' : 'conflicting';
}

/** Returns the record with these promotions added. If two have the same timeline number, the later one is kept. */
export function withBegun(record: ReplicationRecord, marks: readonly TimelineMark[]): ReplicationRecord {
  const all = [...(record.begun ?? []), ...marks].filter(({ id }) => id !== '');
  const begun = [...new Map(all.map((mark) => [mark.timeline, mark])).values()];
  return { ...record, begun: begun.sort((a, b) => a.timeline - b.timeline).slice(-TIMELINES_MAX) };
}

/** What a member may claim in a failover. */
export interface Claim {
  /** How much of the group's data the member has. */
  readonly position?: ReportedPosition;
  /** Why the member must not be promoted. */
  readonly stray?: string;
  /** Why the record may be older than the databases. */
  readonly outdated?: string;
}

/**
 * Returns what a member may claim. `mark` is the last timeline that the group gave this member. `isRestored` means that the ensemble was
 * restored since the last active was seen.
 */
export function claimOf(
  holding: Position & Lineage,
  mark: TimelineMark | undefined,
  record: ReplicationRecord | undefined,
  isRestored: boolean,
): Claim {
  const position = reported(holding);
  if (record === undefined || record.timeline === 0) return { position };
  const { history, system, timeline } = holding;
  if (system !== undefined && system !== (record.system ?? system)) return { stray: OTHER_SYSTEM };
  if (holding.hasLostData === true) return {};
  const stray = `it is on timeline ${timeline}, which the group did not begin`;
  const outdated = `it is on timeline ${timeline}, which the record does not know`;
  const isVouched = mark !== undefined && mark.timeline >= timeline;
  if (holding.isStray !== true && isVouched) {
    const standing = standingOf(mark, record);
    if (standing !== 'known' && mark.timeline >= record.timeline) return { position, outdated };
    return standing === 'conflicting' ? { stray } : { position };
  }
  // A standby can cross to the next timeline by itself, and acknowledge writes there, while its candidate is down.
  if (holding.isStray !== true && isInHistory(holding, record)) return { position };
  if (mark !== undefined) {
    // A database that was started as a primary without a new timeline cannot tell where its own writes begin.
    const shared = isVouched ? undefined : history?.findLast((end) => end.timeline <= mark.timeline);
    return { position: shared && reported(shared), stray };
  }
  if (timeline <= record.timeline) return { stray };
  // This timeline comes from a failed promotion of an earlier release, which left no mark.
  if (timeline <= record.timelineMax && holding.isStray !== true) return { position };
  // Either the record is old or the timeline is stray. Without a restore to explain it, only an operator can tell.
  return { position, outdated, stray: isRestored ? undefined : stray };
}

/** Whether the last active's data passes through this timeline, from the same branch point. Without both histories, the number decides. */
function isInHistory({ history, timeline }: Position & Lineage, record: ReplicationRecord): boolean {
  const ends = record.history;
  if (history === undefined || ends === undefined) return timeline <= record.timeline;
  if (timeline <= (ends[0]?.timeline ?? record.timeline)) return true;
  if (timeline !== record.timeline && !ends.some((end) => end.timeline === timeline)) return false;
  const own = history.at(-1);
  const branch = ends.findLast((end) => end.timeline < timeline);
  return comparePositions(own && reported(own), branch) === 0;
}
