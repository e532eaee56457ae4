import type { ChannelListener, Transport } from '@corral/client';
import { HostClock } from '@corral/timing';
import type { VirtualTimers } from './virtual-timers.js';

interface HostTimer {
  inner: unknown;
  isCleared: boolean;
}

/** How the clocks of a host differ from those of the members. */
export interface TestHostOptions {
  /**
   * The offset of the monotonic clock. Real hosts count from their own start, so an offset exposes code that compares the clocks of two
   * hosts. Default: 0.
   */
  readonly monotonicOffsetMs?: number | undefined;
  /** The offset of the wall clock. Default: 0. */
  readonly wallClockOffsetMs?: number | undefined;
  /** How fast both clocks of the host run. With 1.001, they gain a millisecond in every second. Default: 1. */
  readonly clockRate?: number | undefined;
  /** Draws the travel time of each message on the connections that this host opens. By default, messages take no time. */
  readonly drawLatencyMs?: (() => number) | undefined;
}

/**
 * A simulated host that runs one process. The process can be frozen, as by SIGSTOP: time passes, and timers and input wait for it.
 * After a crash nothing of it runs again. `TestEnsemble.host` creates one.
 */
export class TestHost {
  readonly clock: HostClock;
  /** The transport by which clients on this host reach the members. */
  readonly transport: Transport;
  /** Seeded numbers from 0 to 1. */
  readonly random: () => number;
  /** Changing it steps the wall clock, as NTP or an operator does. */
  wallClockOffsetMs: number;
  readonly #timers: VirtualTimers;
  readonly #drawLatencyMs: (() => number) | undefined;
  #state: 'running' | 'frozen' | 'crashed' = 'running';
  #dueTimers: (() => void)[] = [];
  #events: (() => void)[] = [];

  constructor(
    { random, timers, transport }: { random: () => number; timers: VirtualTimers; transport: Transport },
    { clockRate = 1, drawLatencyMs, monotonicOffsetMs = 0, wallClockOffsetMs = 0 }: TestHostOptions,
  ) {
    const bootMs = timers.nowMs();
    const driftMs = (): number => (timers.nowMs() - bootMs) * (clockRate - 1);
    // Rounding up keeps the timers of all hosts on whole milliseconds, so that they share the steps of the simulation.
    const trueDelayMs = (delayMs: number): number => (clockRate === 1 ? delayMs : Math.ceil(delayMs / clockRate));
    this.#timers = timers;
    this.#drawLatencyMs = drawLatencyMs;
    this.random = random;
    this.wallClockOffsetMs = wallClockOffsetMs;
    this.transport = { connect: (address, listener) => transport.connect(address, this.#listen(listener)) };
    this.clock = new HostClock({
      nowMs: () => timers.nowMs() + monotonicOffsetMs + driftMs(),
      wallClockMs: () => timers.trueWallClockMs + this.wallClockOffsetMs + Math.floor(driftMs()),
      setTimeout: (run, delayMs) => {
        const timer: HostTimer = { inner: undefined, isCleared: false };
        timer.inner = timers.setTimeout(() => {
          this.#run(this.#dueTimers, () => {
            if (!timer.isCleared) run();
          });
        }, trueDelayMs(delayMs));
        return timer;
      },
      clearTimeout: (timer) => {
        if (timer === undefined) return;
        (timer as HostTimer).isCleared = true;
        timers.clearTimeout((timer as HostTimer).inner);
      },
      defer: (run) => timers.defer(() => this.deliver(run)),
      unref: () => undefined,
    });
  }

  get hasCrashed(): boolean {
    return this.#state === 'crashed';
  }

  /**
   * Returns the function that delays the messages of one new connection, or `undefined` if the host's messages take no time.
   * No message overtakes an earlier one, as in TCP.
   */
  openDelayLine(): ((arrive: () => void) => void) | undefined {
    const drawLatencyMs = this.#drawLatencyMs;
    if (drawLatencyMs === undefined) return undefined;
    let lastArrivalMs = 0;
    return (arrive) => {
      const nowMs = this.#timers.nowMs();
      lastArrivalMs = Math.max(lastArrivalMs, Math.ceil(nowMs + drawLatencyMs()));
      this.#timers.setTimeoutAt(arrive, lastArrivalMs);
    };
  }

  /** Hands input to the process: at once if it runs, when it resumes if it is frozen, and never after a crash. */
  deliver(input: () => void): void {
    this.#run(this.#events, input);
  }

  freeze(): void {
    if (this.#state === 'running') this.#state = 'frozen';
  }

  /** Resumes the process as Node.js does, first with the timers that are due and then with the input that has arrived. */
  resume(): void {
    if (this.#state !== 'frozen') return;
    this.#state = 'running';
    for (const run of [...this.#dueTimers.splice(0), ...this.#events.splice(0)]) run();
  }

  /** Use `TestEnsemble.crash`, which also breaks the connections. */
  halt(): void {
    this.#state = 'crashed';
    this.#dueTimers = [];
    this.#events = [];
  }

  #listen(listener: ChannelListener): ChannelListener {
    return {
      onOpened: () => this.deliver(() => listener.onOpened()),
      onBytes: (chunk) => this.deliver(() => listener.onBytes(chunk)),
      onDrained: () => this.deliver(() => listener.onDrained()),
      onClosed: (error) => this.deliver(() => listener.onClosed(error)),
    };
  }

  #run(waiting: (() => void)[], run: () => void): void {
    if (this.#state === 'running') run();
    else if (this.#state === 'frozen') waiting.push(run);
  }
}
