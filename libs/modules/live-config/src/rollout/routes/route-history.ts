import type { CountAnswer, RouteCounts } from '../requests/records.js';
import {
  addTo,
  ALL_REQUESTS,
  CLASS_COUNT,
  isSummed,
  mergeRoutes,
  ROUTE_LENGTH_MAX,
  type RouteHistograms,
  ROUTES_MAX,
  type Span,
  type Window,
} from './histogram.js';
import { attributeLostRequests, formerlyUnknownShare } from './lost-requests.js';

const PERIODS_MAX = 120;
const PASTS_MAX = 100;
/** Subscribers can report any count, and the work of a comparison grows with it. */
const COUNT_MAX = 1e9;

export type { Span, Window };

/** The requests from before the release. `own` is the past of the canaries, or that of their peers where the canaries have none. */
export interface Past {
  readonly own: RouteHistograms;
  readonly others: RouteHistograms;
  /** How many requests each route of `own` has had in one and the same time. */
  readonly mix: RouteHistograms;
}

export interface NamedAnswer extends CountAnswer {
  readonly name: string;
}

/**
 * What a controller remembers of one group's routes, period by period. That is too much for the state of a rollout, which every subscriber
 * reads, so a controller that takes over begins again.
 */
export class RouteHistory {
  #periods: Span[] = [];
  /** The pasts are kept by the names of the subscribers, because a process that restarts for the release loses its own. */
  readonly #pasts = new Map<string, Readonly<Record<'routes' | 'mix', RouteHistograms>>>();
  readonly #canaries = new Set<string>();
  readonly #answerCounts = { canaries: 0, others: 0 };

  get periods(): readonly Span[] {
    return this.#periods;
  }

  get ms(): number {
    return this.#periods.reduce((sum, { ms }) => sum + ms, 0);
  }

  /** Adds the answers for one period. One in which no canary has answered has nothing to compare, and only its pasts are kept. */
  add(ms: number, canaries: readonly NamedAnswer[], others: readonly NamedAnswer[]): void {
    for (const { name, past } of [...canaries, ...others]) {
      const read = {
        routes: readRoutes(past),
        mix: readRoutes(past, ({ counts, recent }) => (recent == null ? counts : [recent])),
      };
      if (read.routes.size > 0 && (this.#pasts.size < PASTS_MAX || this.#pasts.has(name))) this.#pasts.set(name, read);
    }
    if (canaries.length === 0) return;
    this.#answerCounts.canaries += canaries.length;
    this.#answerCounts.others += others.length;
    for (const { name } of canaries) if (this.#pasts.has(name)) this.#canaries.add(name);
    const merge = (answers: readonly NamedAnswer[]): RouteHistograms =>
      mergeRoutes(answers.map(({ routes }) => readRoutes(routes)));
    this.#periods = [...this.#periods.slice(1 - PERIODS_MAX), { ms, canaries: merge(canaries), others: merge(others) }];
  }

  past(): Past {
    const [own, others] = [this.#merge('routes', true), this.#merge('routes', false)];
    for (const [route, counts] of others) if (!own.has(route)) own.set(route, counts);
    return { own, others, mix: this.#merge('mix', this.#canaries.size > 0) };
  }

  /** Returns the whole history, followed by its ends of these lengths, so that a fault which begins late is not diluted. */
  windows(lengthsMs: readonly number[]): Window[] {
    const [periods, past] = [this.#periods, this.#merge('mix', this.#canaries.size > 0)];
    const replicaRatio = this.#answerCounts.canaries / (this.#answerCounts.others || 1);
    const startOf = (lengthMs: number): number => {
      let start = periods.length;
      for (let ms = 0; start > 0 && (ms < lengthMs || periods.length - start < 3); ms += periods[start]!.ms) start -= 1;
      return start;
    };
    return [...new Set([0, ...lengthsMs.map(startOf)])].map((start) => {
      const cut = (third: number): number => start + Math.round((third * (periods.length - start)) / 3);
      const thirds = [0, 1, 2].map((third) => mergeSpans(periods.slice(cut(third), cut(third + 1))));
      const whole = mergeSpans(thirds);
      const formerlyUnknown = formerlyUnknownShare(whole, past);
      return attributeLostRequests({ ...whole, formerlyUnknown, thirds }, past, replicaRatio);
    });
  }

  #merge(part: 'routes' | 'mix', isCanary: boolean): Map<string, number[]> {
    return mergeRoutes(
      [...this.#pasts].flatMap(([name, past]) => (this.#canaries.has(name) === isCanary ? [past[part]] : [])),
    );
  }
}

const mergeSpans = (spans: readonly Span[]): Span => ({
  ms: spans.reduce((sum, { ms }) => sum + ms, 0),
  canaries: mergeRoutes(spans.map(({ canaries }) => canaries)),
  others: mergeRoutes(spans.map(({ others }) => others)),
});

/** Reads the routes of an answer, and adds their sum. A subscriber with a session writes its answer itself, so it may hold anything. */
function readRoutes(
  routes: readonly RouteCounts[] | undefined,
  countsOf = ({ counts }: RouteCounts): readonly number[] => counts,
): RouteHistograms {
  const read = new Map<string, number[]>();
  for (const each of Array.isArray(routes) ? (routes as unknown[]).slice(0, ROUTES_MAX) : []) {
    const entry = Object(each) as RouteCounts;
    const [{ route }, counts] = [entry, countsOf(entry)];
    if (typeof route !== 'string' || route.length > ROUTE_LENGTH_MAX || !isHistogram(counts)) continue;
    if (route !== ALL_REQUESTS) addTo(read, route, counts);
    if (isSummed(route)) addTo(read, ALL_REQUESTS, counts);
  }
  return read;
}

const isHistogram = (counts: unknown): boolean =>
  Array.isArray(counts) &&
  counts.length <= CLASS_COUNT &&
  counts.every((count: number) => Number.isInteger(count) && count >= 0 && count <= COUNT_MAX);
