import { pause } from './on-abort.js';
import { systemTimers, type Timers } from './timers.js';

/** The clocks and timers of one host: the operating system's, or a simulator's. */
export interface TimeSource extends Timers {
  /** Returns the milliseconds since 1970. This clock can jump in both directions, so use it for timestamps and never for durations. */
  wallClockMs(): number;
  /** Lets the process exit although this timer is pending. */
  unref(timer: unknown): void;
}

/**
 * The clock of the platform, the agent and the CLI. They take it as a dependency, so that their rules can run in virtual time. `nowMs` is
 * monotonic, and its values mean nothing on another host.
 */
export class HostClock implements Timers {
  /** The clock of this process. Only composition roots and adapters refer to it. */
  static readonly system: HostClock = new HostClock({
    ...systemTimers,
    wallClockMs: () => Date.now(),
    unref: (timer) => void (timer as NodeJS.Timeout).unref(),
  });

  readonly #source: TimeSource;
  #background: HostClock | undefined;

  // These two are properties instead of methods, so that they can be passed on as functions.
  readonly nowMs: () => number;
  readonly wallClockMs: () => number;

  constructor(source: TimeSource) {
    this.#source = source;
    this.nowMs = () => source.nowMs();
    this.wallClockMs = () => source.wallClockMs();
  }

  /** The same clock, with timers that do not keep the process alive. */
  get background(): HostClock {
    const source = this.#source;
    return (this.#background ??= new HostClock({
      nowMs: this.nowMs,
      wallClockMs: this.wallClockMs,
      setTimeout: (run, delayMs) => {
        const timer = source.setTimeout(run, delayMs);
        source.unref(timer);
        return timer;
      },
      clearTimeout: (timer) => source.clearTimeout(timer),
      defer: (run) => source.defer(run),
      unref: (timer) => source.unref(timer),
    }));
  }

  setTimeout(run: () => void, delayMs: number): unknown {
    return this.#source.setTimeout(run, delayMs);
  }

  clearTimeout(timer: unknown): void {
    this.#source.clearTimeout(timer);
  }

  defer(run: () => void): void {
    this.#source.defer(run);
  }

  /** Calls `run` after `delayMs`, unless the returned function is called first. */
  after(delayMs: number, run: () => void): () => void {
    const timer = this.#source.setTimeout(run, delayMs);
    return () => this.#source.clearTimeout(timer);
  }

  /** Calls `run` at each interval until the returned function is called. Intervals that a frozen process missed are not made up. */
  every(intervalMs: number, run: () => void): () => void {
    const tick = (): void => {
      timer = this.#source.setTimeout(tick, intervalMs);
      run();
    };
    let timer = this.#source.setTimeout(tick, intervalMs);
    return () => this.#source.clearTimeout(timer);
  }

  /** Resolves after `delayMs`. @throws the signal's reason when it aborts first */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return pause(this, delayMs, signal);
  }

  /** Resolves in the next turn of the event loop, after the input that has already arrived is processed. */
  nextTurn(): Promise<void> {
    return new Promise((resolve) => this.#source.defer(resolve));
  }

  /** Like `AbortSignal.timeout`: the signal aborts with a `TimeoutError`, and does not keep the process alive. */
  timeout(delayMs: number): AbortSignal {
    const limit = new AbortController();
    const abort = (): void => limit.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    this.background.setTimeout(abort, delayMs);
    return limit.signal;
  }
}
