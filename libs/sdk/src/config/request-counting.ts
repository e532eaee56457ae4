import type { Server, ServerResponse } from 'node:http';
import type { ConfigSubscription } from '@corral/live-config';
import { outcomeOfStatus, statusOfError } from '@corral/live-config/internal';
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

const thrownStatuses = new WeakMap<object, number>();

/** Makes a request count by the worst error that was thrown for it, unless its response has the status of an error anyway. */
export function noteThrownError(request: object, error: unknown): void {
  thrownStatuses.set(request, Math.max(thrownStatuses.get(request) ?? 0, statusOfError(error)));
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
  { isFailedStatus, nowMs }: CountingOptions,
): void {
  subscription.countRequest('served', 0);
  const requests = OpenRequests.of(server);
  // The first request after a period ends that period, so no request needs a timer.
  let period = 0;
  let periodEndMs = -Infinity;
  function endPeriod(): void {
    for (const open of requests.all) {
      if (open.period === undefined || open.period === period || open.response.headersSent) continue;
      open.period = undefined;
      subscription.countRequest('failed');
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
    ended: ({ period: begunIn, request, response }) => {
      if (begunIn === undefined) return;
      const status =
        response.statusCode >= 400 ? response.statusCode : (thrownStatuses.get(request) ?? response.statusCode);
      subscription.countRequest(
        !response.headersSent || isCutShort(response) ? 'failed' : outcomeOfStatus(status, isFailedStatus),
      );
    },
  });
}
