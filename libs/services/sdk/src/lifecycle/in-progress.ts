/** Work that has begun and not ended. */
export class InProgress {
  /** Each key is the function that ends a piece of work. Its value is the function that tells whether the work is a stream. */
  readonly #open = new Map<() => void, (() => boolean) | undefined>();
  readonly #waiting = new Set<(ended: object) => void>();
  #begunCount = 0;

  /** The total number of pieces of work that have begun. */
  get begunCount(): number {
    return this.#begunCount;
  }

  get size(): number {
    return this.#open.size;
  }

  /**
   * Begins a piece of work, and returns an idempotent function that ends it. `isStream` tells whether the work has turned out to be a
   * stream.
   */
  begin(isStream?: () => boolean): () => void {
    const end = (): void => {
      if (this.#open.delete(end)) for (const tell of this.#waiting) tell(end);
    };
    this.#begunCount += 1;
    this.#open.set(end, isStream);
    return end;
  }

  /** Counts the action until it has ended. */
  async during<T>(action: () => T): Promise<Awaited<T>> {
    const end = this.begin();
    try {
      return await action();
    } finally {
      end();
    }
  }

  /** Stops counting the streams, which may never end by themselves. @returns how many there were */
  releaseStreams(): number {
    const streams = [...this.#open].filter(([, isStream]) => isStream?.() === true);
    for (const [end] of streams) end();
    return streams.length;
  }

  /** Resolves when all current work has ended. Later work does not count, because under steady load some work is always in progress. */
  ended(): Promise<void> {
    const left = new Set<object>(this.#open.keys());
    if (left.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const tell = (ended: object): void => {
        left.delete(ended);
        if (left.size > 0) return;
        this.#waiting.delete(tell);
        resolve();
      };
      this.#waiting.add(tell);
    });
  }
}
