import { Queue } from '@corral/primitives';
import { largeFleet } from '@corral/presence';

/** Bounds the reads and writes of leases that are under way at once, as when a whole data centre has fallen silent. */
export class WorkQueue {
  readonly #urgent = new Queue<() => void>();
  readonly #background = new Queue<() => void>();
  #running = 0;

  /** Runs work that a caller waits for. The task starts synchronously if a slot is free. */
  urgent<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#urgent);
  }

  /** Starts only while no urgent work waits. */
  background<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#background);
  }

  async #run<T>(task: () => Promise<T>, waiting: Queue<() => void>): Promise<T> {
    if (this.#running < largeFleet.runningTasksMax) this.#running += 1;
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
