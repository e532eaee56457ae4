/** Finds out whether a server answers, and what its work waits for. It only reads, so an idle server stays idle. */
import type { Observation, Waiting } from '@corral/failover';
import { isIP } from 'node:net';
import { activityOf } from '../../../tools/processes.js';
import type { Parts } from '../parts.js';
import { historyIn } from '../replication/timelines.js';
import { parseLsn } from '../replication/wal.js';
import { shutdownPosition } from '../role-changes/detachment.js';
import { type Connections, isDenied } from '../server/connections.js';

const PAGE_BYTES = 8192n;
const LARGE_RECORD_BYTES = 1n << 20n;

/** The state of a server, as `PROGRESS_QUERY` returns it. */
export interface Progress {
  readonly isStandby: boolean;
  /** The WAL location that a primary has flushed, or that a standby has replayed. */
  readonly lsn: string;
  /** The timeline in hexadecimal. A standby that does not stream has none. */
  readonly timeline: string | null;
  readonly synchronousNames: string;
  readonly segmentBytes: number;
  /** On a standby: the end of the WAL that it has received and flushed. */
  readonly receivedLsn: string | null;
  readonly isWritingWal: boolean;
  /** The sessions that have changed data, and are reading or writing a data file now. */
  readonly fileUsers: readonly number[];
  readonly isAwaitingStandbys: boolean;
  /** Whether replay is paused, delayed or in conflict with a query. A failover removes those causes. */
  readonly isReplayHeld: boolean;
  /** The senders that may acknowledge commits. */
  readonly senders: readonly { readonly name: string; readonly flushLsn: string; readonly replyTime: string | null }[];
}

// The checkpointer prepares segments in advance, and no commit waits for that. Before version 18, a WAL receiver names no event while it writes.
export const PROGRESS_QUERY = `
  with activity as materialized (select pid, backend_type, backend_xid, wait_event_type, lower(wait_event) event from pg_stat_activity)
  select jsonb_build_object(
    'isStandby', pg_is_in_recovery(),
    'lsn', case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end,
    'timeline', case when pg_is_in_recovery() then (select to_hex(received_tli) from pg_stat_wal_receiver where status = 'streaming')
      else substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) end,
    'synchronousNames', current_setting('synchronous_standby_names'),
    'segmentBytes', pg_size_bytes(current_setting('wal_segment_size')),
    'receivedLsn', pg_last_wal_receive_lsn(),
    'isWritingWal', exists (select from activity where event in ('walwrite', 'walsync')
      or (event in ('walinitwrite', 'walinitsync') and backend_type <> 'checkpointer')
      or (backend_type = 'walreceiver' and event is null)),
    'fileUsers', array(select pid from activity where backend_xid is not null and event in ('datafileextend', 'datafilewrite', 'datafileread')),
    'isAwaitingStandbys', exists (select from activity where event = 'syncrep' and wait_event_type = 'IPC'),
    'isReplayHeld', exists (select from activity where backend_type = 'startup'
      and (wait_event_type in ('Lock', 'BufferPin') or event ~ '^(recoveryconflict|recoverypause|recoveryapplydelay|buffercleanup)')),
    'senders', array(select jsonb_build_object('name', application_name, 'flushLsn', flush_lsn, 'replyTime', reply_time)
      from pg_stat_replication where sync_priority > 0 and flush_lsn is not null))`;

export const REPLIES_QUERY = `
  select application_name, max(reply_time) from pg_stat_replication where sync_priority > 0 and flush_lsn is not null group by 1`;

/** Turns successive inspections of one server into the `Waiting` by which the group judges its progress. */
export class WaitObserver {
  readonly #activityOf: (pid: number) => string | undefined;
  #fileUsers = new Map<number, string | undefined>();

  constructor(readActivity = activityOf) {
    this.#activityOf = readActivity;
  }

  waitingIn(progress: Progress, synchronousCount: number): Waiting {
    const lsn = parseLsn(progress.lsn);
    if (progress.isStandby) {
      const received = progress.receivedLsn === null ? lsn : parseLsn(progress.receivedLsn);
      return {
        storage: progress.isWritingWal ? received : undefined,
        replay: !progress.isReplayHeld && hasWholeRecord(lsn, received) ? lsn : undefined,
      };
    }
    const isStuckInFile = this.#isStuckInFile(progress.fileUsers);
    const flushed = progress.senders.map(({ flushLsn }) => parseLsn(flushLsn)).sort((a, b) => Number(b - a));
    const acknowledged = flushed[synchronousCount - 1] ?? 0n;
    // With remote_apply, a commit that the standbys have received may wait for a query there, which a failover would not cure.
    const lacksStandbys = progress.isAwaitingStandbys && synchronousCount > 0 && acknowledged < lsn;
    return {
      storage: progress.isWritingWal || isStuckInFile ? lsn : undefined,
      standbys: lacksStandbys ? acknowledged : undefined,
    };
  }

  /**
   * Only a session that has not run since the last inspection counts as stuck, because a large scan is also nearly always seen inside a
   * read, and writes no WAL.
   */
  #isStuckInFile(pids: readonly number[]): boolean {
    const before = this.#fileUsers;
    this.#fileUsers = new Map(pids.map((pid) => [pid, this.#activityOf(pid)]));
    return [...this.#fileUsers].some(([pid, activity]) => activity !== undefined && activity === before.get(pid));
  }
}

/**
 * Whether the unreplayed WAL contains a whole record. A primary flushes up to the end of a record or of a page. After the end of a page,
 * the rest of a record may be missing for as long as its transaction lasts.
 */
const hasWholeRecord = (replayed: bigint, received: bigint): boolean =>
  received > replayed && (received % PAGE_BYTES !== 0n || received - replayed > LARGE_RECORD_BYTES);

const INTERVAL_MS = 2000;
const HUNG_AFTER_MS = 5000;

/** Logs in anew from time to time: a session that stays open notices neither a postmaster that hangs nor a password that has changed. */
export class Liveness {
  readonly #connections: Connections;
  readonly #hasName: boolean;
  #dueAtMs = 0;
  #wasCutShort = false;
  /** Why the server turns the agent away. */
  problem: string | undefined;

  constructor(connections: Connections, host: string) {
    this.#hasName = isIP(host) === 0;
    this.#connections = connections;
  }

  /** Waits for as long as the server does not answer. Any other failure may concern only the agent. @throws if the server takes no connections */
  async confirm(signal: AbortSignal): Promise<void> {
    if (performance.now() < this.#dueAtMs) return;
    const logIn = async (): Promise<void> => {
      const address = await this.#connections.logIn('select host(inet_server_addr())', signal, {
        connect_timeout: '0',
      });
      if (this.#hasName && isIP(address) !== 0) this.#connections.ownAddress = address;
    };
    this.#wasCutShort = true;
    // An administrator who terminates all sessions may hit this one.
    const error = await logIn()
      .catch(logIn)
      .then(
        () => undefined,
        (cause: Error) => cause,
      );
    const isRejecting = error !== undefined && (await this.#connections.isRejecting(signal));
    this.#wasCutShort = false;
    if (error !== undefined && isRejecting) throw error;
    this.problem =
      error && `the agent cannot log in; check passwordFile, pg_hba.conf and free connections: ${error.message}`;
    this.#dueAtMs = performance.now() + INTERVAL_MS;
  }

  /** Whether a session has failed to open although the server may well serve others. */
  async isTurnedAway(error: unknown, signal: AbortSignal): Promise<boolean> {
    if ((error as Error).message.includes('could not translate host name')) return true;
    return isDenied(error) && !(await this.#connections.isRejecting(signal));
  }

  /** Whether the last login got no answer, and another gets none either. */
  async isHung(signal: AbortSignal): Promise<boolean> {
    if (!this.#wasCutShort) return false;
    const limit = AbortSignal.timeout(HUNG_AFTER_MS);
    await this.confirm(AbortSignal.any([signal, limit])).catch(() => signal.throwIfAborted());
    return limit.aborted;
  }
}

// Looks at a server in maintenance mode. No session stays open, because it would hold up an operator's `pg_ctl stop --mode=smart` or `DROP DATABASE`.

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
