import { nodeName, parentPath } from '@corral/model';
import { ROOT_DEFAULT } from './paths.js';

/*
 * Release numbers are never used twice, because watchers resume from them. The current release and its backup count the releases of a scope.
 * The root has a counter too, for the scopes that a restore has lost or the retention has deleted. New scopes start above it.
 */

const FORMAT = 1;
/** Every counter begins like this, so other data is not parsed. */
const PREFIX = `{"format":${FORMAT},`;

/** The highest release number that the data of a znode accounts for; `undefined` if it is no counter. */
export function lastReleaseIn(data: Buffer | null): number | undefined {
  if (data?.toString('utf8', 0, PREFIX.length) !== PREFIX) return undefined;
  try {
    const { lastRelease } = JSON.parse(data.toString('utf8')) as { lastRelease?: unknown };
    return Number.isSafeInteger(lastRelease) ? (lastRelease as number) : undefined;
  } catch {
    return undefined;
  }
}

/** The data of a counter, or of an empty root, raised to at least `lastRelease`. Other data is returned unchanged. */
export function withLastRelease(data: Buffer | null, lastRelease: number): Buffer {
  if (data === null || data.length === 0) return Buffer.from(JSON.stringify({ format: FORMAT, lastRelease }));
  if ((lastReleaseIn(data) ?? Infinity) >= lastRelease) return data;
  return Buffer.from(JSON.stringify({ ...(JSON.parse(data.toString('utf8')) as object), lastRelease }));
}

/** Whether a znode is the current release of a scope, or its backup. Judged by name and data, because the root is configurable. */
export function isCurrentRelease(path: string, data: Buffer | null): boolean {
  return (path.endsWith('/current') || path.endsWith('/releases')) && lastReleaseIn(data) !== undefined;
}

/** The paths of all counters in a tree, and of the roots that can hold one. */
export function releaseCounterPaths(
  znodes: Iterable<{ readonly path: string; readonly data: Buffer | null }>,
): Set<string> {
  const paths = new Set<string>();
  for (const { data, path } of znodes) {
    if (path.endsWith(ROOT_DEFAULT)) paths.add(path);
    if (!isCurrentRelease(path, data)) continue;
    paths.add(path);
    const namespace = parentPath(parentPath(path));
    if (nodeName(namespace) !== '') paths.add(parentPath(namespace));
  }
  return paths;
}
