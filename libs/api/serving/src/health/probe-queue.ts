/** Tries that are under way at once. An address without a host takes the whole timeout. */
const UNDER_WAY_MAX = 1024;
/** Instances with a result from this platform that are probed again in one round. */
const REPEATS_PER_ROUND_MAX = 256;

type Task = () => Promise<void>;

/** Runs the probes of undecided instances as fast as there is room, and those of decided ones in turns, so that none starves. */
export class ProbeQueue {
  readonly #undecided = new Map<string, Task>();
  readonly #decided = new Map<string, Task>();
  readonly #underWay = new Set<string>();
  #repeatsLeft = REPEATS_PER_ROUND_MAX;

  /** One that waits keeps its place. The task must not reject. */
  add(key: string, isDecided: boolean, task: Task): void {
    if (this.#underWay.has(key)) return;
    (isDecided ? this.#undecided : this.#decided).delete(key);
    (isDecided ? this.#decided : this.#undecided).set(key, task);
    this.#fill();
  }

  beginRound(): void {
    this.#repeatsLeft = REPEATS_PER_ROUND_MAX;
    this.#fill();
  }

  clear(): void {
    this.#undecided.clear();
    this.#decided.clear();
  }

  #fill(): void {
    for (const waiting of [this.#undecided, this.#decided]) {
      for (const [key, task] of waiting) {
        if (this.#underWay.size >= UNDER_WAY_MAX) return;
        if (waiting === this.#decided && this.#repeatsLeft === 0) return;
        if (waiting === this.#decided) this.#repeatsLeft -= 1;
        waiting.delete(key);
        this.#underWay.add(key);
        void task().finally(() => {
          this.#underWay.delete(key);
          this.#fill();
        });
      }
    }
  }
}
