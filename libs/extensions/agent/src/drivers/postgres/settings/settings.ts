/** Which settings the driver owns, and what they should be. */
import type { Standbys } from '@corral/failover';
import { type Assignments, suspension } from './auto-conf.js';

/** How often a standby without a primary looks for more WAL. */
export const RETRIEVE_INTERVAL_MS = 200;
/** This name is not a valid candidate id, so commits wait until a real standby is named. */
const NO_STANDBY = '(no standby yet)';
/** The first version whose standbys can keep copies of logical slots. */
export const SLOT_SYNC_VERSION = 17;

/** The agent's own settings file may not set these, because the driver manages them. */
export const MANAGED_SETTINGS: readonly string[] = [
  'port',
  'hot_standby',
  'wal_log_hints',
  'primary_conninfo',
  'primary_slot_name',
  'recovery_target_timeline',
  'synchronous_standby_names',
  'wal_retrieve_retry_interval',
];

/** The limits of which a standby needs at least the primary's value, each with its label in the output of `pg_controldata`. */
export const LIMITS: Readonly<Record<string, string>> = {
  max_connections: 'max_connections setting',
  max_worker_processes: 'max_worker_processes setting',
  max_wal_senders: 'max_wal_senders setting',
  max_prepared_transactions: 'max_prepared_xacts setting',
  max_locks_per_transaction: 'max_locks_per_xact setting',
};

/**
 * Restore tools leave targets behind, which a primary ignores and a standby obeys. They are overridden on the command line, because a value in a file
 * would travel with backups and override the target of a later restore.
 */
export const RECOVERY_TARGETS: Readonly<Record<string, string>> = {
  recovery_target: '',
  recovery_target_lsn: '',
  recovery_target_name: '',
  recovery_target_time: '',
  recovery_target_xid: '',
  recovery_target_timeline: 'latest',
};

/** A setting that some values make unsafe. */
export interface Safeguard {
  readonly name: string;
  readonly isUnsafe: (value: string) => boolean;
  readonly remedy: string;
  /** What the agent sets if it finds an unsafe value on a running server. Absent if that requires a restart. */
  readonly repair?: string;
}

export const isOff = (value: string | undefined): boolean => /^(off|false|no|0)$/i.test(value ?? '');

export const safeguardsFor = (synchronousCount: number): Safeguard[] => [
  { name: 'fsync', isUnsafe: isOff, remedy: 'a crash would lose acknowledged writes; set it to on', repair: 'on' },
  { name: 'full_page_writes', isUnsafe: isOff, remedy: 'pg_rewind requires it; set it to on', repair: 'on' },
  { name: 'wal_level', isUnsafe: (value) => value === 'minimal', remedy: 'replication requires replica or logical' },
  {
    name: 'max_wal_senders',
    isUnsafe: (value) => Number(value) < 3,
    remedy: 'standbys and pg_basebackup need them; set it to 10',
  },
  {
    name: 'recovery_min_apply_delay',
    isUnsafe: (value) => !/^0\s*[a-z]*$/i.test(value),
    remedy: 'a delayed standby cannot report its position; set it to 0',
    repair: '0',
  },
  {
    name: 'synchronous_commit',
    isUnsafe: (value) => synchronousCount > 0 && !/^(on|true|yes|1|remote_apply)$/i.test(value),
    remedy: 'commits would not wait for the disk of a standby; set it to on, or synchronousCount to 0',
    repair: 'on',
  },
];

export function synchronousNames({ acknowledging, synchronousCount }: Standbys): string {
  const names = (acknowledging.length > 0 ? acknowledging : [NO_STANDBY]).map((id) => `"${id.replaceAll('"', '""')}"`);
  return synchronousCount === 0 ? '' : `ANY ${synchronousCount} (${names.join(', ')})`;
}

/** The role and replication settings that the driver intends for a server. */
export interface Intent {
  /** A `promoted` server is a primary that the group has not announced yet, or that is handing over. */
  readonly role: 'standby' | 'promoted' | 'primary';
  /** The synchronous standbys. They are absent on an adopted primary that keeps its own for now. */
  readonly standbys: Standbys | undefined;
  readonly upstream?: { readonly conninfo: string; readonly slot: string };
  /** Whether the standby reads the archive, because it needs WAL that its primary has already removed. */
  readonly readsArchive?: boolean;
  /** The slots of the standbys that logical subscribers must not overtake. */
  readonly standbySlots?: readonly string[];
  readonly copiesLogicalSlots?: boolean;
}

export interface ServerFacts {
  readonly version: number;
  readonly port: number;
  readonly settings: Readonly<Record<string, string>>;
  /** What `postgresql.auto.conf` has now. */
  readonly present: ReadonlyMap<string, string>;
}

/**
 * Only the announced primary archives, so that neither a failed promotion nor one by hand puts a timeline into the archive that restores would
 * follow. Standbys do not read the archive unless they must: it may be slow, or hold such a timeline. A promotion would wait for `recovery_end_command`.
 */
export function assignmentsFor(intent: Intent, { port, present, settings, version }: ServerFacts): Assignments {
  const { copiesLogicalSlots, readsArchive, role, standbys, standbySlots, upstream } = intent;
  const suspended = (name: string, isSuspended: boolean): Assignments =>
    suspension(present, name, isSuspended, settings[name]);
  return {
    // While the ensemble is unreachable, the standbys' replies keep an idle primary running. By default they would come only every 10 s.
    wal_receiver_status_interval: '1s',
    ...settings,
    port: String(port),
    hot_standby: 'on',
    wal_log_hints: 'on',
    primary_conninfo: upstream?.conninfo ?? '',
    primary_slot_name: upstream?.slot ?? '',
    // Recovery shows that the archive has no more WAL by waiting, and it waits only if this interval is longer than one read of the archive
    // takes.
    wal_retrieve_retry_interval: readsArchive === true && upstream === undefined ? '5min' : `${RETRIEVE_INTERVAL_MS}ms`,
    ...(standbys && { synchronous_standby_names: synchronousNames(standbys) }),
    ...suspended('archive_command', role !== 'primary'),
    ...(version >= 15 && suspended('archive_library', role !== 'primary')),
    ...suspended('restore_command', role !== 'primary' && readsArchive !== true),
    ...suspended('recovery_end_command', role !== 'primary'),
    ...(standbySlots && { synchronized_standby_slots: standbySlots.join(', ') }),
    // Without a primary, the server would log a complaint at every connection.
    ...(upstream === undefined && present.has('sync_replication_slots') && { sync_replication_slots: 'off' }),
    ...(copiesLogicalSlots === true && { hot_standby_feedback: 'on', sync_replication_slots: 'on' }),
  };
}

/** Whether a server with this `listen_addresses` accepts connections to the host. */
export function listensOn(addresses: string, host: string): boolean {
  const isIp6 = host.includes(':');
  const covering = ['*', host, isIp6 ? '::' : '0.0.0.0', ...(['127.0.0.1', '::1'].includes(host) ? ['localhost'] : [])];
  return addresses.split(',').some((address) => covering.includes(address.trim()));
}
