/**
 * The one rule by which gates and watches find what a release has made worse. A sum over all requests hides a small route, and no fixed limit
 * fits every service, so each route, job and callee is compared with itself: on the peers in the same seconds, which excuses a dependency,
 * and in the canaries' own past, which excuses a slow host. It is *worse* if its share of bad requests is twice as high as both, plus a
 * margin. That is *proven* if it is unlikely to be chance, holds in each third of the time, which excuses a burst, and has lasted long enough.
 *
 * Each process counts in `../requests/request-counter.ts`, and the controller collects the answers in `route-history.ts`. `../requests/verdict.ts` applies
 * the rule to a stage, and `../watch/` to a release that is in force.
 */
import { chanceOf, pooled, type Sample, shareOf } from './chance.js';
import {
  ALL_REQUESTS,
  countOf,
  isCall,
  isSummed,
  OTHER_REQUESTS,
  type RouteHistograms,
  routesOf,
  type Window,
} from './histogram.js';
import { inWords, isSlowness, type Line, LINES, MARGIN, marginOf, REFUSALS, sampleIn, type Symptom } from './lines.js';
import type { Past } from './route-history.js';
import { findLostRoutes } from './unknown-paths.js';

/** The chance below which a route is suspected, proven, and proven at the last look, which is taken only once. */
export const [SUSPECT_CHANCE, PROVEN_CHANCE, LAST_CHANCE] = [0.1, 0.001, 0.02];
/** A doubt ends after a calm time that would have shown some bad requests. It is long enough for the window of a rate limiter. */
const [CALM_MS, CALM_BAD_MIN] = [60_000, 3];
const [PEER_REQUESTS_MIN, BUSY_REQUESTS] = [5, 20];
/** With little to compare, it takes far more failures than any working service has. */
const ASSUMED: Sample = { all: 100, bad: 20 };
/** A new mix of routes excuses at most this share of refusals, and none if a route refuses nearly everything, as a catch-all does. */
const [MIX_MARGIN, DEAD_END_SHARE] = [0.12, 0.9];

export interface RouteRule {
  readonly symptoms: readonly Symptom[];
  /** For how long failures and slowness must have lasted. Slowness needs longer, because a busy neighbour or a cold cache looks the same. */
  readonly failureMs: number;
  readonly slowMs: number;
  readonly isLast: boolean;
}

/** A route that is worse. `lasting` means that it lacks only time to be proven. */
export interface Finding {
  readonly route: string;
  readonly symptom: Symptom;
  readonly level: 'proven' | 'lasting' | 'suspected';
  readonly hasPeers: boolean;
  readonly chance: number;
  /** Names the route and the figures. */
  readonly text: string;
  /** Measures the same fault in other requests. `seen` are those in which it was found. */
  readonly sampleOf: (routes: RouteHistograms) => Sample;
  readonly seen: RouteHistograms;
}

const LEVELS = ['proven', 'lasting', 'suspected'];
const SYMPTOMS = ['failed', 'refused', 'hung', 'slow', 'silent', 'logged'];

const rankOf = ({ level, route, symptom }: Finding): number =>
  100 * LEVELS.indexOf(level) + 10 * SYMPTOMS.indexOf(symptom) + (route === ALL_REQUESTS ? 1 : isCall(route) ? 2 : 0);

/** Returns the findings, of which the first says most. */
export function findWorseRoutes(windows: readonly Window[], past: Past, rule: RouteRule): Finding[] {
  const lost = findLostRoutes(windows[0]!, past.own);
  const withUnknown = lost ? [{ ...REFUSALS, lost, appliesTo: (route: string) => route === ALL_REQUESTS }] : [];
  const lines = [...LINES, ...withUnknown].filter(({ symptom }) => rule.symptoms.includes(symptom));
  const findings = windows.flatMap((window) => {
    const hasOneRoute = countOf(window.canaries, OTHER_REQUESTS) === countOf(window.canaries, ALL_REQUESTS);
    const routes = new Set([ALL_REQUESTS, ...window.canaries.keys()]);
    if (hasOneRoute) routes.delete(OTHER_REQUESTS);
    return [...routes].flatMap((route) => lines.flatMap((line) => compare(route, line, window, past, rule) ?? []));
  });
  return findings.sort((a, b) => rankOf(a) - rankOf(b) || a.chance - b.chance);
}

/**
 * Returns the share of all the canaries' requests that would be slow, or refused, if each route did as in the reference. A release that
 * repairs or opens a route with long requests changes only the mix of routes, and has slowed nothing down.
 */
function expectedShare(canaries: RouteHistograms, reference: RouteHistograms, line: Line): number {
  const overall = sampleIn(reference, ALL_REQUESTS, line, true);
  if (overall.all === 0) return 0;
  let expected = 0;
  for (const route of routesOf(canaries)) {
    const [own, usual] = [sampleIn(canaries, route, line), sampleIn(reference, route, line, true)];
    // A route with few requests may be missing from the reference by chance.
    const isNew = usual.all === 0 && (reference.has(route) || own.all >= BUSY_REQUESTS);
    expected += isNew ? own.bad : own.all * shareOf(usual.all > 0 ? usual : overall);
  }
  // What a middleware no longer answers, as when its cache is off, has moved to the routes, and has really become slower.
  const [ownEarly, usualEarly] = [canaries, reference].map(
    (routes) => sampleIn(routes, OTHER_REQUESTS, line).all / sampleIn(routes, ALL_REQUESTS, line).all,
  ) as [number, number];
  return expected / sampleIn(canaries, ALL_REQUESTS, line).all - Math.max(0, usualEarly - ownEarly || 0);
}

/** Returns the share of refusals in a sum that the release has not caused. */
function excusedShare({ canaries, formerlyUnknown, others }: Window, past: RouteHistograms, line: Line): number {
  // More calls of a lookup bring more refusals, but peers would have had the same change of their callers.
  const isDeadEnd = (route: string): boolean => shareOf(sampleIn(canaries, route, REFUSALS)) >= DEAD_END_SHARE;
  const mayDiffer = sampleIn(others, ALL_REQUESTS, line).all === 0 && !routesOf(canaries).some(isDeadEnd);
  const byMix = expectedShare(canaries, past, REFUSALS) - shareOf(sampleIn(past, ALL_REQUESTS, REFUSALS));
  return Math.min(MIX_MARGIN, Math.max(0, (mayDiffer && byMix) || 0)) + (line.lost ? 0 : formerlyUnknown);
}

function compare(route: string, line: Line, window: Window, past: Past, rule: RouteRule): Finding | undefined {
  const { symptom } = line;
  const sampleOf = (routes: RouteHistograms): Sample => sampleIn(routes, route, line);
  const own = line.appliesTo(route) ? sampleOf(window.canaries) : { all: 0, bad: 0 };
  // A callee that has failed for a moment, and is not called again, has been replaced.
  if (own.bad === 0 || (isCall(route) && !window.thirds[2]!.canaries.has(route))) return undefined;
  // No route fails by design, so one that the others have not served is compared with all their requests.
  const nameIn = (routes: RouteHistograms): string =>
    symptom === 'failed' && isSummed(route) && !routes.has(route) ? ALL_REQUESTS : route;
  const [peers, earlier, theirs] = [window.others, past.own, past.others].map((routes) =>
    sampleIn(routes, nameIn(routes), line, true),
  ) as [Sample, Sample, Sample];
  // Beside peers, the past is needed only if it shows that the canaries' hosts are worse. An incident that all have had does not.
  const wasShared = symptom === 'failed' && shareOf(theirs) >= MARGIN && shareOf(earlier) < 2 * shareOf(theirs);
  const isNeeded = peers.all < PEER_REQUESTS_MIN || (!wasShared && chanceOf(earlier, peers) <= SUSPECT_CHANCE);
  const before = isNeeded ? earlier : wasShared ? peers : pooled([peers, earlier]);
  const known = [peers, before].filter(({ all }) => all > 0);
  const mayAssume = symptom === 'failed' || symptom === 'silent';
  const references = known.length === 0 && mayAssume ? [ASSUMED] : known;
  const isMixed = route === ALL_REQUESTS && isSlowness(line);
  const expected = isMixed ? [window.others, past.own].map((each) => expectedShare(window.canaries, each, line)) : [];
  const isSum = route === ALL_REQUESTS || route === OTHER_REQUESTS;
  const excused = isSum && symptom === 'refused' ? excusedShare(window, past.own, line) : 0;
  const usual = excused + Math.max(...expected, ...references.map(shareOf));
  // Many services refuse a large share by design, which no release can double, so the margin alone is enough, but must be proven too.
  const [margin, isByMargin] = [marginOf(route, line, peers.all > 0), route === ALL_REQUESTS && symptom === 'refused'];
  // A route with many bad requests, such as a lookup that often misses, is also worse if it serves only half as many.
  const limit = margin + (isByMargin ? usual : Math.min(2 * usual, isSlowness(line) ? Infinity : (1 + usual) / 2));
  if (references.length === 0 || shareOf(own) < limit) return undefined;

  const raised = ({ all, bad }: Sample): Sample => ({
    all,
    bad: Math.min(all, Math.round(bad + (excused + margin) * all)),
  });
  const chances = references.map((reference) => chanceOf(own, isByMargin ? raised(reference) : reference));
  // A rare route may have too short a past to prove anything. It is enough that this has no bad request, if the peers give the proof.
  const compared = before.bad === 0 ? chances[0]! : Math.max(...chances);
  const isClean = route === ALL_REQUESTS && mayAssume && peers.bad === 0 && shareOf(before) < shareOf(ASSUMED);
  const proof = isClean ? Math.min(compared, chanceOf(own, ASSUMED)) : compared;
  // What no replica has ever shown raises a doubt sooner, because a rare fault shows only once or twice in a soak time.
  const ever = pooled([peers, earlier, theirs]);
  const doubt = Math.min(proof, ...chances, chanceOf(own, ever) / (ever.bad === 0 ? 2 : 1));
  const isFailure = symptom !== 'slow' && (symptom !== 'hung' || own.bad > own.all / 2);
  // Canaries that have not served a single request are in no burst, so they need half the time.
  const isDead = route === ALL_REQUESTS && symptom === 'failed' && own.bad === own.all;
  const dueMs = isDead ? rule.failureMs / 2 : isFailure ? rule.failureMs : rule.slowMs;
  // Among many routes, one has a few failures by chance, so the last look is lenient only with the sum, or a route that is broken.
  const isLast = rule.isLast && (route === ALL_REQUESTS || symptom !== 'failed' || shareOf(own) >= 0.25);
  const thirds = window.thirds.map(({ canaries }) => sampleOf(canaries));
  // One bad request among many is ordinary, and must not make a burst look lasting.
  const floor = isByMargin ? usual + (shareOf(own) - usual) / 3 : Math.max(limit, shareOf(own) / 3);
  const isRaised = ({ all, bad }: Sample): boolean => bad >= floor * all && (bad > 1 || all < BUSY_REQUESTS);
  const isCalm =
    window.thirds[2]!.ms >= CALM_MS && shareOf(own) * thirds[2]!.all >= CALM_BAD_MIN && !isRaised(thirds[2]!);
  if (isCalm || doubt > SUSPECT_CHANCE) return undefined;
  const isProven = proof <= (isLast && window.isWhole ? LAST_CHANCE : PROVEN_CHANCE) && thirds.every(isRaised);
  const level = !isProven ? 'suspected' : window.ms >= dueMs ? 'proven' : 'lasting';

  const [name, shown] = peers.all > 0 ? ['the others', window.others] : ['before the release', past.own];
  const other = sampleIn(shown, nameIn(shown), line);
  const beside = other.all === 0 ? '' : `, ${name} ${other.bad} of ${other.all}`;
  const text = inWords(route, line, own) + beside;
  return { route, symptom, level, hasPeers: peers.all > 0, chance: doubt, text, sampleOf, seen: window.canaries };
}
