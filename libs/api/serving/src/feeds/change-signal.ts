import { Listeners } from '@corral/primitives';

/** The callbacks of one listener of a `ChangeSignal`. */
export interface ChangeListener {
  /** Called synchronously for each change, because a promise for each of a thousand listeners would cost more than their work. */
  readonly changed: () => void;
  /** Called when the signal ends. No change follows. */
  readonly ended: (reason: Error) => void;
}

/** Tells any number of listeners of changes, until it ends. */
export class ChangeSignal {
  /** The listeners get a reason when the signal ends, and none for a change. */
  readonly #listeners = new Listeners<[reason?: Error]>();
  #ended: { readonly reason: Error } | undefined;

  /** Adds a listener, and returns a function that removes it. */
  listen(listener: ChangeListener): () => void {
    if (this.#ended === undefined)
      return this.#listeners.add((reason) => (reason === undefined ? listener.changed() : listener.ended(reason)));
    listener.ended(this.#ended.reason);
    return () => undefined;
  }

  /** Resolves at the next change. Rejects with the reason if `signal` aborts or this change signal ends. */
  async wait(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    let stop = (): void => undefined;
    let abort = stop;
    try {
      await new Promise<void>((resolve, reject) => {
        abort = () => reject(signal.reason as Error);
        signal.addEventListener('abort', abort, { once: true });
        stop = this.listen({ changed: resolve, ended: reject });
      });
    } finally {
      signal.removeEventListener('abort', abort);
      stop();
    }
  }

  wake(): void {
    this.#listeners.emit();
  }

  /** Ends the signal, and tells the listeners that no change will follow. */
  end(reason: unknown): void {
    const error = reason instanceof Error ? reason : new Error(String(reason));
    this.#ended = { reason: error };
    this.#listeners.emit(error);
    this.#listeners.clear();
  }

  get listeners(): number {
    return this.#listeners.size;
  }
}
