import type { HostClock } from '@corral/client/internal';
import {
  addTo,
  isCall,
  OTHER_CALLS,
  OTHER_REQUESTS,
  ROUTE_LENGTH_MAX,
  type RouteHistograms,
  ROUTES_MAX,
  subtractRoutes,
} from './histogram.js';

/** The recent counts move on in steps of this many requests, and this long. */
const STEP_REQUESTS = 256;
const STEP_MS = 300_000;
/** A program that calls any host, as a crawler does, must leave room for its routes. */
const CALLEES_MAX = 40;
/** A platform refuses the whole acknowledgement if a name in it has a control character. */
const PLAIN_TEXT = /^[^\p{C}\u2028\u2029]+$/u;

/** Counts what a process has done since its start, by route, job and callee. Counting allocates only for a new name. */
export class RouteCounter {
  readonly #clock: HostClock;
  readonly #totals = new Map<string, number[]>();
  #calleeCount = 0;
  #uncheckedCount = 0;
  #older: RouteHistograms = new Map();
  #newer = this.#older;
  #newerAtMs: number;

  constructor(clock: HostClock) {
    this.#clock = clock;
    this.#newerAtMs = clock.nowMs();
  }

  count(name: string, index: number, count: number): void {
    (this.#totals.get(name) ?? this.#add(name))[index]! += count;
    if ((this.#uncheckedCount += count) < STEP_REQUESTS) return;
    this.#uncheckedCount = 0;
    if (this.#clock.nowMs() - this.#newerAtMs >= STEP_MS) this.#step(this.#newer);
  }

  /** Returns what has been counted since `earlier`, which is a result of this method. By default, that is everything. */
  totals(earlier: RouteHistograms = new Map()): RouteHistograms {
    return subtractRoutes(this.#totals, earlier);
  }

  /** Returns the counts of the last five to ten minutes, or of a longer time if there were few. */
  recent(): RouteHistograms {
    return this.totals(this.#older);
  }

  /** Lets the recent counts begin now. */
  forgetRecent(): void {
    this.#step(this.totals());
  }

  #step(older: RouteHistograms): void {
    [this.#older, this.#newer, this.#newerAtMs] = [older, this.totals(), this.#clock.nowMs()];
  }

  #add(wanted: string): number[] {
    const hasRoom = this.#totals.size < ROUTES_MAX - 2 && (!isCall(wanted) || this.#calleeCount < CALLEES_MAX);
    const fits = hasRoom && wanted.length <= ROUTE_LENGTH_MAX && PLAIN_TEXT.test(wanted);
    const name = fits ? wanted : isCall(wanted) ? OTHER_CALLS : OTHER_REQUESTS;
    if (fits && isCall(name)) this.#calleeCount += 1;
    if (!this.#totals.has(name)) addTo(this.#totals, name, []);
    return this.#totals.get(name)!;
  }
}
