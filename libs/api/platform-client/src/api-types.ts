/** The input and output of each route, looked up in the generated types. */
import type { components, paths } from './openapi.js';

/** The named schemas of the OpenAPI document. */
export type Schemas = components['schemas'];

export type Method = 'get' | 'post' | 'put' | 'patch' | 'delete';

/** The paths that have this method. */
export type PathWith<M extends Method> = {
  [P in keyof paths]: paths[P] extends Record<M, object> ? P : never;
}[keyof paths];

type Operation<M extends Method, P extends keyof paths> = paths[P][M & keyof paths[P]];

type ParameterNames<P> = P extends `${string}{${infer Name}}${infer Rest}` ? Name | ParameterNames<Rest> : never;

/** An optional field may also be `undefined`: it is not sent. */
type Sendable<T> = T extends readonly (infer Item)[]
  ? readonly Sendable<Item>[]
  : T extends object
    ? { readonly [K in keyof T]: Sendable<T[K]> | (object extends Pick<T, K> ? undefined : never) }
    : T;

/** The path parameters, query and body of a request. */
export type RequestInput<M extends Method, P extends keyof paths> = ([ParameterNames<P>] extends [never]
  ? unknown
  : { readonly path: Readonly<Record<ParameterNames<P>, string | number>> }) &
  (Operation<M, P> extends { readonly query: infer Query } ? { readonly query?: Sendable<Query> } : unknown) &
  (Operation<M, P> extends { readonly body: infer Body } ? { readonly body: Sendable<Body> } : unknown);

/** The body of a successful response. */
export type ResponseOf<M extends Method, P extends keyof paths> =
  Operation<M, P> extends infer Found ? Found[keyof Found & (200 | 201 | 204)] : never;

/** A server-sent event of a path. */
export type EventOf<P extends keyof paths> =
  Operation<'get', P> extends { readonly event: infer Event } ? Event : never;
