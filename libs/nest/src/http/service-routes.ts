import { CallFailedError, type InstancePool } from '@corral/registry';
import type { Discovery } from '../ports/discovery.js';
import { checkHttpOptions, type HttpOptions } from './http-options.js';

/** An HTTP request, described independently of the client that sends it. */
export interface RoutedRequest<T> {
  readonly signal: AbortSignal | undefined;
  /** A request whose body is a stream is not retried, because a stream can be read only once. */
  readonly body: unknown;
  send(url: string, signal: AbortSignal): Promise<T>;
}

/** Sends requests for `http://SERVICE/…` to instances. Only a request that found no connection is retried. */
export class ServiceRoutes {
  readonly #pools: ReadonlyMap<string, InstancePool>;
  readonly #options: HttpOptions;

  /** @throws InvalidOptionError, InvalidInstanceError */
  constructor(registry: Discovery, options: HttpOptions) {
    const { confirmsDrains, ejection, filter, portName, services, strategy, zone } = (this.#options =
      checkHttpOptions(options));
    this.#pools = new Map(
      services.map((name) => [
        `http://${name.toLowerCase()}`,
        registry.pool(name, { strategy, zone, confirmsDrains, ejection, filter, portName }),
      ]),
    );
  }

  /** Whether the URL names a service. */
  has(url: string): boolean {
    return URL.canParse(url) && this.#pools.has(new URL(url).origin);
  }

  /**
   * Sends the request to an instance. The URL must be one that `has` accepts.
   * @throws what the client threw in the last attempt; NoInstanceError
   */
  async call<T>(url: string, request: RoutedRequest<T>): Promise<T> {
    const { origin, password, pathname, search, username } = new URL(url);
    const { attemptsMax, timeoutMs } = this.#options;
    const { body, signal } = request;
    const isStream = typeof body === 'object' && body !== null && ('pipe' in body || Symbol.asyncIterator in body);
    try {
      return await this.#pools.get(origin)!.call(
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
