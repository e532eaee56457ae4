import { Listeners } from '@corral/primitives';

/** Who is told of changes. */
export interface ChangeListener {
  /** Called from within the change: a promise for each of a thousand listeners would cost more than what they do. */
  readonly changed: () => void;
  /** Nothing will change any more. */
  readonly ended: (reason: Error) => void;
}

/** Tells any number of listeners of changes, until it ends. */
export class ChangeSignal {
  /** The listeners get a reason when the signal ends, and none for a change. */
  readonly #listeners = new Listeners<[reason?: Error]>();
  #ended: { readonly reason: Error } | undefined;

  /** Adds a listener; the function that comes back removes it. */
  listen(listener: ChangeListener): () => void {
    if (this.#ended === undefined)
      return this.#listeners.add((reason) => (reason === undefined ? listener.changed() : listener.ended(reason)));
    listener.ended(this.#ended.reason);
    return () => undefined;
  }

  /** Resolves at the next change; rejects with the signal's reason, or with the reason of the end. */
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

  /** Nothing will change any more. */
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
