/** Finds the requests of users in the successive readings of a program's metrics. */
import type { RequestOutcome } from '@corral/live-config';
import type { PageCounts } from './request-metrics.js';

const FIELDS = ['served', 'refused', 'failed', 'probes'] as const;
/** A program may count a check one reading later than the run does, but it never stays further behind than this. */
const OWED_MAX = 2;
/** A request hangs when it has been open at this many readings, which a gate takes once a second. */
const HANGING_READINGS = 10;
/** Outside a rollout, this many readings cover a minute. */
const USUAL_READINGS = 4;

/** Assumes which of the run's own requests a program counts. */
interface Assumption {
  readonly countsScrapes: boolean;
  readonly countsChecks: boolean;
  /** The own requests that the counter has yet to show. */
  owed: number;
}

/**
 * Takes the run's own scrapes and checks out of the counter of one process, because they would pass for users if it has no paths. Programs
 * differ in which of the two they count. So this class subtracts both, until the counter has grown too little for that to be true.
 */
export class UserRequests {
  #last: PageCounts;
  #assumptions: Assumption[] = [true, false].flatMap((countsScrapes) =>
    [true, false].map((countsChecks) => ({ countsScrapes, countsChecks, owed: 0 })),
  );

  constructor(first: PageCounts) {
    this.#last = first;
  }

  /** Returns the requests since the last reading, or `undefined` if a count has fallen, because a new process has it then. */
  since(now: PageCounts, checkCount: number): Record<RequestOutcome, number> | undefined {
    const [served = 0, refused = 0, failed = 0, probes = 0] = FIELDS.map((each) => now[each] - this.#last[each]);
    if (Math.min(served, refused, failed, probes) < 0) return undefined;
    this.#last = now;
    let ofUsers = served;
    for (const each of this.#assumptions) {
      const surplus = served + probes - each.owed - Number(each.countsScrapes) - (each.countsChecks ? checkCount : 0);
      each.owed = Math.max(0, -surplus);
      if (each.owed <= OWED_MAX) ofUsers = Math.min(ofUsers, Math.max(0, surplus));
    }
    this.#assumptions = this.#assumptions.filter(({ owed }) => owed <= OWED_MAX);
    return { served: ofUsers, refused, failed };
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
