import type { HostClock } from '@corral/timing';

/**
 * Decides when to reload. After a quiet period it reloads at once, so that a single release is applied without delay. The next reload waits
 * for `debounceMs`, and covers all changes since. Reloads never overlap.
 */
export class ReloadSchedule {
  readonly #reload: () => Promise<void>;
  readonly #debounceMs: number;
  readonly #clock: HostClock;
  #isWanted = false;
  #isReloading = false;
  #isClosed = false;
  /** The next reload must wait until this time. It is a timestamp instead of a timer, because most reloads are not followed by another. */
  #quietFromMs = -Infinity;
  #cancelTimer: (() => void) | undefined;
  /** These functions are called when no change is waiting to be loaded. */
  readonly #waiters: (() => void)[] = [];

  constructor(reload: () => Promise<void>, debounceMs: number, clock: HostClock) {
    this.#reload = reload;
    this.#debounceMs = debounceMs;
    this.#clock = clock;
  }

  get isReloading(): boolean {
    return this.#isReloading;
  }

  /** Requests a reload after a change. The reload waits for the debounce time, but not for a pending retry. */
  want(): void {
    this.#isWanted = true;
    if (this.#isReloading || this.#isClosed) return;
    const leftMs = this.#quietFromMs - this.#clock.nowMs();
    if (leftMs > 0) this.#wantAfter(leftMs);
    else this.#start();
  }

  /** Resolves when every change so far has been loaded or has failed to load. It resolves at once if there is none. */
  settled(): Promise<void> {
    if (this.#isClosed || !(this.#isWanted || this.#isReloading)) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** Schedules a retry of a failed reload. A change triggers the reload sooner. */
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
