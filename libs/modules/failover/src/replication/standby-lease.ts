/**
 * Lets a synchronous primary keep running without the ensemble.
 *
 * A candidate is promoted only after so many standbys have detached that the rest are too few to acknowledge a commit. So a primary that hears from
 * enough standbys has not been replaced, and one that has been replaced acknowledges nothing, whatever its lease says. The lease only limits how long
 * such a primary serves stale reads.
 */
import type { Inspection } from '../database/lifecycle.js';

/** Remembers when each standby was last known to be attached to the primary. */
export class StandbyReplies {
  #replies = new Map<string, { readonly value: string; readonly heardAtMs: number }>();
  #askedAtMs = -Infinity;

  /**
   * Records an inspection that began at `askedAtMs`. A reply that is new in this inspection must have arrived after the previous inspection
   * began.
   */
  note(replies: Inspection['standbyReplies'], askedAtMs: number): void {
    const entries = Object.entries(replies ?? {}).map(([id, value]) => {
      const known = this.#replies.get(id);
      // The age of a standby's first value is unknown.
      const heardAtMs = known === undefined ? -Infinity : known.value === value ? known.heardAtMs : this.#askedAtMs;
      return [id, { value, heardAtMs }] as const;
    });
    this.#replies = new Map(entries);
    this.#askedAtMs = askedAtMs;
  }

  /** Returns the latest time at which `count` standbys were attached, or `undefined` if fewer are connected now. */
  attachedAtMs(count: number): number | undefined {
    const times = [...this.#replies.values()].map(({ heardAtMs }) => heardAtMs);
    return times.sort((a, b) => Math.sign(b - a) || 0)[count - 1];
  }
}
