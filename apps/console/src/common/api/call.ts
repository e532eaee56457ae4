/**
 * Every request of the console names a route of the OpenAPI document, so the compiler checks the route, its input and the use of its
 * answer. `use-answer.ts` and `use-live.ts` offer the same to components.
 */
import type { Method, PathWith, RequestInput, ResponseOf } from '@corral/platform-client';
import { request } from './request.js';

type QueryValue = boolean | number | string | readonly string[] | undefined;

interface Parts {
  readonly path?: Readonly<Record<string, number | string>>;
  readonly query?: Readonly<Record<string, QueryValue>>;
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

/** The last argument of a call, which may be left out if the route requires nothing. */
export type Arguments<M extends Method, P extends PathWith<M>, Options> =
  object extends RequestInput<M, P> ? [input?: RequestInput<M, P> & Options] : [input: RequestInput<M, P> & Options];

/** The body of a request to a route. */
export type BodyOf<M extends Method, P extends PathWith<M>> =
  RequestInput<M, P> extends { readonly body: infer Body } ? Body : never;

/** The result has no leading slash, so that the console works behind a proxy's prefix. */
function fillRoute(route: string, { path = {}, query = {} }: Parts): string {
  const filled = route.slice(1).replaceAll(/\{(\w+)\}/g, (_match, name: string) => encodeURIComponent(path[name]!));
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    [value ?? []].flat().map((item) => `${name}=${encodeURIComponent(item)}`),
  );
  return pairs.length === 0 ? filled : `${filled}?${pairs.join('&')}`;
}

/** Returns the path and query at which a route is read. */
export function targetOf<P extends PathWith<'get'>>(route: P, input: RequestInput<'get', P> | undefined): string {
  return fillRoute(route, input ?? {});
}

/** Calls a route of the platform, and returns its answer. @throws Problem */
export function call<M extends Method, P extends PathWith<M>>(
  method: M,
  route: P,
  ...[input]: Arguments<M, P, { readonly signal?: AbortSignal }>
): Promise<ResponseOf<M, P>> {
  const parts: Parts = input ?? {};
  const { body, signal } = parts;
  const options = { method: method.toUpperCase() as Uppercase<Method>, body, ...(signal && { signal }) };
  return request(fillRoute(route, parts), options) as Promise<ResponseOf<M, P>>;
}
