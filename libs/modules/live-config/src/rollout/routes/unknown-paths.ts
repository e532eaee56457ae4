/**
 * A route that is gone, or a proxy that answers 404, shows only as unknown paths, as a scanner does. But a scanner adds requests, so unknown
 * paths count as refusals only if the mix of routes shows that they were taken from others.
 */
import { chanceOf, type Sample, shareOf } from './chance.js';
import { ALL_REQUESTS, countOf, OTHER_REQUESTS, type RouteHistograms, routesOf, type Window } from './histogram.js';
import { unknownIn } from './lines.js';

/** A share of the requests has changed only if the difference has at most this chance. */
const MIX_CHANCE = 0.01;
/** A route's loss is only an estimate, but explains at most this many times as many unknown paths. */
const GAIN_MAX = 3;

/** Names the routes whose requests have become unknown paths, as far as that is clear. Returns `undefined` if those are a scanner's. */
export function findLostRoutes(window: Window, past: RouteHistograms): string[] | undefined {
  const { canaries, others, replicaRatio } = window;
  const reference = unknownIn(others).all > 0 ? others : past;
  const lost = routesOf(reference).filter((route) => isLost(route, canaries, reference));
  // Random arrivals vary by their square root, and the gate looks many times, so a smaller shortfall than this may be chance.
  const [found, expected] = [countOf(canaries, ALL_REQUESTS), replicaRatio * countOf(others, ALL_REQUESTS)];
  const shortfallMin = Math.max(4 * Math.sqrt(found + replicaRatio * expected), unknownIn(canaries).bad / GAIN_MAX);
  return expected - found > shortfallMin || lost.length > 0 || !hasScanner(canaries, reference) ? lost : undefined;
}

/** Whether a route's share of the requests has halved, and the unknown paths have gained about as much. */
function isLost(route: string, canaries: RouteHistograms, reference: RouteHistograms): boolean {
  const [own, usual] = [canaries, reference].map((routes) => shareAmong(routes, [route])) as [Sample, Sample];
  const gain = shareOf(unknownIn(canaries)) - shareOf(unknownIn(reference));
  const isMatch = gain > shareOf(usual) / GAIN_MAX && gain < GAIN_MAX * shareOf(usual);
  // A scanner lowers the share of every route, so the loss must show among the known paths, if any are left.
  const known = (sample: Sample, routes: RouteHistograms): Sample => ({
    ...sample,
    all: countOf(routes, ALL_REQUESTS) || sample.all,
  });
  const [left, before] = [known(own, canaries), known(usual, reference)];
  // Each route is one more chance of a false match.
  const chanceMax = MIX_CHANCE / routesOf(reference).length;
  return isMatch && shareOf(left) < shareOf(before) / 2 && chanceOf(before, left) <= chanceMax;
}

/** A scanner lowers the share of the routes without a wildcard. A gateway has no such routes, so nothing speaks for a scanner there. */
function hasScanner(canaries: RouteHistograms, reference: RouteHistograms): boolean {
  const intact = routesOf(canaries).filter((route) => route !== OTHER_REQUESTS && !route.includes('*'));
  const [own, usual] = [canaries, reference].map((routes) => shareAmong(routes, intact)) as [Sample, Sample];
  const withScanner = (shareOf(usual) * (1 - shareOf(unknownIn(canaries)))) / (1 - shareOf(unknownIn(reference)));
  return shareOf(own) < (shareOf(usual) + withScanner) / 2 && chanceOf(usual, own) <= MIX_CHANCE;
}

const shareAmong = (routes: RouteHistograms, names: readonly string[]): Sample => ({
  bad: names.reduce((sum, name) => sum + countOf(routes, name), 0),
  all: unknownIn(routes).all,
});
