import type { Znode } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { type HostClock, onAbort } from '@corral/timing';
import type { CurrentRelease } from '../../records/current-release.js';
import { IntegrityError } from '../../values/errors.js';
import type { ConfigClient } from '../../znodes/client-port.js';
import type { CurrentZnode } from '../../znodes/scope-reader.js';
import type { CurrentReleases } from '../choosing/release-loader.js';

interface Damage {
  readonly error: IntegrityError;
  /** Neither the current release nor its backup nor a release is left. */
  readonly isLost: boolean;
}

/** Tracks which of a subscriber's current releases are damaged. A subscriber that once saw a release does not go back to none because a znode is gone. */
export class DamageTracker {
  readonly #logger: Logger;
  readonly #damages = new Map<keyof CurrentReleases, Damage>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** What is damaged, with the path of the znode. */
  get message(): string | undefined {
    const messages = [...this.#damages.values()].map(({ error }) => error.message);
    return messages.length === 0 ? undefined : messages.join('; ');
  }

  /** Whether the ensemble no longer tells what is current. */
  get isLost(): boolean {
    return [...this.#damages.values()].some((damage) => damage.isLost);
  }

  /** Takes note of what was read. Gives the current release to go by: nothing when there is none left, and the last state is to be kept. */
  check(
    which: keyof CurrentReleases,
    path: string,
    read: CurrentZnode,
    held: CurrentRelease | undefined,
  ): CurrentRelease | undefined {
    // The znodes of a removed configuration are deleted after a while.
    const isGone = read.current.lastRelease === 0 && (held?.lastRelease ?? 0) > 0 && held?.removal === undefined;
    const error =
      read.damage ?? (isGone ? new IntegrityError(path, 'is missing, and all releases with it') : undefined);
    if (error === undefined) {
      if (this.#damages.delete(which)) this.#logger('info', 'configuration znode is intact again', { path });
      return read.current;
    }
    const isLost = read.current.lastRelease === 0;
    this.#damages.set(which, { error, isLost });
    const release = (isLost ? held : read.current)?.stable?.release ?? 0;
    this.#logger('warn', 'configuration znode is damaged, kept last release', { error: error.message, release });
    return isLost ? undefined : read.current;
  }
}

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
