/** A busy service whose configuration has several keys, and the truth about what its replicas have run and served. */
import { type Interval, isOpen } from './interval.js';
import type { World } from './world.js';

/** Every key starts with `OLD`, and a change gives it `NEW`. */
export const OLD = 'old';
export const NEW = 'new';
/** The new value of this key fails every checkout. */
export const BAD_KEY = 'table';
export const SECRET_KEY = 'password';

export interface WatchedReplica {
  readonly name: string;
  values: Readonly<Record<string, unknown>>;
  isAlive: boolean;
}

export class WatchedService {
  readonly replicas: WatchedReplica[] = [];
  /** The keys whose changes Corral has accepted, with the time of each. */
  readonly changedAtMs = new Map<string, number>();
  /** The times in which the checkout fails whatever the configuration says, as with a full disk. */
  readonly incidents: Interval[] = [];
  /** The times in which Corral cannot observe the service, because one of the two is down. */
  readonly blindTimes: Interval[] = [];
  /** When a replica has last served a checkout. */
  servedAtMs = 0;

  constructor(readonly world: World) {}

  get alive(): WatchedReplica[] {
    return this.replicas.filter(({ isAlive }) => isAlive);
  }

  having(key: string, value: string): WatchedReplica[] {
    return this.alive.filter(({ values }) => values[key] === value);
  }

  /** Returns whether the replica serves a checkout now. */
  checkOut({ values }: WatchedReplica): boolean {
    const isServed = values[BAD_KEY] !== NEW && !this.incidents.some(isOpen);
    if (isServed) this.servedAtMs = this.world.nowMs;
    return isServed;
  }
}
