import type { Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { childPath } from '@corral/model';

/** Other clients get their turn between so many requests. */
const UNDER_WAY_MAX = 200;

/**
 * How many znodes are below a path. The protocol has a request for it, but that keeps a member from everything else while it counts: with 100,000
 * znodes for a second.
 */
export async function countBelow(client: Client, path: string, signal: AbortSignal): Promise<number> {
  let count = 0;
  const open = (await client.children(path, { signal }).catch(noneIfMissing)).map((name) => childPath(path, name));
  while (open.length > 0) {
    const parents = open.splice(-UNDER_WAY_MAX);
    count += parents.length;
    const lists = await Promise.all(parents.map((parent) => client.children(parent, { signal }).catch(noneIfMissing)));
    lists.forEach((names, i) => {
      for (const name of names) open.push(childPath(parents[i]!, name));
    });
  }
  return count;
}
