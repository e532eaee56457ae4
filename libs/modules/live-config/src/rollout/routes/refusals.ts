/**
 * Applies the rule for routes to the refusals of all requests. Many services refuse a large share by design, which no release can double, so
 * the margin alone is enough here. A route that is gone, or a proxy that answers 404, shows only as unknown paths, as a scanner does. But a
 * scanner adds requests, so unknown paths count as refusals only if the mix of routes shows that they were taken from others.
 */
import { chanceOf, type Sample, shareOf } from './chance.js';
import {
  ALL_REQUESTS,
  countOf,
  isSummed,
  OTHER_REQUESTS,
  type RouteHistograms,
  UNKNOWN_PATHS,
  type Window,
} from './histogram.js';
import { MARGIN, REFUSALS, sampleIn, SMALL_MARGIN, unknownIn } from './lines.js';
import { expectedShare, type Finding, levelOf, type RouteRule } from './route-rule.js';

/** A shorter past raises the limit, but need not prove anything if there are peers. */
const PAST_REQUESTS_MIN = 200;
/** A share of the requests has changed only if the difference has at most this chance. */
const MIX_CHANCE = 0.01;
/** A new mix of routes excuses at most this share, because a release can also send requests to a route that refuses them. */
const MIX_MARGIN = 0.12;
const DEAD_END_SHARE = 0.9;
/** A route's loss is only an estimate, but explains at most this many times as many unknown paths. */
const GAIN_MAX = 3;

const routesOf = (routes: RouteHistograms): string[] =>
  [...routes.keys()].filter((name) => isSummed(name) && name !== ALL_REQUESTS);

export function findMoreRefusals(windows: readonly Window[], past: RouteHistograms, rule: RouteRule): Finding[] {
  const { canaries, others, replicaRatio } = windows[0]!;
  if (!rule.symptoms.includes('refused')) return [];
  const reference = unknownIn(others).all > 0 ? others : past;
  const lost = routesOf(reference).filter((route) => isLost(route, canaries, reference));
  // Random arrivals vary by their square root, and the gate looks many times, so a smaller shortfall than this may be chance.
  const [found, expected] = [countOf(canaries, ALL_REQUESTS), replicaRatio * countOf(others, ALL_REQUESTS)];
  const shortfallMin = Math.max(4 * Math.sqrt(found + replicaRatio * expected), unknownIn(canaries).bad / GAIN_MAX);
  const isShort = expected - found > shortfallMin;
  const choices = isShort || lost.length > 0 || !hasScanner(canaries, reference) ? [undefined, lost] : [undefined];
  return windows.flatMap((window) => choices.flatMap((each) => compare(window, past, each, rule) ?? []));
}

/** With `lost`, which names the routes whose requests are missing, the unknown paths count too. */
function compare(
  window: Window,
  past: RouteHistograms,
  lost: string[] | undefined,
  rule: RouteRule,
): Finding | undefined {
  const sampleOf = (routes: RouteHistograms): Sample => {
    const { all, bad } = sampleIn(routes, ALL_REQUESTS, REFUSALS);
    const unknown = lost === undefined ? 0 : countOf(routes, UNKNOWN_PATHS);
    return { all: all + unknown, bad: bad + unknown };
  };
  const [own, peers, before] = [window.canaries, window.others, past].map(sampleOf) as [Sample, Sample, Sample];
  // More calls of a lookup bring more refusals. Peers would have had the same change of their callers, and those do not move to a catch-all.
  const isDeadEnd = (route: string): boolean => shareOf(sampleIn(window.canaries, route, REFUSALS)) >= DEAD_END_SHARE;
  const mayDiffer = peers.all === 0 && !routesOf(window.canaries).some(isDeadEnd);
  const byMix = expectedShare(window.canaries, past, REFUSALS) - shareOf(sampleIn(past, ALL_REQUESTS, REFUSALS));
  const excused =
    Math.min(MIX_MARGIN, Math.max(0, (mayDiffer && byMix) || 0)) + (lost === undefined ? window.formerlyUnknown : 0);
  const references = [peers, before].filter(({ all }) => all > 0);
  const [usual, margin] = [Math.max(...references.map(shareOf)) + excused, lost?.length ? SMALL_MARGIN : MARGIN];
  if (references.length === 0 || shareOf(own) <= usual + margin) return undefined;
  const judges = references.filter(({ all }, i) => i === 0 || all >= PAST_REQUESTS_MIN);
  const chanceAbove = (more: number): number =>
    Math.max(...judges.map(({ all, bad }) => chanceOf(own, { all, bad: Math.min(all, Math.round(bad + more * all)) })));
  const [limit, doubt, proof] = [
    usual + (shareOf(own) - usual) / 3,
    chanceAbove(excused),
    chanceAbove(excused + margin),
  ];
  const level = levelOf({ sampleOf, limit, doubt, proof, dueMs: rule.failureMs }, window, rule);
  if (level === undefined) return undefined;
  const [name, other] = peers.all > 0 ? ['the others', peers] : ['before the release', before];
  const subject = `${lost?.length ? `${lost[0]} has lost its requests, and ` : ''}all routes${lost ? ' and unknown paths' : ''}`;
  const text = `${subject} together refused ${own.bad} of ${own.all} requests, ${name} ${other.bad} of ${other.all}`;
  const found = { route: ALL_REQUESTS, symptom: 'refused', hasPeers: peers.all > 0, chance: proof } as const;
  return { ...found, level, text, sampleOf, seen: window.canaries };
}

/** Whether a route's share of all requests has halved, and the unknown paths have gained about as much. */
function isLost(route: string, canaries: RouteHistograms, reference: RouteHistograms): boolean {
  const [own, usual] = [canaries, reference].map((routes) => shareAmong(routes, [route])) as [Sample, Sample];
  const gain = shareOf(unknownIn(canaries)) - shareOf(unknownIn(reference));
  const isMatch = gain > shareOf(usual) / GAIN_MAX && gain < GAIN_MAX * shareOf(usual);
  return isMatch && shareOf(own) < shareOf(usual) / 2 && chanceOf(usual, own) <= MIX_CHANCE;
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
