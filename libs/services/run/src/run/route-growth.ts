/** Turns two readings of a program's metrics into the requests between them, by route and duration. */
import type { RequestOutcome } from '@corral/live-config';
import { OTHER_REQUESTS } from '@corral/live-config/internal';
import { type PageCounts, type RouteTotals, sumRoutes } from './request-metrics.js';

export type RouteReading = ReadonlyMap<string, RouteTotals>;
type Counted = [outcome: RequestOutcome, count: number, route?: string, durationMs?: number];

/**
 * `users` are the requests of users between the readings. The other served requests are the run's own checks and scrapes, which are taken
 * from the routes that end like `ownPaths`. If the routes do not add up, as when several workers answer in turn, only `users` are counted.
 */
export function requestsBetween(
  before: RouteReading,
  now: RouteReading,
  users: PageCounts,
  ownPaths: readonly string[],
): Counted[] {
  const isOwn = (name: string): number =>
    Number(name === OTHER_REQUESTS || ownPaths.some((path) => name.endsWith(path)));
  const grown = [...now].map(([name, totals]) => ({ name, ...growthOf(before.get(name), totals) }));
  const sums = sumRoutes(grown);
  let ownCount = sums.served - users.served;
  const hasFallen = grown.some(({ failed, refused, served }) => Math.min(failed, refused, served) < 0);
  if (hasFallen || ownCount < 0 || sums.failed !== users.failed || sums.refused !== users.refused)
    return Object.entries(users) as Counted[];
  return grown
    .sort((a, b) => isOwn(b.name) - isOwn(a.name))
    .flatMap((route): Counted[] => {
      const served = Math.max(0, route.served - ownCount);
      ownCount -= route.served - served;
      const timed = durationsOf(route, served).map(([count, ms]): Counted => ['served', count, route.name, ms]);
      return [['failed', route.failed, route.name], ['refused', route.refused, route.name], ...timed];
    });
}

function growthOf(before: RouteTotals | undefined, now: RouteTotals): RouteTotals {
  const less = (key: Exclude<keyof RouteTotals, 'buckets'>): number => now[key] - (before?.[key] ?? 0);
  return {
    served: less('served'),
    refused: less('refused'),
    failed: less('failed'),
    timedCount: less('timedCount'),
    timedMs: less('timedMs'),
    buckets: new Map([...now.buckets].map(([endMs, count]) => [endMs, count - (before?.buckets.get(endMs) ?? 0)])),
  };
}

/**
 * Divides the served requests as the buckets are divided. Exporters have few buckets, or none as Micrometer by default, so a request is
 * given the duration within its bucket that is nearest to the mean.
 */
function durationsOf({ buckets, timedCount, timedMs }: RouteTotals, served: number): [count: number, ms: number][] {
  if (timedCount <= 0) return [[served, 0]];
  let [startMs, givenCount] = [0, 0];
  return [...[...buckets].sort(([a], [b]) => a - b), [Infinity, timedCount] as const].map(([endMs, upTo]) => {
    const count = Math.max(0, Math.round(served * Math.min(1, upTo / timedCount)) - givenCount);
    const ms = Math.min(endMs, Math.max(startMs, timedMs / timedCount));
    [startMs, givenCount] = [endMs, givenCount + count];
    return [count, ms];
  });
}
