import { onAbort } from '@corral/timing';
import type { ConfigSnapshot } from '../types.js';

type Waiter = () => void;

/** The newest snapshot, as a promise and as an async iterable. */
export class SnapshotStream {
  readonly #waiters = new Set<Waiter>();
  #newest: ConfigSnapshot | undefined;
  #failure: Error | undefined;
  #isClosed = false;

  push(snapshot: ConfigSnapshot): void {
    this.#newest = snapshot;
    this.#wake();
  }

  /** Ends the waits of `started`. A snapshot that comes later is shown all the same. */
  fail(failure: Error): void {
    this.#failure = failure;
    this.#wake();
  }

  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  /** The newest snapshot as soon as there is one. Rejects when closed before, or with the signal's reason; `isStart`: also after `fail`. */
  async first(signal: AbortSignal | undefined, isStart = false): Promise<ConfigSnapshot> {
    for (;;) {
      signal?.throwIfAborted();
      if (this.#newest !== undefined) return this.#newest;
      if (isStart && this.#failure !== undefined) throw this.#failure;
      if (this.#isClosed) throw new Error('the subscription was closed before it had a configuration');
      await this.#next(signal);
    }
  }

  /** The newest snapshot, then each that is newest when it is asked for. Ends when closed or aborted. */
  async *iterate(signal: AbortSignal | undefined): AsyncGenerator<ConfigSnapshot, void, void> {
    let shown: ConfigSnapshot | undefined;
    for (;;) {
      while (this.#newest === shown) {
        if (this.#isClosed || signal?.aborted === true) return;
        await this.#next(signal);
      }
      if (signal?.aborted === true) return;
      shown = this.#newest;
      if (shown !== undefined) yield shown;
    }
  }

  #next(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      let stop = (): void => undefined;
      const waiter = (): void => {
        this.#waiters.delete(waiter);
        stop();
        resolve();
      };
      this.#waiters.add(waiter);
      stop = onAbort(signal, waiter);
    });
  }

  #wake(): void {
    for (const waiter of [...this.#waiters]) waiter();
  }
}
