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
  type RouteHistograms,
  type Span,
  UNKNOWN_PATHS,
  type Window,
} from './histogram.js';

/** A route has lost its requests only if the drop of its share has at most this chance. */
const LOST_CHANCE = 0.01;
/** The lost and the gained requests may differ by this factor. */
const MISMATCH_MAX = 2;

const countOf = (routes: RouteHistograms, route: string): number => countFrom(routes.get(route));

/** Returns the window with the canaries' unknown paths moved to the routes that have lost them. */
export function attributeLostRequests(window: Window, past: RouteHistograms): Window {
  const { canaries, others, thirds } = window;
  const unknown = countOf(canaries, UNKNOWN_PATHS);
  const references = [others, past].filter((routes) => routes.has(ALL_REQUESTS));
  const [reference] = references;
  // A scanner's burst leaves a third of the time with hardly any unknown path.
  const isSteady = thirds.every((third) => countOf(third.canaries, UNKNOWN_PATHS) > unknown / 9);
  if (reference === undefined || !isSteady) return window;

  const lost = [...reference.keys()].filter((route) => isSummed(route) && isLost(route, canaries, references));
  const restOf = (routes: RouteHistograms): number =>
    lost.reduce((rest, route) => rest - countOf(routes, route), countOf(routes, ALL_REQUESTS));
  // The remaining routes tell how much traffic the canaries have had, compared with the reference.
  const scale = restOf(canaries) / restOf(reference);
  const gainOf = (route: string): number => countOf(canaries, route) - scale * countOf(reference, route);
  const [gained, missing] = [gainOf(UNKNOWN_PATHS), lost.reduce((sum, route) => sum - gainOf(route), 0)];
  const isMatch = gained > missing / MISMATCH_MAX && gained < missing * MISMATCH_MAX;
  if (!isMatch) return window;

  const shares = new Map(lost.map((route) => [route, (gained / unknown) * (Math.max(0, -gainOf(route)) / missing)]));
  return { ...withRefusals(window, shares), thirds: thirds.map((third) => withRefusals(third, shares)) };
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
