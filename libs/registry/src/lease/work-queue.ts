import { Queue } from '@corral/primitives';

/** Enough to keep the ensemble busy, and few enough that other requests on the same connection wait only milliseconds. */
const RUNNING_MAX = 256;

/**
 * Bounds the work on leases that is under way at once. When a platform dies, tens of thousands of leases need a write in the same
 * moment. Callers queue at most one task per lease and kind, which bounds the queue.
 */
export class WorkQueue {
  readonly #urgent = new Queue<() => void>();
  readonly #background = new Queue<() => void>();
  #running = 0;

  /** For work that a caller waits for. It starts synchronously if there is room. */
  urgent<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#urgent);
  }

  /** Starts only while no urgent work waits. */
  background<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#background);
  }

  async #run<T>(task: () => Promise<T>, waiting: Queue<() => void>): Promise<T> {
    if (this.#running < RUNNING_MAX) this.#running += 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = this.#urgent.shift() ?? this.#background.shift();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }
}
