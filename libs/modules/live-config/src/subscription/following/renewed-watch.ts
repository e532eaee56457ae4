import type { Znode } from '@corral/client';
import { type HostClock, onAbort } from '@corral/timing';
import type { ConfigClient } from '../../znodes/client-port.js';

const RENEW_MS = 60_000;

/**
 * Like `watchData`, but reads again once a minute. A server silently drops the event and the watch of a client that has lost the permission
 * to read, so only a read reveals that loss, or a change that was made during it.
 */
export async function* watchRenewed(
  client: ConfigClient,
  path: string,
  clock: HostClock,
  signal: AbortSignal,
): AsyncGenerator<Znode | undefined> {
  let last: string | undefined;
  while (!signal.aborted && client.state !== 'closed') {
    const round = new AbortController();
    const cancelTimer = clock.after(RENEW_MS, () => round.abort());
    const stopListening = onAbort(signal, () => round.abort());
    try {
      for await (const znode of client.watchData(path, { signal: round.signal })) {
        // The time is compared too, because a zxid can repeat after a restore.
        const version = `${znode?.stat.mzxid} ${znode?.stat.mtimeMs}`;
        if (version !== last) yield znode;
        last = version;
      }
      if (!round.signal.aborted) return;
    } finally {
      cancelTimer();
      stopListening();
    }
  }
}
