import { LeaseClock } from './lease-clock.js';
import { WorkingTime, type WorkingTimeOptions } from './working-time.js';

export interface StoredLeasesOptions extends Pick<WorkingTimeOptions, 'isBehind' | 'isWorking' | 'timers'> {
  /** Called when the time of a lease is over. The lease stays lost until the owner calls `renew` or `forget`. */
  onLost(leaseId: string): void;
}

/**
 * Times leases that need no roll call, because the ensemble stores all that another platform could say about them. Every renewal of a
 * lock is written, and so is the name of each platform that hears the reports of a TTL check.
 *
 * The timer runs only while there are leases, so that an idle process can exit.
 */
export class StoredLeases {
  readonly #clock = new LeaseClock();
  readonly #time: WorkingTime;
  readonly #options: StoredLeasesOptions;

  constructor(options: StoredLeasesOptions) {
    const { isBehind, isWorking, timers } = (this.#options = options);
    this.#time = new WorkingTime({ isBehind, isWorking, timers, onTick: () => this.#tick() });
  }

  /** The lease has this much time from now on. */
  renew(leaseId: string, ttlMs: number): void {
    this.#time.start();
    this.#clock.hear(leaseId, ttlMs, this.#time.now);
  }

  forget(leaseId: string): void {
    this.#clock.forget(leaseId);
    if (this.#clock.size === 0) this.#time.stop();
  }

  isLost(leaseId: string): boolean {
    return this.#clock.isLost(leaseId);
  }

  /** The time that a lease has left, which is negative once it is over. */
  leftMs(leaseId: string): number {
    return this.#clock.leftMs(leaseId, this.#time.now);
  }

  /** The owner must call this when the answer of `isWorking` changes. */
  update(): void {
    this.#time.update();
  }

  #tick(): void {
    const { isRunning, now, patienceMs } = this.#time;
    if (!isRunning) return;
    this.#clock.settleAlone(now, patienceMs);
    for (const leaseId of this.#clock.takeLost(now, patienceMs)) this.#options.onLost(leaseId);
  }
}
