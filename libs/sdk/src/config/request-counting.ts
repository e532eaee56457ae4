import type { Server, ServerResponse } from 'node:http';
import type { ConfigSubscription } from '@corral/live-config';
import { CHECK_USER_AGENT } from '@corral/registry/internal';
import { OpenRequests } from '../lifecycle/open-requests.js';

/**
 * Requests from these health checkers are not counted, because they would give a canary without users the traffic that it needs to pass.
 */
const CHECKERS = /^(?:kube-probe\/|ELB-HealthChecker\/|GoogleHC\/|Envoy\/HC|Consul Health Check|Prometheus\/)/u;
/**
 * A request that has no answer after one to two such periods counts as failed. Its caller may wait for minutes, and the stage of the
 * rollout would be over by then.
 */
const ANSWER_PERIOD_MS = 5000;

export interface CountingOptions {
  /** Tells whether an HTTP status counts as a failure. Default: 500 and above. */
  readonly isFailedStatus?: ((status: number) => boolean) | undefined;
  /** Reads a monotonic clock. */
  readonly nowMs: () => number;
}

/** A client ends an event stream by leaving, so only other responses must be complete. */
const isCutShort = (response: ServerResponse): boolean =>
  !response.writableEnded && response.req.headers.accept?.includes('text/event-stream') !== true;

/**
 * Counts the HTTP requests of the application for the gate `requests`. A request also fails if its response breaks off, or does not begin in time.
 * An endpoint that is slow by design does no harm, because the gate compares the canaries with their peers.
 */
export function countRequests(
  server: Server,
  subscription: Pick<ConfigSubscription, 'countRequest'>,
  { isFailedStatus = (status) => status >= 500, nowMs }: CountingOptions,
): void {
  const requests = OpenRequests.of(server);
  // The first request after a period ends that period, so no request needs a timer.
  let period = 0;
  let periodEndMs = -Infinity;
  function endPeriod(): void {
    for (const open of requests.all) {
      if (open.period === undefined || open.period === period || open.response.headersSent) continue;
      open.period = undefined;
      subscription.countRequest(true);
    }
    period += 1;
    periodEndMs = nowMs() + ANSWER_PERIOD_MS;
  }
  requests.observe({
    began: (open) => {
      if (nowMs() >= periodEndMs) endPeriod();
      const agent = open.request.headers['user-agent'] ?? '';
      if (agent !== CHECK_USER_AGENT && !CHECKERS.test(agent)) open.period = period;
    },
    ended: ({ period: begunIn, response }) => {
      if (begunIn === undefined) return;
      subscription.countRequest(!response.headersSent || isFailedStatus(response.statusCode) || isCutShort(response));
    },
  });
}
