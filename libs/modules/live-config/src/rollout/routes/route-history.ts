import { type Reading, Readings } from '../requests/readings.js';
import { pooled, shareOf } from './chance.js';
import {
  ALL_REQUESTS,
  countOf,
  FAILED,
  JOB_PREFIX,
  mergeRoutes,
  REPORTS,
  type RouteHistograms,
  type Span,
  UNKNOWN_PATHS,
  type Window,
} from './histogram.js';
import { FAILURES, MARGIN, sampleIn, unknownIn } from './lines.js';

const PERIODS_MAX = 120;
const PASTS_MAX = 100;

/** The requests from before the release. `own` is the past of the canaries, or that of their peers where the canaries have none. */
export interface Past {
  readonly own: RouteHistograms;
  readonly others: RouteHistograms;
}

/**
 * What a controller remembers of one group's routes, period by period. That is too much for the state of a rollout, which every subscriber
 * reads, so a controller that takes over begins again.
 */
export class RouteHistory {
  readonly readings = new Readings();
  #periods: Span[] = [];
  /** The first past under each name is kept, because a process that restarts loses its own, and a later release replaces it. */
  readonly #pasts = new Map<string, RouteHistograms>();
  readonly #canaries = new Set<string>();
  #renewedPast: RouteHistograms | undefined;

  get whole(): Span {
    return mergeSpans(this.#periods);
  }

  /** Adds the readings of one period, and returns it. While the canaries warm up, there is nothing to compare. */
  add(ms: number, canaries: readonly Reading[], others: readonly Reading[]): Span | undefined {
    for (const { name, past } of [...canaries, ...others])
      if (past?.size && this.#pasts.size < PASTS_MAX && !this.#pasts.has(name)) this.#pasts.set(name, past);
    if (canaries.every(({ state }) => state === 'waiting')) return undefined;
    for (const { name } of canaries) if (this.#pasts.has(name)) this.#canaries.add(name);
    const isWarm = canaries.some(({ state }) => state === 'counted' || state === 'silent');
    const period = { ms, canaries: mergeReadings(canaries), others: mergeReadings(isWarm ? others : []) };
    this.#periods = [...this.#periods.slice(1 - PERIODS_MAX), period];
    return period;
  }

  /** Forgets the periods, but not the past. */
  restart(): void {
    this.#periods = [];
  }

  /** Makes the older half of the periods the past. Under releases that never pause, the first past would otherwise grow out of date. */
  renewPast(): void {
    this.#renewedPast = mergeSpans(this.#periods.slice(0, this.#periods.length / 2)).canaries;
  }

  past(): Past {
    if (this.#renewedPast?.has(ALL_REQUESTS) === true) return { own: this.#renewedPast, others: new Map() };
    const pastOf = (isCanary: boolean): RouteHistograms =>
      mergeRoutes([...this.#pasts].flatMap(([name, past]) => (this.#canaries.has(name) === isCanary ? [past] : [])));
    const [own, others] = [pastOf(true), pastOf(false)];
    // The replicas share the few runs of a job, so all of them make its past, unless it has failed on the canaries' hosts before.
    const jobs = [...mergeRoutes([own, others])].filter(
      ([name]) => name.startsWith(JOB_PREFIX) && !own.get(name)?.[FAILED],
    );
    return { own: new Map([...others, ...own, ...jobs]), others };
  }

  /**
   * Returns the whole history first. Its ends of these lengths follow, so that a fault which begins late is not diluted, and so do its
   * calmest parts if the peers have an outage, which would hide a fault.
   */
  windows(lengthsMs: readonly number[]): Window[] {
    const [all, past] = [this.#periods, this.past().own];
    const startOf = (lengthMs: number): number => {
      let start = all.length;
      for (let ms = 0; start > 0 && (ms < lengthMs || all.length - start < 3); ms += all[start]!.ms) start -= 1;
      return start;
    };
    // The periods are ranked by both sides together, which favours neither.
    const ranked = all.toSorted((a, b) => failedShareOf(a.canaries, a.others) - failedShareOf(b.canaries, b.others));
    const calm = [3, 7].map((part) => all.filter((period) => ranked.indexOf(period) < all.length / part));
    const hasOutage = failedShareOf(...all.map(({ others }) => others)) >= MARGIN;
    const ends = [...new Set([0, ...lengthsMs.map(startOf)])].map((start) => all.slice(start));
    return [...ends, ...(hasOutage ? calm : [])].map((periods) => {
      const cut = (third: number): number => Math.round((third * periods.length) / 3);
      const thirds = [0, 1, 2].map((third) => mergeSpans(periods.slice(cut(third), cut(third + 1))));
      const [whole, isWhole] = [mergeSpans(thirds), periods !== ends[1] && periods !== ends[2]];
      // Peers and past must agree, because a scanner may keep to one replica, or come in a burst.
      const references = [past, whole.others].map(unknownIn).filter(({ all }) => all > 0);
      const isSteady = thirds.every(({ others }) => !others.has(ALL_REQUESTS) || others.has(UNKNOWN_PATHS));
      const own = shareOf(unknownIn(whole.canaries));
      const moved = isSteady && references.length > 0 ? Math.min(...references.map(shareOf)) - own : 0;
      const replicaRatio = countOf(whole.canaries, REPORTS) / (countOf(whole.others, REPORTS) || 1);
      return { ...whole, thirds, isWhole, replicaRatio, formerlyUnknown: Math.max(0, moved) / (1 - own || 1) };
    });
  }
}

/** Whether a subscriber has answered is counted like a request, so that one rule judges silence too. */
const mergeReadings = (readings: readonly Reading[]): RouteHistograms =>
  mergeRoutes(
    readings.flatMap(({ routes = new Map(), state }) =>
      state === 'counted' || state === 'silent'
        ? [routes, new Map([[REPORTS, state === 'silent' ? [1] : [0, 0, 1]]])]
        : [routes],
    ),
  );

const failedShareOf = (...parts: readonly RouteHistograms[]): number =>
  shareOf(pooled(parts.map((routes) => sampleIn(routes, ALL_REQUESTS, FAILURES))));

const mergeSpans = (spans: readonly Span[]): Span => ({
  ms: spans.reduce((sum, { ms }) => sum + ms, 0),
  canaries: mergeRoutes(spans.map(({ canaries }) => canaries)),
  others: mergeRoutes(spans.map(({ others }) => others)),
});
