import { asProblem, problemOf } from './problem.js';
import { currentToken } from './token.js';

/** What goes with a request. */
export interface RequestOptions {
  readonly method?: 'DELETE' | 'GET' | 'PATCH' | 'POST' | 'PUT';
  /** Sent as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** Makes a path of names that may contain anything: path`v1/registry/services/${service}`. */
export function path(parts: TemplateStringsArray, ...names: readonly (string | number)[]): string {
  return parts.reduce((whole, part, i) => `${whole}${encodeURIComponent(names[i - 1] ?? '')}${part}`);
}

/** Asks the platform that the page comes from. @throws Problem */
export async function send(to: string, options: RequestOptions = {}): Promise<Response> {
  const { body, headers, method = 'GET', signal } = options;
  const token = currentToken();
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
    ...(signal && { signal }),
  };
  const response = await fetch(new URL(to, document.baseURI), request).catch((error: unknown) => {
    throw signal?.aborted === true ? error : asProblem(error);
  });
  if (!response.ok) throw await problemOf(response);
  return response;
}

/** Asks the platform and reads the JSON of the answer. @throws Problem */
export async function request<T>(to: string, options?: RequestOptions): Promise<T> {
  const response = await send(to, options);
  return (response.status === 204 ? undefined : await response.json()) as T;
}
