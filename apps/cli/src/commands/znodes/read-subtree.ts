import type { Client, Stat } from '@corral/client';
import { undefinedIfMissing } from '@corral/client/internal';
import { childPath } from '@corral/model';
import { Progress } from '../../output/progress.js';

/** Requests under way at once: other clients need the servers too. */
const UNDER_WAY_MAX = 200;

/** A znode with all that is below it. */
export interface Subtree {
  readonly name: string;
  readonly path: string;
  readonly stat: Stat;
  readonly children: readonly Subtree[];
}

/** Reads the stat of a znode and of everything below it, down to `levelsMax`. Children are in the order of their names. @throws NoNodeError */
export async function readSubtree(client: Client, path: string, levelsMax = Infinity): Promise<Subtree> {
  const progress = new Progress('znodes');
  type Open = Subtree & { readonly children: Subtree[]; readonly names: readonly string[] };
  const read = async (place: string, name: string): Promise<Open> => {
    const { children: names, stat } = await client.childrenWithStat(place);
    progress.add();
    return { name, path: place, stat, children: [], names };
  };
  const root = await read(path, path);
  let level = [root];
  for (let depth = 1; depth <= levelsMax && level.length > 0; depth += 1) {
    const below: Open[] = [];
    const wanted = level.flatMap((parent) => parent.names.map((name) => ({ name, parent })));
    for (let at = 0; at < wanted.length; at += UNDER_WAY_MAX) {
      const batch = wanted.slice(at, at + UNDER_WAY_MAX);
      const found = await Promise.all(batch.map(({ name, parent }) => ifAny(read(childPath(parent.path, name), name))));
      found.forEach((znode, i) => {
        if (znode === undefined) return;
        batch[i]!.parent.children.push(znode);
        below.push(znode);
      });
    }
    level = below;
  }
  progress.end();
  return root;
}

/** A znode may be deleted while its siblings are read. */
function ifAny<T>(reading: Promise<T>): Promise<T | undefined> {
  return reading.catch(undefinedIfMissing);
}

/** Everything below a znode, each before what is below it. */
export function* descendantsOf(tree: Subtree): Generator<Subtree> {
  for (const child of tree.children) {
    yield child;
    yield* descendantsOf(child);
  }
}
