import { isFit } from '@corral/recipes/internal';
import { NO_REPLICATION, type ReplicationRecord } from '../database/replica-state.js';
import { maintenanceReason } from './decide.js';
import { whyNotReady } from './eligibility.js';
import {
  activeIn,
  type Candidate,
  type CandidateReport,
  type GroupRecord,
  type GroupState,
  silenceOf,
  STOPPING,
} from './group-state.js';
import { countSurvivingStandbys, whyFailoverWouldWait } from './rehearsal.js';
import { whyCommitsAreHeld } from './rival.js';

/** Whether the group would survive the loss of its active right now. */
export interface Readiness {
  /** The verdict. `unknown` means that no problem is known, but some evidence is missing. */
  readonly state: 'ready' | 'not-ready' | 'unknown';
  /** Why the group is not `ready`. */
  readonly reasons: readonly string[];
  /** Why the primary's commits are waiting or failing, if they are. */
  readonly commitsBlocked?: string;
  /** Why the writes that the primary answers reach too few standbys. Only a database such as Redis answers them in that state. */
  readonly unprotected?: string;
  /** Why acknowledged writes may be on fewer standbys than the group is set to require. */
  readonly notSynchronous?: string;
  /** What an operator should know, although it prevents no failover. */
  readonly warnings: readonly string[];
}

/** Applies the rules of a failover to the reports as they are, with the active taken away. */
export function readinessOf(group: GroupState, record: GroupRecord, isStale: boolean): Readiness {
  if (isStale) return { state: 'unknown', reasons: ['the ensemble is unreachable or denies access'], warnings: [] };
  const { candidates, paused } = group;
  const warnings = candidates.flatMap(({ id, replication }) =>
    (replication?.condition?.warnings ?? []).map((warning) => `${id}: ${warning}`),
  );
  if (group.maintenance !== undefined)
    return { state: 'not-ready', reasons: [maintenanceReason(group.maintenance)], warnings };
  const activeId = activeIn(group)?.id;
  const active = candidates.find(({ id }) => id === activeId);
  if (activeId === undefined) return { state: 'not-ready', reasons: ['no candidate is active'], warnings };
  const silence = silenceOf(group);
  if (silence !== undefined) return { state: 'not-ready', reasons: [`${activeId}: ${silence}`], warnings };
  if (active === undefined) return { state: 'unknown', reasons: [`${activeId} has not reported`], warnings };
  const standbys = candidates.filter((candidate) => candidate !== active);
  const successor = standbys.find((each) => (each.problem ?? whyNotReady(each, group, record)) === undefined);
  const { notSynchronous, refusesWrites, unready } = active.replication?.condition ?? {};
  const rival = record.replication?.rival;
  const held = rival && whyCommitsAreHeld(rival);
  const answersAlone = active.replication?.abilities?.answersAlone === true;
  const shortage = record.replication && whyTooFewReplicate(active, standbys, record.replication);
  const unprotected = answersAlone ? shortage && `each write should reach ${shortage}` : undefined;
  const waiting = answersAlone ? undefined : shortage && `each commit waits for ${shortage}`;
  const commitsBlocked = held ?? refusesWrites ?? waiting ?? active.replication?.stall;
  const afterwards = successor && whyTooFewWouldBeLeft(standbys, group, record);
  // A primary that answers writes alone is survived in any case.
  if (answersAlone && afterwards) warnings.push(`writes would be unprotected after a failover: ${afterwards}`);
  const obstacles = [
    held,
    paused && `automatic failover was paused by ${paused.askedBy}`,
    unready && `${active.id}: ${unready}`,
    active.replication === undefined && active.problem === STOPPING
      ? `the work of ${active.id} has not ended after its signal; a forced failover (--force) ends the wait`
      : undefined,
    notSynchronous && `a failover could lose writes: ${notSynchronous}`,
    unprotected && 'a failover could lose writes, because they are unprotected',
    successor === undefined ? whyNoSuccessor(standbys, group, record) : active.afterLoss?.obstacle,
    ...(successor ? whyNoWrites(active, group, record) : []),
    answersAlone ? undefined : afterwards && `commits would wait after a failover: ${afterwards}`,
  ].filter((reason) => reason !== undefined);
  const silent = [active, ...standbys].filter((each) => !hasEvidence(each, each === active));
  const doubts = silent.map(({ id }) => `${id} has not reported whether it is ready`);
  if (successor?.notReady !== undefined && !standbys.some(isFit))
    doubts.push(
      `${successor.id} is not ready, and would serve only if being active changes that: ${successor.notReady}`,
    );
  const reasons = obstacles.length > 0 ? obstacles : doubts;
  const state = obstacles.length > 0 ? 'not-ready' : reasons.length > 0 ? 'unknown' : 'ready';
  return {
    state,
    reasons,
    ...(commitsBlocked && { commitsBlocked }),
    ...(unprotected && { unprotected }),
    ...(notSynchronous && { notSynchronous }),
    warnings,
  };
}

function hasEvidence({ afterLoss, replication }: CandidateReport, isActive: boolean): boolean {
  if (isActive) return afterLoss !== undefined && (replication === undefined || replication.condition !== undefined);
  return replication?.role !== 'standby' || replication.condition !== undefined;
}

function whyNoSuccessor(standbys: readonly Candidate[], group: GroupState, record: GroupRecord): string {
  const each = standbys.map((one) => `${one.id}: ${one.problem ?? whyNotReady(one, group, record) ?? ''}`);
  return each.length === 0 ? 'there is no standby' : `no standby can take over; ${each.join('; ')}`;
}

/** Returns the members that may acknowledge the active's writes. A member that cannot do so now has the reason in `absence`. */
function votersOf(
  active: Candidate,
  standbys: readonly CandidateReport[],
  { members }: ReplicationRecord,
): { readonly candidate: CandidateReport | undefined; readonly absence: string | undefined }[] {
  return members
    .filter(({ acknowledges, id }) => acknowledges && id !== active.id)
    .map(({ id }) => {
      const candidate = standbys.find((each) => each.id === id);
      if (candidate === undefined) return { candidate, absence: `${id} is absent` };
      if (candidate.replication?.role === 'standby') return { candidate, absence: undefined };
      const cause = candidate.replication?.storageProblem ?? candidate.problem;
      return { candidate, absence: `${id}: ${cause ?? 'it is not replicating from the active'}` };
    });
}

function whyTooFewReplicate(
  active: Candidate,
  standbys: readonly Candidate[],
  record: ReplicationRecord,
): string | undefined {
  const voters = votersOf(active, standbys, record);
  const absences = voters.flatMap(({ absence }) => absence ?? []);
  const count = active.replication?.condition?.acknowledgingCount ?? voters.length - absences.length;
  if (count >= record.synchronousCount) return undefined;
  return [`${record.synchronousCount} of the standbys, and ${count} replicate`, ...absences].join('; ');
}

/** Why writes would not resume, although a standby could be promoted. */
function whyNoWrites(active: Candidate, group: GroupState, record: GroupRecord): string[] {
  const standbys = group.candidates.filter((candidate) => candidate !== active);
  // Every standby must be ready, because any of them may turn out to be the most advanced.
  const unready = standbys.flatMap(({ id, replication: report }) => {
    const reason = report?.outdatedRecord ?? report?.condition?.unready;
    return reason === undefined ? [] : `${id}: ${reason}`;
  });
  const obstacle = whyFailoverWouldWait(withoutCutOff(group), record);
  if (obstacle === undefined) return unready;
  return [...unready, explainObstacle(obstacle, votersOf(active, standbys, record.replication ?? NO_REPLICATION))];
}

/** Why the next primary would have too few standbys, if a failover would succeed. */
function whyTooFewWouldBeLeft(
  standbys: readonly CandidateReport[],
  group: GroupState,
  record: GroupRecord,
): string | undefined {
  const { synchronousCount } = record.replication ?? NO_REPLICATION;
  if (whyFailoverWouldWait(withoutCutOff(group), record) !== undefined) return undefined;
  if (standbys.every((each) => each.replication?.abilities?.continuesAlone)) return undefined;
  const left = countSurvivingStandbys(withoutCutOff(group), record);
  if (left >= synchronousCount) return undefined;
  return `each requires ${synchronousCount} of the standbys, and ${left} would be left`;
}

/** A standby that is cut off would answer, but nothing shows that it could replicate from the next primary. */
const withoutCutOff = (group: GroupState): GroupState => ({
  ...group,
  candidates: group.candidates.filter(({ replication }) => replication?.isCutOff !== true),
});

/** The decision's own reason describes a failover that has not happened, so an operator is told about the standbys that cause it instead. */
function explainObstacle(obstacle: string, voters: ReturnType<typeof votersOf>): string {
  const causes = voters.flatMap(({ absence, candidate }) => {
    if (candidate === undefined || absence !== undefined) return absence ?? [];
    const { id, problem, replication } = candidate;
    const reason =
      replication?.neverPromote === true
        ? 'it is never promoted'
        : (problem ?? replication?.stall ?? replication?.storageProblem);
    return reason === undefined ? [] : `${id}: ${reason}`;
  });
  if (causes.length === 0) return `a failover would wait: ${obstacle}`;
  return `the last writes may be only on a standby that cannot take over; ${causes.join('; ')}`;
}
