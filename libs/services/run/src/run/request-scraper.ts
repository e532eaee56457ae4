import type { ConfigSubscriptionHandle } from '@corral/api';
import type { TrafficMeter } from '@corral/api/internal';
import { messageOf } from '@corral/primitives';
import { pauseUnlessAborted, withLimit } from '@corral/timing';
import { HttpStatusError } from './http-requests.js';
import type { MetricsSpec, RunOptions } from './options.js';
import { openRequestsIn, type PageCounts, routesIn, sumRoutes } from './request-metrics.js';
import { requestsBetween, type RouteReading } from './route-growth.js';
import { HangingRequests, HighestCounts, UserRequests } from './user-requests.js';

const TICK_MS = 1000;
/** Outside a rollout, the counts are needed only to compare a canary with its own past. */
const QUIET_INTERVAL_MS = 15_000;
/** Failures are ordinary for this long, because releases restart the program, and some counters appear only after a request. */
const TOLERATED_MS = 10_000;
/** One slow request may block the page for a while, so it takes this many reads until each counts as a failure. */
const FAILURES_TOLERATED = 10;
/** Prometheus follows as many. */
const REDIRECTS_MAX = 10;
const NO_COUNTS: PageCounts = { served: 0, refused: 0, failed: 0 };
/** Under these labels, Flask's exporter and others write the path of a request, which may hold an e-mail address. */
const RAW_PATHS = /^\w*request\w*\{(?:.*,)? *(?:path|url)="/mu;
const NO_COUNTER = 'the page has no known counter of requests by status; name one with --request-metric';
const FALLING =
  'its counters keep falling, so only some requests count; let the page show the sum of all worker processes';

export interface ScraperParts {
  readonly options: Pick<RunOptions, 'check' | 'host' | 'logger' | 'timing'>;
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
      if (isSilent && this.#hasCounted && counts) subscription?.countRequest('failed');
      if (failures.isLogged !== true) options.logger('warn', 'failed to read request counts', { error: problem });
      failures.isLogged = true;
    }
    subscription?.setCountProblem?.(problem && `failed to read ${new URL(this.#spec.url).pathname} (${problem})`);
    return true;
  }

  /** Resolves with why the page gives no counts, if it does not. */
  async #count(signal: AbortSignal): Promise<string | undefined> {
    const { checkCount, subscription, traffic } = this.#parts;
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
    if (subscription?.isAskedForCounts !== true) this.#hanging.noteUsual(open);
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
