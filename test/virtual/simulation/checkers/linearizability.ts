import type { Applied } from '../replicas/disk.js';
import { InvariantViolationError } from './invariant-violation.js';

interface Acknowledged {
  readonly id: string;
  readonly place: number;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
}

/**
 * Linearizability of an append-only object, whose operation returns the position of the new item. The results show the order of the operations, so
 * it is enough to compare this order with real time, and the positions with the object.
 */
export class LinearizabilityChecker {
  readonly #acknowledged: Acknowledged[] = [];

  acknowledged(operation: Acknowledged): void {
    this.#acknowledged.push(operation);
  }

  get count(): number {
    return this.#acknowledged.length;
  }

  check(sequence: readonly Applied[]): void {
    const places = new Map<string, number>();
    sequence.forEach(({ text }, place) => {
      if (places.has(text)) throw new InvariantViolationError('Linearizability', `${text} was done twice`);
      places.set(text, place);
    });
    for (const { id, place } of this.#acknowledged) {
      if (places.get(id) === place) continue;
      throw new InvariantViolationError(
        'Linearizability',
        `${id} was acknowledged as number ${place}, and is ${places.get(id) ?? 'lost'}`,
      );
    }
    this.#checkRealTime();
  }

  /** An operation that began after another one had ended comes after it. */
  #checkRealTime(): void {
    const byEnd = [...this.#acknowledged].sort((a, b) => a.endedAtMs - b.endedAtMs);
    const byStart = [...this.#acknowledged].sort((a, b) => a.startedAtMs - b.startedAtMs);
    let ended = 0;
    let last: Acknowledged | undefined;
    for (const operation of byStart) {
      for (; byEnd[ended] !== undefined && byEnd[ended]!.endedAtMs < operation.startedAtMs; ended += 1) {
        if (last === undefined || byEnd[ended]!.place > last.place) last = byEnd[ended];
      }
      if (last !== undefined && last.place > operation.place) {
        throw new InvariantViolationError(
          'Linearizability',
          `${operation.id} began after ${last.id} had ended, and comes before it`,
        );
      }
    }
  }
}
