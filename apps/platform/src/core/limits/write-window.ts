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
  /** With their start times, oldest first. */
  readonly #running = new Map<object, number>();
  #size = SIZE_INITIAL;

  hasRoom(nowMs: number): boolean {
    if (this.#running.size < this.#size) return true;
    for (const [write, startedAtMs] of this.#running) {
      if (nowMs - startedAtMs < COUNTED_MS_MAX) break;
      this.finished(write, nowMs);
    }
    return this.#running.size < this.#size;
  }

  started(write: object, nowMs: number): void {
    this.#running.set(write, nowMs);
  }

  /** Returns whether the write was still counted. */
  finished(write: object, nowMs: number): boolean {
    const startedAtMs = this.#running.get(write);
    if (startedAtMs === undefined) return false;
    if (nowMs - startedAtMs > SLOW_MS) this.#size = Math.max(SIZE_MIN, this.#size * SHRINK_FACTOR);
    else if (this.#running.size * 2 >= this.#size) this.#size = Math.min(SIZE_MAX, this.#size + 1);
    return this.#running.delete(write);
  }
}
