/** What a primary does before a graceful stop, while its clients are still working. */
import { readIfExists } from '@corral/run';
import { waitFor } from '../../../tools/processes.js';
import { type Connections, literal } from '../server/connections.js';
import { NO_SENDERS, type Senders } from '../server/server.js';

const STEP_MS_MAX = 5000;

/** Standbys without one of the agent's slots may run without an agent, and then archive nothing. */
const BEFORE = `
  select pg_current_wal_flush_lsn(), (select pid from pg_stat_activity where backend_type = 'archiver'),
    (select bool_and(starts_with(slot_name, 'corral_') is true) from pg_stat_replication left join pg_replication_slots on active_pid = pid
      where state = 'streaming' and (sync_priority > 0 or starts_with(slot_name, 'corral_')))`;

/** A standby reports each write, and at least every 10 s by default. One that has neither caught up nor reported lately is stalled. */
const sendersSince = (lsn: string): string => `
  select jsonb_build_object(
    'standbys', array(select pid from pg_stat_replication where state = 'streaming' and (flush_lsn >= ${literal(lsn)} or reply_time > clock_timestamp() - interval '2 s')),
    'subscribers', array(select active_pid from pg_replication_slots where slot_type = 'logical' and active))`;

/**
 * If a standby's agent will archive the rest, `suspendArchive` is called and the file that is being archived may finish: the stop would otherwise wait
 * for the archive, or leave half a file there.
 */
export async function prepareStop(
  connections: Connections,
  suspendArchive: () => void,
  signal: AbortSignal,
): Promise<Senders> {
  const limit = (): AbortSignal => AbortSignal.any([signal, AbortSignal.timeout(STEP_MS_MAX)]);
  try {
    const [lsn = '', archiver = '', hasSuccessor] = await connections.row(BEFORE, limit());
    if (hasSuccessor === 't') suspendArchive();
    // It leaves little for the checkpoint during which clients are shut out.
    await connections.ask('checkpoint', limit()).catch(() => undefined);
    const isIdle = (): boolean => (readIfExists(`/proc/${archiver}/task/${archiver}/children`) ?? '').trim() === '';
    if (hasSuccessor === 't' && archiver !== '') await waitFor(isIdle, signal, STEP_MS_MAX);
    return JSON.parse(await connections.ask(sendersSince(lsn), limit())) as Senders;
  } catch {
    // The stop works without these.
    return NO_SENDERS;
  }
}
