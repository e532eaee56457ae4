import { MultiError, type MultiOperation, ops } from '@corral/client';
import { parentPath } from '@corral/model';
import { deleteIdleTree } from '@corral/recipes/internal';
import { removedPath } from '../records/paths.js';
import { withLastRelease } from '../records/release-counter.js';
import { ScopeIndex } from '../store/maintenance/scope-index.js';
import type { Scope } from '../values/names.js';
import { childrenOf, type ConfigClient } from '../znodes/client-port.js';
import type { ScopeReader } from '../znodes/scope-reader.js';

/** For this long, a removed configuration can be rolled back. */
const RETAINED_MS = 30 * 86_400_000;
/** These children of the root hold something for each namespace, which ends with it. A policy stays, because it guards the next release. */
const BESIDE_NAMESPACES = ['_approvals', '_secrets'];

/**
 * Deletes what is left of a scope that was removed, or that only ever had subscribers, once nothing has happened in it for 30 days. The
 * namespace goes with its last scope. The collector must have run, because a scope that still has releases or contents stays.
 */
export async function deleteIfEnded(
  client: ConfigClient,
  reader: ScopeReader,
  scope: Scope,
  { nowMs, signal }: { readonly nowMs: number; readonly signal: AbortSignal },
): Promise<void> {
  const sinceMs = nowMs - RETAINED_MS;
  const deleteScope = async (each: Scope): Promise<boolean> => {
    const { current, damage } = await reader.current(each, signal);
    if (damage !== undefined || (current.lastRelease > 0 && current.removal === undefined)) return false;
    const { acks, contents, home, releases } = reader.paths(each);
    const together = [
      ...(await new ScopeIndex(client, removedPath(reader.root)).removing(each, signal)),
      ...(await raisingCounter(client, reader.root, current.lastRelease, signal)),
    ];
    const isInUse = (path: string): boolean => [acks, contents, releases].includes(parentPath(path));
    return deleteIdleTree(client, home, { sinceMs, isInUse, together, signal });
  };
  if (scope.application !== undefined && !(await deleteScope(scope))) return;
  // Every release of an application checks the znode of the defaults, even an empty one, so that goes last.
  if ((await reader.applications(scope.namespace, signal)).length > 0) return;
  const { namespace } = reader.paths(scope);
  if ((await childrenOf(client, namespace, signal)).length > 0 && !(await deleteScope({ namespace: scope.namespace })))
    return;
  for (const name of BESIDE_NAMESPACES)
    await deleteIdleTree(client, `${reader.root}/${name}/${scope.namespace}`, { sinceMs, signal });
  await client.multi([ops.delete(namespace)], { signal }).catch((error: unknown) => {
    if (!(error instanceof MultiError)) throw error;
  });
}

/** Watchers resume from release numbers, so a name that is used again must continue above those of the deleted scope. */
async function raisingCounter(
  client: ConfigClient,
  root: string,
  lastRelease: number,
  signal: AbortSignal,
): Promise<MultiOperation[]> {
  const znode = lastRelease === 0 ? undefined : await client.getOrUndefined(root, { signal });
  return znode === undefined ? [] : [ops.set(root, withLastRelease(znode.data, lastRelease), znode.stat.version)];
}
