import { CallFailedError, type InstancePool } from '@corral/registry';
import type { Discovery } from '../ports/discovery.js';
import { checkHttpOptions, type HttpOptions } from './http-options.js';

/** An HTTP request, described independently of the client that sends it. */
export interface RoutedRequest<T> {
  readonly signal: AbortSignal | undefined;
  /** A request whose body is a stream is not retried, because a stream can be read only once. */
  readonly body: unknown;
  /** The limit that the caller has set. It is `Infinity` if only the signal knows it. */
  readonly timeoutMs: number | undefined;
  send(url: string, signal: AbortSignal): Promise<T>;
}

const TIMEOUT_MS_DEFAULT = 30_000;
const TIMER_MS_MAX = 0x7fff_ffff;
/** The caller's client gets this long to raise its own kind of timeout error. */
const TIMEOUT_MARGIN_MS = 1000;
/** Each pool has a watch, and a program may build its URLs from its input. */
const POOLS_MAX = 1000;
const PLAIN_NAME = /^http:\/\/(?!localhost$)[a-z\d][\w-]*$/;

/** Sends requests for `http://SERVICE/…` to instances. Only a request that found no connection is retried. */
export class ServiceRoutes {
  readonly #pools = new Map<string, InstancePool>();
  readonly #discovery: Discovery;
  readonly #options: HttpOptions;
  readonly #routesPlainNames: boolean;

  /** With `routesPlainNames`, every host without a dot and a port is a service. @throws InvalidOptionError, InvalidInstanceError */
  constructor(discovery: Discovery, options: HttpOptions, { routesPlainNames = false } = {}) {
    this.#discovery = discovery;
    this.#options = checkHttpOptions(options);
    this.#routesPlainNames = routesPlainNames;
    for (const name of options.services) this.#open(name);
  }

  /** Whether the URL names a service. */
  has(url: string): boolean {
    const origin = URL.canParse(url) ? new URL(url).origin : '';
    return this.#pools.has(origin) || (this.#routesPlainNames && PLAIN_NAME.test(origin));
  }

  #open(name: string): InstancePool {
    const { confirmsDrains, ejection, filter, portName, strategy, zone } = this.#options;
    const pool = this.#discovery.pool(name, { strategy, zone, confirmsDrains, ejection, filter, portName });
    this.#pools.set(`http://${name.toLowerCase()}`, pool);
    return pool;
  }

  #poolOf(origin: string, name: string): InstancePool {
    const pool = this.#pools.get(origin);
    if (pool !== undefined || this.#pools.size < POOLS_MAX) return pool ?? this.#open(name);
    throw new RangeError(
      `cannot call ${name}: this process has called ${POOLS_MAX} services; use the global fetch for other hosts`,
    );
  }

  /**
   * Sends the request to an instance. The URL must be one that `has` accepts.
   * @throws what the client threw in the last attempt; NoInstanceError
   */
  async call<T>(url: string, request: RoutedRequest<T>): Promise<T> {
    const { hostname, origin, password, pathname, search, username } = new URL(url);
    const pool = this.#poolOf(origin, hostname);
    const askedMs = request.timeoutMs && Math.min(TIMER_MS_MAX, Math.ceil(request.timeoutMs) + TIMEOUT_MARGIN_MS);
    const { attemptsMax, timeoutMs = askedMs || TIMEOUT_MS_DEFAULT } = this.#options;
    const { body, signal } = request;
    const isStream = typeof body === 'object' && body !== null && ('pipe' in body || Symbol.asyncIterator in body);
    try {
      if (timeoutMs === TIMER_MS_MAX) await pool.ready({ signal, timeoutMs: TIMEOUT_MS_DEFAULT });
      return await pool.call(
        (target) => {
          const address = Object.assign(new URL(`${target.url}${pathname}${search}`), { username, password });
          // The caller's signal must still reach the body after the call has returned.
          return request.send(address.href, signal ? AbortSignal.any([signal, target.signal]) : target.signal);
        },
        { signal, timeoutMs, attemptsMax: isStream ? 1 : attemptsMax },
      );
    } catch (error) {
      // Callers expect the errors of their own HTTP client, so the pool's wrapper is removed.
      throw error instanceof CallFailedError ? error.cause : error;
    }
  }
}
