/** Finds what a person must see first in the traffic of a service. A sum hides a small route, so each route is judged alone. */
import type { NamedTraffic, ServiceTraffic } from '../../common/api/types.js';

type Route = ServiceTraffic['routes'][number];

/** An instance is slow on a route if it takes this many times as long as its peers, and this much longer. */
const SLOW = { factor: 3, differenceMs: 100 };
/** A route is slow by itself from this duration on. */
const SLOW_ROUTE_MS = 1000;

export interface SlowInstance {
  readonly name: string;
  readonly p95Ms: number;
  /** The median of the same figure at the other instances. */
  readonly peersMs: number;
}

export function slowInstanceOf({ instances }: Route): SlowInstance | undefined {
  const [slowest, ...peers] = instances
    .flatMap(({ name, p95Ms }) => (p95Ms === undefined ? [] : { name, p95Ms }))
    .sort((a, b) => b.p95Ms - a.p95Ms);
  const peersMs = peers[Math.floor(peers.length / 2)]?.p95Ms;
  if (slowest === undefined || peersMs === undefined) return undefined;
  const isSlow = slowest.p95Ms >= SLOW.factor * peersMs && slowest.p95Ms >= peersMs + SLOW.differenceMs;
  return isSlow ? { ...slowest, peersMs } : undefined;
}

/** Returns the instances at which a route fails, or none if it fails at all of them. */
export function failingInstancesOf({ instances }: Route): readonly NamedTraffic[] {
  const failing = instances.filter(({ failedShare }) => failedShare > 0);
  return failing.length === instances.length ? [] : failing;
}

/** Puts the failing routes first, then those with a slow instance, and then the slow ones. The others keep their order. */
export function troubledFirst(routes: readonly Route[]): Route[] {
  const slownessOf = (route: Route): number =>
    slowInstanceOf(route) === undefined ? Number((route.p95Ms ?? 0) >= SLOW_ROUTE_MS) : 2;
  return routes.toSorted((a, b) => b.failedShare - a.failedShare || slownessOf(b) - slownessOf(a));
}

export const worstFirst = (instances: readonly NamedTraffic[]): NamedTraffic[] =>
  instances.toSorted((a, b) => b.failedShare - a.failedShare || (b.p95Ms ?? 0) - (a.p95Ms ?? 0));
