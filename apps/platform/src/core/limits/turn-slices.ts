import { Queue } from '@corral/primitives';
import type { HostClock } from '@corral/timing';

/** About a millisecond of writes. */
const TASKS_PER_TURN = 64;

/**
 * Spreads many writes, such as those of one change, over turns of the event loop. Node sends what HTTP/2 streams were given only at the end of a turn, so the
 * first of a thousand watchers would otherwise wait for all the others, and so would heartbeats.
 */
export class TurnSlices {
  readonly #clock: HostClock;
  readonly #waiting = new Queue<() => void>();
  /** In this turn. A next turn is scheduled whenever it is above 0. */
  #started = 0;

  constructor(
    clock: HostClock,
    private readonly tasksPerTurn = TASKS_PER_TURN,
  ) {
    this.#clock = clock;
  }

  /** Runs the task now, or in a later turn, in the order of the calls. It must not throw. */
  readonly run = (task: () => void): void => {
    if (this.#started >= this.tasksPerTurn) return this.#waiting.push(task);
    if ((this.#started += 1) === 1) this.#clock.defer(this.#nextTurn);
    task();
  };

  readonly #nextTurn = (): void => {
    this.#started = 0;
    while (this.#waiting.size > 0 && this.#started < this.tasksPerTurn) this.run(this.#waiting.shift()!);
  };
}
