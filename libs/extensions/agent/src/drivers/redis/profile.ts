import type { RedisInfo } from './info.js';
import type { RedisCli } from './redis-cli.js';
import { type AclUsers, parseUsers } from './standby-users.js';

export const SETTINGS = [
  'aclfile',
  'appendfsync',
  'appendonly',
  'databases',
  'masterauth',
  'masteruser',
  'maxclients',
  'maxmemory',
  'maxmemory-policy',
  'min-replicas-max-lag',
  'min-replicas-to-write',
  'no-appendfsync-on-rewrite',
  'port',
  'proto-max-bulk-len',
  'replica-ignore-maxmemory',
  'replica-read-only',
  'save',
  'stop-writes-on-bgsave-error',
  'tls-port',
  'tls-replication',
] as const;

export type Settings = Readonly<Record<(typeof SETTINGS)[number], string>>;

/** What decides whether one server can take the place of another. Redis replicates neither settings nor users. */
export interface Profile {
  readonly info: RedisInfo;
  readonly settings: Settings;
  readonly users: AclUsers;
}

export async function readProfile(cli: RedisCli, signal: AbortSignal): Promise<Profile> {
  return {
    info: await cli.info(signal),
    settings: await cli.settings(SETTINGS, signal),
    users: parseUsers(await cli.lines(['ACL', 'LIST'], signal)),
  };
}

/** Whether every acknowledged write is in the append-only file. */
export const syncsEachWrite = (settings: Settings): boolean =>
  settings.appendonly === 'yes' && settings.appendfsync === 'always' && settings['no-appendfsync-on-rewrite'] === 'no';
