/** A line divides the requests of a route into bad and good ones. */
import type { Sample } from './chance.js';
import {
  ALL_REQUESTS,
  countFrom,
  countOf,
  ERROR_LOGS,
  FAILED,
  FASTEST,
  isCall,
  isSignal,
  JOB_PREFIX,
  OTHER_REQUESTS,
  REFUSED,
  REPORTS,
  type RouteHistograms,
  SLOWEST,
  startMsOf,
  UNKNOWN_PATHS,
} from './histogram.js';

export type Symptom = 'failed' | 'refused' | 'hung' | 'slow' | 'silent' | 'logged';

export interface Line {
  readonly symptom: Symptom;
  /** The first class beyond the line. */
  readonly index: number;
  readonly appliesTo: (route: string) => boolean;
  /** If this is set, unknown paths count as refusals. It names the routes that are known to have lost their requests to them. */
  readonly lost?: readonly string[];
}

/** Durations are compared from 170 ms up, and with the others' requests beyond a third of the duration, which is two classes less. */
const FIRST_SLOW = FASTEST + 4;
const SLOW_SHIFT = 2;
export const [MARGIN, SMALL_MARGIN] = [0.05, 0.01];

const hasOutcomes = (route: string): boolean => ![REPORTS, ERROR_LOGS, UNKNOWN_PATHS].includes(route);
const hasDurations = (route: string): boolean => !isSignal(route);
const slowLine = (index: number): Line => ({ symptom: 'slow', index, appliesTo: hasDurations });

export const FAILURES: Line = { symptom: 'failed', index: FAILED, appliesTo: hasOutcomes };
export const REFUSALS: Line = { symptom: 'refused', index: REFUSED, appliesTo: hasOutcomes };
export const LINES: readonly Line[] = [
  FAILURES,
  REFUSALS,
  { symptom: 'hung', index: SLOWEST, appliesTo: hasDurations },
  { symptom: 'silent', index: FAILED, appliesTo: (route) => route === REPORTS },
  { symptom: 'logged', index: FAILED, appliesTo: (route) => route === ERROR_LOGS },
  ...Array.from({ length: SLOWEST - FIRST_SLOW }, (_, i) => slowLine(SLOWEST - 1 - i)),
];

export const isSlowness = ({ index }: Line): boolean => index >= FASTEST;

/** A middleware refuses a request before it has a route, and a log has no good entries, so both count as a share of all requests. */
const isShareOfAll = (route: string, { symptom }: Line): boolean =>
  symptom === 'logged' || (route === OTHER_REQUESTS && symptom === 'refused');

/** Returns by how much a share of bad requests may exceed twice the usual one. */
export function marginOf(route: string, line: Line, hasPeers: boolean): number {
  // A program may retry a call or do without it, and a job may block its process for a while.
  if (isCall(route) || route === REPORTS) return 0.25;
  // One more call in a request is no slowdown, but a few requests that take half a second longer are.
  if (isSlowness(line)) return [0.5, MARGIN][line.index - FIRST_SLOW] ?? SMALL_MARGIN;
  // A few failures on every route show in the sum. That drifts over the day, which only peers can tell.
  if (route === ALL_REQUESTS && line.symptom === 'failed') return hasPeers ? SMALL_MARGIN : 0.03;
  return isShareOfAll(route, line) || line.lost?.length ? SMALL_MARGIN : MARGIN;
}

/** A reference counts its failures as slow, because a timeout that is raised turns those into long requests. */
export function sampleIn(routes: RouteHistograms, route: string, line: Line, isReference = false): Sample {
  const histogram = routes.get(route);
  if (!isSlowness(line)) {
    const [bad, all] = [histogram?.[line.index] ?? 0, routes.get(isShareOfAll(route, line) ? ALL_REQUESTS : route)];
    const unknown = line.lost ? countOf(routes, UNKNOWN_PATHS) : 0;
    return { bad: bad + unknown, all: Math.max(bad, countFrom(all)) + unknown };
  }
  const [failed, shift] = isReference ? [histogram?.[FAILED] ?? 0, SLOW_SHIFT] : [0, 0];
  return { bad: failed + countFrom(histogram, line.index - shift), all: failed + countFrom(histogram, FASTEST) };
}

export function unknownIn(routes: RouteHistograms): Sample {
  const bad = countOf(routes, UNKNOWN_PATHS);
  return { bad, all: bad + countOf(routes, ALL_REQUESTS) };
}

export function inWords(route: string, line: Line, { all, bad }: Sample): string {
  if (route === REPORTS) return `the canaries fell silent, and missed ${bad} of ${all} reports`;
  if (route === ERROR_LOGS) return `${bad} errors were logged during ${all} requests`;
  const verb = isSlowness(line) ? `took over ${durationInWords(startMsOf(line.index))} for` : line.symptom;
  const unit = route.startsWith(JOB_PREFIX) ? ' runs' : isCall(route) ? ' times' : ' requests';
  const loss = line.lost?.length ? `${line.lost[0]} has lost its requests, and ` : '';
  const sum = `${loss}all routes${line.lost ? ' and unknown paths' : ''} together`;
  return `${route === ALL_REQUESTS ? sum : route} ${verb} ${bad} of ${all}${unit}`;
}

export const durationInWords = (ms: number): string =>
  ms < 1000 ? `${Number(ms.toPrecision(2))} ms` : `${Number((ms / 1000).toPrecision(2))} s`;
