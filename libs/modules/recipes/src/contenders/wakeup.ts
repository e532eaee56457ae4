import { type Client, NoNodeError, type Watcher } from '@corral/client';
import { onAbort } from '@corral/timing';

/** Tells a waiter that something has changed which it has read. After `close` no watcher is left in the client. */
export class Wakeup {
  readonly #client: Client;
  readonly #paths = new Set<string>();
  readonly #stopStates: () => void;
  #isStale = false;
  #wake: () => void = () => undefined;

  constructor(client: Client) {
    this.#client = client;
    this.#stopStates = client.onState((state) => {
      // What was read belongs to a session that is over.
      if (state === 'lost' || state === 'closed') this.now();
    });
  }

  /** Wakes the waiter. */
  readonly now = (): void => {
    this.#isStale = true;
    this.#wake();
  };

  /** The watcher for a read of this path. */
  watcherOf(path: string): Watcher {
    this.#paths.add(path);
    return this.now;
  }

  /** Watches a znode. Resolves with whether it is there. */
  async watch(path: string, signal: AbortSignal | undefined): Promise<boolean> {
    try {
      // Reading the data, and not asking whether there is a znode: of one that is gone no watch remains on the server.
      await this.#client.getWithWatch(path, this.watcherOf(path), { signal });
      return true;
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
      return false;
    }
  }

  /** Resolves when something has changed since this was called last. @throws the signal's reason */
  async changed(signal: AbortSignal | undefined): Promise<void> {
    const stopSignal = onAbort(signal, this.now);
    if (!this.#isStale) await new Promise<void>((resolve) => (this.#wake = resolve));
    stopSignal();
    this.#isStale = false;
    signal?.throwIfAborted();
  }

  close(): void {
    this.#stopStates();
    for (const path of this.#paths) this.#client.removeWatcher(path, this.now);
  }
}
