/** Chooses the host to listen on, and waits for its address, which a new pod lacks at first. */
import { errorCodeOf, type Logger, messageOf } from '@corral/primitives';
import { setTimeout as sleep } from 'node:timers/promises';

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

// Addresses that a server listens on, as people write them and as Node takes them.

const EVERY_ADDRESS: ReadonlySet<string> = new Set(['0.0.0.0', '::']);

/**
 * The host to give to Node. `undefined`: every address of this machine, IPv4 and IPv6. Java, and so ZooKeeper, takes 0.0.0.0 for both
 * families too, and does without IPv6 where there is none.
 */
export function listenHostOf(address: string): string | undefined {
  return EVERY_ADDRESS.has(address) ? undefined : address;
}

/** Where a member listens for others. One with several addresses, as `a:2888:3888|b:2888:3888`, is reached at each of them. */
export function memberListenHostOf(hosts: readonly string[]): string | undefined {
  return hosts.length === 1 ? listenHostOf(hosts[0]!) : undefined;
}

/** Returns the host at which a program on this machine reaches a server that listens on `address`. */
export function localHostOf(address: string): string {
  return EVERY_ADDRESS.has(address) ? '127.0.0.1' : address;
}

/** `host:port`, with IPv6 addresses in brackets. */
export function placeOf(address: string, port: number): string {
  return `${address.includes(':') ? `[${address}]` : address}:${port}`;
}
