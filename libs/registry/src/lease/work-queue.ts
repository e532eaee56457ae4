import { Queue } from '@corral/primitives';
import { largeFleet } from './large-fleet.js';

/** Every round trip of a waiting caller is behind these tasks, and their replies make the turns of the event loop long. */
const RUNNING_WHILE_ACCEPTING_MAX = 8;

/**
 * Bounds the work on leases that is under way at once. When a platform dies, tens of thousands of leases need a write in the same
 * moment. Callers queue at most one task per lease and kind, which bounds the queue.
 */
export class WorkQueue {
  readonly #urgent = new Queue<() => void>();
  readonly #background = new Queue<() => void>();
  readonly #isAccepting: () => boolean;
  #running = 0;

  constructor(isAccepting: () => boolean = () => false) {
    this.#isAccepting = isAccepting;
  }

  /** How many urgent tasks wait. */
  get backlog(): number {
    return this.#urgent.size;
  }

  /** For work that a caller waits for. It starts synchronously if there is room. */
  urgent<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#urgent);
  }

  /** Starts only while no urgent work waits. */
  background<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#background);
  }

  async #run<T>(task: () => Promise<T>, waiting: Queue<() => void>): Promise<T> {
    if (this.#hasRoom && this.#urgent.size === 0) this.#running += 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      this.#running -= 1;
      while (this.#hasRoom && this.#urgent.size + this.#background.size > 0) {
        this.#running += 1;
        (this.#urgent.shift() ?? this.#background.shift())!();
      }
    }
  }

  get #hasRoom(): boolean {
    return this.#running < (this.#isAccepting() ? RUNNING_WHILE_ACCEPTING_MAX : largeFleet.runningTasksMax);
  }
}
