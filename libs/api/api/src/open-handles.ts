import { onAbort } from '@corral/timing';

/** The registrations, holds and subscriptions that an API ends when it is closed. */
export class OpenHandles {
  readonly #ends = new Set<() => Promise<unknown>>();
  readonly #closed = new AbortController();

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** `ended` aborts when the handle has ended by itself. One that arrives after `close` is ended at once. */
  add(ended: AbortSignal, end: () => Promise<unknown>): void {
    if (this.closed.aborted) return void end().catch(() => undefined);
    this.#ends.add(end);
    onAbort(ended, () => this.#ends.delete(end));
  }

  /** Never rejects: what no server hears of expires. */
  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.allSettled([...this.#ends].map((end) => end()));
  }
}
