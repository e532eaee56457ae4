import type { ConfigSubscriptionHandle } from '@corral/api';
import { pauseUnlessAborted } from '@corral/client/internal';
import type { RequestOutcome } from '@corral/live-config';
import { withLimit } from '@corral/sdk/internal';
import { messageOf } from './errors.js';
import { HttpStatusError } from './http-requests.js';
import type { MetricsSpec, RunOptions } from './options.js';
import { countsIn, openRequestsIn, type PageCounts } from './request-metrics.js';
import { HangingRequests, UserRequests } from './user-requests.js';

const TICK_MS = 1000;
/** Outside a rollout, the counts are needed only to compare a single replica with its own past. */
const QUIET_INTERVAL_MS = 15_000;
/** A few failures in a row are ordinary, because releases restart the program, and some counters appear only after a request. */
const FAILURES_TOLERATED = 10;
/** Prometheus follows as many. */
const REDIRECTS_MAX = 10;
const NO_COUNTS: PageCounts = { served: 0, refused: 0, failed: 0, probes: 0 };
const NO_COUNTER = 'the page has no known counter of requests by status; name one with --request-metric';

export interface ScraperParts {
  readonly options: Pick<RunOptions, 'host' | 'logger' | 'timing'>;
  readonly subscription: Pick<ConfigSubscriptionHandle, 'countRequest' | 'isAskedForCounts' | 'setCountProblem'>;
  readonly isHealthy: () => boolean;
  /** Returns how many health checks of the run have passed so far. */
  readonly checkCount: () => number;
}

/** Passes the requests that the program's metrics show to its subscription. */
export class RequestScraper {
  readonly #spec: MetricsSpec;
  readonly #parts: ScraperParts;
  readonly #hanging = new HangingRequests();
  /** It is absent until the first reading of a process. */
  #requests: UserRequests | undefined;
  /** The end of the redirects is kept, so that each reading is one request. */
  #url: string;
  #checkCount = 0;
  #failureCount = 0;
  #hasCounted = false;

  constructor(spec: MetricsSpec, parts: ScraperParts) {
    this.#spec = spec;
    this.#parts = parts;
    this.#url = spec.url;
  }

  /** Reads the metrics until the signal aborts. It never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { isHealthy, options, subscription } = this.#parts;
    const { clock } = options.host;
    for (let dueAtMs = -Infinity; !signal.aborted; await pauseUnlessAborted(clock, TICK_MS, signal)) {
      if (!isHealthy()) {
        // The checks that fail or wait for a start are in the counters too, so the counting begins again after them.
        [this.#requests, this.#failureCount, dueAtMs] = [undefined, 0, -Infinity];
      } else if (subscription.isAskedForCounts === true || clock.nowMs() >= dueAtMs) {
        const problem = await this.#scrape(signal);
        this.#failureCount = problem === undefined ? 0 : this.#failureCount + 1;
        if (problem !== undefined && this.#failureCount < FAILURES_TOLERATED) continue;
        if (this.#failureCount === FAILURES_TOLERATED)
          options.logger('warn', 'failed to read request counts', { error: problem });
        subscription.setCountProblem?.(problem && `failed to read ${new URL(this.#spec.url).pathname} (${problem})`);
        dueAtMs = clock.nowMs() + QUIET_INTERVAL_MS;
      }
    }
  }

  /** Resolves with why there are no counts, if there are none. */
  async #scrape(signal: AbortSignal): Promise<string | undefined> {
    const { checkCount, options, subscription } = this.#parts;
    let page: string;
    try {
      page = await withLimit(options.host.clock, options.timing.checkTimeoutMs, [signal], (limit) => this.#get(limit));
    } catch (error) {
      this.#url = this.#spec.url;
      // A healthy program whose endpoint has stopped answering must not pass for an idle one.
      if (this.#hasCounted && this.#failureCount + 1 >= FAILURES_TOLERATED) subscription.countRequest('failed');
      // Every viewer can read the problem, and an error page may show the program's secrets.
      return error instanceof HttpStatusError ? `status ${error.statusCode}` : messageOf(error);
    }
    const [counts, checksBefore] = [countsIn(page, this.#spec), this.#checkCount];
    this.#checkCount = checkCount();
    const grown = counts && this.#requests?.since(counts, this.#checkCount - checksBefore);
    // A counter that appears later has started at zero, so its first requests count too.
    if (grown === undefined) this.#requests = new UserRequests(counts ?? NO_COUNTS);
    if (counts === undefined) return NO_COUNTER;
    this.#hasCounted = true;
    for (const [outcome, count] of Object.entries(grown ?? {}))
      subscription.countRequest(outcome as RequestOutcome, count);
    subscription.countRequest(
      'failed',
      this.#hanging.next(openRequestsIn(page), subscription.isAskedForCounts === true),
    );
    return undefined;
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
