/** The primary that a standby is about to follow. */
import type { Upstream } from '@corral/failover';
import { addressOf } from '@corral/run';
import { type Connections, literal } from '../server/connections.js';
import { parseHistory, parseLsn, type Reach, segmentStart } from './wal.js';

export interface Source extends Reach {
  readonly conninfo: string;
  readonly system: string;
  /** The content of its history file. */
  readonly historyText: string;
  /** It has no WAL before this location. */
  readonly oldestLsn: bigint;
  readonly segmentBytes: number;
  /** Whether a copy includes `postgresql.conf`. */
  readonly hasConfiguration: boolean;
  /** Their directories, by oid. */
  readonly tablespaces: Readonly<Record<string, string>>;
  /** The standby's slot there; empty if the primary has none left. */
  readonly slot: string;
}

interface Row extends Pick<
  Source,
  'system' | 'historyText' | 'segmentBytes' | 'hasConfiguration' | 'tablespaces' | 'slot'
> {
  readonly timeline: string;
  readonly lsn: string;
  readonly oldest: string;
}

const describing = (slot: string): string => `
  select jsonb_build_object(
    'system', (select system_identifier::text from pg_control_system()),
    'timeline', timeline,
    'lsn', pg_current_wal_flush_lsn(),
    'hasConfiguration', (pg_stat_file('postgresql.conf', true)).size is not null,
    'historyText', coalesce(pg_read_file('pg_wal/' || timeline || '.history', 0, 1000000, true), ''),
    'oldest', (select min(substr(name, 9)) from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'),
    'segmentBytes', (select bytes_per_wal_segment from pg_control_init()),
    'tablespaces', (select coalesce(jsonb_object_agg(oid, location), '{}')
      from pg_tablespace, pg_tablespace_location(oid) location where location like '/%'),
    'slot', coalesce((select slot_name from pg_replication_slots where slot_name = ${literal(slot)}), ''))
  from substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) timeline`;

/**
 * Describes the primary, and makes sure that the standby has a usable slot there. `isStreaming`: the slot's sender is alive; otherwise it is left over
 * from a connection that has died, and would hold the slot until it times out.
 */
export async function contactSource(
  connections: Connections,
  active: Upstream,
  {
    isStreaming,
    slot,
    system,
  }: { readonly slot: string; readonly isStreaming: boolean; readonly system: string | undefined },
  signal: AbortSignal,
): Promise<Source> {
  const conninfo = connections.conninfo(addressOf(active));
  const own = `from pg_replication_slots where slot_name = ${literal(slot)}`;
  const isRelated =
    system === undefined ? 'true' : `(select system_identifier::text from pg_control_system()) = ${literal(system)}`;
  const statements = [
    ...(isStreaming ? [] : [`select pg_terminate_backend(active_pid) ${own} and active`]),
    `select pg_drop_replication_slot(slot_name) ${own} and wal_status = 'lost'`,
    `select pg_create_physical_replication_slot(${literal(slot)}, true) where ${isRelated} and not pg_is_in_recovery() and not exists (select ${own})`,
    describing(slot),
  ];
  const { lsn, oldest, ...row } = JSON.parse(await connections.askPrimary(conninfo, statements, signal)) as Row;
  const timeline = Number.parseInt(row.timeline, 16);
  if (timeline !== (active.timeline ?? timeline))
    throw new Error(`${active.id} is on timeline ${timeline}, not on the announced one`);
  const oldestLsn = segmentStart(row.timeline + oldest, row.segmentBytes);
  return { ...row, ...parseHistory(timeline, row.historyText), conninfo, oldestLsn, offset: parseLsn(lsn) };
}
