import { BAGGAGE, baggageWithLane, laneOfCall } from '@corral/registry/internal';
import { anySignal } from './any-signal.js';
import { agentsInLane } from '../lanes/lane-agents.js';
import { directAxiosOptions, isProxyExcluded } from './no-proxy.js';
import type { ServiceRoutes } from './service-routes.js';

/** The fields of a request's configuration that are read here. */
interface AxiosConfig {
  readonly baseURL?: string;
  readonly url?: string;
  readonly allowAbsoluteUrls?: boolean;
  readonly timeout?: number | string;
  readonly data?: unknown;
  readonly headers?: Readonly<Record<string, unknown>>;
  readonly httpAgent?: object;
  readonly httpsAgent?: object;
  readonly signal?: AbortSignal;
  readonly cancelToken?: { readonly promise: Promise<unknown> };
}

/** The part of an axios instance that is used here. Corral does not depend on axios. */
export interface AxiosLike {
  readonly defaults: { adapter?: unknown };
  getUri(config: object): string;
  request(config: object): Promise<unknown>;
}

/**
 * Wraps the adapter, which runs after all interceptors, so that these see the name of the service and run once for all attempts.
 * Returns the function that undoes it.
 */
export function routeAxios(axios: AxiosLike, routes: ServiceRoutes): () => void {
  const { adapter } = axios.defaults;
  // Without interceptors and defaults: the request has been through both.
  const bare = (axios as AxiosLike & { create(): AxiosLike }).create();
  for (const name of Object.keys(bare.defaults)) Reflect.deleteProperty(bare.defaults, name);
  let isAttached = true;

  const routing = async (config: AxiosConfig): Promise<unknown> => {
    const send = (changes: object): Promise<unknown> =>
      bare.request({ ...config, adapter, transformRequest: [], transformResponse: [], ...changes });
    const { allowAbsoluteUrls, baseURL, data, url: path } = config;
    const url = bare.getUri({ allowAbsoluteUrls, baseURL, url: path });
    try {
      if (!isAttached || !routes.has(url)) return withConfig(await send({}), config);
      // A proxy or an agent that the program has set itself stays in force.
      const direct = Object.entries(isProxyExcluded(url) ? directAxiosOptions() : {}).filter(
        ([name]) => Reflect.get(config, name) === undefined,
      );
      const { lane, ...headers } = laneFieldsOf(config);
      const changes = { ...Object.fromEntries(direct), ...headers };
      if (lane !== undefined) Object.assign(changes, agentsInLane({ ...config, ...changes }, lane));
      const response = await routes.call(url, {
        lane,
        signal: signalOf(config),
        body: data,
        timeoutMs: Number(config.timeout) || (config.signal && Infinity),
        send: (address, signal) => send({ ...changes, url: address, baseURL: undefined, signal }),
      });
      return withConfig(response, config);
    } catch (error) {
      withConfig((Object(error) as { readonly response?: unknown }).response, config);
      throw withConfig(error, config);
    }
  };

  axios.defaults.adapter = routing;
  return () => {
    isAttached = false;
    // Several applications may share the default instance of axios.
    if (axios.defaults.adapter === routing) axios.defaults.adapter = adapter;
  };
}

/** Returns the lane of a request, and the headers that name it. The request keeps its own, because a program may use them again. */
function laneFieldsOf({ headers = {} }: AxiosConfig): { readonly lane?: string; readonly headers?: object } {
  const name = Object.keys(headers).find((each) => each.toLowerCase() === BAGGAGE) ?? BAGGAGE;
  const given = headers[name];
  const lane = laneOfCall(given);
  if (lane === undefined) return {};
  const baggage = [given]
    .flat()
    .filter((each) => typeof each === 'string')
    .join(',');
  return { lane, headers: { ...headers, [name]: baggageWithLane(baggage, lane) } };
}

/** Interceptors that retry send `error.config` again, which must name the service and not the instance. */
function withConfig(outcome: unknown, config: AxiosConfig): unknown {
  if (typeof outcome === 'object' && outcome !== null && 'config' in outcome) outcome.config = config;
  return outcome;
}

/** `HttpService` cancels by token when its subscriber leaves. That is no failure of the instance. */
function signalOf({ cancelToken, signal }: AxiosConfig): AbortSignal | undefined {
  if (cancelToken == null) return signal;
  const cancelled = new AbortController();
  void cancelToken.promise.then((reason) => cancelled.abort(reason));
  return signal ? anySignal(signal, cancelled.signal) : cancelled.signal;
}
