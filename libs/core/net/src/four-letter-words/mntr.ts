import type { WordContext } from './four-letter-word.js';
import { decimal, whole, zookeeperNodeCount } from './java-text.js';
import type { ActivityFigures, DurationFigures, ServerFigures } from './report-source.js';

/**
 * Returns the figures of `mntr` as pairs of a name, without the prefix `zk_`, and a formatted value. The names are Apache ZooKeeper's.
 * Those of its threads and internal queues are left out, because Corral has no equivalent.
 */
export function monitorValues({ source, facts, metrics, nowMs }: WordContext): (readonly [string, string])[] {
  const status = source.status();
  const { minMs, avgMs, maxMs } = status.requestLatency;
  const files = facts.openFiles();
  // A member without a quorum has local sessions only, and does not know which others exist.
  const areLocal = status.mode === 'read-only' && status.ensemble !== undefined;
  return [
    ['version', facts.version],
    ['server_state', status.mode],
    ['ephemerals_count', String(status.ephemeralCount)],
    ['num_alive_connections', String(status.connectionCount)],
    ['avg_latency', decimal(avgMs)],
    ['outstanding_requests', String(status.outstandingRequests)],
    ['znode_count', String(zookeeperNodeCount(status))],
    ['global_sessions', areLocal ? '0' : String(status.sessionCount)],
    ['packets_sent', String(status.packetsSent)],
    ['packets_received', String(status.packetsReceived)],
    ['watch_count', String(status.watchCount)],
    ['auth_failed_count', String(status.authFailures)],
    ['min_latency', whole(minMs)],
    ['max_file_descriptor_count', String(files.max)],
    ['approximate_data_size', String(status.dataSizeBytes)],
    ['open_file_descriptor_count', String(files.open)],
    ['local_sessions', areLocal ? String(status.sessionCount) : '0'],
    ['uptime', whole(nowMs - facts.startedAtMs)],
    ['max_latency', whole(maxMs)],
    ['connection_rejected', String(status.connectionsRejected)],
    ['connection_drop_count', String(status.connectionsDropped)],
    ['bytes_received_count', String(status.bytesReceived)],
    ['response_bytes', String(status.bytesSent)],
    ['stale_sessions_expired', String(status.sessionsExpired)],
    ...activityValues(metrics),
    ...ensembleValues(status),
  ];
}

function activityValues(metrics: ActivityFigures): (readonly [string, string])[] {
  return [
    ...durationValues('fsynctime', metrics.logSyncs),
    ...durationValues('snapshottime', metrics.treeFlushes),
    ...durationValues('election_time', metrics.elections),
    ['looking_count', String(metrics.lookingCount)],
    ['commit_count', String(metrics.commitCount)],
    ['diff_count', String(metrics.diffCount)],
    ['snap_count', String(metrics.snapshotCount)],
    ['revalidate_count', String(metrics.revalidateCount)],
    ['connection_revalidate_count', String(metrics.connectionRevalidateCount)],
  ];
}

function durationValues(name: string, figures: DurationFigures): (readonly [string, string])[] {
  const { count, maxMs, minMs, totalMs } = figures;
  return [
    [`avg_${name}`, decimal(count === 0 ? 0 : totalMs / count)],
    [`min_${name}`, whole(minMs)],
    [`max_${name}`, whole(maxMs)],
    [`cnt_${name}`, String(count)],
    [`sum_${name}`, whole(totalMs)],
  ];
}

/** The leader reports its learners; every member reports the size of the quorum. */
function ensembleValues({ ensemble, mode }: ServerFigures): (readonly [string, string])[] {
  if (ensemble === undefined) return [];
  const { learners, pendingSyncs, voterCount } = ensemble;
  const size = ['quorum_size', String(voterCount)] as const;
  if (mode !== 'leader') return [size, ['pending_syncs', String(pendingSyncs)]];
  const followers = learners.filter(({ role }) => role === 'follower');
  const count = (counted: typeof learners): string => String(counted.filter(({ isSynced }) => isSynced).length);
  return [
    size,
    ['learners', String(learners.length)],
    ['followers', String(followers.length)],
    ['synced_followers', count(followers)],
    ['synced_non_voting_followers', count(followers.filter(({ isVoter }) => !isVoter))],
    ['synced_observers', count(learners.filter(({ role }) => role === 'observer'))],
    ['pending_syncs', String(pendingSyncs)],
  ];
}

/** One figure a line, name and value with a tab between them. */
export function answerMntr(context: WordContext): string {
  return monitorValues(context)
    .map(([name, value]) => `zk_${name}\t${value}\n`)
    .join('');
}
