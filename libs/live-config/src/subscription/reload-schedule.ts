import type { HostClock } from '@corral/client/internal';

/**
 * When to reload: at once after a quiet time, so that a single release is applied without delay; then not before `debounceMs` have
 * passed, with all that changed meanwhile; and never twice at a time.
 */
export class ReloadSchedule {
  readonly #reload: () => Promise<void>;
  readonly #debounceMs: number;
  readonly #clock: HostClock;
  #isWanted = false;
  #isReloading = false;
  #isClosed = false;
  /** Before this the next reload has to wait. A time and no timer: most reloads are followed by nothing. */
  #quietFromMs = -Infinity;
  #cancelTimer: (() => void) | undefined;
  /** Called when no change waits to be loaded. */
  readonly #waiters: (() => void)[] = [];

  constructor(reload: () => Promise<void>, debounceMs: number, clock: HostClock) {
    this.#reload = reload;
    this.#debounceMs = debounceMs;
    this.#clock = clock;
  }

  /** Something has changed. It does not wait for a retry, only for the end of a quiet time. */
  want(): void {
    this.#isWanted = true;
    if (this.#isReloading || this.#isClosed) return;
    // A clock that is set back must not prolong the wait.
    const leftMs = Math.min(this.#quietFromMs - this.#clock.nowMs(), this.#debounceMs);
    if (leftMs > 0) this.#wantAfter(leftMs);
    else this.#start();
  }

  /** Resolves when every change so far was loaded, or has failed to load; at once when there is none. */
  settled(): Promise<void> {
    if (this.#isClosed || !(this.#isWanted || this.#isReloading)) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** A reload failed: wants another after so long, or as soon as something changes. */
  retryAfter(ms: number): void {
    this.#wantAfter(ms);
  }

  close(): void {
    this.#isClosed = true;
    this.#clear();
    this.#wake();
  }

  #start(): void {
    this.#clear();
    this.#isWanted = false;
    this.#isReloading = true;
    void this.#reload().finally(() => {
      this.#isReloading = false;
      if (!this.#isWanted) this.#wake();
      const willRetry = this.#cancelTimer !== undefined;
      if (willRetry && !this.#isWanted) return;
      this.#quietFromMs = this.#clock.nowMs() + this.#debounceMs;
      if (this.#isWanted) this.#wantAfter(this.#debounceMs);
    });
  }

  #wantAfter(ms: number): void {
    if (this.#isClosed) return;
    this.#clear();
    this.#cancelTimer = this.#clock.after(ms, () => {
      this.#cancelTimer = undefined;
      if (this.#isReloading) this.#isWanted = true;
      else this.#start();
    });
  }

  #wake(): void {
    for (const wake of this.#waiters.splice(0)) wake();
  }

  #clear(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }
}
