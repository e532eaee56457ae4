import { systemTimers } from '@corral/client';
import { HostClock } from '@corral/timing';

/** A clock that a test moves. */
export class ManualClock {
  #nowMs = 1_700_000_000_000;
  readonly #timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();

  /** Returns this clock as a host's, whose time of day the test may set apart. */
  host(wallClockMs = (): number => this.#nowMs): HostClock {
    return new HostClock({
      nowMs: () => this.#nowMs,
      wallClockMs,
      setTimeout: (run, delayMs) => this.after(delayMs, run),
      clearTimeout: (cancel) => (cancel as (() => void) | undefined)?.(),
      defer: (run) => systemTimers.defer(run),
      unref: () => undefined,
    });
  }

  nowMs(): number {
    return this.#nowMs;
  }

  after(ms: number, callback: () => void): () => void {
    const timer = { atMs: this.#nowMs + ms, callback };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  /** Lets time pass, timer by timer. The work that one timer starts is finished before the next timer fires. */
  async pass(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    for (;;) {
      await settled();
      const [next] = [...this.#timers].filter(({ atMs }) => atMs <= endMs).sort((a, b) => a.atMs - b.atMs);
      if (next === undefined) break;
      this.#timers.delete(next);
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.callback();
    }
    this.#nowMs = endMs;
    await settled();
  }
}

/** Resolves when all work that only waits for promises is done. */
async function settled(): Promise<void> {
  for (let i = 0; i < 20; i += 1) await new Promise((resolve) => setImmediate(resolve));
}
