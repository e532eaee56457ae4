import { CallFailedError, type InstancePool, NoInstanceError } from '@corral/registry';
import { attemptHttp, CALL_TIMEOUT_MS_DEFAULT, currentLane, runInLane } from '@corral/registry/internal';
import { countUnsentCall } from '../config/call-counting.js';
import { type ActiveRoutes, tryActive } from '../duties/try-active.js';
import type { Discovery } from '../ports/ports.js';
import { anySignal } from './any-signal.js';
import { checkHttpOptions, type HttpOptions } from './http-options.js';

/** An HTTP request, described independently of the client that sends it. */
export interface RoutedRequest<T> {
  readonly signal: AbortSignal | undefined;
  /** A request whose body is a stream is not retried, because a stream can be read only once. */
  readonly body: unknown;
  /** The limit that the caller has set. It is `Infinity` if only the signal knows it. */
  readonly timeoutMs: number | undefined;
  /** The lane that the headers of the request name. */
  readonly lane?: string | undefined;
  send(url: string, signal: AbortSignal): Promise<T>;
}

const TIMER_MS_MAX = 0x7fff_ffff;
/** The caller's client gets this long to raise its own kind of timeout error. */
const TIMEOUT_MARGIN_MS = 1000;
/** Each pool has a watch, and a program may build its URLs from its input. */
const POOLS_MAX = 1000;
const PLAIN_NAME = /^http:\/\/(?!localhost$)[a-z\d][\w-]*$/;
/** `URL` drops the default port, so it is looked for in the text. */
const HAS_PORT = /^\s*http:\/\/[^/?#]*:\d+(?:[/?#]|$)/i;
/** `URL` also drops the capitals of a host, which the name of a service may have. */
const WRITTEN_HOST = /^(\s*http:\/\/(?:[^/?#\\]*@)?)([\w-]+)(?=[/?#]|$)/i;
const ACTIVE_NAME = /^https?:\/\/([a-z\d][\w.-]*)\.active$/;

/**
 * Sends requests for `http://SERVICE/…` to instances, and those for `http://GROUP.active/…` to the active of a failover group. Only a request
 * that no server has acted on is retried.
 */
export class ServiceRoutes {
  readonly #pools = new Map<string, InstancePool>();
  readonly #discovery: Discovery;
  readonly #options: HttpOptions;
  readonly #actives: ActiveRoutes | undefined;

  /** Without `actives`, `http://GROUP.active` is an ordinary host. @throws InvalidOptionError, InvalidInstanceError */
  constructor(discovery: Discovery, options: HttpOptions, actives?: ActiveRoutes) {
    this.#actives = actives;
    this.#discovery = discovery;
    this.#options = checkHttpOptions(options);
    for (const name of options.services ?? []) this.#open(name.toLowerCase(), name);
  }

  /** Whether the URL names a service. */
  has(url: string): boolean {
    const origin = URL.parse(url)?.origin ?? '';
    if (this.#actives !== undefined && ACTIVE_NAME.test(origin)) return true;
    if (this.#isListed(origin)) return true;
    return PLAIN_NAME.test(origin) && !HAS_PORT.test(url);
  }

  #isListed(origin: string): boolean {
    return (this.#options.services ?? []).some((name) => origin === `http://${name.toLowerCase()}`);
  }

  #open(host: string, name = host): InstancePool {
    const { confirmsDrains, ejection, filter, portName, strategy, zone } = this.#options;
    const pool = this.#discovery.pool(name, { strategy, zone, confirmsDrains, ejection, filter, portName });
    this.#pools.set(host, pool);
    return pool;
  }

  #poolOf(name: string): InstancePool {
    const pool = this.#pools.get(name);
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
    const { lane } = request;
    if (lane !== undefined && lane !== currentLane())
      return runInLane(lane, () => this.call(url, { ...request, lane: undefined }));
    const { hostname, origin, password, pathname, protocol, search, username } = new URL(url);
    const askedMs = request.timeoutMs && Math.min(TIMER_MS_MAX, Math.ceil(request.timeoutMs) + TIMEOUT_MARGIN_MS);
    const { attemptsMax, timeoutMs = askedMs || CALL_TIMEOUT_MS_DEFAULT } = this.#options;
    const { body, signal } = request;
    const isStream = typeof body === 'object' && body !== null && ('pipe' in body || Symbol.asyncIterator in body);
    const login = username || password ? `//${username}${password && `:${password}`}@` : '//';
    const send = (target: string, limit: AbortSignal): Promise<T> => {
      const address = target.replace('//', () => login) + pathname + search;
      // The caller's signal must still reach the body after the call has returned.
      return request.send(address, signal && signal !== limit ? anySignal(signal, limit) : limit);
    };
    const group = this.#isListed(origin) ? undefined : ACTIVE_NAME.exec(origin)?.[1];
    if (group !== undefined && this.#actives !== undefined)
      return callActive(this.#actives, group, send, {
        scheme: protocol.slice(0, -1),
        signal,
        timeoutMs,
        isRepeatable: !isStream,
      });
    const name = this.#isListed(origin) ? hostname : (WRITTEN_HOST.exec(url)?.[2] ?? hostname);
    const pool = this.#poolOf(name);
    try {
      const limits = {
        signal,
        timeoutMs: timeoutMs === TIMER_MS_MAX ? Infinity : timeoutMs,
        attemptsMax: isStream ? 1 : attemptsMax,
      };
      return await pool.call((target) => send(target.url, target.signal), limits);
    } catch (error) {
      // A host is the same in any case, so `http://PRICING/` reaches `pricing` unless a service has that spelling.
      if (error instanceof NoInstanceError && error.known === 0 && name !== hostname)
        return this.call(
          url.replace(WRITTEN_HOST, (_all, start: string) => start + hostname),
          request,
        );
      if (error instanceof NoInstanceError) countUnsentCall(pool.service);
      if (error instanceof NoInstanceError && error.known === 0 && !this.#isListed(origin)) {
        const remedy = `if it is a host, pass "${origin}:80/" as a string, because a URL or a Request drops that port`;
        throw new NoInstanceError(hostname, 0, this.#options.filter, error.reason, remedy);
      }
      // Callers expect the errors of their own HTTP client, so the pool's wrapper is removed.
      throw error instanceof CallFailedError ? error.cause : error;
    }
  }
}

interface ActiveRequest {
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number | undefined;
  /** The address of an active does not say whether it has TLS, so its caller does. */
  readonly scheme?: string | undefined;
  readonly isRepeatable: boolean;
}

/** Sends an HTTP request to the active of a failover group. @throws what `tryActive` throws */
export function callActive<T>(
  routes: ActiveRoutes,
  group: string,
  send: (origin: string, signal: AbortSignal) => Promise<T>,
  { isRepeatable, scheme = 'http', ...call }: ActiveRequest,
): Promise<T> {
  return tryActive(
    routes,
    group,
    ({ address }, limits) =>
      attemptHttp(`${scheme}://${address}`, () => send(`${scheme}://${address}`, limits.signal), limits),
    { ...call, mayRepeat: () => isRepeatable },
  );
}
