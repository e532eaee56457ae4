/** What a primary does before a graceful stop, while its clients are still working. */
import { readIfExists } from '../../tools/files.js';
import { waitFor } from '../../tools/processes.js';
import type { Connections } from './connections.js';

const STEP_MS_MAX = 5000;

const QUERY = `
  select coalesce((select bool_and(slot_name like 'corral\\_%' is true) from pg_stat_replication left join pg_replication_slots on active_pid = pid
      where state = 'streaming' and sync_priority > 0 or slot_name like 'corral\\_%'), false),
    (select pid from pg_stat_activity where backend_type = 'archiver'),
    (select string_agg(active_pid::text, '|') from pg_replication_slots where slot_type = 'logical')`;

/**
 * Resolves with the processes that serve logical subscribers. If a standby's agent will archive the rest, `suspendArchive` is called and the file
 * that is being archived may finish: the stop would otherwise wait for the archive, or leave half a file there.
 */
export async function prepareStop(
  connections: Connections,
  suspendArchive: () => void,
  signal: AbortSignal,
): Promise<number[]> {
  const limit = (): AbortSignal => AbortSignal.any([signal, AbortSignal.timeout(STEP_MS_MAX)]);
  let subscribers: string[] = [];
  try {
    const [hasSuccessor, archiver = '', ...senders] = await connections.row(QUERY, limit());
    subscribers = senders;
    if (hasSuccessor === 't') suspendArchive();
    // It leaves little for the checkpoint during which clients are shut out.
    await connections.ask('checkpoint', limit());
    const isIdle = (): boolean => (readIfExists(`/proc/${archiver}/task/${archiver}/children`) ?? '').trim() === '';
    if (hasSuccessor === 't' && archiver !== '') await waitFor(isIdle, signal, STEP_MS_MAX);
  } catch {
    // The stop works without these.
  }
  return subscribers.map(Number).filter((pid) => pid > 0);
}
