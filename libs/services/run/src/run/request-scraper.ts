import type { ConfigSubscriptionHandle } from '@corral/api';
import type { TrafficMeter } from '@corral/api/internal';
import type { RequestOutcome } from '@corral/live-config';
import { OTHER_REQUESTS } from '@corral/live-config/internal';
import { messageOf } from '@corral/primitives';
import { pauseUnlessAborted, withLimit } from '@corral/timing';
import { HttpStatusError } from './http-requests.js';
import type { MetricsSpec, RunOptions } from './options.js';
import { openRequestsIn, type PageCounts, routesIn, type RouteTotals, sumRoutes } from './request-metrics.js';

const TICK_MS = 1000;
/** Outside a rollout, the counts are needed only to compare a canary with its own past. */
const QUIET_INTERVAL_MS = 15_000;
/** Failures are ordinary for this long, because releases restart the program, and some counters appear only after a request. */
const TOLERATED_MS = 10_000;
/** One slow request may block the page for a while, so it takes this many reads until each counts as a failure. */
const FAILURES_TOLERATED = 10;
/** Prometheus follows as many. */
const REDIRECTS_MAX = 10;
/** A program answers after its call has ended, and may first wait or try something else. */
const AFTER_PREVIEW_MS = 5000;
const NO_COUNTS: PageCounts = { served: 0, refused: 0, failed: 0 };
/** Under these labels, Flask's exporter and others write the path of a request, which may hold an e-mail address. */
const RAW_PATHS = /^\w*request\w*\{(?:.*,)? *(?:path|url)="/mu;
const NO_COUNTER = 'the page has no known counter of requests by status; name one with --request-metric';
const FALLING =
  'its counters keep falling, so only some requests count; let the page show the sum of all worker processes';
const MIXED = 'its metrics include the requests of a lane, whose outcome may be due to a preview';

export interface ScraperParts {
  readonly options: Pick<RunOptions, 'check' | 'host' | 'logger' | 'msSincePreview' | 'timing'>;
  readonly subscription:
    Pick<ConfigSubscriptionHandle, 'countRequest' | 'isAskedForCounts' | 'setCountProblem'> | undefined;
  readonly traffic: TrafficMeter;
  readonly isHealthy: () => boolean;
  /** Returns how many calls of `options.check` have passed so far. */
  readonly checkCount: () => number;
}

/** Passes the requests that the program's metrics show to its subscription and to the traffic view. */
export class RequestScraper {
  readonly #spec: MetricsSpec;
  readonly #parts: ScraperParts;
  readonly #hanging = new HangingRequests();
  readonly #highest = new HighestCounts();
  /** The count of users' requests is absent until the first reading of a process. */
  #requests: UserRequests | undefined;
  /** The end of the redirects is kept, so that each reading is one request. */
  #url: string;
  #routes: RouteReading = new Map();
  #checkCount = 0;
  #readAtMs: number | undefined;
  /** Whether the last reading has been kept from the subscription. */
  #wasMixed = false;
  #failures: { readonly sinceMs: number; count: number; isLogged?: boolean } | undefined;
  #hasCounted = false;
  #wasLookedAt = false;

  constructor(spec: MetricsSpec, parts: ScraperParts) {
    this.#spec = spec;
    this.#parts = parts;
    this.#url = spec.url;
  }

  /** Reads the metrics until the signal aborts. It never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { isHealthy, options, subscription, traffic } = this.#parts;
    const { clock } = options.host;
    for (let dueAtMs = -Infinity; !signal.aborted; await pauseUnlessAborted(clock, TICK_MS, signal)) {
      this.#wasLookedAt &&= traffic.isCounting;
      if (!isHealthy()) {
        // The checks that fail or wait for a start are in the counters too, so the counting begins again after them.
        [this.#requests, this.#failures, dueAtMs] = [undefined, undefined, -Infinity];
        for (const each of [this.#hanging, this.#highest]) each.reset();
      } else if (
        traffic.isCounting ||
        (subscription && (subscription.isAskedForCounts === true || clock.nowMs() >= dueAtMs))
      ) {
        if (await this.#scrape(signal)) dueAtMs = clock.nowMs() + QUIET_INTERVAL_MS;
      }
    }
  }

  /** Resolves with `false` if the reading has failed, and is to be repeated at once. */
  async #scrape(signal: AbortSignal): Promise<boolean> {
    const { options, subscription } = this.#parts;
    const startedMs = options.host.clock.nowMs();
    let problem: string | undefined;
    let isSilent = false;
    try {
      problem = await this.#count(signal);
    } catch (error) {
      this.#url = this.#spec.url;
      // Every viewer can read the problem, and an error page may show the program's secrets.
      [problem, isSilent] = [error instanceof HttpStatusError ? `status ${error.statusCode}` : messageOf(error), true];
    }
    const failures = problem === undefined ? undefined : (this.#failures ?? { sinceMs: startedMs, count: 0 });
    this.#failures = failures;
    if (failures !== undefined) {
      failures.count += 1;
      const isLong = options.host.clock.nowMs() - failures.sinceMs >= TOLERATED_MS;
      if (failures.count < FAILURES_TOLERATED && !isLong) return false;
      // A healthy program whose endpoint has stopped answering must not pass for an idle one. The first failure makes the gate wait.
      const counts = failures.isLogged !== true || failures.count >= FAILURES_TOLERATED;
      if (isSilent && this.#hasCounted && counts && !this.#hasMetPreviewIn(0)) subscription?.countRequest('failed');
      if (failures.isLogged !== true) options.logger('warn', 'failed to read request counts', { error: problem });
      failures.isLogged = true;
    }
    const unread = problem && `failed to read ${new URL(this.#spec.url).pathname} (${problem})`;
    subscription?.setCountProblem?.(unread ?? (this.#wasMixed ? MIXED : undefined));
    return true;
  }

  /**
   * Whether a preview may have had a part in the requests of the last period. The counters do not tell those from the others, so such a
   * period is evidence neither for a release nor against it.
   */
  #hasMetPreviewIn(periodMs: number): boolean {
    const { msSincePreview } = this.#parts.options;
    return msSincePreview !== undefined && msSincePreview() <= periodMs + AFTER_PREVIEW_MS;
  }

  /** Resolves with why the page gives no counts, if it does not. */
  async #count(signal: AbortSignal): Promise<string | undefined> {
    const { checkCount, options, traffic } = this.#parts;
    const pages = await this.#read(signal);
    const readings = pages.map((page) => routesIn(page, this.#spec));
    const [first, second, third] = readings.map((routes) => routes && sumRoutes(routes.values()));
    const earlier = this.#routes;
    this.#routes = readings.at(-1) ?? new Map();
    if (first && second && third) this.#requests?.measure(first, second, third);
    const checks = checkCount() - this.#checkCount;
    this.#checkCount += checks;
    // Each page may come from another worker, so all of them show whether the counters fall.
    const counts = [first, second, third].flatMap((page) => (page ? this.#highest.next(page) : [])).at(-1);
    const grown = counts && this.#requests?.since(counts, { checks, scrapes: pages.length });
    const nowMs = options.host.clock.nowMs();
    this.#wasMixed = this.#hasMetPreviewIn(nowMs - (this.#readAtMs ?? nowMs));
    this.#readAtMs = nowMs;
    const subscription = this.#wasMixed ? undefined : this.#parts.subscription;
    // A counter that appears later has started at zero, so its first requests count too.
    if (grown === undefined) this.#requests = new UserRequests(counts ?? NO_COUNTS);
    if (counts === undefined) return NO_COUNTER;
    this.#hasCounted = true;
    const hasRoutes = traffic.isCounting && !RAW_PATHS.test(pages.at(-1)!);
    for (const requests of grown ? requestsBetween(earlier, this.#routes, grown, this.#spec.ignoredPaths) : []) {
      const [outcome, count, route, durationMs] = requests;
      subscription?.countRequest(...requests);
      traffic.countRequest(outcome, count, hasRoutes ? route : undefined, durationMs || undefined);
    }
    // The first reading has the requests from before anyone looked.
    if (traffic.isCounting && !this.#wasLookedAt) traffic.restart();
    this.#wasLookedAt = traffic.isCounting;
    const open = this.#spec.metric === undefined ? openRequestsIn(pages.at(-1)!) : 0;
    if (!this.#wasMixed && subscription?.isAskedForCounts !== true) this.#hanging.noteUsual(open);
    subscription?.countRequest(
      'failed',
      subscription.isAskedForCounts ? this.#hanging.next(open, grown?.served ?? 0) : 0,
    );
    return this.#highest.areFalling ? FALLING : undefined;
  }

  /** Reads the page once, or three times if it is not known yet which of the run's own requests the program counts. */
  async #read(signal: AbortSignal): Promise<string[]> {
    const { check, host, timing } = this.#parts.options;
    const limited = <T>(step: (limit: AbortSignal) => Promise<T>): Promise<T> =>
      withLimit(host.clock, timing.checkTimeoutMs, [signal], step);
    const get = (): Promise<string> => limited((limit) => this.#get(limit));
    if (this.#requests?.needsMeasurement !== true) return [await get()];
    const pages = [await get(), await get()];
    if (check !== undefined) await limited(check);
    return [...pages, await get()];
  }

  async #get(signal: AbortSignal): Promise<string> {
    for (let redirectCount = 0; ; redirectCount += 1) {
      try {
        return await this.#parts.options.host.httpGet(this.#url, signal);
      } catch (error) {
        const location = error instanceof HttpStatusError && error.statusCode < 400 ? error.location : undefined;
        if (location === undefined || redirectCount === REDIRECTS_MAX) throw error;
        const [from, to] = [new URL(this.#url), new URL(location, this.#url)];
        if (to.host === from.host) [to.username, to.password] = [from.username, from.password];
        this.#url = to.href;
      }
    }
  }
}

// Turns two readings of a program's metrics into the requests between them, by route and duration.

type RouteReading = ReadonlyMap<string, RouteTotals>;
type Counted = [outcome: RequestOutcome, count: number, route?: string, durationMs?: number];

/**
 * `users` are the requests of users between the readings. The other served requests are the run's own checks and scrapes, which are taken
 * from the routes that end like `ownPaths`. If the routes do not add up, as when several workers answer in turn, only `users` are counted.
 */
export function requestsBetween(
  before: RouteReading,
  now: RouteReading,
  users: PageCounts,
  ownPaths: readonly string[],
): Counted[] {
  const isOwn = (name: string): number =>
    Number(name === OTHER_REQUESTS || ownPaths.some((path) => name.endsWith(path)));
  const grown = [...now].map(([name, totals]) => ({ name, ...growthOf(before.get(name), totals) }));
  const sums = sumRoutes(grown);
  let ownCount = sums.served - users.served;
  const hasFallen = grown.some(({ failed, refused, served }) => Math.min(failed, refused, served) < 0);
  if (hasFallen || ownCount < 0 || sums.failed !== users.failed || sums.refused !== users.refused)
    return Object.entries(users) as Counted[];
  return grown
    .sort((a, b) => isOwn(b.name) - isOwn(a.name))
    .flatMap((route): Counted[] => {
      const served = Math.max(0, route.served - ownCount);
      ownCount -= route.served - served;
      const timed = durationsOf(route, served).map(([count, ms]): Counted => ['served', count, route.name, ms]);
      return [['failed', route.failed, route.name], ['refused', route.refused, route.name], ...timed];
    });
}

function growthOf(before: RouteTotals | undefined, now: RouteTotals): RouteTotals {
  const less = (key: Exclude<keyof RouteTotals, 'buckets'>): number => now[key] - (before?.[key] ?? 0);
  return {
    served: less('served'),
    refused: less('refused'),
    failed: less('failed'),
    timedCount: less('timedCount'),
    timedMs: less('timedMs'),
    buckets: new Map([...now.buckets].map(([endMs, count]) => [endMs, count - (before?.buckets.get(endMs) ?? 0)])),
  };
}

/**
 * Divides the served requests as the buckets are divided. Exporters have few buckets, or none as Micrometer by default, so a request is
 * given the duration within its bucket that is nearest to the mean.
 */
function durationsOf({ buckets, timedCount, timedMs }: RouteTotals, served: number): [count: number, ms: number][] {
  if (timedCount <= 0) return [[served, 0]];
  let [startMs, givenCount] = [0, 0];
  return [...[...buckets].sort(([a], [b]) => a - b), [Infinity, timedCount] as const].map(([endMs, upTo]) => {
    const count = Math.max(0, Math.round(served * Math.min(1, upTo / timedCount)) - givenCount);
    const ms = Math.min(endMs, Math.max(startMs, timedMs / timedCount));
    [startMs, givenCount] = [endMs, givenCount + count];
    return [count, ms];
  });
}

// Finds the requests of users in the successive readings of a program's metrics.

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
interface OwnRequests {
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
class HighestCounts {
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
