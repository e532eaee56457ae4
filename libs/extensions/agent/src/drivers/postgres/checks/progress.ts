/** Finds out what the work inside a server is waiting for. It only reads, so an idle server stays idle. */
import type { Waiting } from '@corral/failover';
import { activityOf } from '../../../tools/processes.js';
import { parseLsn } from '../replication/wal.js';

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
