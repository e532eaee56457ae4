/** Runs the real decision on the reports that the standbys would give if the active were lost now. */
import { furthest, type ReportedPosition } from '../database/position.js';
import { NO_REPLICATION, type ReplicaReport } from '../database/replica-state.js';
import { decide, type FailoverPolicy } from './decide.js';
import { activeIn, type CandidateReport, type GroupRecord, type GroupState } from './group-state.js';

/** Only candidates know the policy. Other readers of the group rehearse without one, and add what the active reports about it. */
const PERMISSIVE: FailoverPolicy = {
  healthyMin: 1,
  flapping: { failoversMax: Infinity, windowMs: 0, quarantineMs: 0, quarantineMsMax: 0 },
};

/** Whether a standby's database would detach and report its position. It needs a working disk for that, and for the steps that follow. */
export function wouldAnswer(report: ReplicaReport | undefined): boolean {
  if (report?.role === 'detached') return report.position !== undefined;
  if (report?.received !== undefined) return true;
  return (
    (report?.role === 'standby' || report?.isCutOff === true) && (report.stall ?? report.storageProblem) === undefined
  );
}

/**
 * Why no standby would be promoted if the active's host died now. Any of the standbys may be the ones with the last acknowledged write, so the
 * decision has to succeed for every choice of them. Once the active has lost its grant, it is probably dead and nothing may delay the
 * failover on a mere possibility, so the standbys are then taken to be level.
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
  const aheadCount = activeIn(group) === undefined ? 0 : Math.min(synchronousCount, voterIds.length);
  for (const ahead of subsetsOf(voterIds, aheadCount)) {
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

/** The group after the active has vanished and the standbys have detached. Only those in `ahead` have received its last write. */
export function afterLoss(group: GroupState, record: GroupRecord, ahead: readonly string[] = []): GroupState {
  const { id: activeId, token = 0 } = record.lastActive ?? {};
  const { synchronousCount, timeline } = record.replication ?? NO_REPLICATION;
  const activePosition =
    group.candidates.find(({ id }) => id === activeId)?.replication?.position ??
    furthest(group.candidates.map(({ replication }) => replication?.position));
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
      replication: {
        ...replication,
        role: 'detached',
        detachedFrom: token,
        position,
        activePosition,
        keepsPrimary: undefined,
      },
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
