/** Strategies without options. */
export type PlainStrategy = 'round-robin' | 'random' | 'weighted' | 'least-outstanding';

/** A key stays with its instance while that is healthy; new keys are assigned round-robin. */
export interface StickyStrategy {
  readonly kind: 'sticky';
  /** How many keys are remembered; the least recently used is evicted. Default: 10,000. */
  readonly keysMax?: number;
}

/** The position of a key on a hash ring decides its instance. When an instance comes or goes, only the keys of that instance move. */
export interface ConsistentHashStrategy {
  readonly kind: 'consistent-hash';
  /** Places on the ring for each unit of weight. Default: 100. */
  readonly replicas?: number;
  /**
   * No instance gets more than this many times the average of the outstanding requests. Further requests go to the next instance on the
   * ring. By default, there is no bound.
   */
  readonly loadFactor?: number;
}

/**
 * Prefers the instances in the consumer's own zone, and chooses among them with the strategy `within`. Other zones get the calls for which
 * the own zone is too small.
 */
export interface ZoneFirstStrategy {
  readonly kind: 'zone-first';
  readonly within?: PlainStrategy | StickyStrategy | ConsistentHashStrategy;
  /**
   * The weight, relative to the average of all zones, that the own zone needs to take all of its consumers' load. A zone with half of that
   * weight takes half of the load, and the other half goes to other zones. Default: 0.7.
   */
  readonly enough?: number;
}

/**
 * How a pool chooses.
 *
 * | Strategy | Picks |
 * | --- | --- |
 * | `round-robin` (default), `random` | Each instance once in a shuffled round; any instance |
 * | `weighted` | In proportion to `weight` |
 * | `least-outstanding` | The fewest open calls relative to weight |
 * | `{ kind: 'sticky' }` | The instance that served the call's `key` before |
 * | `{ kind: 'consistent-hash' }` | The owner of `key` on a hash ring, bounded by `loadFactor` |
 * | `{ kind: 'zone-first', within }` | The pool's own `zone`, overflowing to others; within the registry's region first, if it has one |
 */
export type Strategy = PlainStrategy | StickyStrategy | ConsistentHashStrategy | ZoneFirstStrategy;

/** When an instance that keeps failing is ejected from the pool. */
export interface EjectionOptions {
  /** The number of consecutive failures that ejects an instance. Default: 5. */
  readonly consecutiveFailures?: number;
  /** The share of failed calls within a window that ejects an instance, from 0 to 1. Default: 0.5. */
  readonly errorRate?: number;
  /** The number of calls that a window must have before `errorRate` applies. Default: 20. */
  readonly callsMin?: number;
  /** The window of the failure rate. Default: 10,000. */
  readonly windowMs?: number;
  /** How long the first ejection lasts; each further one lasts twice as long. Default: 5,000. */
  readonly baseMs?: number;
  /** The longest ejection. Default: 300,000. */
  readonly maxMs?: number;
  /** At most this share of the instances is ejected at the same time, from 0 to 1. Below 1, they get calls if no other is left. Default: 0.5. */
  readonly shareMax?: number;
}
