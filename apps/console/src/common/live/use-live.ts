import type { EventOf, PathWith, RequestInput } from '@corral/platform-client';
import { useSyncExternalStore } from 'react';
import { targetOf } from '../api/call.js';
import { type Fold, type Live, LiveSource, UNKNOWN } from './live-source.js';

/** The routes that send events. */
type Watch = { [P in PathWith<'get'>]: [EventOf<P>] extends [never] ? never : P }[PathWith<'get'>];

/** An event of a watch. */
export type WatchEvent<P extends Watch> = Named<EventOf<P>>;
type Named<Event> = Event extends { event: infer Kind; data: infer Data }
  ? { readonly kind: Kind; readonly data: Data }
  : never;

/** The state that an event carries replaces the last one. */
const replace: Fold<unknown> = (_state, { data }) => data;

const sources = new Map<string, LiveSource<unknown>>();
const SOURCES_MAX = 50;

const idle = { subscribe: () => () => undefined, current: () => UNKNOWN };

/**
 * Follows a `watch` of the platform; without an input, nothing. Components with the same path share one stream, and its last state is there
 * at once when a person comes back within seconds. `fold` is needed where events tell changes; it must be the same for the same path.
 */
export function useLive<P extends Watch, T = WatchEvent<P>['data']>(
  route: P,
  input: RequestInput<'get', P> | undefined,
  fold?: (state: T | undefined, event: WatchEvent<P>) => T,
): Live<T> {
  const source = input === undefined ? idle : sourceOf(targetOf(route, input), (fold ?? replace) as Fold<T>);
  return useSyncExternalStore(source.subscribe, source.current);
}

function sourceOf<T>(path: string, fold: Fold<T>): LiveSource<T> {
  const found = sources.get(path) as LiveSource<T> | undefined;
  const source = found ?? new LiveSource(path, fold);
  // The one used last is forgotten last.
  sources.delete(path);
  sources.set(path, source as LiveSource<unknown>);
  const [oldest] = sources.keys();
  if (sources.size > SOURCES_MAX && oldest !== undefined) sources.delete(oldest);
  return source;
}

/** What another token could see is nothing for this one. */
export function forgetLiveStates(): void {
  sources.clear();
}
