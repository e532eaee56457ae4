import type { HostClock } from '@corral/client/internal';
import type { RequestOutcome } from '../../subscription/reporting/request-outcome.js';
import type { ReleaseNumbers } from '../../subscription/types.js';
import { WARM_UP_MS } from '../gate-watch.js';
import { classOf, isSignal, mergeRoutes, OTHER_REQUESTS, type RouteHistograms, sumsOf } from '../routes/histogram.js';
import { RouteCounter } from '../routes/route-counter.js';
import type { CountAnswer, CountQuestion, RouteCounts } from './records.js';

/** The past is large and hardly changes, so it is repeated only for a controller that has missed it. */
const ROUNDS_PER_PAST = 4;

/** Counts the requests of one process, and answers the questions of gates and watches about them. */
export class RequestCounter {
  readonly #clock: HostClock;
  readonly #routes: RouteCounter;
  #chosen: ReleaseNumbers = { defaultsRelease: 0, release: 0 };
  #running = this.#chosen;
  #isWithdrawn = false;
  #hasReturned = false;
  #releaseSinceMs: number;
  #atRelease: RouteHistograms = new Map();
  #before: RouteHistograms = new Map();
  #questions: readonly CountQuestion[] = [];
  #marks = new Map<string, { readonly round: number; readonly ageMs: number; readonly totals: RouteHistograms }>();
  #answers: readonly CountAnswer[] = [];

  constructor(clock: HostClock) {
    this.#clock = clock;
    this.#routes = new RouteCounter(clock);
    this.#releaseSinceMs = clock.nowMs();
  }

  get answers(): readonly CountAnswer[] | undefined {
    return this.#answers.length === 0 ? undefined : this.#answers;
  }

  get questions(): readonly CountQuestion[] {
    return this.#questions;
  }

  count(outcome: RequestOutcome, count: number, route = OTHER_REQUESTS, durationMs = 0): void {
    if (count > 0) this.#routes.count(route, classOf(outcome, durationMs), count);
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
    return mergeRoutes([this.#routes.recent(), ...(this.#hasReturned ? [this.#before] : [])]);
  }

  releaseChanged(): void {
    // The counts of a bad release would excuse the next one.
    if (!this.#isWithdrawn) this.#before = this.#present;
    [this.#hasReturned, this.#isWithdrawn, this.#running] = [this.#isReturning, false, this.#chosen];
    this.#routes.forgetRecent();
    [this.#atRelease, this.#releaseSinceMs] = [this.#routes.totals(), this.#clock.nowMs()];
    this.#answers = [];
    this.#marks.clear();
  }

  /** Answers the open questions, all of which must be passed. Returns whether there is something new to report. */
  ask(questions: readonly CountQuestion[]): boolean {
    const [before, marks] = [this.#answers, this.#marks];
    this.#questions = questions;
    this.#marks = new Map();
    this.#answers = questions.flatMap(({ isCumulative, key, round }): CountAnswer[] => {
      const [last, known] = [marks.get(key), before.filter((each) => each.key === key)];
      const ageMs = Math.round(this.#clock.nowMs() - this.#releaseSinceMs);
      const routes = this.#routes.totals(this.#atRelease);
      this.#marks.set(key, last?.round === round ? last : { round, ageMs, totals: this.#routes.totals() });
      if (last?.round === round) return known;
      const past = round % ROUNDS_PER_PAST === 0 || known.length === 0 ? this.#pastFor(key) : undefined;
      if (isCumulative === true)
        return [{ key, round, ageMs, ...sumsOf(routes), routes: listOf(routes), past: past && listOf(past) }];
      // A platform of 0.6.0 asks for the last period alone, and would add the further signals to the requests.
      if (last === undefined || last.ageMs < WARM_UP_MS) return [];
      const added = this.#routes.totals(last.totals);
      const plain = (all: RouteHistograms): RouteCounts[] => listOf(all).filter(({ route }) => !isSignal(route));
      return [{ key, round, ...sumsOf(added), routes: plain(added), past: past && plain(past) }];
    });
    // The link repeats the last report in every message, so that must lose its answers when the questions end.
    return this.#answers.some((each) => !before.includes(each)) || (questions.length === 0 && before.length > 0);
  }

  /** `key` begins with the level and the number of the release in question. The past of a process that does not run it is its present. */
  #pastFor(key: string): RouteHistograms {
    const [level, release] = key.split(':');
    const isOnRelease = this.#running[level === 'own' ? 'release' : 'defaultsRelease'] === Number(release);
    return isOnRelease ? this.#before : this.#present;
  }
}

const listOf = (routes: RouteHistograms): RouteCounts[] =>
  [...routes].map(([route, all]) => ({ route, counts: all.slice(0, all.findLastIndex((count) => count > 0) + 1) }));
