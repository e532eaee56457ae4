import { type CallOptions, type Client, MultiError, type MultiOperation, ops } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { childPath } from '@corral/model';

/** The deletions must fit into one request. */
const ZNODES_MAX = 2500;

export interface IdleTreeOptions extends CallOptions {
  /** A znode that was written at this time or later is in use. The time is in milliseconds since 1970. */
  readonly sinceMs: number;
  /** Says that a znode is in use whatever its age, as the record of a lease is. An ephemeral always is. */
  readonly isInUse?: (path: string) => boolean;
  /** These operations succeed together with the deletion, or nothing does. */
  readonly together?: readonly MultiOperation[];
}

/**
 * Deletes a subtree if none of its znodes is in use, and returns whether it did. One transaction deletes the versions that were read, so a
 * concurrent write or a new child keeps the whole subtree, and any number of platforms may try at once.
 */
export async function deleteIdleTree(
  client: Pick<Client, 'children' | 'exists' | 'multi'>,
  root: string,
  { isInUse, signal, sinceMs, together = [] }: IdleTreeOptions,
): Promise<boolean> {
  const paths = [root];
  const deletions: MultiOperation[] = [];
  for (const path of paths) {
    const stat = await client.exists(path, { signal });
    if (stat === undefined || stat.mtimeMs >= sinceMs || stat.ephemeralOwner !== 0n) return false;
    if (isInUse?.(path) === true || paths.length + stat.numChildren > ZNODES_MAX) return false;
    deletions.push(ops.delete(path, stat.version));
    if (stat.numChildren === 0) continue;
    const names = await client.children(path, { signal }).catch(noneIfMissing);
    paths.push(...names.map((name) => childPath(path, name)));
  }
  try {
    await client.multi([...together, ...deletions.reverse()], { signal });
    return true;
  } catch (error) {
    if (error instanceof MultiError) return false;
    throw error;
  }
}
