/** Makes a server the group's primary, and prepares its graceful stop. */
import type { Position, Promotion, Standbys } from '@corral/failover';
import { readIfExists } from '@corral/run';
import { rmSync } from 'node:fs';
import { waitFor } from '../../../tools/processes.js';
import { raisedLimits } from '../checks/condition.js';
import { observe } from '../checks/observation.js';
import type { Parts } from '../parts.js';
import { slotsBeforeSubscribers } from '../replication/slot-keeper.js';
import { dropTimelinesAbove, laterTimelines, reserveBelow } from '../replication/timelines.js';
import { type Connections, literal } from '../server/connections.js';
import { NO_SENDERS, type Senders } from '../server/server.js';
import type { Configurator } from '../settings/configurator.js';
import { type Intent, SLOT_SYNC_VERSION } from '../settings/settings.js';
import { shutdownPosition } from './detachment.js';

const PROMOTION_QUERY = "select pg_is_in_recovery(), current_setting('summarize_wal', true)";

type Promoter = Parts & { readonly configurator: Configurator };

function assumeRole({ configurator, data }: Promoter, intent: Intent): void {
  data.state.update({ role: 'primary', hasPrimarySlots: true });
  configurator.apply(intent);
}

/** Adopts a running primary, which keeps archiving and keeps its synchronous standbys. */
export function adoptPrimary(parts: Promoter): void {
  assumeRole(parts, { role: 'primary', standbys: undefined });
}

/** Starts a primary that has stopped cleanly at the position that it reported. */
export async function resumePrimary(
  parts: Promoter,
  reported: Position,
  standbys: Standbys,
  signal: AbortSignal,
): Promise<void> {
  if ((await shutdownPosition(parts, signal))?.offset !== reported.offset)
    throw new Error('PostgreSQL was started after it had reported its position');
  assumeRole(parts, { role: 'promoted', standbys });
  await parts.server.startPrimary(signal);
}

export async function promoteStandby(
  parts: Promoter,
  own: Position,
  promotion: Promotion,
  signal: AbortSignal,
): Promise<void> {
  const { configurator, connections, data, server } = parts;
  const { isPlanned, standbys, timeline } = promotion;
  if (laterTimelines(data, own.timeline).length > 0) {
    // The later timelines are dropped, or the server would name a timeline that it has never reached as the parent of its own.
    await server.stop(true, signal);
    dropTimelinesAbove(data, own.timeline);
  }
  await server.startStandby(signal);
  const seen = await observe(connections, signal);
  const copiesSlots = data.version >= SLOT_SYNC_VERSION && seen.settings['wal_level'] === 'logical';
  const standbySlots = copiesSlots ? slotsBeforeSubscribers(seen, standbys, []) : undefined;
  assumeRole(parts, { role: 'promoted', standbys, standbySlots });
  await configurator.confirm(standbys, signal);
  reserveBelow(data, timeline, own.timeline);
  await connections.ask('select case when pg_is_in_recovery() then pg_promote(false) end', signal);
  await waitFor(async () => {
    const [isInRecovery, summarizes] = await connections.row(PROMOTION_QUERY, signal);
    // The end of recovery waits for the WAL summarizer, which sleeps for up to 30 s on a quiet server. A reload wakes it.
    if (isInRecovery === 't' && summarizes === 'on') server.reload();
    return isInRecovery === 'f';
  }, signal);
  // Some versions leave recovery.signal in place if standby.signal exists too, and a later crash recovery would then end on a new timeline.
  rmSync(data.path('recovery.signal'), { force: true });
  // A planned promotion restarts the server to drop its raised limits, because only a primary may start with lower limits than the WAL has
  // recorded.
  if (isPlanned !== true || raisedLimits(seen).length === 0) return;
  await server.stop(true, signal);
  await server.startPrimary(signal);
}

// What a primary does before a graceful stop, while its clients are still working.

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
