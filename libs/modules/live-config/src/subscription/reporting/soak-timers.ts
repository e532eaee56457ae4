import type { HostClock } from '@corral/timing';
import { releaseAt, type Soak } from '../../rollout/trials.js';
import type { SubscriberStatus } from '../release-source.js';

interface Timer {
  cancel: () => void;
  /** Whether the soak time has passed. It counts only once the process is not blocked, because a block may never end. */
  isDue: boolean;
  isSoaked: boolean;
}

/** Measures for how long this process has run the release of a stage and passed its checks without a break. */
export class SoakTimers {
  readonly #clock: HostClock;
  readonly #onSoaked: () => void;
  readonly #timers = new Map<string, Timer>();
  #isBlocked = false;

  constructor(clock: HostClock, onSoaked: () => void) {
    this.#clock = clock;
    this.#onSoaked = onSoaked;
  }

  /** The keys of the stages whose soak time the process has completed, if any. */
  get soaked(): string[] | undefined {
    const keys = [...this.#timers].flatMap(([key, { isSoaked }]) => (isSoaked ? [key] : []));
    return keys.length === 0 ? undefined : keys;
  }

  /** Call it whenever the stages or the status change. */
  follow(soaks: readonly Soak[], { isBlocked = false, isHealthy, retracted, running }: SubscriberStatus): void {
    this.#isBlocked = isBlocked;
    const isCounting = isHealthy && running !== undefined && retracted === undefined;
    const counting = isCounting ? soaks.filter(({ level, release }) => releaseAt(level, running) === release) : [];
    for (const [key, { cancel }] of this.#timers) {
      if (counting.some((soak) => soak.key === key)) continue;
      cancel();
      this.#timers.delete(key);
    }
    for (const { key, soakMs } of counting) if (!this.#timers.has(key)) this.#timers.set(key, this.#start(soakMs));
    for (const timer of this.#timers.values()) this.#completeIfDue(timer);
  }

  #completeIfDue(timer: Timer): void {
    if (!timer.isDue || timer.isSoaked || this.#isBlocked) return;
    timer.isSoaked = true;
    this.#onSoaked();
  }

  close(): void {
    for (const { cancel } of this.#timers.values()) cancel();
  }

  /** Starts a timer in several steps, because a soak time may be longer than one timer can wait. */
  #start(soakMs: number): Timer {
    const timer: Timer = { cancel: () => undefined, isDue: false, isSoaked: false };
    const wait = (leftMs: number): void => {
      const stepMs = Math.min(leftMs, 2 ** 31 - 1);
      timer.cancel = this.#clock.after(stepMs, () => {
        if (leftMs > stepMs) return wait(leftMs - stepMs);
        timer.isDue = true;
        this.#completeIfDue(timer);
      });
    };
    wait(soakMs);
    return timer;
  }
}
