/** Looks at a server in maintenance mode. No session stays open, because it would hold up an operator's `pg_ctl stop --mode=smart` or `DROP DATABASE`. */
import type { Observation } from '@corral/failover';
import { shutdownPosition } from '../role-changes/detachment.js';
import type { Parts } from '../parts.js';
import { historyIn } from '../replication/timelines.js';
import { parseLsn } from '../replication/wal.js';

/** `IDENTIFY_SYSTEM` on a standby gives the end of what it has received or replayed, and the timeline that it replays. */
export async function observeServer(parts: Parts, signal: AbortSignal): Promise<Observation> {
  const { builder, connections, data, server } = parts;
  if (server.pid === undefined) {
    if (!builder.isIntact) return { state: 'empty' };
    const system = (await data.controlData(signal)).get('Database system identifier');
    return { state: 'stopped', system, position: await shutdownPosition(parts, signal) };
  }
  const roleQuery = "select pg_is_in_recovery(), exists (select from pg_stat_wal_receiver where status = 'streaming')";
  const [isStandby, isStreaming] = (await connections.askOnce(roleQuery, signal)).split('|');
  const identity = await connections.askOnce('IDENTIFY_SYSTEM', signal, { replication: 'database' });
  const [system, timeline, lsn] = identity.split('|');
  return {
    state: isStandby === 't' ? 'standby' : 'primary',
    system,
    position: { timeline: Number(timeline), offset: parseLsn(lsn) },
    history: historyIn(data, Number(timeline)).ends,
    isStreaming: isStreaming === 't',
  };
}
