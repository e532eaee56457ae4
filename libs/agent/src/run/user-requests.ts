/** Finds the requests of users in the successive readings of a program's metrics. */
import type { RequestOutcome } from '@corral/live-config';
import type { PageCounts } from './request-metrics.js';

const OUTCOMES = ['served', 'refused', 'failed'] as const;
/** A user's request may fall into a measurement, so it is made up to this often. */
const MEASUREMENTS_MAX = 3;
/** A request hangs when it has been open at this many readings, which a gate takes once a second. */
const HANGING_READINGS = 10;
/** Outside a rollout, this many readings cover a minute. */
const USUAL_READINGS = 4;

/** The requests that the run itself has made since the last reading. */
export interface OwnRequests {
  readonly scrapes: number;
  readonly checks: number;
}

/**
 * Takes the run's own scrapes and checks out of the counter of one process, because they would pass for users if it has no paths. Programs
 * differ in which of the two they count, so the run measures that by making them in quick succession.
 */
export class UserRequests {
  #last: PageCounts;
  #perScrape: number;
  #perCheck: number;
  #measurementCount = 0;
  /** A program may count a check one reading later than the run does. */
  #lateChecks = 0;

  /** A check of the root shares its path with users, so even a counter with paths does not tell it apart. */
  constructor(first: PageCounts, checksRoot: boolean) {
    this.#last = first;
    this.#perScrape = Number(!first.hasPaths);
    this.#perCheck = Number(!first.hasPaths || checksRoot);
  }

  get needsMeasurement(): boolean {
    return this.#perScrape + this.#perCheck > 0 && this.#measurementCount < MEASUREMENTS_MAX;
  }

  /** Takes three readings in a row, with a check between the last two. */
  measure(first: PageCounts, second: PageCounts, third: PageCounts): void {
    this.#measurementCount += 1;
    if (second.served === first.served) this.#perScrape = 0;
    if (third.served - second.served <= this.#perScrape) this.#perCheck = 0;
  }

  /** Returns the requests since the last reading, or `undefined` if a count has fallen, because another process has it then. */
  since(now: PageCounts, { checks, scrapes }: OwnRequests): Record<RequestOutcome, number> | undefined {
    const [served = 0, refused = 0, failed = 0] = OUTCOMES.map((each) => now[each] - this.#last[each]);
    if (Math.min(served, refused, failed) < 0) return undefined;
    this.#last = now;
    const surplus = served - this.#lateChecks - scrapes * this.#perScrape - checks * this.#perCheck;
    this.#lateChecks = surplus < 0 && checks > 0 ? this.#perCheck : 0;
    return { served: Math.max(0, surplus), refused, failed };
  }
}

/** Finds requests that hang, which no counter shows. Streams stay open too, so only those count that exceed the number before the rollout. */
export class HangingRequests {
  #usual: number[] = [];
  #recent: number[] = [];
  #explained = 0;

  /** Takes a reading of the open requests, and returns how many have turned out to hang. `isAsked` says whether a gate reads the counts. */
  next(open: number, isAsked: boolean): number {
    if (!isAsked) {
      this.#usual = [...this.#usual, open].slice(-USUAL_READINGS);
      [this.#recent, this.#explained] = [[], Math.max(...this.#usual)];
      return 0;
    }
    this.#recent = [...this.#recent, open].slice(-HANGING_READINGS);
    // The scrape itself may be open, also if there has been no reading before the rollout.
    const explained = Math.max(1, this.#explained);
    const hanging = this.#recent.length < HANGING_READINGS ? 0 : Math.max(0, Math.min(...this.#recent) - explained);
    this.#explained = explained + hanging;
    return hanging;
  }
}
