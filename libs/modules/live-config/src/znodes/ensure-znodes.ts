import { ErrorCode, parentPath } from '@corral/model';
import type { ScopePaths } from '../records/paths.js';
import { type ConfigClient, hasCode, withSignal } from './client-port.js';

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
