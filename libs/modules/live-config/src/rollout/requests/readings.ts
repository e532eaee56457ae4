/** Turns the answers of subscribers into what each has counted since it was last read. An answer that comes late loses nothing. */
import type { Ack } from '../../records/ack.js';
import type { CountAnswer, RequestCounts, RouteCounts } from '../../records/counts.js';
import { WARM_UP_MS } from '../gate-watch.js';
import {
  addTo,
  ALL_REQUESTS,
  CLASS_COUNT,
  countFrom,
  FAILED,
  FASTEST,
  isSummed,
  OTHER_REQUESTS,
  ROUTE_LENGTH_MAX,
  type RouteHistograms,
  ROUTES_MAX,
  subtractRoutes,
} from '../routes/histogram.js';

/** Subscribers can report any count, and the work of a comparison grows with it. */
const COUNT_MAX = 1e12;
/** A subscriber that answers period by period says nothing during its warm-up, so its silence counts only after this time. */
const FIRST_ANSWER_MS = 30_000;
/** Callers avoid an instance after this many failures. More would distort the comparison with peers, whose warm-up time does not count. */
const EARLY_FAILURES_MAX = 5;

export interface Reading {
  readonly name: string;
  /** A subscriber is `waiting` until it has been asked and has ended its warm-up, and if it does not count. `warmed` is the reading after that. */
  readonly state: 'counted' | 'silent' | 'waiting' | 'warmed';
  readonly routes?: RouteHistograms | undefined;
  readonly past?: RouteHistograms;
  /** For how long the process has run its release, if it has just said so. */
  readonly ageMs?: number | undefined;
}

interface Asked {
  readonly askedAtMs: number;
  readonly answer?: CountAnswer | undefined;
  /** Whether the process was on the same side under an earlier release. */
  readonly hasStayed: boolean;
}

export class Readings {
  /** The subscribers of the last round, by process and release. */
  #known = new Map<string, Asked>();
  /** When each process has joined its side, by process and side. */
  #joinedAtMs = new Map<string, number>();

  /**
   * Reads the subscribers that are asked under a key, and forgets all others. If the sides have names, a process warms up only when it joins
   * one. Otherwise frequent releases would keep it warming up for ever.
   */
  take(
    sides: readonly (readonly Ack[])[],
    isKey: (key: string) => boolean,
    nowMs: number,
    sideNames?: readonly string[],
  ): Reading[][] {
    const earlier = this.#known;
    const joinedAtMs = this.#joinedAtMs;
    this.#known = new Map();
    this.#joinedAtMs = new Map();
    const read = ({ defaultsRelease, details, incarnation, instanceId: name, release }: Ack, side: number): Reading => {
      const id = [name, incarnation, release, defaultsRelease].join();
      const seat = [name, incarnation, sideNames?.[side]].join();
      const asked: Asked = earlier.get(id) ?? { askedAtMs: nowMs, hasStayed: joinedAtMs.has(seat) };
      if (sideNames !== undefined) this.#joinedAtMs.set(seat, joinedAtMs.get(seat) ?? nowMs);
      const { answer: last, askedAtMs, hasStayed } = asked;
      const answers: readonly CountAnswer[] = Array.isArray(details?.counts) ? details.counts : [];
      const answer = answers.find(
        (each) => typeof each?.key === 'string' && isKey(each.key) && each.round !== last?.round,
      );
      this.#known.set(id, { ...asked, answer: answer ?? last });
      const isDue = details?.abilities?.countsRequests === true && nowMs - askedAtMs >= FIRST_ANSWER_MS;
      if (answer === undefined) return { name, state: isDue || last !== undefined ? 'silent' : 'waiting' };
      const { ageMs, before } = answer;
      const past = readRoutes(answer.past ?? asRoutes(before));
      const isWarm = hasStayed && nowMs - (joinedAtMs.get(seat) ?? nowMs) >= WARM_UP_MS;
      if (isWarm && ageMs !== undefined) {
        const counted = (last?.ageMs ?? Infinity) <= ageMs ? last!.routes : undefined;
        const routes = subtractRoutes(readRoutes(answer.routes), readRoutes(counted));
        return { name, state: 'counted', routes, past, ageMs };
      }
      const routes = addedBy(answer, last);
      const state = ageMs === undefined || (last?.ageMs ?? 0) >= WARM_UP_MS ? 'counted' : 'warmed';
      return { name, state: routes ? state : 'waiting', routes, past, ageMs };
    };
    return sides.map((members, side) => members.map((one) => read(one, side)));
  }
}

/** The warm-up does not count, except for the failures of a route that has served nothing, because callers avoid a canary that fails. */
function addedBy(answer: CountAnswer, last: CountAnswer | undefined): RouteHistograms | undefined {
  const { ageMs, failed, failedInRow = 0 } = answer;
  if (ageMs === undefined) {
    const early = last === undefined && failedInRow > failed ? Math.min(EARLY_FAILURES_MAX, failedInRow - failed) : 0;
    const routes = answer.routes ?? asRoutes(answer);
    return readRoutes(routes, early > 0 ? [{ route: OTHER_REQUESTS, counts: [early] }] : []);
  }
  // The first answer of a process that has long run its release only says where its counters stand.
  const lastAgeMs = last?.ageMs !== undefined && last.ageMs <= ageMs ? last.ageMs : undefined;
  if (ageMs < WARM_UP_MS || (lastAgeMs === undefined && ageMs > 2 * WARM_UP_MS)) return undefined;
  const totals = readRoutes(answer.routes);
  if ((lastAgeMs ?? 0) >= WARM_UP_MS) return subtractRoutes(totals, readRoutes(last!.routes));
  const broken = [...totals].filter(([route, all]) => route !== ALL_REQUESTS && countFrom(all, FASTEST) === 0);
  return readRoutes(
    broken.flatMap(([route, all]) =>
      all[FAILED]! > 0 ? { route, counts: [Math.min(EARLY_FAILURES_MAX, all[FAILED]!)] } : [],
    ),
  );
}

/** The requests of a subscriber that reports only sums, as one over gRPC does, form one route. */
function asRoutes(sums: RequestCounts | undefined): RouteCounts[] {
  const { failed, refused = 0, total } = sums ?? { total: 0, failed: 0 };
  return total > 0 ? [{ route: OTHER_REQUESTS, counts: [failed, refused, total - failed - refused] }] : [];
}

/** Reads lists of routes, and adds their sum. A subscriber with a session writes its answer itself, so it may hold anything. */
function readRoutes(...lists: (readonly RouteCounts[] | undefined)[]): RouteHistograms {
  const read = new Map<string, number[]>();
  for (const each of lists.flatMap((list) => (Array.isArray(list) ? (list as unknown[]).slice(0, ROUTES_MAX) : []))) {
    const { counts, route } = Object(each) as RouteCounts;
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
