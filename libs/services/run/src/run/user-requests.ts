/** Finds the requests of users in the successive readings of a program's metrics. */
import type { RequestOutcome } from '@corral/live-config';
import type { PageCounts } from './request-metrics.js';

const OUTCOMES = ['served', 'refused', 'failed'] as const;
/** A user's request may fall into a measurement, so it is made up to this often. */
const MEASUREMENTS_MAX = 3;
/** A request hangs when it has been open at this many readings, which a gate takes once a second. */
const HANGING_READINGS = 10;
/** A quiet service has had an ordinary request after this many readings, and the gate has not given its last verdict yet. */
const LATE_READINGS = 200;
/** Counters fall when a process restarts. If they do so this often within that many readings, several workers answer in turn. */
const FALLS_MAX = 3;
const FALLS_READINGS = 30;
/** Outside a rollout, this many readings cover a minute. */
const USUAL_READINGS = 4;

/** The requests that the run itself has made since the last reading. */
export interface OwnRequests {
  readonly scrapes: number;
  readonly checks: number;
}

/**
 * Takes the run's own scrapes and checks out of the counter of one process, because they pass for users unless a label has their exact path.
 * Programs differ in which of the two they count, so the run measures that by making them in quick succession.
 */
export class UserRequests {
  #last: PageCounts;
  /** The least that a scrape alone, and a check with a scrape, have added to the counter. Only other requests can make them add more. */
  #perScrape = 1;
  #perBoth = Infinity;
  #measurementCount = 0;
  /** A program may count a check one reading later than the run does. */
  #lateChecks = 0;

  constructor(first: PageCounts) {
    this.#last = first;
  }

  get #perCheck(): number {
    return Math.min(1, Math.max(0, this.#perBoth - this.#perScrape));
  }

  get needsMeasurement(): boolean {
    return this.#perScrape + this.#perCheck > 0 && this.#measurementCount < MEASUREMENTS_MAX;
  }

  /** Takes three readings in a row, with a check between the last two. */
  measure(first: PageCounts, second: PageCounts, third: PageCounts): void {
    this.#measurementCount += 1;
    this.#perScrape = Math.min(this.#perScrape, Math.max(0, second.served - first.served));
    this.#perBoth = Math.min(this.#perBoth, third.served - second.served);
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

/**
 * Finds requests that hang, which no counter shows. Streams stay open too, so open requests count only beyond their number before the rollout,
 * and only while the process serves nothing. The first counts at once, which makes the gate wait, and the others count late.
 */
export class HangingRequests {
  #usual: number[] = [];
  #recent: number[] = [];
  #readingCount = 0;
  #countedCount = 0;
  #hasServed = false;

  /** Takes a reading while no gate asks. */
  noteUsual(open: number): void {
    this.#usual = [...this.#usual, open].slice(-USUAL_READINGS);
    this.reset();
  }

  reset(): void {
    [this.#recent, this.#readingCount, this.#countedCount, this.#hasServed] = [[], 0, 0, false];
  }

  /** Takes a reading for a gate, and returns how many more requests count as failed. */
  next(open: number, servedCount: number): number {
    this.#hasServed ||= servedCount > 0;
    this.#readingCount += 1;
    this.#recent = [...this.#recent, open].slice(-HANGING_READINGS);
    if (this.#hasServed || this.#recent.length < HANGING_READINGS) return 0;
    // The scrape itself may be open, also if there has been no reading before the rollout.
    const hanging = Math.min(...this.#recent) - Math.max(1, ...this.#usual);
    const added = Math.max(
      0,
      Math.min(hanging, this.#readingCount < LATE_READINGS ? 1 : Infinity) - this.#countedCount,
    );
    this.#countedCount += added;
    return added;
  }
}

/** Evens out the counters of several workers that answer in turn, by keeping the highest value of each. */
export class HighestCounts {
  #falls: boolean[] = [];
  #last: PageCounts | undefined;
  #highest: PageCounts | undefined;

  /** Whether the counters fall too often for restarts. */
  get areFalling(): boolean {
    return this.#falls.filter(Boolean).length >= FALLS_MAX;
  }

  reset(): void {
    this.#last = this.#highest = undefined;
  }

  next(counts: PageCounts): PageCounts {
    const [last = counts, highest = counts] = [this.#last, this.#highest];
    this.#falls = [...this.#falls, OUTCOMES.some((each) => counts[each] < last[each])].slice(-FALLS_READINGS);
    this.#last = counts;
    const [served = 0, refused = 0, failed = 0] = OUTCOMES.map((each) => Math.max(counts[each], highest[each]));
    return (this.#highest = this.areFalling ? { served, refused, failed } : counts);
  }
}
