import { isTransient } from '@corral/api';
import type { RunOptions } from './options.js';
import { pause, within } from './waiting.js';

const RETRY_MS = 1000;
const RANDOM_DELAY_MS_MAX = 10_000;
const RELEASE_MS_MAX = 5000;

/** Waits until no other instance restarts, and resolves with the function that lets the next one go. */
export type Stagger = (signal: AbortSignal) => Promise<() => Promise<unknown>>;

export const staggerByLock =
  (name: string, { api, host: { clock, random }, logger }: Pick<RunOptions, 'api' | 'host' | 'logger'>): Stagger =>
  async (signal) => {
    for (;;) {
      try {
        // A lost lock only lets two restarts overlap.
        const hold = await api.coordination.acquire({ kind: 'lock', name }, { signal });
        return () => within(clock, RELEASE_MS_MAX, hold.release()).catch(() => false);
      } catch (error) {
        signal.throwIfAborted();
        const isDenied = !isTransient(error);
        if (isDenied) logger('warn', 'failed to take the restart lock; waiting at random', { lock: name, error });
        await pause(clock, isDenied ? random() * RANDOM_DELAY_MS_MAX : RETRY_MS, signal);
        signal.throwIfAborted();
        if (isDenied) return async () => undefined;
      }
    }
  };
