import type { Observation } from './lifecycle.js';
import type { Position } from './position.js';

/**
 * Notices in maintenance mode that a primary was put back to an older copy of itself, and runs on the same timeline again. Its new writes then reuse
 * positions that its standbys hold with other contents, so no comparison of positions can tell that they have diverged.
 */
export class RollbackWatch {
  #system: string | undefined;
  #highest: Position | undefined;
  /** The lowest position at which the database was seen after a step backwards. */
  #restored: Position | undefined;
  #hasReusedTimeline = false;

  /** Takes one observation, and returns whether the database has run as a primary on positions that it had used before. */
  note({ position, state, system }: Observation): boolean {
    // A database without a system identifier has no timelines of its own, and its standbys notice a restore by other means.
    if (position === undefined || system === undefined) return this.#hasReusedTimeline;
    if (system !== this.#system)
      [this.#highest, this.#restored, this.#hasReusedTimeline] = [undefined, undefined, false];
    this.#system = system;
    const isAtMost = (other: Position | undefined, margin: bigint): boolean =>
      other?.timeline === position.timeline && position.offset + margin <= other.offset;
    // The operator has restored it once more, which has undone the writes in question.
    if (state !== 'primary' && isAtMost(this.#restored, 0n)) this.#hasReusedTimeline = false;
    // The newest data was put back before the older copy had run.
    const isNewest = this.#highest?.timeline === position.timeline && !isAtMost(this.#highest, 1n);
    if (state === 'stopped' && isNewest && !this.#hasReusedTimeline) this.#restored = undefined;
    if (state === 'standby') return this.#hasReusedTimeline;
    if (isAtMost(this.#highest, 1n) && (this.#restored === undefined || isAtMost(this.#restored, 0n)))
      this.#restored = position;
    if (state === 'primary' && this.#restored?.timeline === position.timeline) this.#hasReusedTimeline = true;
    if (!isAtMost(this.#highest, 0n)) this.#highest = position;
    return this.#hasReusedTimeline;
  }
}
