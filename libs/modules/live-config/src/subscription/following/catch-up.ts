import type { ConnectionState } from '@corral/client';
import { isCurrent } from '@corral/client/internal';
import type { HostClock } from '@corral/timing';

/**
 * A shorter outage, such as an election, causes no new read. The restored watches are enough then, and thousands of subscriptions need not
 * read again.
 */
const OUTAGE_MS_MIN = 3000;

/** Whether a subscription may still lack releases that were made while it was disconnected. */
export class CatchUp {
  readonly #clock: HostClock;
  readonly #read: () => Promise<void>;
  #disconnectedAtMs: number | undefined;
  #changeCount = 0;

  /** `read` resolves when the newest releases are shown. */
  constructor(clock: HostClock, read: () => Promise<void>) {
    this.#clock = clock;
    this.#read = read;
  }

  get isBehind(): boolean {
    return this.#disconnectedAtMs !== undefined;
  }

  stateChanged(state: ConnectionState): void {
    const change = (this.#changeCount += 1);
    const done = (): void => {
      if (change === this.#changeCount) this.#disconnectedAtMs = undefined;
    };
    const nowMs = this.#clock.nowMs();
    if (!isCurrent(state)) this.#disconnectedAtMs ??= nowMs;
    else if (nowMs - (this.#disconnectedAtMs ?? nowMs) < OUTAGE_MS_MIN) done();
    else this.#read().then(done, done);
  }
}
