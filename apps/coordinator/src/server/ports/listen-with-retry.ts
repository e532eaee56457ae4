/** Waits for the own address of a member: the host name of a new pod has none at first. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCodeOf, messageOf } from '@corral/primitives';
import type { Logger } from '@corral/primitives';

/** As long as ZooKeeper waits. */
const PAUSE_MS = 1_000;

/** The host name has no address yet, or this machine does not have the address yet. A port that is taken stays taken. */
const ADDRESS_MISSING: ReadonlySet<string> = new Set(['ENOTFOUND', 'EAI_AGAIN', 'EADDRNOTAVAIL']);

/** How long to go on. */
export interface ListenRetry {
  /** 0: no limit. */
  readonly attemptsMax: number;
  /** Ends the waiting; its reason is thrown. */
  readonly signal: AbortSignal;
  readonly logger: Logger;
  readonly pauseMs?: number;
}

/** Listens, and tries again while the own address is missing. @throws what `listen` throws at last */
export async function listenWithRetry(
  listen: () => Promise<void>,
  { attemptsMax, signal, logger, pauseMs = PAUSE_MS }: ListenRetry,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    signal.throwIfAborted();
    try {
      await listen();
      return;
    } catch (error) {
      if (!ADDRESS_MISSING.has(errorCodeOf(error) ?? '') || attempt === attemptsMax) throw error;
      if (attempt === 1) {
        const cause = messageOf(error);
        logger('warn', 'failed to listen at the own address, trying again', { attemptsMax, cause });
      }
    }
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}
