import type { Timers } from '@corral/timing';

/**
 * Calls back at a point in time, after everything that has arrived by then is processed: a process that was stopped for a while reads its
 * sockets before it gives anything up.
 */
export class Deadline {
  readonly #timers: Timers;
  #timer: unknown;
  /** Discards a callback that was deferred before `clear`. */
  #generation = 0;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Calls `passed` at `atMs`, unless `clear` or `set` is called before. */
  set(atMs: number, passed: () => void): void {
    this.clear();
    const generation = this.#generation;
    this.#timer = this.#timers.setTimeout(
      () => {
        this.#timers.defer(() => {
          if (generation === this.#generation) passed();
        });
      },
      Math.max(Math.ceil(atMs - this.#timers.nowMs()), 0),
    );
  }

  clear(): void {
    this.#generation += 1;
    this.#timers.clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
