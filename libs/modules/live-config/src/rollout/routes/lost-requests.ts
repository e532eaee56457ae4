/**
 * A wildcard route or a mounted proxy that answers 404, and a route that is gone, all count as unknown paths, as a scanner's requests do.
 * But a scanner only adds requests. So if some routes have lost about as many requests as the unknown paths have gained, those are taken for
 * refusals of these routes, and the rule for routes judges them like any others.
 */
import { chanceOf, type Sample } from './chance.js';
import {
  addTo,
  ALL_REQUESTS,
  countFrom,
  isSummed,
  mergeRoutes,
  OTHER_REQUESTS,
  REFUSED,
  type RouteHistograms,
  type Span,
  UNKNOWN_PATHS,
  type Window,
} from './histogram.js';

/** A share of the requests has changed only if the difference has at most this chance. */
const LOST_CHANCE = 0.01;
/** The gained requests must be between these multiples of the lost ones, whose number is only an estimate. */
const [GAIN_MIN, GAIN_MAX] = [0.5, 4];
const BUSY_REQUESTS = 20;
const DEAD_END_SHARE = 0.9;

export const countOf = (routes: RouteHistograms, route: string): number => countFrom(routes.get(route));

/** The routes that have lost requests. The canaries have had `scale` times the traffic of the reference. */
interface Loss {
  readonly routes: readonly string[];
  readonly reference: RouteHistograms;
  readonly scale: number;
}

/** Moves the canaries' unknown paths to the routes that have lost them. `replicaRatio` is the number of canaries for each peer. */
export function attributeLostRequests(window: Window, past: RouteHistograms, replicaRatio: number): Window {
  const { canaries, others, thirds } = window;
  const unknown = countOf(canaries, UNKNOWN_PATHS);
  // A scanner's burst leaves a third of the time with hardly any unknown path.
  const isSteady = thirds.every((third) => countOf(third.canaries, UNKNOWN_PATHS) > unknown / 9);
  if (!isSteady || !canaries.has(ALL_REQUESTS)) return window;
  // A client that keeps its connection may have asked the canaries for unknown paths before the release too.
  const [own, before] = [unknownIn(canaries), unknownIn(past)];
  if (before.bad > 0 && chanceOf(own, before) > LOST_CHANCE) return window;
  const loss = findLossInMix(canaries, [others, past]) ?? findLossInLoad(window, replicaRatio);
  // The number of the usual unknown paths varies, so a small gain may match a loss by chance.
  if (loss === undefined || chanceOf(own, unknownIn(loss.reference)) > LOST_CHANCE) return window;

  const gainOf = (route: string): number => countOf(canaries, route) - loss.scale * countOf(loss.reference, route);
  const lost = loss.routes.filter((route) => gainOf(route) < 0);
  const [gained, missing] = [gainOf(UNKNOWN_PATHS), lost.reduce((sum, route) => sum - gainOf(route), 0)];
  const isMatch = gained > GAIN_MIN * missing && gained < GAIN_MAX * missing;
  if (!isMatch) return window;

  const shares = new Map(lost.map((route) => [route, (gained / unknown) * (-gainOf(route) / missing)]));
  const estimated = [...lost, ALL_REQUESTS];
  return {
    ...window,
    ...withRefusals(window, shares),
    estimated,
    thirds: thirds.map((third) => withRefusals(third, shares)),
  };
}

/** Returns `formerlyUnknown`. Peers and past must agree, because a scanner may keep to one replica. */
export function formerlyUnknownShare({ canaries, others }: Span, past: RouteHistograms): number {
  const [own, ...references] = [canaries, others, past].map(unknownIn) as [Sample, ...Sample[]];
  const shares = references.flatMap(({ all, bad }) => (all > 0 ? bad / all : []));
  if (shares.length === 0 || own.bad === own.all) return 0;
  return Math.max(0, Math.min(...shares) * own.all - own.bad) / (own.all - own.bad);
}

/**
 * Whether the callers may have changed the mix of routes, instead of the release. Peers would have had the same change, and callers hardly
 * leave a busy route altogether, or move to one that refuses nearly everything, as a catch-all does.
 */
export function mayCallersHaveChanged({ canaries, others }: Span, past: RouteHistograms): boolean {
  const isGone = (route: string): boolean => countOf(past, route) >= BUSY_REQUESTS && !canaries.has(route);
  const isDeadEnd = (route: string): boolean =>
    route !== OTHER_REQUESTS &&
    countOf(canaries, route) >= BUSY_REQUESTS &&
    canaries.get(route)![REFUSED]! >= DEAD_END_SHARE * countOf(canaries, route);
  return others.size === 0 && !routesOf(past).some(isGone) && !routesOf(canaries).some(isDeadEnd);
}

export function unknownIn(routes: RouteHistograms): Sample {
  const bad = countOf(routes, UNKNOWN_PATHS);
  return { bad, all: bad + countOf(routes, ALL_REQUESTS) };
}

const routesOf = (routes: RouteHistograms): string[] =>
  [...routes.keys()].filter((route) => route !== ALL_REQUESTS && isSummed(route));

/** The remaining routes tell how much traffic the canaries have had, so this needs neither peers nor an even load. */
function findLossInMix(canaries: RouteHistograms, candidates: readonly RouteHistograms[]): Loss | undefined {
  const references = candidates.filter((routes) => routes.has(ALL_REQUESTS));
  const [reference] = references;
  if (reference === undefined) return undefined;
  const routes = routesOf(reference).filter((route) => isLost(route, canaries, references));
  const restOf = (side: RouteHistograms): number =>
    routes.reduce((rest, route) => rest - countOf(side, route), countOf(side, ALL_REQUESTS));
  return routes.length === 0 ? undefined : { routes, reference, scale: restOf(canaries) / restOf(reference) };
}

/** A gateway with one wildcard has no mix of routes, but its canaries then find a route for fewer requests than as many peers do. */
function findLossInLoad({ canaries, others }: Span, scale: number): Loss | undefined {
  const [found, expected] = [countOf(canaries, ALL_REQUESTS), scale * countOf(others, ALL_REQUESTS)];
  // A count of random arrivals varies by its square root, and the gate looks many times, so a smaller difference may be chance.
  const isFewer = expected - found > 4 * Math.sqrt(found + scale * expected);
  return isFewer ? { routes: routesOf(others), reference: others, scale } : undefined;
}

/** Whether a route's share of all requests has halved, compared with the peers and with the past. */
function isLost(route: string, canaries: RouteHistograms, references: readonly RouteHistograms[]): boolean {
  const sampleOf = (routes: RouteHistograms): Sample => ({
    bad: countOf(routes, route),
    all: countOf(routes, ALL_REQUESTS),
  });
  const [own, usual] = [sampleOf(canaries), references.map(sampleOf)];
  return (
    usual.every(({ all, bad }) => own.bad / own.all < bad / all / 2) &&
    usual.some((each) => chanceOf(each, own) <= LOST_CHANCE)
  );
}

/** `shares` says which part of the unknown paths belongs to each route. */
function withRefusals(span: Span, shares: ReadonlyMap<string, number>): Span {
  const canaries = mergeRoutes([span.canaries]);
  for (const [route, share] of shares) {
    const count = Math.floor(share * countOf(span.canaries, UNKNOWN_PATHS));
    for (const name of [route, ALL_REQUESTS]) addTo(canaries, name, [0, count]);
    addTo(canaries, UNKNOWN_PATHS, [0, -count]);
  }
  return { ...span, canaries };
}
