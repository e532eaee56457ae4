import { derived32, hash32 } from '@corral/primitives';
import { limits } from '../instance/limits.js';
import type { Balancer, PickRequest, PoolEntry } from './balancer.js';
import type { ConsistentHashStrategy } from './strategy.js';

const REPLICAS_DEFAULT = 100;

interface RingPoint {
  readonly position: number;
  readonly candidate: PoolEntry;
}

/**
 * A hash ring with several points for each candidate. A key belongs to the first point at or after its own hash. A point depends only on
 * the id of its candidate, so all consumers have the same ring, and an instance that comes or goes moves only its own keys. With a load
 * factor, full instances are skipped, which is consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam 2016).
 */
export class ConsistentHash implements Balancer {
  readonly #replicas: number;
  readonly #loadFactor: number | undefined;
  readonly #random: () => number;
  #candidates: readonly PoolEntry[] = [];
  #ring: readonly RingPoint[] = [];

  constructor(strategy: ConsistentHashStrategy, random: () => number) {
    this.#replicas = strategy.replicas ?? REPLICAS_DEFAULT;
    this.#loadFactor = strategy.loadFactor;
    this.#random = random;
  }

  /** A request without a key starts at a random position of the ring. */
  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    if (candidates !== this.#candidates) {
      this.#candidates = candidates;
      this.#ring = ringOf(candidates, this.#replicas);
    }
    const position = request.key === undefined ? this.#random() * 2 ** 32 : hash32(request.key);
    const isFull = this.#isFull(candidates);
    let spare: PoolEntry | undefined;
    const start = firstAtOrAfter(this.#ring, position);
    for (let i = 0; i < this.#ring.length; i += 1) {
      const { candidate } = this.#ring[(start + i) % this.#ring.length]!;
      if (request.exclude?.has(candidate.instance.id) === true) continue;
      if (!isFull(candidate)) return candidate;
      spare ??= candidate;
    }
    return spare;
  }

  /** Each candidate may hold its share, by weight, of all calls including the next, times the load factor. */
  #isFull(candidates: readonly PoolEntry[]): (candidate: PoolEntry) => boolean {
    const factor = this.#loadFactor;
    if (factor === undefined) return () => false;
    let outstanding = 1;
    let weights = 0;
    for (const candidate of candidates) {
      outstanding += candidate.outstanding;
      weights += candidate.instance.weight;
    }
    return (candidate) =>
      candidate.outstanding >= Math.ceil((factor * outstanding * candidate.instance.weight) / weights);
  }
}

function ringOf(candidates: readonly PoolEntry[], replicas: number): RingPoint[] {
  const ring: RingPoint[] = [];
  for (const candidate of candidates) {
    const { id, weight } = candidate.instance;
    const places = Math.min(limits.replicasMax, Math.max(1, Math.round(replicas * weight)));
    const hash = hash32(id);
    for (let i = 0; i < places; i += 1) ring.push({ position: derived32(hash, i), candidate });
  }
  // Points that coincide are ordered by id, so that all consumers have the same ring.
  return ring.sort((a, b) => a.position - b.position || (a.candidate.instance.id < b.candidate.instance.id ? -1 : 1));
}

function firstAtOrAfter(ring: readonly RingPoint[], position: number): number {
  let low = 0;
  let high = ring.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ring[middle]!.position < position) low = middle + 1;
    else high = middle;
  }
  return low;
}
