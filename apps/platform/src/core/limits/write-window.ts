const SIZE_MIN = 16;
const SIZE_INITIAL = 64;
const SIZE_MAX = 512;
/** A write that takes longer has waited behind others. Renewals and session pings share the connection with them. */
const SLOW_MS = 500;
const SHRINK_FACTOR = 0.9;
/** A write that has not ended by then no longer counts, so that nothing can hold the window shut. */
const COUNTED_MS_MAX = 5_000;

/**
 * How many writes may be under way. Their costs differ by a factor of a thousand, so no fixed number fits: the window grows while it is
 * full and writes are fast, and shrinks while they are slow.
 */
export class WriteWindow {
  /**
   * Oldest first. Not a map: V8 leaves entries in the tables that a map has outgrown or compacted, which would keep every request in memory
   * until the next full collection.
   */
  readonly #running: { readonly write: object; readonly startedAtMs: number }[] = [];
  #size = SIZE_INITIAL;

  get runningCount(): number {
    return this.#running.length;
  }

  hasRoom(nowMs: number): boolean {
    if (this.#running.length < this.#size) return true;
    for (let oldest = this.#running[0]; oldest !== undefined; oldest = this.#running[0]) {
      if (nowMs - oldest.startedAtMs < COUNTED_MS_MAX) break;
      this.finished(oldest.write, nowMs);
    }
    return this.#running.length < this.#size;
  }

  started(write: object, nowMs: number): void {
    this.#running.push({ write, startedAtMs: nowMs });
  }

  /** Returns whether the write was still counted. */
  finished(write: object, nowMs: number): boolean {
    const index = this.#running.findIndex((each) => each.write === write);
    if (index < 0) return false;
    if (nowMs - this.#running[index]!.startedAtMs > SLOW_MS)
      this.#size = Math.max(SIZE_MIN, this.#size * SHRINK_FACTOR);
    else if (this.#running.length * 2 >= this.#size) this.#size = Math.min(SIZE_MAX, this.#size + 1);
    this.#running.splice(index, 1);
    return true;
  }
}
