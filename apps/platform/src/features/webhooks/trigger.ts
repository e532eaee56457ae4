import type { Timers } from '@corral/client';
import { pauseUnlessAborted } from '@corral/timing';

/** Lets a loop sleep until it has work. A call of `fire` while the loop is busy is kept for its next wait, so none is lost. */
export class Trigger {
  #isFired = false;
  #sleep: AbortController | undefined;

  constructor(private readonly timers: Timers) {}

  readonly fire = (): void => {
    this.#isFired = true;
    this.#sleep?.abort();
  };

  /** Waits until `fire` is called or `timeoutMs` has passed, and returns whether it was called. @throws the reason of the signal */
  async wait(timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    if (!this.#isFired) {
      this.#sleep = new AbortController();
      await pauseUnlessAborted(this.timers, timeoutMs, this.#sleep.signal, signal);
    }
    signal.throwIfAborted();
    const wasFired = this.#isFired;
    this.#isFired = false;
    return wasFired;
  }
}
