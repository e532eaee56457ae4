import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Timers } from '@corral/client';
import type { ConfigSubscription } from '@corral/live-config';
import {
  HANG_MS,
  isProbePath,
  OTHER_REQUESTS,
  outcomeOfStatus,
  statusOfError,
  UNKNOWN_PATHS,
} from '@corral/live-config/internal';
import { CHECK_USER_AGENT } from '@corral/registry/internal';
import { headerOf, headOf, type OpenRequest, OpenRequests } from '../lifecycle/open-requests.js';
import { countCrossOriginAnswer, countGraphqlAnswer } from './answer-counting.js';
import { isOfExpress, routeOf } from './route-names.js';

/** These health checkers are recognized on any path. Others, such as HAProxy, do not name themselves. */
const CHECKERS = /^(?:kube-probe\/|ELB-HealthChecker\/|GoogleHC\/|Envoy\/HC|Consul Health Check|Prometheus\/)/u;
/** Open requests are searched this often for those that hang. */
const SWEEP_MS = 2000;

export interface CountingOptions {
  /** Tells whether an HTTP status counts as a failure. Default: 500 and above. */
  readonly isFailedStatus?: ((status: number) => boolean) | undefined;
  /** These timers must not keep the process alive. */
  readonly timers: Pick<Timers, 'nowMs' | 'setTimeout'>;
}

const thrownStatuses = new WeakMap<object, number>();

/** Makes a request count by the worst error that was thrown for it, unless its response has the status of an error anyway. */
export function noteThrownError(request: object, error: unknown): void {
  thrownStatuses.set(request, Math.max(thrownStatuses.get(request) ?? 0, statusOfError(error)));
}

/** A request that an adapter or a test has injected may have no socket. */
const socketOf = ({ socket }: { readonly socket?: Partial<Socket> }): Partial<Socket> => socket ?? {};

const isEventStream = ({ headers }: IncomingMessage): boolean => headers.accept?.includes('text/event-stream') === true;

/**
 * A client ends an event stream by leaving, so only other responses must be complete. A proxy that knows the length of a body leaves as
 * soon as it has those bytes, which can be before a piped file has ended the response.
 */
function isCutShort(response: ServerResponse, sentBefore: number): boolean {
  const { req: request, writableEnded } = response;
  if (writableEnded || isEventStream(request)) return false;
  const { bytesWritten = 0, readableEnded = false } = socketOf(request);
  if (!readableEnded) return true;
  const length = headOf(response).length + Number(headerOf(response, 'content-length') ?? Infinity);
  return bytesWritten - sentBefore < length;
}

/**
 * Counts the HTTP requests of the application by route, for the gates of rollouts. A request also fails if its caller gives up, or its
 * response breaks off. One whose response does not begin counts as hanging before it ends, because the stage may be over by then.
 */
export function countRequests(
  server: Server,
  subscription: Pick<ConfigSubscription, 'countRequest'>,
  { isFailedStatus, timers }: CountingOptions,
): void {
  subscription.countRequest('served', 0);
  const requests = OpenRequests.of(server);
  // Whole milliseconds in 32 bits need no allocation, and their differences survive an overflow.
  const ageMsOf = ({ beganAtMs }: OpenRequest): number => (timers.nowMs() - beganAtMs) | 0;
  // A server can count for several subscriptions, so each keeps its own list of the requests that it has counted early.
  const hung = new Set<OpenRequest>();
  let hasRoutes = false;
  // One timer serves all requests, and runs only while some may be waiting for their answer.
  let isTiming = false;
  function sweep(): void {
    const waiting = requests.all.filter((open) => open.isCounted && !open.response.headersSent && !hung.has(open));
    for (const open of waiting.filter((each) => ageMsOf(each) >= HANG_MS)) {
      hung.add(open);
      subscription.countRequest('served', 1, routeOf(open.request)?.nameFor(open.request.method), Infinity);
    }
    isTiming = waiting.length > 0;
    if (isTiming) timers.setTimeout(sweep, SWEEP_MS);
  }
  requests.observe({
    began: (open) => {
      const agent = open.request.headers['user-agent'] ?? '';
      if (agent === CHECK_USER_AGENT || CHECKERS.test(agent) || isProbePath(open.request.url ?? '')) return;
      open.isCounted = true;
      open.beganAtMs = timers.nowMs() | 0;
      open.sentBefore = socketOf(open.request).bytesWritten ?? 0;
      countGraphqlAnswer(open.response, subscription);
      if (!isTiming) timers.setTimeout(sweep, SWEEP_MS);
      isTiming = true;
    },
    ended: (open) => {
      if (!open.isCounted) return;
      const { request, response, sentBefore } = open;
      const { headersSent, statusCode } = response;
      const status = statusCode >= 400 ? statusCode : (thrownStatuses.get(request) ?? statusCode);
      const outcome =
        !headersSent || isCutShort(response, sentBefore) ? 'failed' : outcomeOfStatus(status, isFailedStatus);
      // A request that has hung counts again if it fails, because a route that is slow by design hangs on every replica.
      if (hung.size > 0 && hung.delete(open) && outcome !== 'failed') return;
      if (outcome === 'served') countCrossOriginAnswer(response, subscription);
      const route = routeOf(request);
      hasRoutes ||= route !== undefined;
      const isUnknown = statusCode === 404 && (route?.isWildcard ?? (hasRoutes || isOfExpress(request)));
      const name =
        isUnknown && outcome === 'refused' ? UNKNOWN_PATHS : (route?.nameFor(request.method) ?? OTHER_REQUESTS);
      // An event stream lasts for as long as its client likes.
      const ageMs = ageMsOf(open);
      subscription.countRequest(outcome, 1, name, ageMs > 0 && isEventStream(request) ? 0 : ageMs);
    },
  });
}
