import type { Candidate, GroupStatus, Readiness, Transition } from '@corral/failover';
import { withProcessColumns } from '../../output/process-columns.js';
import { tableOf } from '../../print-lines.js';
import { printable } from '../config/as-code/plan-lines.js';

const SILENT = 'it is silent, and keeps the role until its lease ends';

/** A group as an operator reads it: its candidates, its readiness, and how the last one became active. */
export function statusLines(status: GroupStatus): string[] {
  const { active, candidates, maintenance, paused, transitions, vacantSinceMs } = status;
  const hasPositions = candidates.some((candidate) => candidate.replication !== undefined);
  const rows = candidates.map((candidate) => {
    const { address = '', fencingError, id, ineligible, notReady, obstacle, priority, problem, reseed } = candidate;
    const copying = reseed?.state === 'copying' ? `it is copying the active: ${reseed.percent}%` : undefined;
    return [
      id,
      id === active?.id && active.problem === undefined ? 'active' : 'standby',
      String(priority),
      address,
      ...(hasPositions ? replicationCells(candidate) : []),
      problem ?? fencingError ?? copying ?? ineligible ?? (hasPositions ? undefined : obstacle) ?? notReady ?? '',
    ];
  });
  // A long lease outlasts the listing of an active that has frozen or crashed.
  if (active !== undefined && (active.problem !== undefined || !candidates.some(({ id }) => id === active.id)))
    rows.push([
      active.id,
      'active',
      '',
      active.address ?? '',
      ...(hasPositions ? ['', '', ''] : []),
      active.problem ?? SILENT,
    ]);
  const head = [
    'candidate',
    'state',
    'priority',
    'address',
    ...(hasPositions ? ['role', 'position', 'lag'] : []),
    'problem',
  ];
  const last = transitions.at(-1);
  const obstacle = hasPositions
    ? candidates.find((candidate) => candidate.obstacle !== undefined)?.obstacle
    : undefined;
  const notes = [
    ...readinessLines(status),
    paused !== undefined &&
      `automatic failover: paused by ${paused.askedBy}, ${new Date(paused.sinceMs).toISOString()}`,
    maintenance !== undefined &&
      `maintenance: started by ${maintenance.askedBy}, ${new Date(maintenance.sinceMs).toISOString()}; the agents only watch`,
    maintenance === undefined && obstacle !== undefined && `waiting: ${obstacle}`,
    vacantSinceMs !== undefined && `no active since: ${new Date(vacantSinceMs).toISOString()}`,
    last !== undefined && `last change: ${transitionInWords(last)}`,
    last?.gapMs !== undefined && `time without an active: ${(last.gapMs / 1000).toFixed(1)} s`,
  ].filter((note) => note !== false);
  return [...tableOf(withProcessColumns([head, ...rows], candidates)), '', ...notes.map(printable)];
}

function replicationCells({ lag, replication }: Candidate): string[] {
  const position = replication?.position;
  return [
    replication?.role ?? '',
    position === undefined ? '' : `${position.timeline}:${position.offset}`,
    String(lag ?? ''),
  ];
}

/** Formats a transition, as in `db-1 -> db-2, switchover by ada@host, 2026-12-18T18:00:00.000Z`. */
export function transitionInWords({ activeAtMs, askedBy, cause, from = 'none', to }: Transition): string {
  const by = askedBy === undefined ? '' : ` by ${askedBy}`;
  return `${from} -> ${to}, ${cause}${by}, ${new Date(activeAtMs).toISOString()}`;
}

const ANSWERS: Readonly<Record<Readiness['state'], string>> = { ready: 'yes', 'not-ready': 'no', unknown: 'unknown' };

const UNREPORTED: Readiness = {
  state: 'unknown',
  reasons: ['this status does not include it'],
  warnings: [],
};

/** How the group replicates, whether a failover would succeed now, and what an operator should know. */
function readinessLines(status: GroupStatus): string[] {
  const { commitsBlocked, reasons, state, warnings } = status.readiness ?? UNREPORTED;
  const replication = replicationInWords(status);
  return [
    ...(replication === undefined ? [] : [`replication: ${replication}`]),
    ...(commitsBlocked === undefined ? [] : [`commits are blocked: ${commitsBlocked}`]),
    `ready to fail over: ${ANSWERS[state]}`,
    ...reasons.map((reason) => `  - ${reason}`),
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
}

/**
 * Describes the replication. The group's record holds only the setting, so the text says "synchronous" only if the primary has confirmed
 * it.
 */
function replicationInWords({
  active,
  candidates,
  readiness = UNREPORTED,
  replication,
}: GroupStatus): string | undefined {
  if (replication === undefined) return undefined;
  if (replication.synchronousCount === 0)
    return readiness.notSynchronous === undefined ? 'asynchronous' : `asynchronous: ${readiness.notSynchronous}`;
  if (readiness.unprotected !== undefined) return `unprotected: ${readiness.unprotected}`;
  const standbys = `${replication.synchronousCount} of the standbys`;
  if (readiness.notSynchronous !== undefined) return `writes may not reach ${standbys}: ${readiness.notSynchronous}`;
  // The count is missing if the examination has failed, or if the driver has none.
  const condition = candidates.find(({ id }) => id === active?.id)?.replication?.condition;
  const isVerified = readiness.state !== 'unknown' && condition?.acknowledgingCount !== undefined;
  return isVerified ? `synchronous to ${standbys}` : `set to wait for ${standbys}; not verified`;
}
