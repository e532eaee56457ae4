import type { HostClock } from '@corral/timing';
import type { ReleaseNumbers } from '../../records/acknowledgement.js';
import type { CountAnswer, CountQuestion, RouteCounts } from '../../records/counts.js';
import type { RequestOutcome } from '../../records/request-outcome.js';
import { WARM_UP_MS } from '../gate-watch.js';
import {
  addTo,
  classOf,
  isCall,
  mergeRoutes,
  OTHER_CALLS,
  OTHER_REQUESTS,
  ROUTE_LENGTH_MAX,
  type RouteHistograms,
  ROUTES_MAX,
  subtractRoutes,
  sumsOf,
} from '../routes/histogram.js';

/** The past is large and hardly changes, so it is repeated only for a controller that has missed it. */
const ROUNDS_PER_PAST = 4;
const NONE: RouteHistograms = new Map();
/** The recent counts move on in steps of this many requests, and this long, so they cover five to ten minutes, or more if there were few. */
const [STEP_REQUESTS, STEP_MS] = [256, 300_000];
/** A program that calls any host, as a crawler does, must leave room for its routes. */
const CALLEES_MAX = 40;
/** A platform refuses the whole acknowledgement if a name in it has a control character. */
const PLAIN_TEXT = /^[^\p{C}\u2028\u2029]+$/u;

/** Counts what a process does on its release, by route, job and callee, and answers gates and watches. Counting allocates only for a new name. */
export class RequestCounter {
  readonly #clock: HostClock;
  readonly #totals = new Map<string, number[]>();
  #calleeCount = 0;
  #uncheckedCount = 0;
  /** The totals at the last two steps. The recent counts begin at the older one. */
  #steps: { readonly older: RouteHistograms; readonly newer: RouteHistograms; readonly atMs: number };
  #chosen: ReleaseNumbers = { defaultsRelease: 0, release: 0 };
  #running = this.#chosen;
  #isWithdrawn = false;
  #hasReturned = false;
  #releaseSinceMs: number;
  #before = NONE;
  /** The releases on which `#before` was counted. */
  #beforeOn = this.#chosen;
  /** The past that the watch of each level was told first. It stays, however many unproven releases follow. */
  readonly #watchPasts = new Map<string, { readonly baseline: number; readonly past: RouteHistograms }>();
  #questions: readonly CountQuestion[] = [];
  #answers: readonly CountAnswer[] = [];

  constructor(clock: HostClock) {
    this.#clock = clock;
    this.#releaseSinceMs = clock.nowMs();
    this.#steps = { older: NONE, newer: NONE, atMs: this.#releaseSinceMs };
  }

  get answers(): readonly CountAnswer[] | undefined {
    return this.#answers.length === 0 ? undefined : this.#answers;
  }

  get questions(): readonly CountQuestion[] {
    return this.#questions;
  }

  count(outcome: RequestOutcome, count: number, route = OTHER_REQUESTS, durationMs = 0): void {
    if (!(count > 0)) return;
    (this.#totals.get(route) ?? this.#add(route))[classOf(outcome, durationMs)]! += count;
    if ((this.#uncheckedCount += count) < STEP_REQUESTS) return;
    this.#uncheckedCount = 0;
    const [{ atMs, newer }, nowMs] = [this.#steps, this.#clock.nowMs()];
    if (nowMs - atMs >= STEP_MS) this.#steps = { older: newer, newer: this.#since(NONE), atMs: nowMs };
  }

  #add(wanted: string): number[] {
    const hasRoom = this.#totals.size < ROUTES_MAX - 2 && (!isCall(wanted) || this.#calleeCount < CALLEES_MAX);
    const fits = hasRoom && wanted.length <= ROUTE_LENGTH_MAX && PLAIN_TEXT.test(wanted);
    const name = fits ? wanted : isCall(wanted) ? OTHER_CALLS : OTHER_REQUESTS;
    if (fits && isCall(name)) this.#calleeCount += 1;
    if (!this.#totals.has(name)) addTo(this.#totals, name, []);
    return this.#totals.get(name)!;
  }

  #since(earlier: RouteHistograms): RouteHistograms {
    return subtractRoutes(this.#totals, earlier);
  }

  /** A lower number shows that the running release was withdrawn, even if a later choice overtakes the restart for this one. */
  releaseChosen({ defaultsRelease, release }: ReleaseNumbers): void {
    this.#chosen = { defaultsRelease, release };
    this.#isWithdrawn ||= this.#isReturning;
  }

  get #isReturning(): boolean {
    return this.#chosen.release < this.#running.release || this.#chosen.defaultsRelease < this.#running.defaultsRelease;
  }

  /** A process that has returned to a release goes on with the counts of that. */
  get #present(): RouteHistograms {
    return mergeRoutes([this.#since(this.#steps.older), this.#hasReturned ? this.#before : NONE]);
  }

  releaseChanged(): void {
    // The counts of a bad release would excuse the next one. A release that is replaced within its warm-up may be bad, and not yet judged.
    const isBrief = this.#before.size > 0 && this.#clock.nowMs() - this.#releaseSinceMs < WARM_UP_MS;
    if (!this.#isWithdrawn && !isBrief) {
      this.#before = this.#present;
      this.#beforeOn = this.#running;
    }
    [this.#hasReturned, this.#isWithdrawn, this.#running] = [this.#isReturning, false, this.#chosen];
    // The names stay, so that the same ones are counted apart before and after the release.
    for (const counts of this.#totals.values()) counts.fill(0);
    this.#releaseSinceMs = this.#clock.nowMs();
    this.#steps = { older: NONE, newer: NONE, atMs: this.#releaseSinceMs };
    this.#answers = [];
  }

  /** Answers the open questions, all of which must be passed. Returns whether there is something new to report. */
  ask(questions: readonly CountQuestion[]): boolean {
    const before = this.#answers;
    this.#questions = questions;
    this.#answers = questions.map(({ key, round }): CountAnswer => {
      const known = before.find((each) => each.key === key);
      if (known?.round === round) return known;
      const ageMs = Math.round(this.#clock.nowMs() - this.#releaseSinceMs);
      const routes = this.#since(NONE);
      const past = round % ROUNDS_PER_PAST === 0 || known === undefined ? listOf(this.#pastFor(key)) : undefined;
      return { key, round, ageMs, ...sumsOf(routes), routes: listOf(routes), past };
    });
    // The link repeats the last report in every message, so that must lose its answers when the questions end.
    return this.#answers.some((each) => !before.includes(each)) || (questions.length === 0 && before.length > 0);
  }

  /** `key` begins with the level and the number of the release in question. The past of a process that does not run it is its present. */
  #pastFor(key: string): RouteHistograms {
    const [level, release, , baseline] = key.split(':');
    const field = level === 'own' ? 'release' : 'defaultsRelease';
    if (baseline !== undefined) return this.#pastUpTo(Number(baseline), field);
    return this.#running[field] === Number(release) ? this.#before : this.#present;
  }

  /** Returns the counts from the baseline of a watch or from before it, and none if the process has only those of unproven releases. */
  #pastUpTo(baseline: number, field: keyof ReleaseNumbers): RouteHistograms {
    const kept = this.#watchPasts.get(field);
    if (kept?.baseline === baseline) return kept.past;
    const earlier = this.#beforeOn[field] <= baseline ? this.#before : NONE;
    const past = this.#running[field] <= baseline ? this.#present : earlier;
    this.#watchPasts.set(field, { baseline, past });
    return past;
  }
}

const listOf = (routes: RouteHistograms): RouteCounts[] =>
  [...routes].map(([route, all]) => ({ route, counts: all.slice(0, all.findLastIndex((count) => count > 0) + 1) }));
