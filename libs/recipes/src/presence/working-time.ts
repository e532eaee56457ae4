/** A tick that is later than this shows that the process was stopped. Renewals may have waited for it, so that time does not count. */
const STEP_MS_MAX = 500;

/** The time in which a platform could hear renewals. It stands still during outages and stalls, so that no lease pays for those. Pure. */
export class WorkingTime {
  #workedMs = 0;
  /** The monotonic time of the last tick; `undefined` while the time stands still. */
  #tickedAtMs: number | undefined;

  at(monotonicMs: number): number {
    return this.#workedMs + Math.min(monotonicMs - (this.#tickedAtMs ?? monotonicMs), STEP_MS_MAX);
  }

  /** Must be called several times a second, and whenever `isWorking` changes. */
  tick(monotonicMs: number, isWorking: boolean): void {
    this.#workedMs = this.at(monotonicMs);
    this.#tickedAtMs = isWorking ? monotonicMs : undefined;
  }
}
