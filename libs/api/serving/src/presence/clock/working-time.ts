import type { Timers } from '@corral/client';
import type { Moment } from './lease-clock.js';

/** How often leases are checked. A lease ends up to this much late. */
const TICK_MS = 250;
/** While there is no lease to check, the ticks come at this interval, because waking up is most of what a server at rest costs. */
const RESTING_TICK_MS = 5000;
/** A tick that takes more intervals than this shows that the process was stopped. Renewals may have waited for it, so that time does not count. */
const STEP_INTERVALS_MAX = 2;
/** A platform that is behind with its requests waits this much longer before it judges a lease, because renewals may be among them. */
export const PATIENCE_MS_WHILE_BEHIND = 60_000;

export interface WorkingTimeOptions {
  readonly timers: Timers;
  /** Whether renewals can be received and stored. */
  readonly isWorking: () => boolean;
  /** Whether requests are waiting for this process, unread. */
  readonly isBehind: () => boolean;
  /** Whether nothing depends on the ticks. The owner must call `start` before that changes. */
  readonly isResting?: () => boolean;
  onTick(): void;
}

/**
 * Counts the time in which a platform can receive renewals. It stands still during outages and stalls, so that those do not make leases
 * expire.
 */
export class WorkingTime {
  readonly #options: WorkingTimeOptions;
  #workedMs = 0;
  /** The monotonic time up to which `#workedMs` counts; `undefined` while the time stands still. */
  #countedAtMs: number | undefined;
  #timer: unknown;
  #intervalMs = TICK_MS;

  constructor(options: WorkingTimeOptions) {
    this.#options = options;
  }

  get now(): Moment {
    const monotonicMs = this.#options.timers.nowMs();
    const stepMs = Math.min(monotonicMs - (this.#countedAtMs ?? monotonicMs), STEP_INTERVALS_MAX * this.#intervalMs);
    return { workingMs: this.#workedMs + stepMs, monotonicMs };
  }

  /** How long a lease must be overdue before the platform acts on that. */
  get patienceMs(): number {
    return this.#options.isBehind() ? PATIENCE_MS_WHILE_BEHIND : 0;
  }

  get isRunning(): boolean {
    return this.#timer !== undefined && this.#options.isWorking();
  }

  /** Starts the ticks, or ends their rest. The method is idempotent. */
  start(): void {
    if (this.#timer === undefined || this.#intervalMs !== TICK_MS) this.#tickIn(TICK_MS);
  }

  #tickIn(intervalMs: number): void {
    const { isResting, timers } = this.#options;
    timers.clearTimeout(this.#timer);
    this.#timer = timers.setTimeout(() => {
      this.#tickIn(isResting?.() === true ? RESTING_TICK_MS : TICK_MS);
      this.#options.onTick();
    }, intervalMs);
    // The time that has passed is counted with the limit of the interval in which it has passed.
    this.update();
    this.#intervalMs = intervalMs;
  }

  stop(): void {
    this.#options.timers.clearTimeout(this.#timer);
    this.#timer = undefined;
    this.update();
  }

  /** Must be called when the answer of `isWorking` changes. */
  update(): void {
    this.#workedMs = this.now.workingMs;
    this.#countedAtMs = this.isRunning ? this.#options.timers.nowMs() : undefined;
  }
}
