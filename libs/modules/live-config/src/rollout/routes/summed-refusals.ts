/**
 * Many services refuse a large share of their requests by design, so no release can double it, as the rule for routes requires. The gate
 * therefore also compares the refusals of all requests, where five points more are enough. The watch does not, because it has no peers, and
 * that share changes by itself over the day.
 */
import { chanceOf, type Sample } from './chance.js';
import {
  ALL_REQUESTS,
  countFrom,
  isSummed,
  OTHER_REQUESTS,
  REFUSED,
  type RouteHistograms,
  UNKNOWN_PATHS,
  type Window,
} from './histogram.js';
import { countOf, mayCallersHaveChanged, unknownIn } from './lost-requests.js';
import type { Past } from './route-history.js';
import {
  caveatFor,
  CLEARING_REQUESTS,
  type Finding,
  LAST_CHANCE,
  MARGIN,
  PROVEN_CHANCE,
  type RouteRule,
  SUSPECT_CHANCE,
} from './route-rule.js';

/** A shorter past raises the limit, but need not prove anything if there are peers. */
const PAST_REQUESTS_MIN = 200;
const SCANNER_CHANCE = 0.01;
/** A new mix of routes excuses at most this share, because a release can also send requests to a route that refuses them. */
const MIX_MARGIN = 0.12;

type Weights = (route: string) => number;

const isRoute = (name: string): boolean => isSummed(name) && name !== ALL_REQUESTS && name !== OTHER_REQUESTS;
const sumOf = (routes: RouteHistograms, names: readonly string[]): number =>
  names.reduce((sum, name) => sum + countOf(routes, name), 0);
const shareOf = ({ all, bad }: Sample): number => bad / all;

export function findMoreRefusals(windows: readonly Window[], past: Past, rule: RouteRule): Finding[] {
  const [whole] = windows;
  if (whole === undefined || !rule.symptoms.includes('refused')) return [];
  const choices = mayHaveLost(whole.canaries, whole.others.size > 0 ? whole.others : past.mix)
    ? [false, true]
    : [false];
  return windows.flatMap((window, i) =>
    choices.flatMap((each) => compare(window, past, each, { ...rule, isLast: rule.isLast && i === 0 }) ?? []),
  );
}

function compare(window: Window, past: Past, countsUnknown: boolean, rule: RouteRule): Finding | undefined {
  const sampleOf = (routes: RouteHistograms): Sample =>
    refusalsIn(routes, (route) => countOf(routes, route), countsUnknown);
  const [own, peers] = [sampleOf(window.canaries), sampleOf(window.others)];
  const before = refusalsIn(past.own, weightsOf(past.mix, window), countsUnknown);
  const unweighted = refusalsIn(past.own, (route) => countOf(past.mix, route), countsUnknown);
  const expected = { ...before, bad: Math.min(before.bad, Math.round(unweighted.bad + MIX_MARGIN * before.all)) };
  const references = [peers, expected].filter(({ all }) => all > 0);
  const moved = countsUnknown ? 0 : (window.formerlyUnknown ?? 0);
  const usual = Math.max(...references.map(shareOf)) + moved;
  if (references.length === 0 || own.bad <= (usual + MARGIN) * own.all) return undefined;
  const thirds = window.thirds.map(({ canaries }) => sampleOf(canaries));
  const isRaised = ({ all, bad }: Sample): boolean => bad >= (usual + (shareOf(own) - usual) / 3) * all;
  const isCleared = thirds[2]!.all >= CLEARING_REQUESTS && !isRaised(thirds[2]!);
  const judges = references.filter(({ all }, i) => i === 0 || all >= PAST_REQUESTS_MIN);
  const chanceAbove = (margin: number): number =>
    Math.max(
      ...judges.map(({ all, bad }) =>
        chanceOf(own, { all, bad: Math.min(all, Math.round(bad + (moved + margin) * all)) }),
      ),
    );
  if (isCleared || chanceAbove(0) > SUSPECT_CHANCE) return undefined;

  const chance = chanceAbove(MARGIN);
  const isSignificant = chance <= (rule.isLast ? LAST_CHANCE : PROVEN_CHANCE);
  const level =
    isSignificant && thirds.every(isRaised) ? (window.ms >= rule.failureMs ? 'proven' : 'lasting') : 'suspected';
  const [name, other] = peers.all > 0 ? ['the others', peers] : ['before the release', unweighted];
  const subject = countsUnknown ? 'all routes and unknown paths' : 'all routes';
  const text = window.canaries.has(ALL_REQUESTS)
    ? `${subject} together refused ${own.bad} of ${own.all} requests, ${name} ${other.bad} of ${other.all}`
    : `none of ${own.all} requests found a route; refused ${peers.all > 0 ? 'by the others' : name}: ${other.bad} of ${other.all}`;
  const caveat = countsUnknown ? '' : caveatFor(ALL_REQUESTS, 'refused', window);
  return { route: ALL_REQUESTS, symptom: 'refused', level, hasPeers: peers.all > 0, chance, text: text + caveat };
}

/** `weightOf` gives the number of requests of each route, because the past of a rare route covers more time than that of a busy one. */
function refusalsIn(routes: RouteHistograms, weightOf: Weights, countsUnknown: boolean): Sample {
  let [all, bad] = [0, 0];
  for (const [route, histogram] of routes) {
    if (route === UNKNOWN_PATHS ? !countsUnknown : route === ALL_REQUESTS || !isSummed(route)) continue;
    const weight = weightOf(route);
    all += weight;
    bad += weight === 0 ? 0 : (weight * histogram[REFUSED]!) / countFrom(histogram);
  }
  return { all: Math.round(all), bad: Math.round(bad) };
}

/** More calls of a lookup bring more refusals, so the past gets the canaries' mix of routes if the callers may have changed that. */
function weightsOf(mix: RouteHistograms, window: Window): Weights {
  if (!mayCallersHaveChanged(window, mix)) return (route) => countOf(mix, route);
  const { canaries } = window;
  const routes = [...mix.keys()].filter((route) => isRoute(route) && countOf(mix, route) > 0);
  const scale = sumOf(mix, routes) / sumOf(canaries, routes);
  return (route) =>
    routes.includes(route) && scale < Infinity ? scale * countOf(canaries, route) : countOf(mix, route);
}

/**
 * Whether new answers of 404 may be the requests of a wildcard route, a mounted proxy, or a route that is gone. The other routes would then
 * keep their share of all requests, whereas a scanner adds requests, and lowers that share. A gateway has no other routes, so nothing speaks
 * for a scanner there.
 */
function mayHaveLost(canaries: RouteHistograms, reference: RouteHistograms): boolean {
  const intact = [...canaries.keys()].filter((route) => isRoute(route) && !route.includes('*'));
  const [own, usual] = [canaries, reference].map((routes) => ({
    bad: sumOf(routes, intact),
    all: unknownIn(routes).all,
  })) as [Sample, Sample];
  const withScanner = (shareOf(usual) * (1 - shareOf(unknownIn(canaries)))) / (1 - shareOf(unknownIn(reference)));
  const isLower = shareOf(own) < (shareOf(usual) + withScanner) / 2;
  return !isLower || chanceOf(usual, own) > SCANNER_CHANCE;
}
