import type { Prng } from '../../../harness/prng.js';
import type { Timeline } from '../environment/timeline.js';

/** The duration of one turn of the event loop. */
const TURN_MS = 0.05;

/**
 * The event loop of one process. Its events run at once, are delayed while it is paused, and are dropped once it has ended.
 */
export class Process {
  readonly #timeline: Timeline;
  readonly #prng: Prng;
  readonly #missed: (() => void)[] = [];
  #deferred: (() => void)[] = [];
  #isPaused = false;
  #isDead = false;

  constructor(timeline: Timeline, prng: Prng) {
    this.#timeline = timeline;
    this.#prng = prng;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  die(): void {
    this.#isDead = true;
  }

  pause(): void {
    this.#isPaused = true;
  }

  /** Continues with the events that arrived meanwhile. */
  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    for (const run of this.#missed.splice(0)) this.now(run);
  }

  /** Runs the callback now, after a pause, or never if the process has ended. */
  now(run: () => void): void {
    if (this.#isDead) return;
    if (this.#isPaused) this.#missed.push(run);
    else run();
  }

  /** Runs the callback after about `usualMs`. */
  later(usualMs: number, run: () => void): void {
    this.#timeline.after(usualMs * (0.3 + this.#prng.next()), () => {
      this.now(run);
    });
  }

  /** Runs the callback at the end of the turn, like `setImmediate`. */
  readonly defer = (run: () => void): void => {
    this.#deferred.push(run);
    if (this.#deferred.length > 1) return;
    this.later(TURN_MS, () => {
      const runs = this.#deferred;
      this.#deferred = [];
      for (const each of runs) this.now(each);
    });
  };

  /** Like `setInterval`: after a pause it runs once, behind the events that arrived meanwhile. */
  every(intervalMs: number, run: () => void): void {
    this.#timeline.after(intervalMs * (0.95 + 0.1 * this.#prng.next()), () => {
      this.now(() => {
        this.defer(run);
        this.every(intervalMs, run);
      });
    });
  }
}
