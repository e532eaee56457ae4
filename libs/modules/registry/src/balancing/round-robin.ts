import { type Balancer, type PoolEntry, notExcluded, type PickRequest } from './balancer.js';

/**
 * Each candidate gets one call in every round. The order is random in each round, because with a fixed one, a caller that alternates
 * between two routes would send only one of them to each of two instances.
 */
export class RoundRobin implements Balancer {
  readonly #random: () => number;
  #candidates: readonly PoolEntry[] = [];
  /** The candidates that have not had their turn in this round. */
  #waiting: PoolEntry[] = [];

  constructor(random: () => number) {
    this.#random = random;
  }

  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    if (candidates !== this.#candidates) {
      const ids = new Set(this.#waiting.map(({ instance }) => instance.id));
      this.#waiting = candidates.filter(({ instance }) => ids.has(instance.id));
      this.#candidates = candidates;
    }
    let open = notExcluded(this.#waiting, request);
    if (open.length === 0) {
      open = notExcluded(candidates, request);
      if (open.length === 0) return undefined;
      this.#waiting = [...candidates];
    }
    const chosen = open[Math.floor(this.#random() * open.length)]!;
    this.#waiting.splice(this.#waiting.indexOf(chosen), 1);
    return chosen;
  }
}

/** Any of them, all alike. */
export class RandomChoice implements Balancer {
  readonly #random: () => number;

  constructor(random: () => number) {
    this.#random = random;
  }

  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    const open = notExcluded(candidates, request);
    return open[Math.floor(this.#random() * open.length)];
  }
}
