import type { HostClock } from '@corral/timing';

/** Remembers when a preview has last had a part in a call, because the program's own answers may then be due to the preview. */
export class PreviewCalls {
  readonly #clock: Pick<HostClock, 'nowMs'>;
  #openCount = 0;
  #lastAtMs = -Infinity;

  constructor(clock: Pick<HostClock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** This is 0 while a preview owes an answer, and `Infinity` before the first call. */
  get msSinceLast(): number {
    return this.#openCount > 0 ? 0 : this.#clock.nowMs() - this.#lastAtMs;
  }

  note(): void {
    this.#lastAtMs = this.#clock.nowMs();
  }

  /** Runs a request to a preview. */
  async during<T>(send: () => Promise<T>): Promise<T> {
    this.#openCount += 1;
    try {
      return await send();
    } finally {
      this.#openCount -= 1;
      this.note();
    }
  }
}
