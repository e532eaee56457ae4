import type { HostClock } from '@corral/timing';
import { setMaxListeners } from 'node:events';

/** Signals that are asked for within this time are one. */
const SLOT_MS = 100;

/**
 * Signals that abort after a fixed time, at most `SLOT_MS` later. `AbortSignal.timeout` costs more than many a request: it cannot be
 * cancelled, and so makes an exception for each request that was answered long ago.
 */
export class SharedDeadlines {
  readonly #clock: HostClock;
  readonly #ms: number;
  readonly #reason: () => Error;
  #current: AbortSignal | undefined;

  constructor(clock: HostClock, ms: number, reason: () => Error) {
    this.#clock = clock.background;
    this.#reason = reason;
    this.#ms = ms;
  }

  signal(): AbortSignal {
    this.#current ??= this.#open();
    return this.#current;
  }

  #open(): AbortSignal {
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    this.#clock.setTimeout(() => (this.#current = undefined), SLOT_MS);
    this.#clock.setTimeout(() => controller.abort(this.#reason()), this.#ms + SLOT_MS);
    return controller.signal;
  }
}

/** The message of a timeout while the platform has no connection to the ensemble. */
export const UNREACHABLE = 'the ensemble is unreachable or has no quorum';

export class UnreachableTimeout extends DOMException {}

/** An error like that of `AbortSignal.timeout`. */
export function timeoutError(isConnected = true): DOMException {
  if (isConnected) return new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  return new UnreachableTimeout(UNREACHABLE, 'TimeoutError');
}
