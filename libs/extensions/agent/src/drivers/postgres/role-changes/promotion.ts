/** The three ways in which a server becomes the group's primary. */
import type { Position, Promotion, Standbys } from '@corral/failover';
import { rmSync } from 'node:fs';
import { waitFor } from '../../../tools/processes.js';
import { raisedLimits } from '../checks/condition.js';
import type { Configurator } from '../settings/configurator.js';
import { shutdownPosition } from './detachment.js';
import { observe } from '../checks/observation.js';
import type { Parts } from '../parts.js';
import { type Intent, SLOT_SYNC_VERSION } from '../settings/settings.js';
import { slotsBeforeSubscribers } from '../replication/slot-rules.js';
import { dropTimelinesAbove, laterTimelines, reserveBelow } from '../replication/timelines.js';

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
