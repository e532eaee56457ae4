import { unitOf } from '@corral/primitives';
import { regionOf } from '../instance/region.js';
import { type Balancer, notExcluded, type PickRequest, type PoolEntry } from './balancer.js';
import { ConsistentHash } from './consistent-hash.js';
import { RandomChoice, RoundRobin } from './round-robin.js';
import type { StickyStrategy, Strategy } from './strategy.js';

const ENOUGH_DEFAULT = 0.7;

/** The balancer of a strategy, for a consumer in the zone. `random` gives numbers from 0 to 1 (exclusive). */
export function makeBalancer(strategy: Strategy, random: () => number, zone?: string): Balancer {
  switch (strategy) {
    case 'round-robin':
      return new RoundRobin(random);
    case 'random':
      return new RandomChoice(random);
    case 'weighted':
      return new Weighted();
    case 'least-outstanding':
      return new LeastOutstanding(random);
    default:
  }
  switch (strategy.kind) {
    case 'sticky':
      return new Sticky(strategy, random);
    case 'consistent-hash':
      return new ConsistentHash(strategy, random);
    case 'zone-first': {
      const within = strategy.within ?? 'round-robin';
      const enough = strategy.enough ?? ENOUGH_DEFAULT;
      return new ZoneFirst({
        zone,
        enough,
        own: makeBalancer(within, random),
        others: makeBalancer(within, random),
        random,
      });
    }
  }
}

/** The one with the fewest calls for its weight, were it to get this one too. Among equals chance decides. */
class LeastOutstanding implements Balancer {
  readonly #random: () => number;

  constructor(random: () => number) {
    this.#random = random;
  }

  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    let best: PoolEntry | undefined;
    let bestLoad = Infinity;
    let equals = 0;
    for (const candidate of notExcluded(candidates, request)) {
      const load = (candidate.outstanding + 1) / candidate.instance.weight;
      if (load < bestLoad) {
        best = candidate;
        bestLoad = load;
        equals = 1;
      } else if (load === bestLoad) {
        equals += 1;
        // The n-th of equals replaces the chosen one with a chance of 1/n, which makes all of them equally likely.
        if (this.#random() * equals < 1) best = candidate;
      }
    }
    return best;
  }
}

const KEYS_MAX_DEFAULT = 10_000;

/** Sends calls of a key to the instance that served it before, as long as that takes work. Calls without a key go round robin. */
class Sticky implements Balancer {
  /** In the order of their last use. */
  readonly #chosen = new Map<string, string>();
  readonly #fresh: RoundRobin;
  readonly #keysMax: number;
  readonly #byId = new Map<string, PoolEntry>();
  #candidates: readonly PoolEntry[] = [];

  constructor({ keysMax }: StickyStrategy, random: () => number) {
    this.#fresh = new RoundRobin(random);
    this.#keysMax = keysMax ?? KEYS_MAX_DEFAULT;
  }

  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    const { key, exclude } = request;
    if (key === undefined) return this.#fresh.pick(candidates, request);
    this.#index(candidates);
    const id = this.#chosen.get(key);
    const kept = id === undefined || exclude?.has(id) === true ? undefined : this.#byId.get(id);
    const candidate = kept ?? this.#fresh.pick(candidates, request);
    if (candidate !== undefined) this.#remember(key, candidate.instance.id);
    return candidate;
  }

  #index(candidates: readonly PoolEntry[]): void {
    if (candidates === this.#candidates) return;
    this.#candidates = candidates;
    this.#byId.clear();
    for (const candidate of candidates) this.#byId.set(candidate.instance.id, candidate);
  }

  #remember(key: string, id: string): void {
    this.#chosen.delete(key);
    this.#chosen.set(key, id);
    if (this.#chosen.size <= this.#keysMax) return;
    const [oldest] = this.#chosen.keys();
    if (oldest !== undefined) this.#chosen.delete(oldest);
  }
}

/**
 * Smooth weighted round robin: each candidate earns its weight in every turn, the richest is chosen and pays what all earned. Over a
 * round each gets its exact share, and the turns of a heavy one lie apart instead of in a row.
 */
class Weighted implements Balancer {
  readonly #credits = new Map<string, number>();
  #candidates: readonly PoolEntry[] = [];

  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    if (candidates !== this.#candidates) this.#forgetOthers(candidates);
    let total = 0;
    let best: PoolEntry | undefined;
    let bestCredit = -Infinity;
    for (const candidate of notExcluded(candidates, request)) {
      const { id, weight } = candidate.instance;
      const credit = (this.#credits.get(id) ?? 0) + weight;
      this.#credits.set(id, credit);
      total += weight;
      if (credit > bestCredit) {
        best = candidate;
        bestCredit = credit;
      }
    }
    if (best !== undefined) this.#credits.set(best.instance.id, bestCredit - total);
    return best;
  }

  /** Forgets instances that are gone, so that the map does not grow. */
  #forgetOthers(candidates: readonly PoolEntry[]): void {
    this.#candidates = candidates;
    const ids = new Set(candidates.map(({ instance }) => instance.id));
    for (const id of this.#credits.keys()) if (!ids.has(id)) this.#credits.delete(id);
  }
}

/** The candidates, divided into those of the consumer's zone and all others. */
interface Zones {
  readonly own: readonly PoolEntry[];
  readonly others: readonly PoolEntry[];
  /** The share of calls that stays in the own zone, from 0 to 1. */
  readonly ownShare: number;
}

interface ZoneFirstParts {
  /** The zone of the consumer. Without a zone, no instance is preferred. */
  readonly zone: string | undefined;
  /** See `ZoneFirstStrategy.enough`. */
  readonly enough: number;
  readonly own: Balancer;
  readonly others: Balancer;
  readonly random: () => number;
}

/**
 * Prefers the consumer's own zone, and sends the calls for which that zone is too small to other zones. If a call has a key, the key
 * decides whether the call stays in the zone. Otherwise chance decides.
 */
class ZoneFirst implements Balancer {
  readonly #parts: ZoneFirstParts;
  #candidates: readonly PoolEntry[] = [];
  #zones: Zones = { own: [], others: [], ownShare: 0 };

  constructor(parts: ZoneFirstParts) {
    this.#parts = parts;
  }

  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    const { zone, enough, own, others, random } = this.#parts;
    if (candidates !== this.#candidates) {
      this.#candidates = candidates;
      this.#zones = zonesOf(candidates, zone, enough);
    }
    const zones = this.#zones;
    // The prefix makes this choice independent of the key's position on a hash ring, which uses the same hash function.
    const chance = request.key === undefined ? random() : unitOf(`side:${request.key}`);
    if (chance < zones.ownShare) return own.pick(zones.own, request) ?? others.pick(zones.others, request);
    return others.pick(zones.others, request) ?? own.pick(zones.own, request);
  }
}

/** Sorts the candidates by zone, and works out how much the own zone can take. */
function zonesOf(candidates: readonly PoolEntry[], zone: string | undefined, enough: number): Zones {
  const weights = new Map<string | undefined, number>();
  for (const { instance } of candidates) {
    weights.set(instance.zone, (weights.get(instance.zone) ?? 0) + instance.weight);
  }
  const ownWeight = zone === undefined ? 0 : (weights.get(zone) ?? 0);
  if (ownWeight === 0) return { own: [], others: candidates, ownShare: 0 };
  let total = 0;
  for (const weight of weights.values()) total += weight;
  const wanted = (enough * total) / weights.size;
  return {
    own: candidates.filter(({ instance }) => instance.zone === zone),
    others: candidates.filter(({ instance }) => instance.zone !== zone),
    ownShare: ownWeight >= wanted ? 1 : ownWeight / wanted,
  };
}

/**
 * The consumer's own region, and the others only when it has no candidate left. Nothing spills over by load: another region is far away, and
 * may be cut off without the consumer knowing yet.
 */
export class RegionFirst implements Balancer {
  readonly #region: string;
  readonly #own: Balancer;
  readonly #others: Balancer;
  #candidates: readonly PoolEntry[] = [];
  #near: readonly PoolEntry[] = [];
  #far: readonly PoolEntry[] = [];

  constructor(region: string, own: Balancer, others: Balancer) {
    this.#region = region;
    this.#own = own;
    this.#others = others;
  }

  pick(candidates: readonly PoolEntry[], request: PickRequest): PoolEntry | undefined {
    if (candidates !== this.#candidates) {
      this.#candidates = candidates;
      this.#near = candidates.filter(({ instance }) => regionOf(instance) === this.#region);
      this.#far = candidates.filter(({ instance }) => regionOf(instance) !== this.#region);
    }
    return this.#own.pick(this.#near, request) ?? this.#others.pick(this.#far, request);
  }
}
