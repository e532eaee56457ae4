import { BAGGAGE, baggageWithLane, laneOfCall } from '@corral/registry/internal';
import { unlessAborted } from '@corral/timing';
import { signalOfRequest } from './any-signal.js';
import { directFetchOptions, isProxyExcluded } from './no-proxy.js';
import type { ServiceRoutes } from './service-routes.js';

/** The options of the Fetch standard. A `Request` inherits them as getters, so a spread would miss them. */
const FIELDS =
  'body cache credentials duplex headers integrity keepalive method mode redirect referrer referrerPolicy signal'.split(
    ' ',
  );

/** Servers such as Hono's replace the global class, which then does not recognize the requests of the original. */
const isRequest = (value: unknown): value is Request =>
  value instanceof Request || Object.prototype.toString.call(value) === '[object Request]';

/** Works like the global `fetch`, and sends a request for a service to one of its instances. @throws NoInstanceError */
export async function routeFetch(
  routes: ServiceRoutes,
  input: string | URL | Request,
  init: RequestInit | null,
): Promise<Response> {
  const url = isRequest(input) ? input.url : String(input);
  if (!routes.has(url)) return fetch(input, init ?? undefined);
  const [inherited, given] = [isRequest(input) ? optionsOf(input) : {}, optionsOf(init ?? {})];
  const request = { ...(isProxyExcluded(url) && directFetchOptions()), ...inherited, ...given };
  // Nothing tells whether the body of a Request is a stream. Once it is read, it has a length and can be sent to another instance.
  // The body is read as a Blob, because Node.js 20 cannot send an ArrayBuffer again after a redirect.
  if (isRequest(input) && input.body !== null && given.body == null)
    request.body = (await unlessAborted(input.blob(), request.signal ?? undefined)).slice();
  const baggage = (request.headers as Headers | null | undefined)?.get(BAGGAGE);
  const lane = laneOfCall(baggage);
  if (lane !== undefined) (request.headers = new Headers(request.headers)).set(BAGGAGE, baggageWithLane(baggage, lane));
  return routes.call(url, {
    lane,
    signal: request.signal ?? undefined,
    body: request.body,
    // Every Request has a signal, so only one in the options shows that the caller sets a limit.
    timeoutMs: given.signal ? Infinity : undefined,
    send: (address, signal) => fetch(address, { ...request, signal }),
  });
}

function optionsOf(source: RequestInit | Request): RequestInit {
  const names = isRequest(source) ? FIELDS : [...FIELDS, ...Object.keys(source)];
  const entries = names.map((name): [string, unknown] => [name, Reflect.get(source, name)]);
  const options = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  if (isRequest(source)) return { ...options, signal: signalOfRequest(source) };
  // `fetch` reads these before it returns, so its caller may reuse them for the next request.
  const { body, headers } = source;
  return { ...options, ...(headers && { headers: new Headers(headers) }), ...(body && { body: copyOf(body) }) };
}

type Body = NonNullable<RequestInit['body']>;

function copyOf(body: Body): Body {
  if (body instanceof URLSearchParams) return new URLSearchParams(body);
  if (body instanceof ArrayBuffer) return body.slice(0);
  if (ArrayBuffer.isView(body)) return new Uint8Array(body.buffer, body.byteOffset, body.byteLength).slice();
  if (!(body instanceof FormData)) return body;
  const form = new FormData();
  for (const [name, value] of body) form.append(name, value);
  return form;
}
