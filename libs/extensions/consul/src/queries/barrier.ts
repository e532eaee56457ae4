import { StaleCaches } from '@corral/recipes/internal';
import { unlessAborted } from '@corral/timing';
import type { Ensemble } from '../platform.js';

/** Returns a function that resolves after a run of `work` that began after its call. Calls during one run share the next. */
export function sharedBarrier(work: () => Promise<void>): () => Promise<void> {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<void> | undefined;
  return () => {
    if (next !== undefined) return next;
    next = last.then(() => {
      next = undefined;
      return work();
    });
    last = next.catch(() => undefined);
    return next;
  };
}

/** Resolves when the caches on the platform's client have read what the ensemble had acknowledged before the call. */
export async function syncCaches({ client, clock }: Ensemble, signal: AbortSignal): Promise<void> {
  await client.sync('/', { signal });
  await untilRefilled(StaleCaches.of(client), signal);
  // The events have arrived. In this turn the caches ask for their znodes, and replies come in order.
  await clock.nextTurn();
  await client.sync('/', { signal });
  await clock.nextTurn();
}

async function untilRefilled(stale: StaleCaches, signal: AbortSignal): Promise<void> {
  if (stale.isEmpty) return;
  let stop = (): void => undefined;
  await unlessAborted(new Promise<void>((resolve) => (stop = stale.onEmpty(resolve))), signal).finally(stop);
}
