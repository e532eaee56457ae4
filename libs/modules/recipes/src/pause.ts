import type { Client } from '@corral/client';
import { pauseUnlessAborted } from '@corral/timing';

/**
 * Resolves after `delayMs`, or as soon as the client is closed, so that the timer does not keep the process alive. @throws the signal's
 * reason
 */
export async function pauseWhileOpen(client: Client, delayMs: number, signal?: AbortSignal): Promise<void> {
  const closed = new AbortController();
  const stop = client.onState((state) => {
    if (state === 'closed') closed.abort();
  });
  await pauseUnlessAborted(client.lifetime.timers, delayMs, closed.signal, signal);
  stop();
  signal?.throwIfAborted();
}
