import { type CallOptions, type Client, type Fence, InvalidOptionError } from '@corral/client';
import { DerivedGrant, firstOf } from '../grant/derived-grant.js';
import type { Grant } from '../grant/grant.js';
import { Lock } from './lock.js';
import { Mutex } from './mutex.js';

/** Several locks, held together. `fence` is that of the first path in alphabetical order. */
export interface MultiGrant extends Grant {
  /** The fence of each lock, in the order of the paths. */
  readonly fences: readonly Fence[];
}

/**
 * Combines several mutexes into one lock, which is held when all of them are. They are acquired in the order of their paths, whatever order
 * was given, so that processes with overlapping sets cannot deadlock.
 */
export class MultiLock extends Lock<MultiGrant> {
  readonly #mutexes: readonly Mutex[];

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, paths: readonly string[]) {
    if (!Array.isArray(paths)) throw new InvalidOptionError('paths', `must be a list of paths, not ${String(paths)}`);
    const sorted = [...new Set<string>(paths)].sort();
    if (sorted[0] === undefined) throw new InvalidOptionError('paths', 'must have at least one path');
    super(client, sorted[0]);
    this.#mutexes = sorted.map((path) => new Mutex(client, path));
  }

  protected async obtain(options: CallOptions, mayWait: boolean): Promise<MultiGrant | undefined> {
    for (;;) {
      const grants: Grant[] = [];
      try {
        for (const mutex of this.#mutexes) {
          const grant = mayWait ? await mutex.acquire(options) : await mutex.tryAcquire(options);
          if (grant === undefined) break;
          grants.push(grant);
        }
      } catch (error) {
        releaseAll(grants).catch(() => undefined);
        throw error;
      }
      const isComplete = grants.length === this.#mutexes.length;
      // The first may be lost while the last is waited for.
      if (isComplete && grants.every(({ isHeld }) => isHeld)) return together(grants);
      releaseAll(grants).catch(() => undefined);
      if (!isComplete) return undefined;
    }
  }
}

function together(grants: readonly Grant[]): MultiGrant {
  const fences = grants.map(({ fence }) => fence);
  const signal = firstOf(grants.map((grant) => grant.signal));
  return Object.assign(new DerivedGrant(signal, fences[0]!, () => releaseAll(grants)), { fences });
}

/** The last that was acquired is released first. */
async function releaseAll(grants: readonly Grant[]): Promise<void> {
  await Promise.all(grants.toReversed().map((grant) => grant.release()));
}
