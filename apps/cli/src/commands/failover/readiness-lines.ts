import type { GroupStatus, Readiness } from '@corral/failover';

const ANSWERS: Readonly<Record<Readiness['state'], string>> = { ready: 'yes', 'not-ready': 'no', unknown: 'unknown' };

const UNREPORTED: Readiness = {
  state: 'unknown',
  reasons: ['this status does not include it'],
  warnings: [],
};

/** How the group replicates, whether a failover would succeed now, and what an operator should know. */
export function readinessLines(status: GroupStatus): string[] {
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
  const standbys = `${replication.synchronousCount} of the standbys`;
  if (readiness.notSynchronous !== undefined) return `writes may not reach ${standbys}: ${readiness.notSynchronous}`;
  // The count is missing if the examination has failed, or if the driver has none.
  const condition = candidates.find(({ id }) => id === active?.id)?.replication?.condition;
  const isVerified = readiness.state !== 'unknown' && condition?.acknowledgingCount !== undefined;
  return isVerified ? `synchronous to ${standbys}` : `set to wait for ${standbys}; not verified`;
}
