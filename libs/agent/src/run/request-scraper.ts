import type { ConfigSubscriptionHandle } from '@corral/api';
import { pauseUnlessAborted } from '@corral/client/internal';
import { withLimit } from '@corral/sdk/internal';
import { messageOf } from './errors.js';
import type { MetricsSpec, RunOptions } from './options.js';
import { countsIn, type OutcomeCounts } from './request-metrics.js';

const TICK_MS = 1000;
/** Outside a rollout, the counts are needed only to compare a single replica with its own past. */
const QUIET_INTERVAL_MS = 15_000;
/** A few failures in a row are ordinary, because releases restart the program, and some counters appear only after a request. */
const FAILURES_TOLERATED = 10;
const OUTCOMES = ['served', 'refused', 'failed'] as const;

export interface ScraperParts {
  readonly options: Pick<RunOptions, 'host' | 'logger' | 'timing'>;
  readonly subscription: Pick<ConfigSubscriptionHandle, 'countRequest' | 'isAskedForCounts'>;
  readonly isHealthy: () => boolean;
}

/** Passes the growth of the program's request counters to its subscription, until the signal aborts. It never rejects. */
export async function scrapeRequests(
  spec: MetricsSpec,
  { isHealthy, options, subscription }: ScraperParts,
  signal: AbortSignal,
): Promise<void> {
  const { clock, httpGet } = options.host;
  let last: OutcomeCounts | undefined;
  for (let dueAtMs = -Infinity, failureCount = 0; !signal.aborted; await pauseUnlessAborted(clock, TICK_MS, signal)) {
    if (!isHealthy() || (subscription.isAskedForCounts !== true && clock.nowMs() < dueAtMs)) continue;
    let page: string | undefined;
    try {
      page = await withLimit(clock, options.timing.checkTimeoutMs, [signal], (limit) => httpGet(spec.url, limit));
      const now = countsIn(page, spec);
      if (now === undefined)
        throw new Error('the page has no known counter of requests by status; name one with --request-metric');
      // Counters that have fallen belong to a new process, and only set the next baseline.
      const before = last !== undefined && OUTCOMES.every((each) => now[each] >= last![each]) ? last : now;
      for (const each of OUTCOMES) subscription.countRequest(each, now[each] - before[each]);
      [last, failureCount] = [now, 0];
    } catch (error) {
      failureCount += 1;
      if (failureCount < FAILURES_TOLERATED) continue;
      // A healthy program whose endpoint has stopped answering must not pass for an idle one.
      if (last !== undefined && page === undefined) subscription.countRequest('failed');
      if (failureCount === FAILURES_TOLERATED)
        options.logger('warn', 'failed to read request counts', { error: messageOf(error) });
    }
    dueAtMs = clock.nowMs() + QUIET_INTERVAL_MS;
  }
}
