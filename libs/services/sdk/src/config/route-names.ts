/** Finds the route template of a request, such as `GET /orders/:id`. Only a route of a mounted router allocates after its first request. */
import { subscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';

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
