/**
 * Decides whether a running primary has to stop. Its own candidate asks before a demotion, and each standby asks before it detaches,
 * because that ends the primary's commits too. A watchdog has no rule of its own: it enforces the lease of a candidate that cannot.
 * The package's README says why each stop is needed.
 */
import { NO_REPLICATION } from '../database/replica-state.js';
import type { FailoverPolicy } from './decide.js';
import { activeIn, type CandidateReport, type GroupRecord, type GroupState } from './group-state.js';
import { countSurvivingStandbys, whyFailoverWouldWait } from './rehearsal.js';

export type PrimaryTrouble =
  /** Neither the primary's session nor its standbys prove that it has no successor. */
  | 'lease-ended'
  /** The primary runs and has its standbys, but its candidate has lost the ensemble or is dead. */
  | 'no-grant'
  /** The primary answers, but its commits make no progress. */
  | 'commits-stalled'
  /** The primary does not answer. */
  | 'unresponsive';

export interface StopEvidence {
  readonly group: GroupState;
  /** Whether `group` is only the last known state. */
  readonly isStale: boolean;
  readonly policy: FailoverPolicy;
  readonly nowMs: number;
  /** The standbys whose own database or disk has hung within the last moments. */
  readonly slowIds?: readonly string[];
}

export type StopDecision = { readonly kind: 'stop' } | { readonly kind: 'keep'; readonly reason: string };

export function decideStop(trouble: PrimaryTrouble, evidence: StopEvidence): StopDecision {
  if (trouble === 'lease-ended') return { kind: 'stop' };
  const { paused } = evidence.group;
  if (paused !== undefined) return { kind: 'keep', reason: `automatic failover was paused by ${paused.askedBy}` };
  const reason = trouble === 'unresponsive' ? whyRestartIsFutile(evidence) : whyNoBetterSuccessor(evidence);
  return reason === undefined ? { kind: 'stop' } : { kind: 'keep', reason };
}

/** A frozen primary serves no client, so even its own restart is a better successor, unless the cause is one that all servers share. */
function whyRestartIsFutile({ group, slowIds = [] }: StopEvidence): string | undefined {
  const standbys = group.candidates.filter(({ id }) => id !== activeIn(group)?.id);
  return standbys.length > 0 && standbys.every(({ id }) => slowIds.includes(id))
    ? 'every standby hangs too'
    : undefined;
}

/** A better successor is one that the real decision would promote, that has every acknowledged write, and that could then commit. */
function whyNoBetterSuccessor({ group, isStale, nowMs, policy, slowIds = [] }: StopEvidence): string | undefined {
  const { record } = group;
  if (isStale || record === 'damaged') return 'the state of the group is unknown';
  const { synchronousCount } = record.replication ?? NO_REPLICATION;
  // An asynchronous failover would also promote a standby that lacks writes, which is worse than a primary whose disk may recover.
  const complete = synchronousCount === 0 ? withAllWrites(group, record) : group.candidates;
  const able = { ...group, candidates: complete.filter(({ id }) => !slowIds.includes(id)) };
  const continuesAlone = group.candidates.every(({ replication }) => replication?.abilities?.continuesAlone);
  if (!continuesAlone && countSurvivingStandbys(able, record) < synchronousCount)
    return 'a successor would have too few standbys to commit';
  return whyFailoverWouldWait(able, record, policy, nowMs);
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
