/** Finds the end of a server's WAL once it receives no more. */
import type { Position } from '@corral/failover';
import { activityOf, waitFor } from '../../../tools/processes.js';
import { signalProcess } from '../../../tools/run-tool.js';
import type { Parts } from '../parts.js';
import { LIMITS, RETRIEVE_INTERVAL_MS } from '../settings/settings.js';
import { parseLsn } from '../replication/wal.js';

/** How long replay may wait for a query, wait for the archive, keep its WAL receiver, or stay frozen, before the agent steps in. */
const PATIENCE_MS = { query: 300, archive: 2000, receiver: 1000, frozen: 5000 };

const PROGRESS_QUERY = `
  select pg_is_in_recovery(),
    current_setting('primary_conninfo') = '' and not exists (select from pg_stat_wal_receiver) and wait_event = 'RecoveryRetrieveRetryInterval',
    pg_last_wal_replay_lsn(),
    coalesce(pg_last_wal_receive_lsn() <= pg_last_wal_replay_lsn(), true),
    wait_event_type in ('Lock', 'BufferPin') or wait_event like 'RecoveryConflict%' or wait_event = 'BufferCleanup',
    current_setting('restore_command') <> '' or wait_event = 'RestoreCommand',
    case when pg_is_in_recovery() then pg_is_wal_replay_paused() end,
    current_setting('recovery_min_apply_delay') <> '0',
    pid,
    (select pid from pg_stat_wal_receiver),
    case when current_setting('primary_conninfo') = '' and pg_last_wal_receive_lsn() is not null
      then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) end
  from (select) one left join pg_stat_activity on backend_type = 'startup'`;

const END_QUERIES = `
  select count(pg_terminate_backend(pid)) from pg_stat_activity
  where backend_type = 'client backend' and pid <> pg_backend_pid() and (xact_start is not null or backend_xmin is not null)`;

/**
 * Returns the position of a primary that has shut down cleanly, without starting it. The position is one byte into its last record, because
 * only a standby that has that record is past this byte.
 */
export async function shutdownPosition({ data, server }: Parts, signal: AbortSignal): Promise<Position | undefined> {
  if (server.pid !== undefined) return undefined;
  const control = await data.controlData(signal);
  if (control.get('Database cluster state') !== 'shut down' || data.has('backup_label')) return undefined;
  const offset = parseLsn(control.get('Latest checkpoint location')) + 1n;
  return { timeline: Number(control.get("Latest checkpoint's TimeLineID")), offset };
}

/** Whether replay has met a higher limit of the primary. Replay pauses in that case, and resuming it would end the server. */
export async function needsHigherLimits({ connections, data }: Parts, signal: AbortSignal): Promise<boolean> {
  const control = await data.controlData(signal);
  const running = await connections.row(
    `select ${Object.keys(LIMITS)
      .map((name) => `current_setting('${name}')`)
      .join(', ')}`,
    signal,
  );
  return Object.values(LIMITS).some((label, index) => Number(control.get(label)) > Number(running[index]));
}

export async function restartStandby({ connections, server }: Parts, signal: AbortSignal): Promise<void> {
  connections.close();
  await server.stop(true, signal);
  await server.startStandby(signal);
}

/** Resolves when a standby without a primary has replayed all that its `restore_command` finds. */
export async function exhaustArchive(parts: Parts, signal: AbortSignal): Promise<void> {
  const { connections } = parts;
  const sql = `select current_setting('restore_command') = '' or wait_event = 'RecoveryRetrieveRetryInterval', pg_is_wal_replay_paused()
    from (select) one left join pg_stat_activity on backend_type = 'startup'`;
  await waitFor(async () => {
    const [isDone, isPaused] = await connections.row(sql, signal);
    if (isPaused === 't') await unpause(parts, signal);
    return isDone === 't';
  }, signal);
}

async function unpause(parts: Parts, signal: AbortSignal): Promise<void> {
  if (await needsHigherLimits(parts, signal)) await restartStandby(parts, signal);
  else await parts.connections.ask('select pg_wal_replay_resume()', signal);
}

/**
 * Returns the position of a running standby without a primary, once the standby has replayed all of its WAL. Nothing may hold up that
 * replay, because the group has no primary meanwhile. `onReceived` gets the end of the WAL earlier, if the standby has streamed since it
 * started. A standby streams only after it has replayed all older WAL.
 */
export async function replayedPosition(
  parts: Parts,
  signal: AbortSignal,
  onReceived?: (offset: bigint) => void,
): Promise<Position> {
  const { connections, regression, server } = parts;
  const startMs = performance.now();
  let replayer: { readonly activity: string | undefined; readonly sinceMs: number } | undefined;
  let wasReceiving = true;
  let last: { readonly lsn: string | undefined; readonly isIdle: boolean; readonly sinceMs: number } | undefined;
  let hasRestarted = false;
  await waitFor(async () => {
    const row = await connections.row(PROGRESS_QUERY, signal);
    const [isStandby, isIdle, , hasReplayedAll, isInConflict, readsArchive, isPaused, isDelayed] = row.map(
      (value) => value === 't',
    );
    if (isStandby !== true) throw new Error('PostgreSQL is running as a primary');
    const isSteady = last !== undefined && last.lsn === row[2] && last.isIdle === isIdle;
    if (last === undefined || !isSteady) last = { lsn: row[2], isIdle: isIdle === true, sinceMs: performance.now() };
    const steadyMs = performance.now() - last.sinceMs;
    if (isDelayed === true && parts.data.assign({ recovery_min_apply_delay: '0' })) parts.server.reload();
    const [replayerPid = '', receiverPid = '', received = ''] = row.slice(8);
    const isOverdue = performance.now() - startMs > PATIENCE_MS.receiver;
    // Only the replaying process ends the receiver after a reload, so a stuck standby would go on acknowledging commits.
    if (isOverdue && receiverPid !== '') signalProcess(Number(receiverPid), 'SIGTERM');
    // The columns of one row are read at different moments, so the receiver must have been gone in the row before.
    if (!wasReceiving && receiverPid === '' && received !== '' && (isOverdue || isIdle === true)) {
      regression.look(parseLsn(received));
      if (!regression.hasLostData) onReceived?.(parseLsn(received));
    }
    wasReceiving = receiverPid !== '';
    const activity = activityOf(Number(replayerPid));
    if (activity === undefined || activity !== replayer?.activity) replayer = { activity, sinceMs: performance.now() };
    if (!hasRestarted && performance.now() - replayer.sinceMs > PATIENCE_MS.frozen) {
      // This standby may be the only one with the last commit, and a frozen process would not take part in a graceful stop.
      hasRestarted = true;
      connections.close();
      await server.stop(false, signal);
      await server.startStandby(signal);
    } else if (isPaused === true) {
      await unpause(parts, signal);
    } else if (isInConflict === true && steadyMs > PATIENCE_MS.query) {
      await connections.ask(END_QUERIES, signal);
    } else if (readsArchive === true && !hasRestarted && (steadyMs > PATIENCE_MS.archive || parts.data.version < 14)) {
      // A reload does not end a command that hangs, and does not change the setting before version 14.
      hasRestarted = true;
      await restartStandby(parts, signal);
    }
    // The remaining WAL may be part of a record, which is never replayed. Recovery shows that by looking for more WAL several times without
    // progress.
    return isSteady && isIdle === true && (hasReplayedAll === true || steadyMs > 3 * RETRIEVE_INTERVAL_MS);
  }, signal);
  const [, timeline] = (await connections.askOnce('IDENTIFY_SYSTEM', signal, { replication: 'database' })).split('|');
  return { timeline: Number(timeline), offset: parseLsn(last?.lsn) };
}
