import { ClientClosedError } from '@corral/client';
import { onAbort } from '@corral/timing';
import type { ReadQueue } from './read-queue.js';

/** What is waited for. */
export interface Fillable {
  readonly state: 'filling' | 'current' | 'stale' | 'closed';
  readonly failure: Error | undefined;
  onState(listener: () => void): () => void;
}

/** Resolves when the cache is filled; rejects when it is closed before, or when the signal says so. */
export function whenReady(cache: Fillable, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const check = (): void => {
      if (cache.state === 'filling') return;
      finish();
      if (cache.state === 'closed') reject(cache.failure ?? new ClientClosedError('TreeCache'));
      else resolve();
    };
    const stopStates = cache.onState(check);
    let stopSignal = (): void => undefined;
    const finish = (): void => {
      stopStates();
      stopSignal();
    };
    stopSignal = onAbort(signal, () => {
      finish();
      reject(signal?.reason instanceof Error ? signal.reason : new Error('aborted', { cause: signal?.reason }));
    });
    if (signal?.aborted !== true) check();
  });
}

/** Resolves when nothing that the cache was told of the path remains to be read, or when it is closed. */
export async function whenCaughtUp(cache: Fillable, reads: () => ReadQueue, path: string): Promise<void> {
  while (cache.state !== 'closed') {
    const present = reads();
    if (cache.state === 'current') {
      await present.settled(path);
      // After a reconnect everything is read anew.
      if (present === reads()) return;
    } else {
      await nextState(cache);
    }
  }
}

function nextState(cache: Fillable): Promise<void> {
  return new Promise((resolve) => {
    const stop = cache.onState(() => {
      stop();
      resolve();
    });
  });
}
