/** Nothing can listen on port 0, so a replica of this address is read-only and receives nothing. */
export const NOWHERE = '127.0.0.1 0';

/** Redis has answered a command with an error, or with something unexpected. */
export class RedisReplyError extends Error {
  constructor(command: string, reply: string) {
    super(`Redis answered ${command} with: ${reply}`);
  }
}

/** What `INFO` says. */
export interface RedisInfo {
  readonly runId: string;
  readonly pid: number;
  readonly version: string;
  readonly isPrimary: boolean;
  readonly isLoading: boolean;
  readonly isLinkUp: boolean;
  /** The progress while the server receives a copy from its primary. It is 0 if the primary streams the copy without telling its size. */
  readonly copiedPercent: number | undefined;
  /** The server's primary as `HOST PORT`, the form that `REPLICAOF` takes. */
  readonly upstream: string;
  readonly replicationId: string;
  readonly offset: bigint;
  /**
   * The replication id of the history that the server continues. `forkOffset` is where the server left that history. The id is empty after
   * a full copy.
   */
  readonly formerId: string;
  readonly forkOffset: bigint;
  /** The offset that each online replica has acknowledged, and how many seconds ago it did. */
  readonly replicas: readonly { readonly offset: bigint; readonly lagS: number }[];
  readonly hasKeys: boolean;
  /** A text that changes with every write and every snapshot. Unlike the offset, it does not change with a ping. */
  readonly writeMark: string;
  readonly isCluster: boolean;
  readonly isAofOn: boolean;
  /** Whether a rewrite of the append-only file is running, is due, or has failed. */
  readonly isAofPending: boolean;
  /** Whether the server holds writes back from its append-only file, because it is waiting for the disk. */
  readonly isAofBehind: boolean;
  readonly hasAofFailed: boolean;
  readonly hasSaveFailed: boolean;
  readonly configFile: string;
  readonly clientCount: number;
  /** The memory in use, as `maxmemory` counts it. */
  readonly usedBytes: number;
  /** One more than the number of the highest database with keys. */
  readonly databasesInUse: number;
}

/** A replica acknowledges every second. */
const ACKNOWLEDGEMENT_LAG_S_MAX = 3;

export const countAcknowledging = ({ replicas }: RedisInfo): number =>
  replicas.filter(({ lagS }) => lagS <= ACKNOWLEDGEMENT_LAG_S_MAX).length;

export function parseInfo(text: string): RedisInfo {
  const fields = new Map([...text.matchAll(/^(\w+):(.*?)\r?$/gm)].map(([, name = '', value = '']) => [name, value]));
  const get = (name: string): string => fields.get(name) ?? '';
  if (get('run_id') === '') throw new RedisReplyError('INFO', text.slice(0, 200));
  const secondOffset = BigInt(get('second_repl_offset'));
  return {
    runId: get('run_id'),
    pid: Number(get('process_id')),
    version: get('redis_version'),
    isPrimary: get('role') === 'master',
    isLoading: get('loading') === '1' || get('async_loading') === '1',
    isLinkUp: get('master_link_status') === 'up',
    copiedPercent:
      get('master_sync_in_progress') === '1' ? Math.max(0, Math.floor(Number(get('master_sync_perc')))) : undefined,
    upstream: `${get('master_host')} ${get('master_port')}`,
    replicationId: get('master_replid'),
    offset: BigInt(get('master_repl_offset')),
    formerId: get('master_replid2').replace(/^0+$/, ''),
    forkOffset: secondOffset > 0n ? secondOffset - 1n : 0n,
    replicas: [...text.matchAll(/^slave\d+:.*state=online,offset=(\d+),lag=(\d+)/gm)].map(([, offset = '0', lag]) => ({
      offset: BigInt(offset),
      lagS: Number(lag),
    })),
    hasKeys: /^db\d+:keys=/m.test(text),
    writeMark: ['rdb_changes_since_last_save', 'rdb_last_save_time', 'rdb_saves'].map(get).join(' '),
    isCluster: get('cluster_enabled') === '1',
    isAofOn: get('aof_enabled') === '1',
    isAofPending:
      get('aof_rewrite_in_progress') === '1' ||
      get('aof_rewrite_scheduled') === '1' ||
      get('aof_last_bgrewrite_status') === 'err',
    isAofBehind: Number(get('aof_buffer_length')) > 0 && Number(get('aof_pending_bio_fsync')) > 0,
    hasAofFailed: get('aof_last_write_status') === 'err',
    hasSaveFailed: get('rdb_last_bgsave_status') === 'err',
    configFile: get('config_file'),
    clientCount: Number(get('connected_clients')),
    usedBytes: Number(get('used_memory')) - Number(get('mem_not_counted_for_evict')),
    databasesInUse: Math.max(0, ...[...text.matchAll(/^db(\d+):keys=/gm)].map(([, index]) => Number(index) + 1)),
  };
}
