/** Strategies without options. */
export type PlainStrategy = 'round-robin' | 'random' | 'weighted' | 'least-outstanding';

/** A key stays with its instance while that is healthy; new keys are assigned round-robin. */
export interface StickyStrategy {
  readonly kind: 'sticky';
  /** How many keys are remembered; the least recently used is evicted. Default: 10,000. */
  readonly keysMax?: number;
}

/** The key's place on a hash ring decides; when instances come or go, only the keys of those move. */
export interface ConsistentHashStrategy {
  readonly kind: 'consistent-hash';
  /** Places on the ring for each unit of weight. Default: 100. */
  readonly replicas?: number;
  /** No instance gets more than this many times the average of the outstanding requests; the next on the ring does. No bound by default. */
  readonly loadFactor?: number;
}

/** Instances of the consumer's own zone, by another strategy; the others too, as far as the own zone is too small. */
export interface ZoneFirstStrategy {
  readonly kind: 'zone-first';
  readonly within?: PlainStrategy | StickyStrategy | ConsistentHashStrategy;
  /**
   * The weight of the own zone, compared with the average of all zones, at which it takes all of its consumers' load. Default: 0.7. A zone with
   * half of that takes half of it, and the other half spills over.
   */
  readonly enough?: number;
}

/**
 * How a pool chooses.
 *
 * | Strategy | Picks |
 * | --- | --- |
 * | `round-robin` (default), `random` | Each instance in turn; any instance |
 * | `weighted` | In proportion to `weight` |
 * | `least-outstanding` | The fewest open calls relative to weight |
 * | `{ kind: 'sticky' }` | The instance that served the call's `key` before |
 * | `{ kind: 'consistent-hash' }` | The owner of `key` on a hash ring, bounded by `loadFactor` |
 * | `{ kind: 'zone-first', within }` | The pool's own `zone`, overflowing to others; within the registry's region first, if it has one |
 */
export type Strategy = PlainStrategy | StickyStrategy | ConsistentHashStrategy | ZoneFirstStrategy;

/** When an instance that keeps failing is ejected from the pool. */
export interface EjectionOptions {
  /** Failures in a row that eject. Default: 5. */
  readonly consecutiveFailures?: number;
  /** Share of failures among the calls of a window that ejects, from 0 to 1. Default: 0.5. */
  readonly errorRate?: number;
  /** Calls that the window must have seen for the rate to count. Default: 20. */
  readonly callsMin?: number;
  /** The window of the failure rate. Default: 10,000. */
  readonly windowMs?: number;
  /** How long the first ejection lasts; each further one lasts twice as long. Default: 5,000. */
  readonly baseMs?: number;
  /** The longest ejection. Default: 300,000. */
  readonly maxMs?: number;
  /** At most this share of the instances is ejected at the same time, from 0 to 1. Default: 0.5. */
  readonly shareMax?: number;
}
