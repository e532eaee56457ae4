import type { HostClock } from '@corral/client/internal';
import type { RouteCounts } from '../requests/records.js';
import {
  CLASS_COUNT,
  countFrom,
  type Histogram,
  OTHER_REQUESTS,
  ROUTE_LENGTH_MAX,
  type RouteHistograms,
  ROUTES_MAX,
} from './histogram.js';

/** A route forgets old requests in steps of this many, and this long, so that a rare route has a past and a busy one has a recent past. */
const STEP_REQUESTS = 256;
const STEP_MS = 300_000;
/** A platform refuses the whole acknowledgement if a name in it has a control character. */
const PLAIN_TEXT = /^[^\p{C}\u2028\u2029]+$/u;
const NONE: Histogram = [];

interface Route {
  readonly totals: number[];
  /** The past of the route is what has been added to `totals` since `older`. */
  older: Histogram;
  newer: Histogram;
  newerAtMs: number;
  uncheckedCount: number;
}

/** Counts the requests of each route while a process runs one release. Counting allocates only for the first request of a route. */
export class RouteCounter {
  readonly #clock: HostClock;
  readonly #routes = new Map<string, Route>();
  /** Marks of all routes at once, because only counts of the same time show the mix of routes. */
  #mix: { readonly older?: RouteHistograms | undefined; readonly newer?: RouteHistograms; readonly atMs: number };

  /** The routes of `earlier` keep their places, so that the same ones are counted together if there are too many. */
  constructor(clock: HostClock, earlier?: RouteCounter) {
    this.#clock = clock;
    this.#mix = { atMs: clock.nowMs() };
    if (earlier === undefined) return;
    for (const [name, { totals }] of earlier.#routes) if (countFrom(totals) > 0) this.#add(name);
  }

  count(name: string, index: number, count: number): void {
    const route = this.#routes.get(name) ?? this.#add(name);
    route.totals[index]! += count;
    if ((route.uncheckedCount += count) < STEP_REQUESTS) return;
    route.uncheckedCount = 0;
    const nowMs = this.#clock.nowMs();
    if (nowMs - route.newerAtMs >= STEP_MS)
      [route.older, route.newer, route.newerAtMs] = [route.newer, [...route.totals], nowMs];
    if (nowMs - this.#mix.atMs >= STEP_MS) this.#mix = { older: this.#mix.newer, newer: this.mark(), atMs: nowMs };
  }

  /** Returns a copy of the totals, for `since`. */
  mark(): Map<string, Histogram> {
    return new Map([...this.#routes].map(([name, { totals }]) => [name, [...totals]]));
  }

  since(mark: ReadonlyMap<string, Histogram>): RouteCounts[] {
    return this.#differences((name) => mark.get(name) ?? NONE);
  }

  recent(): RouteCounts[] {
    return this.#differences((name) => this.#routes.get(name)!.older).map((each) => ({
      ...each,
      recent: countFrom(this.#routes.get(each.route)!.totals) - countFrom(this.#mix.older?.get(each.route)),
    }));
  }

  #differences(startOf: (name: string) => Histogram): RouteCounts[] {
    return [...this.#routes].flatMap(([route, { totals }]) => {
      const start = startOf(route);
      const counts = totals.map((total, index) => total - (start[index] ?? 0));
      counts.length = counts.findLastIndex((count) => count > 0) + 1;
      return counts.length === 0 ? [] : { route, counts };
    });
  }

  #add(wanted: string): Route {
    const fits = this.#routes.size < ROUTES_MAX - 1 && wanted.length <= ROUTE_LENGTH_MAX && PLAIN_TEXT.test(wanted);
    const name = fits ? wanted : OTHER_REQUESTS;
    if (!this.#routes.has(name)) {
      const totals = new Array<number>(CLASS_COUNT).fill(0);
      this.#routes.set(name, { totals, older: NONE, newer: NONE, newerAtMs: this.#clock.nowMs(), uncheckedCount: 0 });
    }
    return this.#routes.get(name)!;
  }
}
