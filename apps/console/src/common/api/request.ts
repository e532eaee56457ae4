import { currentProblem, nextOutage } from './freshness.js';
import { asProblem, Problem, problemOf } from './problem.js';
import { currentToken, tellRefused } from './token.js';

/** A search or a plan may take a minute. A platform that is frozen or cut off ends its requests much sooner; see `freshness.ts`. */
const REQUEST_MS_MAX = 75_000;
const UNKNOWN_OUTCOME =
  'no answer came, so it may or may not have taken effect; check that when the connection has returned';

/** What goes with a request. */
export interface RequestOptions {
  readonly method?: 'DELETE' | 'GET' | 'PATCH' | 'POST' | 'PUT';
  /** Sent as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** Makes the path of a page from names that may contain anything: path`/services/${service}`. */
export function path(parts: TemplateStringsArray, ...names: readonly (string | number)[]): string {
  return parts.reduce((whole, part, i) => `${whole}${encodeURIComponent(names[i - 1] ?? '')}${part}`);
}

/** Asks the platform that the page comes from. @throws Problem */
export async function send(to: string, options: RequestOptions = {}): Promise<Response> {
  const { body, headers, method = 'GET', signal } = options;
  const token = currentToken();
  const outage = method === 'GET' ? undefined : currentProblem();
  // A write must not wait in a queue, and take effect when nobody expects it any more.
  if (outage !== undefined)
    throw new Problem(outage.status, outage.kind, 'nothing was sent, because Corral is unreachable');
  const request: RequestInit = {
    method,
    headers: {
      // Otherwise an open page would count as a caller, and drains would wait for it.
      'Corral-Caller': 'kind=observer',
      ...(token !== undefined && { Authorization: `Bearer ${token}` }),
      ...(body !== undefined && { 'Content-Type': 'application/json' }),
      ...headers,
    },
    ...(body !== undefined && { body: JSON.stringify(body) }),
    signal: AbortSignal.any([...(signal ? [signal] : []), ...nextOutage()]),
  };
  const response = await fetch(new URL(to, document.baseURI), request).catch((error: unknown) => {
    throw method === 'GET' ? asProblem(error) : new Problem(0, 'unreachable', UNKNOWN_OUTCOME);
  });
  if (response.ok) return response;
  const problem = await problemOf(response);
  if (problem.status === 401 && to !== 'v1/me') tellRefused();
  throw problem;
}

/** Asks the platform and reads the JSON of the answer. Views use `call`, which knows its type. @throws Problem */
export async function request(to: string, options: RequestOptions = {}): Promise<unknown> {
  const signal = AbortSignal.any([AbortSignal.timeout(REQUEST_MS_MAX), ...(options.signal ? [options.signal] : [])]);
  const response = await send(to, { ...options, signal });
  return response.status === 204 ? undefined : response.json();
}
