/** Runs the real decision on the reports that the standbys would give if the active were lost now. */
import type { ReportedPosition } from '../replication/position.js';
import { NO_REPLICATION, type ReplicaReport } from '../replication/replica-state.js';
import { decide, type FailoverPolicy } from './decide.js';
import { activeIn, type CandidateReport, type GroupRecord, type GroupState } from './group-state.js';

/** Only candidates know the policy. Other readers of the group rehearse without one, and add what the active reports about it. */
const PERMISSIVE: FailoverPolicy = {
  healthyMin: 1,
  flapping: { failoversMax: Infinity, windowMs: 0, quarantineMs: 0, quarantineMsMax: 0 },
};

/** Whether a standby's database would detach and report its position. It needs a working disk for that, and for the steps that follow. */
export function wouldAnswer(report: ReplicaReport | undefined): boolean {
  return (
    (report?.role === 'standby' || report?.isCutOff === true) && (report.stall ?? report.storageProblem) === undefined
  );
}

/**
 * Why no standby would be promoted if the active's host died now. Any of the standbys may be the ones with the last acknowledged write, so the
 * decision has to succeed for every choice of them.
 */
export function whyFailoverWouldWait(
  group: GroupState,
  record: GroupRecord,
  policy = PERMISSIVE,
  nowMs = 0,
): string | undefined {
  const { members, synchronousCount } = record.replication ?? NO_REPLICATION;
  const voters = members.filter(({ acknowledges, id }) => acknowledges && id !== record.lastActive?.id);
  const voterIds = voters.map(({ id }) => id);
  for (const ahead of subsetsOf(voterIds, Math.min(synchronousCount, voterIds.length))) {
    const step = decide(afterLoss(group, record, ahead), policy, nowMs);
    if (step.kind !== 'fence' && step.kind !== 'activate') return step.reason;
  }
  return undefined;
}

/** How many standbys would acknowledge the commits of the next primary. */
export function countSurvivingStandbys({ candidates }: GroupState, { lastActive, replication }: GroupRecord): number {
  const voters = (replication?.members ?? []).filter(({ acknowledges, id }) => acknowledges && id !== lastActive?.id);
  const answering = voters.filter(({ id }) => wouldAnswer(candidates.find((each) => each.id === id)?.replication));
  return Math.max(0, answering.length - 1);
}

/** Whether a standby would be promoted safely, and could then commit without the present active. */
export function standbyCanDoBetter(group: GroupState, policy: FailoverPolicy, nowMs: number): boolean {
  const { record } = group;
  if (record === 'damaged' || activeIn(group) === undefined || group.paused !== undefined) return false;
  const { synchronousCount } = record.replication ?? NO_REPLICATION;
  const continuesAlone = group.candidates.every(({ replication }) => replication?.abilities?.continuesAlone);
  const couldCommit = continuesAlone || countSurvivingStandbys(group, record) >= synchronousCount;
  // An asynchronous failover would also promote a standby that lacks writes, which is worse than a primary whose disk may recover.
  const candidates = synchronousCount === 0 ? withAllWrites(group, record) : group.candidates;
  return couldCommit && whyFailoverWouldWait({ ...group, candidates }, record, policy, nowMs) === undefined;
}

/** Returns the candidates that have everything up to the active's last reported position, or all of them if it reports none. */
function withAllWrites({ candidates }: GroupState, { lastActive }: GroupRecord): readonly CandidateReport[] {
  const written = candidates.find(({ id }) => id === lastActive?.id)?.replication?.position;
  if (written === undefined) return candidates;
  return candidates.filter(({ replication }) => {
    const { joined, position, storedOffset = position?.offset ?? '0' } = replication ?? {};
    return joined === written.timeline && BigInt(storedOffset) >= BigInt(written.offset);
  });
}

/** The group after the active has vanished and the standbys have detached. Only those in `ahead` have received its last write. */
function afterLoss(group: GroupState, record: GroupRecord, ahead: readonly string[]): GroupState {
  const { id: activeId, token = 0 } = record.lastActive ?? {};
  const { synchronousCount, timeline } = record.replication ?? NO_REPLICATION;
  const activePosition = group.candidates.find(({ id }) => id === activeId)?.replication?.position;
  const positionOf = (id: string, { position }: ReplicaReport): ReportedPosition | undefined => {
    if (synchronousCount === 0) return position ?? { timeline, offset: '0' };
    // The reports are from different moments, and show what was replayed, so they do not tell what each standby has received.
    return { timeline, offset: String(BigInt(activePosition?.offset ?? 0) + (ahead.includes(id) ? 1n : 0n)) };
  };
  const detached = (candidate: CandidateReport): CandidateReport => {
    const { id, problem, replication } = candidate;
    if (replication === undefined) return candidate;
    if (!wouldAnswer(replication)) return { ...candidate, problem: problem ?? 'it would not report its position' };
    const position = positionOf(id, replication);
    return {
      ...candidate,
      problem: replication.isCutOff === true ? undefined : problem,
      replication: { ...replication, role: 'detached', detachedFrom: token, position, activePosition },
    };
  };
  return { record, contenders: [], candidates: group.candidates.filter(({ id }) => id !== activeId).map(detached) };
}

function* subsetsOf(ids: readonly string[], size: number): Generator<readonly string[]> {
  if (size === 0) yield [];
  else
    for (const [at, id] of ids.entries())
      for (const rest of subsetsOf(ids.slice(at + 1), size - 1)) yield [id, ...rest];
}
