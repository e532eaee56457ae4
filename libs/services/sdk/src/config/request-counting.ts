import type { Timers } from '@corral/client';
import type { ConfigSubscription } from '@corral/live-config';
import {
  CROSS_ORIGIN_ANSWERS,
  GRAPHQL_ANSWERS,
  HANG_MS,
  isProbePath,
  OTHER_REQUESTS,
  outcomeOfStatus,
  statusOfError,
  UNKNOWN_PATHS,
} from '@corral/live-config/internal';
import { BAGGAGE, CHECK_USER_AGENT, laneInBaggage } from '@corral/registry/internal';
import { subscribe } from 'node:diagnostics_channel';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { headerOf, headOf, type OpenRequest, OpenRequests } from '../lifecycle/open-requests.js';
import { isRedirectLoop } from './redirect-loop.js';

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
 * response breaks off or redirects to itself. One whose response does not begin counts as hanging before it ends, because the stage may be
 * over by then. The traffic view needs true durations instead, and passes false for `countsHanging`.
 */
export function countRequests(
  server: Server,
  subscription: Pick<ConfigSubscription, 'countRequest'>,
  { isFailedStatus, timers }: CountingOptions,
  countsHanging = true,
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
      // A request of a lane may fail because of its preview, which says nothing about a release.
      if (laneInBaggage(open.request.headers[BAGGAGE]) !== undefined) return;
      open.isCounted = true;
      open.beganAtMs = timers.nowMs() | 0;
      open.sentBefore = socketOf(open.request).bytesWritten ?? 0;
      countGraphqlAnswer(open.response, subscription);
      if (!isTiming && countsHanging) timers.setTimeout(sweep, SWEEP_MS);
      isTiming = true;
    },
    ended: (open) => {
      if (!open.isCounted) return;
      const { request, response, sentBefore } = open;
      const { headersSent, statusCode } = response;
      const status = statusCode >= 400 ? statusCode : (thrownStatuses.get(request) ?? statusCode);
      const isUnanswered = !headersSent || isCutShort(response, sentBefore) || isRedirectLoop(response);
      const outcome = isUnanswered ? 'failed' : outcomeOfStatus(status, isFailedStatus);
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

// Counts two kinds of answer that a client takes for an error although their status is 200. Other requests pay only for the test.

type Counter = Pick<ConfigSubscription, 'countRequest'>;

const GRAPHQL_PATH = /^[^?]*\/graphql\/?(?:$|\?)/u;
/** Servers put the errors before the data or after them, so only this much of both ends of an answer is searched. */
const END_LENGTH = 4096;
const ERRORS = /^\{"errors":\[\{|[}l],"errors":\[\{"message".*\]\s*(?:,"extensions":.*)?\}\s*$/su;

/** Counts the answer by whether it has `errors`, if the request is one for GraphQL. */
export function countGraphqlAnswer(response: ServerResponse, counter: Counter): void {
  if (!GRAPHQL_PATH.test(response.req.url ?? '')) return;
  let isCounted = false;
  for (const method of ['write', 'end'] as const) {
    const send = Reflect.get(response, method) as (...args: unknown[]) => never;
    response[method] = function (this: ServerResponse, ...args: unknown[]): never {
      const text = isCounted ? '' : endsOf(args[0]);
      if (text.startsWith('{')) {
        isCounted = true;
        const code = ERRORS.test(text) ? (/"code":"(\w+)"/u.exec(text)?.[1] ?? '') : undefined;
        const status = code === undefined ? 200 : statusOfError({ extensions: { code } });
        counter.countRequest(outcomeOfStatus(status), 1, GRAPHQL_ANSWERS);
      }
      return send.apply(this, args);
    };
  }
}

function endsOf(chunk: unknown): string {
  const body = chunk instanceof Uint8Array ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length) : chunk;
  if (typeof body !== 'string' && !Buffer.isBuffer(body)) return '';
  const part = (from: number, to?: number): string =>
    typeof body === 'string' ? body.slice(from, to) : body.toString('utf8', from, to);
  return part(0, END_LENGTH) + part(Math.max(END_LENGTH, body.length - END_LENGTH));
}

/** Counts the answer by whether a browser would show it to the page, if that is of another origin. */
export function countCrossOriginAnswer(response: ServerResponse, counter: Counter): void {
  const { host, origin, 'sec-fetch-mode': mode = 'cors', 'sec-fetch-site': site } = response.req.headers;
  if (origin === undefined || mode !== 'cors' || site === 'same-origin' || origin.endsWith(`//${host}`)) return;
  const allowed = headerOf(response, 'access-control-allow-origin');
  counter.countRequest(allowed === origin || allowed === '*' ? 'served' : 'refused', 1, CROSS_ORIGIN_ANSWERS);
}

// Finds the route template of a request, such as `GET /orders/:id`. Only a route of a mounted router allocates after its first request.

const FASTIFY_ROUTE = Symbol('corral route');
/** Other segments of a path are probably values, which differ between requests and may be secret. */
const WORD = /^(?:[a-z][a-z_-]{0,29}|v\d{1,3})$/u;
const VALUE = ':value';

interface RoutedRequest extends IncomingMessage {
  [FASTIFY_ROUTE]?: Route;
  /** Express sets these two fields. */
  readonly route?: { readonly path?: unknown };
  readonly baseUrl?: string;
}

interface FastifyRoute {
  readonly url: string;
  handler: (this: unknown, request: { readonly raw: RoutedRequest }, reply: unknown) => unknown;
}

export class Route {
  /** A wildcard also matches the paths that the application does not know, as that of a middleware of Nest does. */
  readonly isWildcard: boolean;
  readonly #names = new Map<string | undefined, string>();

  /** `mount` has the segments of the path at which a router of Express is mounted, as far as the requests have shown them. */
  constructor(
    private readonly template: string,
    readonly mount: readonly string[] = [],
  ) {
    this.isWildcard = template.includes('*');
  }

  nameFor(method: string | undefined): string {
    return this.#names.get(method) ?? this.#names.set(method, `${method} ${this.template}`).get(method)!;
  }
}

const expressRoutes = new WeakMap<object, Route>();

export function routeOf(request: RoutedRequest): Route | undefined {
  const known = request[FASTIFY_ROUTE];
  if (known !== undefined) return known;
  const { route } = request;
  if (typeof route !== 'object' || route?.path === undefined) return undefined;
  const earlier = expressRoutes.get(route);
  // A URL with a host, which clients send only to a proxy, would rename the route on this replica alone.
  if (earlier?.mount.length === 0 || (earlier !== undefined && !request.url?.startsWith('/'))) return earlier;
  const next = expressRouteOf(request, route.path, earlier);
  if (next !== earlier) expressRoutes.set(route, next);
  return next;
}

/** Whether Express has handled the request. It then has a router, even if no route has matched yet. */
export const isOfExpress = (request: object): boolean => 'baseUrl' in request;

/**
 * Express does not keep the template at which a router is mounted, and forgets `baseUrl` when a handler passes an error on. So that part is
 * taken from the URL, as the segments before those of the route. A word may be a value too, such as the name of a tenant. Replicas can be
 * compared only if they agree on the name, so it keeps just what all requests have had in common, in whichever order they came.
 */
function expressRouteOf({ baseUrl = '', url = '' }: RoutedRequest, path: unknown, earlier: Route | undefined): Route {
  if (typeof path !== 'string' || /[*?{(]/u.test(path)) return new Route(String(path));
  const segmentsOf = (text: string): string[] => text.split('/').filter((each) => each !== '');
  const [all, own] = [segmentsOf(baseUrl + url.split('?')[0]!), segmentsOf(path)];
  const seen = all.slice(0, Math.max(0, all.length - own.length)).map((each) => each.toLowerCase());
  const known = earlier?.mount ?? seen;
  const mount = seen
    .slice(Math.max(0, seen.length - known.length))
    .map((each, i, { length }) => (each === known.at(i - length) && WORD.test(each) ? each : VALUE));
  if (earlier?.mount.length === mount.length && mount.every((each, i) => each === known[i])) return earlier;
  return new Route(`/${[...mount, ...own].join('/')}`, mount);
}

// Fastify keeps a request's route to itself, and takes no hook once it listens, which is when its server is registered. It announces each
// new instance on this channel, though. A wrapper of the handler costs less than a hook for each request.
subscribe('fastify.initialization', (message) => {
  const { fastify } = message as { fastify: { addHook(name: 'onRoute', hook: (route: FastifyRoute) => void): void } };
  fastify.addHook('onRoute', (options) => {
    const [{ handler }, route] = [options, new Route(options.url)];
    if (typeof handler !== 'function') return;
    options.handler = function (request, reply) {
      request.raw[FASTIFY_ROUTE] = route;
      return handler.call(this, request, reply);
    };
    // Tracing names its spans after the handler.
    Object.defineProperty(options.handler, 'name', { value: handler.name });
  });
});
