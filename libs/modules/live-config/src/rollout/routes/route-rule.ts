/**
 * Finds the routes that a release has made worse. A sum over all requests hides a small route, and no fixed limit fits every service, so each
 * route is compared with itself: on the peers in the same seconds, which excuses a dependency, and in the canaries' own past, which excuses a
 * slow host. A route is *worse* if its share of bad requests is twice as high as both, plus five points. That is *proven* if it is unlikely
 * to be chance, holds in each third of the time, which excuses a burst, and has lasted long enough.
 *
 * Each process counts in `route-counter.ts`, and the controller collects the answers in `route-history.ts`. `../requests/verdict.ts` applies
 * the rule to a stage, and `../watch/` to a completed release.
 */
import { chanceOf, type Sample } from './chance.js';
import {
  ALL_REQUESTS,
  countFrom,
  FAILED,
  FASTEST,
  type Histogram,
  isSummed,
  JOB_PREFIX,
  OTHER_REQUESTS,
  REFUSED,
  type RouteHistograms,
  SLOWEST,
  startMsOf,
  UNKNOWN_PATHS,
} from './histogram.js';
import { mayCallersHaveChanged, unknownIn } from './lost-requests.js';
import type { Window } from './route-history.js';

/** Durations are compared from 100 ms up, and with the others' requests beyond a third of the duration, which is two classes less. */
const FIRST_SLOW = FASTEST + 3;
const SLOW_SHIFT = 2;
export const MARGIN = 0.05;
/** Hardly any request hangs by chance, and early refusals are a share of all requests, so a smaller margin is enough for those. */
const SMALL_MARGIN = 0.01;
/** The chance below which a route is suspected, proven, and proven at the last look, which is taken only once. */
export const [SUSPECT_CHANCE, PROVEN_CHANCE, LAST_CHANCE] = [0.1, 0.001, 0.02];
/** A suspicion ends when the last third has this many requests, and is not worse. */
export const CLEARING_REQUESTS = 20;

export type Symptom = 'failed' | 'refused' | 'hung' | 'slow';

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
}

/** A line divides the requests of a route into bad and good ones. `index` is the first class beyond it. */
interface Line {
  readonly symptom: Symptom;
  readonly index: number;
}

const LINES: readonly Line[] = [
  { symptom: 'failed', index: FAILED },
  { symptom: 'refused', index: REFUSED },
  { symptom: 'hung', index: SLOWEST },
  ...Array.from({ length: SLOWEST - FIRST_SLOW }, (_, i) => ({ symptom: 'slow' as const, index: SLOWEST - 1 - i })),
];
const LEVELS = ['proven', 'lasting', 'suspected'];
const SYMPTOMS = ['failed', 'refused', 'hung', 'slow'];

/** Returns the findings in the order of `byWeight`. The first of the `windows` is the whole time. */
export function findWorseRoutes(windows: readonly Window[], past: RouteHistograms, rule: RouteRule): Finding[] {
  const findings = windows.flatMap((window, i) => {
    const own = { ...rule, isLast: rule.isLast && i === 0 };
    const lines = LINES.filter(({ symptom }) => rule.symptoms.includes(symptom));
    const hasOneRoute = countFrom(window.canaries.get(OTHER_REQUESTS)) === countFrom(window.canaries.get(ALL_REQUESTS));
    const routes = [...window.canaries.keys()].filter((route) => route !== OTHER_REQUESTS || !hasOneRoute);
    return routes.flatMap((route) =>
      route === UNKNOWN_PATHS
        ? (findLostRoutes(window, past, own) ?? doubtUnknownPaths(window, past, own) ?? [])
        : lines.flatMap((line) => compare(route, line, window, past, own) ?? []),
    );
  });
  return findings.sort(byWeight);
}

const rankOf = ({ level, route, symptom }: Finding): number =>
  100 * LEVELS.indexOf(level) + 10 * SYMPTOMS.indexOf(symptom) + Number(route === ALL_REQUESTS);

/** Puts the finding first that says most. */
export const byWeight = (a: Finding, b: Finding): number => rankOf(a) - rankOf(b) || a.chance - b.chance;

function sampleOf(histogram: Histogram | undefined, { index }: Line, shift = 0): Sample {
  return index < FASTEST
    ? { bad: histogram?.[index] ?? 0, all: countFrom(histogram) }
    : { bad: countFrom(histogram, index - shift), all: countFrom(histogram, FASTEST) };
}

/** A middleware refuses a request before it has a route, so such requests would all be bad on both sides. Their share of all requests tells. */
const isEarlyRefusal = (route: string, { symptom }: Line): boolean => route === OTHER_REQUESTS && symptom === 'refused';

function sampleIn(routes: RouteHistograms, route: string, line: Line, shift = 0): Sample {
  const sample = sampleOf(routes.get(route), line, shift);
  return isEarlyRefusal(route, line) ? { ...sample, all: countFrom(routes.get(ALL_REQUESTS)) } : sample;
}

/**
 * Returns the share of all the canaries' requests that would be slow, or refused, if each route did as in the reference. A release that
 * repairs or opens a route with long requests changes only the mix of routes, and has slowed nothing down.
 */
function expectedShare(canaries: RouteHistograms, reference: RouteHistograms, line: Line): number {
  const overall = sampleIn(reference, ALL_REQUESTS, line, SLOW_SHIFT);
  if (overall.all === 0) return 0;
  let expected = 0;
  for (const route of [...canaries.keys()].filter((each) => each !== ALL_REQUESTS && isSummed(each))) {
    const [own, usual] = [sampleIn(canaries, route, line), sampleIn(reference, route, line, SLOW_SHIFT)];
    // A route with few requests may be missing from the reference by chance.
    const isNew = usual.all === 0 && (reference.has(route) || own.all >= CLEARING_REQUESTS);
    const { all, bad } = usual.all > 0 ? usual : overall;
    expected += isNew ? own.bad : (own.all * bad) / all;
  }
  // What a middleware no longer answers, as when its cache is off, has moved to the routes, and has really become slower.
  const [ownEarly, usualEarly] = [canaries, reference].map(
    (routes) => sampleIn(routes, OTHER_REQUESTS, line).all / sampleIn(routes, ALL_REQUESTS, line).all,
  ) as [number, number];
  return expected / sampleIn(canaries, ALL_REQUESTS, line).all - Math.max(0, usualEarly - ownEarly);
}

function compare(
  route: string,
  line: Line,
  window: Window,
  past: RouteHistograms,
  rule: RouteRule,
): Finding | undefined {
  const { symptom } = line;
  const own = sampleIn(window.canaries, route, line);
  if (own.bad === 0) return undefined;
  // No route fails by design, so one that the others have not served is compared with all their requests.
  const fallback = symptom === 'failed' && isSummed(route) ? ALL_REQUESTS : route;
  const [peers, before] = [window.others, past].map((routes) =>
    sampleIn(routes, routes.has(route) ? route : fallback, line, SLOW_SHIFT),
  ) as [Sample, Sample];
  const references = [peers, before].filter(({ all }) => all > 0);
  const isMixed =
    route === ALL_REQUESTS && (line.index >= FASTEST || (symptom === 'refused' && mayCallersHaveChanged(window, past)));
  const expected = isMixed ? [window.others, past].map((routes) => expectedShare(window.canaries, routes, line)) : [];
  const isSum = route === ALL_REQUESTS || route === OTHER_REQUESTS;
  const moved = isSum && symptom === 'refused' ? (window.formerlyUnknown ?? 0) : 0;
  const usual = moved + Math.max(...expected, ...references.map(({ all, bad }) => bad / all));
  // A route that usually refuses many requests, as a lookup does, is also worse if it serves only half as many.
  const limit =
    Math.min(2 * usual, symptom === 'refused' ? (1 + usual) / 2 : Infinity) +
    (symptom === 'hung' || isEarlyRefusal(route, line) ? SMALL_MARGIN : MARGIN);
  const isWorse = ({ all, bad }: Sample): boolean => bad >= limit * all;
  if (references.length === 0 || !isWorse(own)) return undefined;

  const chances = references.map((reference) => chanceOf(own, reference));
  const chance = Math.min(...chances);
  // A rare route may have too short a past to prove anything. It is enough that this has no bad request, if the peers give the proof.
  const proof = peers.all > 0 && before.bad === 0 ? chances[0]! : Math.max(...chances);
  const isSignificant = proof <= (rule.isLast ? LAST_CHANCE : PROVEN_CHANCE);
  const thirds = window.thirds.map(({ canaries }) => sampleIn(canaries, route, line));
  const isCleared = thirds[2]!.all >= CLEARING_REQUESTS && !isWorse(thirds[2]!);
  if (isCleared || chance > SUSPECT_CHANCE) return undefined;
  const isFailure = symptom !== 'slow' && (symptom !== 'hung' || own.bad > own.all / 2);
  const isDue = window.ms >= (isFailure ? rule.failureMs : rule.slowMs);
  const isLasting = thirds.every((third) => isWorse(third) && third.bad * own.all >= (own.bad * third.all) / 3);
  const level = isSignificant && isLasting ? (isDue ? 'proven' : 'lasting') : 'suspected';

  const [name, shown] = peers.all > 0 ? ['the others', window.others] : ['before the release', past];
  const other = sampleIn(shown, shown.has(route) ? route : fallback, line);
  const verb = line.index < FASTEST ? symptom : `took over ${durationInWords(startMsOf(line.index))} for`;
  const figures = `${own.bad} of ${own.all} ${route.startsWith(JOB_PREFIX) ? 'runs' : 'requests'}`;
  const subject = route === ALL_REQUESTS ? 'all routes together' : route;
  const text = `${subject} ${verb} ${figures}, ${name} ${other.bad} of ${other.all}${caveatFor(route, symptom, window)}`;
  return { route, symptom, level, hasPeers: peers.all > 0, chance, text };
}

export const caveatFor = (route: string, symptom: Symptom, { estimated }: Window): string =>
  symptom === 'refused' && estimated?.includes(route) === true
    ? ', which is an estimate from its lost requests and from new answers of 404 without a route'
    : '';

/** Unknown paths are mostly a scanner's. They show a fault only if no request finds its route any more, as after a wrong prefix. */
function findLostRoutes(window: Window, past: RouteHistograms, rule: RouteRule): Finding | undefined {
  if (window.canaries.has(ALL_REQUESTS) || !rule.symptoms.includes('refused')) return undefined;
  const count = countFrom(window.canaries.get(UNKNOWN_PATHS));
  const reference = window.others.size > 0 ? window.others : past;
  const [found, unknown] = [countFrom(reference.get(ALL_REQUESTS)), countFrom(reference.get(UNKNOWN_PATHS))];
  if (found < CLEARING_REQUESTS || (unknown / (found + unknown)) ** count > SUSPECT_CHANCE) return undefined;
  const isUnusual = chanceOf({ bad: count, all: count }, unknownIn(reference)) <= PROVEN_CHANCE;
  const isProven = isUnusual && count >= CLEARING_REQUESTS && window.ms >= rule.slowMs;
  const text = `none of ${count} requests found a route, ${reference === past ? 'before the release' : 'on the others'} ${found} of ${found + unknown} did`;
  const level = isProven ? 'proven' : 'suspected';
  return { route: UNKNOWN_PATHS, symptom: 'refused', level, hasPeers: reference !== past, chance: 0, text };
}

/**
 * New unknown paths that match no loss of a route may be a scanner's or the release's. They prove nothing, but the gate waits for more
 * requests, which may show the loss, and its outcome names them.
 */
function doubtUnknownPaths(window: Window, past: RouteHistograms, rule: RouteRule): Finding | undefined {
  const [own, peers, before] = [window.canaries, window.others, past].map(unknownIn) as [Sample, Sample, Sample];
  const references = [peers, before].filter(({ all }) => all > 0);
  if (references.length === 0 || !rule.symptoms.includes('refused')) return undefined;
  const limit = 2 * Math.max(...references.map(({ all, bad }) => bad / all)) + MARGIN;
  const isLasting = window.thirds.map(({ canaries }) => unknownIn(canaries)).every(({ all, bad }) => bad > limit * all);
  const chance = Math.min(...references.map((reference) => chanceOf(own, reference)));
  if (!isLasting || chance > LAST_CHANCE) return undefined;
  const [name, other] = peers.all > 0 ? ['the others', peers] : ['before the release', before];
  const text = `${own.bad} of ${own.all} requests found no route, ${name} ${other.bad} of ${other.all}, because of a scanner or of the release`;
  return { route: UNKNOWN_PATHS, symptom: 'refused', level: 'suspected', hasPeers: peers.all > 0, chance, text };
}

export const durationInWords = (ms: number): string =>
  ms < 1000 ? `${Number(ms.toPrecision(2))} ms` : `${Number((ms / 1000).toPrecision(2))} s`;
