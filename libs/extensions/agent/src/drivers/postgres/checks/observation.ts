/** Reads the state of a running server. */
import type { Connections } from '../server/connections.js';
import { SETTING_HASHES_QUERY, type SettingHashes } from '../settings/setting-differences.js';
import { LIMITS, RECOVERY_TARGETS, safeguardsFor } from '../settings/settings.js';
import { parseLsn } from '../replication/wal.js';

/** A row of `pg_replication_slots`. Older versions lack the last three columns. */
export interface Slot {
  readonly slot_name: string;
  readonly slot_type: 'physical' | 'logical';
  readonly database: string | null;
  readonly temporary: boolean;
  readonly active_pid: number | null;
  readonly restart_lsn: string | null;
  readonly wal_status: string | null;
  readonly failover?: boolean;
  readonly synced?: boolean;
  readonly invalidation_reason?: string | null;
}

/** A row of `pg_stat_replication`. */
export interface Sender {
  readonly pid: number;
  readonly application_name: string;
  readonly state: string;
  readonly sync_priority: number;
  readonly flush_lsn: string | null;
}

export interface Observation {
  readonly isStandby: boolean;
  /** The WAL location that a primary has flushed, or that a standby has replayed. */
  readonly lsn: bigint;
  readonly redoLsn: bigint;
  readonly segmentBytes: number;
  readonly hasChecksums: boolean;
  readonly isPaused: boolean;
  readonly isStreaming: boolean;
  /** The file that the archiver has failed on since its last success. */
  readonly archiveFailure: string | null;
  readonly settings: Readonly<Record<string, string>>;
  readonly pendingRestart: readonly string[];
  readonly onCommandLine: readonly string[];
  /** The value that each limit on the command line would have without it. */
  readonly ownLimits?: Readonly<Record<string, string>> | null;
  readonly slots: readonly Slot[];
  readonly senders: readonly Sender[];
}

const SETTINGS = [
  ...Object.keys({ ...LIMITS, ...RECOVERY_TARGETS }),
  ...safeguardsFor(0).map(({ name }) => name),
  ...['archive_mode', 'archive_command', 'archive_library', 'restore_command', 'data_directory', 'wal_log_hints'],
  ...['primary_conninfo', 'primary_slot_name', 'synchronous_standby_names', 'synchronized_standby_slots'],
  ...['hot_standby', 'max_replication_slots', 'recovery_end_command'],
  ...['max_slot_wal_keep_size', 'idle_replication_slot_timeout'],
];

const QUERY = `
  with settings as materialized (select name, setting, boot_val, source, pending_restart from pg_settings),
    files as materialized (select name, setting, seqno from pg_file_settings)
  select jsonb_build_object(
    'isStandby', pg_is_in_recovery(),
    'lsn', case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end,
    'redoLsn', (select redo_lsn from pg_control_checkpoint()),
    'segmentBytes', (select bytes_per_wal_segment from pg_control_init()),
    'hasChecksums', current_setting('data_checksums') = 'on',
    'isPaused', case when pg_is_in_recovery() then pg_is_wal_replay_paused() else false end,
    'isStreaming', exists (select from pg_stat_wal_receiver where status = 'streaming'),
    'archiveFailure', (select last_failed_wal from pg_stat_archiver where last_failed_time > coalesce(last_archived_time, '-infinity')),
    'settings', (select jsonb_object_agg(name, setting) from settings where name = any ('{${SETTINGS.join(',')}}')),
    'pendingRestart', array(select name from settings where pending_restart),
    'onCommandLine', array(select name from settings where source = 'command line'),
    'ownLimits', (select jsonb_object_agg(name, coalesce(
        (select setting from files where lower(files.name) = settings.name order by seqno desc limit 1), boot_val))
      from settings where source = 'command line' and name = any ('{${Object.keys(LIMITS).join(',')}}')),
    'slots', array(select to_jsonb(slot) from pg_replication_slots slot),
    'senders', array(select jsonb_build_object('pid', pid, 'application_name', application_name, 'state', state,
      'sync_priority', sync_priority, 'flush_lsn', flush_lsn) from pg_stat_replication))`;

export async function observe(connections: Connections, signal: AbortSignal): Promise<Observation> {
  type Row = Omit<Observation, 'lsn' | 'redoLsn'> & Record<'lsn' | 'redoLsn', string>;
  const row = JSON.parse(await connections.ask(QUERY, signal)) as Row;
  return { ...row, lsn: parseLsn(row.lsn), redoLsn: parseLsn(row.redoLsn) };
}

/** What the configuration files and the catalog say. Reading this costs more than an `Observation`. */
export interface Configuration {
  /** Why a reload or the next start would fail. */
  readonly errors: readonly string[];
  /** Roles and databases whose commits do not wait for a standby. */
  readonly asynchronous: readonly string[];
  /** The archive's settings and `synchronous_commit` in all files but `postgresql.auto.conf`. */
  readonly inFiles: Readonly<Record<string, string>>;
  /**
   * A hash of the rules of `pg_hba.conf` in their order. It leaves out the rules that are only for replication or the agent's user, because
   * those may differ between members. It is stored in the ensemble, so it also omits the secrets of LDAP and RADIUS.
   */
  readonly clientRulesHash: string;
  readonly settingHashes: SettingHashes;
}

// A setting that waits for a restart is listed as an error too. If it was removed from the files, only the error's text names it.
const CONFIGURATION_QUERY = `
  with files as materialized (select * from pg_file_settings)
  select jsonb_build_object(
    'errors', array(
      select concat_ws(': ', sourcefile || ':' || sourceline, name, error) from files
        where error is not null and not exists (select from pg_settings s where context = 'postmaster' and pending_restart
          and (s.name = lower(files.name) or (files.name is null and files.sourcefile is null and strpos(error, '"' || s.name || '"') > 0)))
      union all select 'pg_hba.conf:' || line_number || ': ' || error from pg_hba_file_rules where error is not null),
    'asynchronous', array(
      select concat_ws(' in ', coalesce('the role ' || nullif(setrole, 0)::regrole, 'every role'), (select 'the database ' || datname from pg_database where oid = setdatabase))
        from pg_db_role_setting, unnest(setconfig) setting where setting ~* '^synchronous_commit=(off|false|no|0|local|remote_write)$'),
    'clientRulesHash', encode(sha256(textsend(array(
      select row(type, database, user_name, address, netmask, auth_method,
          array(select entry from unnest(options) entry where entry !~ '^(ldapbindpasswd|radiussecrets)='))::text
        from pg_hba_file_rules where error is null and database <> '{replication}' and user_name <> array[session_user::text])::text)), 'hex'),
    'settingHashes', (${SETTING_HASHES_QUERY}),
    'inFiles', (select coalesce(jsonb_object_agg(lower(name), setting order by seqno), '{}') from files
      where lower(name) in ('archive_command', 'archive_library', 'restore_command', 'synchronous_commit') and sourcefile !~ '/postgresql.auto.conf$'))`;

export async function readConfiguration(connections: Connections, signal: AbortSignal): Promise<Configuration> {
  return JSON.parse(await connections.ask(CONFIGURATION_QUERY, signal)) as Configuration;
}
