/** States of a group of databases, for the specs of the decision. The last active is `a`, with the token 5, on timeline 1. */
import type { ReportedPosition } from '../database/position.js';
import type { ReplicaReport, ReplicationRecord } from '../database/replica-state.js';
import type { CandidateReport, GroupRecord, GroupState } from './group-state.js';

export const at = (offset: number, timeline = 1): ReportedPosition => ({ timeline, offset: String(offset) });

export const plain = (id: string, more: Partial<CandidateReport> = {}): CandidateReport => ({
  id,
  priority: 0,
  changedAtMs: 0,
  ...more,
});

/** A database that has detached from the last active at this offset, or that has no position. */
export function detached(
  id: string,
  offset: number | undefined,
  report: Partial<ReplicaReport> = {},
  more: Partial<CandidateReport> = {},
): CandidateReport {
  const position = offset === undefined ? undefined : at(offset);
  return plain(id, {
    replication: { role: 'detached', detachedFrom: 5, acknowledges: true, position, ...report },
    ...more,
  });
}

/** A database that still replicates, or replays. */
export const standby: typeof detached = (id, offset, report, more) =>
  detached(id, offset, { role: 'standby', detachedFrom: undefined, ...report }, more);

export function recordOf(replication: Partial<ReplicationRecord> = {}, more: Partial<GroupRecord> = {}): GroupRecord {
  const members = ['a', 'b', 'c'].map((id) => ({ id, acknowledges: true }));
  return {
    lastActive: { id: 'a', token: 5, sinceMs: 0 },
    transitions: [],
    replication: { timeline: 1, timelineMax: 1, synchronousCount: 0, members, ...replication },
    ...more,
  };
}

export const groupOf = (
  record: GroupRecord,
  candidates: readonly CandidateReport[],
  more: Partial<GroupState> = {},
): GroupState => ({ record, candidates, contenders: [], ...more });
