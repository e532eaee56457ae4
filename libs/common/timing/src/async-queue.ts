export interface AsyncQueueOptions<T> {
  /** How many unread items are kept; 1 by default. */
  readonly itemsMax?: number;
  /** Replaces the unread items when there are more than `itemsMax`. By default the newest remains. */
  readonly collapse?: (unread: readonly T[]) => T[];
  /** Called once: the consumer has left its loop, or the queue was ended. */
  readonly onEnd?: () => void;
}

/**
 * Carries items from callbacks to one `for await` loop. The queue is bounded: when the consumer is slow, unread items are collapsed into
 * fewer that mean the same, by default the newest.
 */
export class AsyncQueue<T> implements AsyncIterator<T, undefined> {
  readonly #options: AsyncQueueOptions<T>;
  #unread: T[] = [];
  #consumer:
    | { readonly resolve: (result: IteratorResult<T, undefined>) => void; readonly reject: (error: Error) => void }
    | undefined;
  #outcome: { readonly error: Error | undefined } | undefined;

  constructor(options: AsyncQueueOptions<T>) {
    this.#options = options;
  }

  /** Whether further items are discarded. */
  get isEnded(): boolean {
    return this.#outcome !== undefined;
  }

  push(item: T): void {
    if (this.isEnded) return;
    const consumer = this.#consumer;
    if (consumer !== undefined) {
      this.#consumer = undefined;
      consumer.resolve({ done: false, value: item });
      return;
    }
    this.#unread.push(item);
    const { itemsMax = 1, collapse = newest } = this.#options;
    if (this.#unread.length > itemsMax) this.#unread = collapse(this.#unread);
  }

  /** Ends the loop after the unread items: normally, or by throwing `error`. */
  end(error?: Error): void {
    if (this.isEnded) return;
    this.#outcome = { error };
    const consumer = this.#consumer;
    this.#consumer = undefined;
    if (error === undefined) consumer?.resolve({ done: true, value: undefined });
    else consumer?.reject(error);
    this.#options.onEnd?.();
  }

  next(): Promise<IteratorResult<T, undefined>> {
    if (this.#unread.length > 0) return Promise.resolve({ done: false, value: this.#unread.shift() as T });
    const outcome = this.#outcome;
    if (outcome?.error !== undefined) {
      this.#outcome = { error: undefined };
      return Promise.reject(outcome.error);
    }
    if (outcome !== undefined) return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve, reject) => {
      this.#consumer?.resolve({ done: true, value: undefined });
      this.#consumer = { resolve, reject };
    });
  }

  /** The consumer left its loop. */
  return(): Promise<IteratorResult<T, undefined>> {
    this.#unread = [];
    this.end();
    return Promise.resolve({ done: true, value: undefined });
  }
}

const newest = <T>(unread: readonly T[]): T[] => unread.slice(-1);
