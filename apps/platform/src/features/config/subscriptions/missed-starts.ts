/** The oldest note is dropped beyond this number, because a process may never return to this platform. */
const NOTES_MAX = 10_000;

/**
 * Remembers the subscribers that started while this platform had no ensemble. A process without an incarnation shows that it is new only by
 * naming no revision in its first request. If that request could not be recorded, the next one must count as the start, because the process
 * would otherwise inherit the soak time of its predecessor.
 */
export class MissedStarts {
  readonly #keys = new Set<string>();

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  note(key: string): void {
    this.#keys.add(key);
    if (this.#keys.size > NOTES_MAX) this.#keys.delete(this.#keys.values().next().value!);
  }

  forget(key: string): void {
    this.#keys.delete(key);
  }
}
