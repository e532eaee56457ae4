import { BadVersionError, type Client, NoAuthError, NoNodeError, type Stat } from '@corral/client';
import type { AclPolicy } from '@corral/client/internal';
import { type Acl, childPath, formatAcl, maskDigests, parentPath } from '@corral/model';

/** Znodes whose ACL differs from that of the policy in the same way. */
export interface AclChange {
  /** The path in the policy at or below which they are. */
  readonly path: string;
  readonly znodeCount: number;
  readonly from: readonly Acl[];
  readonly to: readonly Acl[];
}

/** What a walk over the tree has found. */
export interface AclChanges {
  readonly changes: readonly AclChange[];
  /** Znodes whose ACL the client may not see or change. */
  readonly denied: readonly string[];
}

/** Only the servers write it, and its ACL cannot be changed. */
const ENSEMBLE_CONFIG_PATH = '/zookeeper/config';

/** Requests under way at once: other clients need the servers too. */
const UNDER_WAY_MAX = 200;

/**
 * Compares the ACLs of all znodes that the policy is about with the policy, parents first. `isApplied`: also changes them. Everything may run meanwhile, and
 * after an interruption the next walk finds what is left.
 */
export async function walkAcls(client: Client, policy: AclPolicy, isApplied: boolean): Promise<AclChanges> {
  const named = namedPaths(policy);
  const found = new Map<string, AclChange>();
  const denied: string[] = [];
  const visit = async (path: string): Promise<string[]> => {
    if (path === ENSEMBLE_CONFIG_PATH) return [];
    const to = policy.aclOf(path);
    const { acl: from, stat } = await client.getAcl(path);
    if (to !== undefined && !isSame(from, to)) {
      if (isApplied) await client.setAcl(path, to, { version: stat.aversion });
      note(found, { path: deepest(named, path) ?? path, znodeCount: 1, from, to });
    }
    return path === '/' ? [] : childrenOf(client, path, stat);
  };
  let level = ['/', ...[...named].filter((path) => deepest(named, parentPath(path)) === undefined)];
  while (level.length > 0) {
    const below: string[] = [];
    for (let at = 0; at < level.length; at += UNDER_WAY_MAX) {
      const visited = level.slice(at, at + UNDER_WAY_MAX).map(async (path) => {
        try {
          below.push(...(await visit(path)));
        } catch (error) {
          if (error instanceof NoAuthError) denied.push(path);
          // Deleted, or given another ACL, in the meantime: the next walk sees it.
          else if (!(error instanceof NoNodeError || error instanceof BadVersionError)) throw error;
        }
      });
      await Promise.all(visited);
    }
    level = below;
  }
  return { changes: [...found.values()], denied };
}

async function childrenOf(client: Client, path: string, { numChildren }: Stat): Promise<string[]> {
  if (numChildren === 0) return [];
  return (await client.children(path)).map((name) => childPath(path, name));
}

/** Clients that may not change an ACL see its digests without the hashes; the users' names are compared then. */
function isSame(one: readonly Acl[], other: readonly Acl[]): boolean {
  const isMasked = one.some(({ id, scheme }) => scheme === 'digest' && id.endsWith(':x'));
  return isMasked ? textOf(maskDigests(one)) === textOf(maskDigests(other)) : textOf(one) === textOf(other);
}

const textOf = (acl: readonly Acl[]): string => acl.map(formatAcl).sort().join(' ');

function note(found: Map<string, AclChange>, change: AclChange): void {
  const key = [change.path, textOf(change.from), textOf(change.to)].join('\n');
  const before = found.get(key);
  found.set(key, { ...change, znodeCount: change.znodeCount + (before?.znodeCount ?? 0) });
}

/** The paths of the policy without `*`, the root aside. */
function namedPaths({ rules }: AclPolicy): ReadonlySet<string> {
  return new Set(rules.flatMap(({ paths }) => paths).filter((path) => path !== '/' && !path.includes('*')));
}

/** The deepest of the named paths at or above a znode. */
function deepest(named: ReadonlySet<string>, path: string): string | undefined {
  for (let above = path; above !== '/'; above = parentPath(above)) if (named.has(above)) return above;
  return undefined;
}
