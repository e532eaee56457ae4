/** Counts how often each group was left without a canary. A release that ends its canaries does so again and again, but a scale-in only once. */
export class Vacancies {
  /** For each group, this has the departure counts that were seen while the group had no canary. */
  readonly #seen = new Map<string, Set<number>>();

  /** Call it in each round in which the group has no canary. @returns how often that has happened after a departure */
  note(group: string, departureCount: number): number {
    const seen = this.#seen.get(group) ?? new Set();
    if (departureCount > 0) this.#seen.set(group, seen.add(departureCount));
    return seen.size;
  }
}
