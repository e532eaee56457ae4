/**
 * How the requests of one route have ended, as a list of counts: the failed ones, the refused ones, and then the served ones in 13 classes
 * of duration. The first class ends at 33 ms, each further one at √3 times the end of the one before, and the last is for requests that hang.
 * A long download or event does not hang, so it falls into the class before that one.
 */
import { CLASS_COUNT, type RequestCounts } from '../../records/counts.js';
import type { RequestOutcome } from '../../records/request-outcome.js';

export type Histogram = readonly number[];
/** The histograms of several routes, by their names. */
export type RouteHistograms = ReadonlyMap<string, Histogram>;

/** The requests of a group in some time, on the release and on the one before. */
export interface Span {
  readonly ms: number;
  readonly canaries: RouteHistograms;
  readonly others: RouteHistograms;
}

export interface Window extends Span {
  readonly thirds: readonly Span[];
  /** This is false for a window that has only the end of the time. */
  readonly isWhole: boolean;
  /** The number of canaries for each peer. */
  readonly replicaRatio: number;
  /** The share of the canaries' requests with a route that were unknown paths before. Refusing those is no change for their callers. */
  readonly formerlyUnknown: number;
}

export { CLASS_COUNT, ROUTE_LENGTH_MAX, ROUTES_MAX } from '../../records/counts.js';

export const [FAILED, REFUSED, FASTEST, SLOWEST] = [0, 1, 2, CLASS_COUNT - 1];

/** Returns the shortest duration that falls into a class. */
export const startMsOf = (index: number): number => Math.round((100 / 3) * 3 ** ((index - FASTEST - 1) / 2));

const STARTS_MS = Array.from({ length: CLASS_COUNT }, (_, index) => startMsOf(index));
/** A request whose answer has not begun after this time is counted at once, with an infinite duration, because it may never end. */
export const HANG_MS = startMsOf(SLOWEST);

/** The name for the requests without a route template, which in some programs are all. */
export const OTHER_REQUESTS = 'other requests';
/** The name for the requests that a router has rejected, as it does with those of a scanner. */
export const UNKNOWN_PATHS = 'unknown paths';
/** The controller adds up the requests of all routes under this name. */
export const ALL_REQUESTS = 'all requests';
/** The runs of a job are counted like the requests of a route, under its name with this prefix. */
export const JOB_PREFIX = 'job ';

/** So are the HTTP calls and the connections that a process makes, under the host and port of the callee. */
export const [CALL_PREFIX, CONNECTION_PREFIX] = ['call to ', 'connection to '];
export const OTHER_CALLS = `${CALL_PREFIX}other hosts`;
/** These rows count answers that a client takes for an error whatever their status, and the errors that a process logs. */
export const [GRAPHQL_ANSWERS, CROSS_ORIGIN_ANSWERS, ERROR_LOGS] = ['GraphQL', 'CORS', 'error logs'];
/** The controller counts under this name whether the subscribers answer it. */
export const REPORTS = 'reports';

export const isCall = (route: string): boolean => route.startsWith(CALL_PREFIX) || route.startsWith(CONNECTION_PREFIX);

/** Whether a row counts something else than the work that a process is given. */
export const isSignal = (route: string): boolean =>
  isCall(route) || [GRAPHQL_ANSWERS, CROSS_ORIGIN_ANSWERS, ERROR_LOGS, REPORTS].includes(route);

/** Whether a route belongs to the sums of all requests. */
export const isSummed = (route: string): boolean =>
  route !== UNKNOWN_PATHS && !route.startsWith(JOB_PREFIX) && !isSignal(route);

/** Returns the names of the routes that make up that sum. */
export const routesOf = (routes: RouteHistograms): string[] =>
  [...routes.keys()].filter((name) => isSummed(name) && name !== ALL_REQUESTS);

export function classOf(outcome: RequestOutcome, durationMs: number): number {
  if (outcome !== 'served') return outcome === 'failed' ? FAILED : REFUSED;
  if (durationMs === Infinity) return SLOWEST;
  let index = FASTEST;
  while (index < SLOWEST - 1 && durationMs >= STARTS_MS[index + 1]!) index += 1;
  return index;
}

/** Returns the number of requests in this class and all later ones. */
export function countFrom(histogram: Histogram | undefined, first = 0): number {
  let sum = 0;
  for (let index = first; index < (histogram?.length ?? 0); index += 1) sum += histogram![index]!;
  return sum;
}

export const countOf = (routes: RouteHistograms, route: string): number => countFrom(routes.get(route));

export function addTo(sums: Map<string, number[]>, route: string, histogram: Histogram): void {
  const sum = sums.get(route) ?? sums.set(route, new Array<number>(CLASS_COUNT).fill(0)).get(route)!;
  for (let index = 0; index < histogram.length; index += 1) sum[index]! += histogram[index]!;
}

export function mergeRoutes(parts: Iterable<RouteHistograms>): Map<string, number[]> {
  const sums = new Map<string, number[]>();
  for (const part of parts) for (const [route, histogram] of part) addTo(sums, route, histogram);
  return sums;
}

/** Returns the routes that have grown since `earlier`, with their growth. */
export function subtractRoutes(later: RouteHistograms, earlier: RouteHistograms): RouteHistograms {
  const grown = [...later].map(([route, counts]) => {
    return [route, counts.map((count, index) => Math.max(0, count - (earlier.get(route)?.[index] ?? 0)))] as const;
  });
  return new Map(grown.filter(([, counts]) => countFrom(counts) > 0));
}

export const sumsOf = (routes: RouteHistograms): RequestCounts => {
  const sums = new Map<string, number[]>();
  for (const [route, counts] of routes) if (isSummed(route)) addTo(sums, ALL_REQUESTS, counts);
  return countsOf(sums.get(ALL_REQUESTS));
};

export const countsOf = (histogram: Histogram | undefined): RequestCounts => ({
  total: countFrom(histogram),
  failed: histogram?.[FAILED] ?? 0,
  refused: histogram?.[REFUSED] || undefined,
});

/** Estimates the duration within which this share of the served requests has ended. It is the end of a class. */
export function percentileMs(histogram: Histogram | undefined, share: number): number | undefined {
  const served = countFrom(histogram, FASTEST);
  let index = FASTEST;
  while (index < SLOWEST && countFrom(histogram, index + 1) > (1 - share) * served) index += 1;
  return served === 0 ? undefined : startMsOf(index + 1);
}
