import type { Client, Znode } from '@corral/client';
import { checkClient } from '@corral/client/internal';
import { ErrorCode, parentPath } from '@corral/model';
import type { HostClock } from '@corral/timing';
import type { ScopePaths } from '../records/paths.js';

/** The calls of a client that this package makes. A wrapper that counts or fails calls is one, too. */
export type ConfigClient = Pick<
  Client,
  | 'state'
  | 'lifetime'
  | 'sessionId'
  | 'onState'
  | 'create'
  | 'getOrUndefined'
  | 'exists'
  | 'set'
  | 'delete'
  | 'children'
  | 'sync'
  | 'multi'
  | 'multiRead'
  | 'watchData'
> &
  Partial<Pick<Client, 'readStale'>>;

/** Whether an error is the server's (or the client's) refusal with this code. */
export function hasCode(error: unknown, code: ErrorCode): boolean {
  return error instanceof Error && (error as { code?: unknown }).code === code;
}

/** ACLs may confine a client to its application or its namespace, or hide the subscribers from it. It then goes by what it can read. */
export function unlessDenied(error: unknown): undefined {
  if (hasCode(error, ErrorCode.noAuth)) return undefined;
  throw error;
}

/** Options with a signal only when there is one. */
export function withSignal(signal: AbortSignal | undefined): { signal?: AbortSignal } {
  return signal === undefined ? {} : { signal };
}

/** Whether a request ended with its connection or session: a write may have been done, and a read can be repeated. */
export function isConnectionLost(error: unknown): boolean {
  return hasCode(error, ErrorCode.connectionLoss) || hasCode(error, ErrorCode.sessionExpired);
}

/** Reads a znode. If it is absent at a follower that lags, it is asked for again once that has caught up. */
export async function getSynced(client: ConfigClient, path: string): Promise<Znode | undefined> {
  const znode = await client.getOrUndefined(path);
  if (znode !== undefined) return znode;
  await client.sync(path);
  return client.getOrUndefined(path);
}

/** The clock of the host that a client runs on, unless the caller has passed another as an option. */
export function clockOf(client: Pick<Client, 'lifetime'>, option?: HostClock): HostClock {
  return option ?? checkClient(client).lifetime.host.clock;
}

/** How often a create is repeated whose connection was lost. */
const CREATES_MAX = 8;

/** Creates a znode; returns false if it exists. A create whose connection was lost is repeated, and may find its own znode. */
export async function createIfAbsent(
  client: ConfigClient,
  path: string,
  data: Uint8Array | null,
  signal?: AbortSignal,
): Promise<boolean> {
  for (let creates = 1; ; creates += 1) {
    try {
      await client.create(path, data, withSignal(signal));
      return true;
    } catch (error) {
      if (hasCode(error, ErrorCode.nodeExists)) return false;
      if (!hasCode(error, ErrorCode.connectionLoss) || creates === CREATES_MAX) throw error;
    }
  }
}

/** Creates a znode without data, and what is missing above it. Fine when it is there already. */
export async function ensureZnode(client: ConfigClient, path: string, signal?: AbortSignal): Promise<void> {
  try {
    await createIfAbsent(client, path, null, signal);
  } catch (error) {
    if (!hasCode(error, ErrorCode.noNode)) throw error;
    await ensureZnode(client, parentPath(path), signal);
    await ensureZnode(client, path, signal);
  }
}

/** Creates what is missing of the znodes that every write in a scope needs. */
export async function ensureScope(client: ConfigClient, paths: ScopePaths, signal?: AbortSignal): Promise<void> {
  const there = await childrenOf(client, paths.home, signal);
  for (const path of [paths.releases, paths.acks, paths.endings, paths.contents]) {
    if (!there.includes(path.slice(paths.home.length + 1))) await ensureZnode(client, path, signal);
  }
}

/** The names of the children; none when the znode is absent. */
export async function childrenOf(client: ConfigClient, path: string, signal?: AbortSignal): Promise<string[]> {
  try {
    return await client.children(path, withSignal(signal));
  } catch (error) {
    if (hasCode(error, ErrorCode.noNode)) return [];
    throw error;
  }
}
