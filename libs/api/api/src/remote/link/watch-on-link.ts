import { uuidFrom } from '@corral/client/internal';
import { AsyncQueue, linkSignals, onAbort } from '@corral/timing';
import type { WatchOptions } from '../../contract/operation.js';
import { isTransient } from '../../contract/problem.js';
import type { CallerProgress } from '../../contract/registry/caller-progress.js';
import { RELEASED_MAX } from '../../contract/registry/inputs.js';
import type { Connection, Watched } from '../connection.js';
import type { Follower } from './link-parts.js';
import { Link } from './link.js';

/** A reader that is this far behind begins again with the whole state, because the link cannot wait for one reader. */
const UNREAD_MAX = 1000;

export interface LinkWatch extends Pick<Follower, 'isBackground' | 'kind' | 'request'>, WatchOptions {
  /** Makes the reader of a service a caller that confirms drains. */
  readonly progress?: CallerProgress | undefined;
  /** With this listener, no error ends the watch. Without it, a refusal does, and so does an outage before the first event. */
  readonly onError?: ((error: Error) => void) | undefined;
}

/** Yields the events of a watch, and repeats the last one when it becomes stale or current, as `Connection.watch` does for a stream. */
export async function* watchOnLink<Data>(connection: Connection, watch: LinkWatch): AsyncGenerator<Watched<Data>> {
  while (watch.signal?.aborted !== true && !connection.handles.closed.aborted) {
    const over = new AbortController();
    const { signal } = linkSignals(over.signal, connection.handles.closed, watch.signal);
    const collapse = (): never[] => (over.abort(), []);
    const queue = new AsyncQueue<Watched<Data>>({ itemsMax: UNREAD_MAX, collapse, onEnd: () => over.abort() });
    onAbort(signal, () => queue.end());
    const { isBackground, progress } = watch;
    const caller = progress && describeCaller(progress, uuidFrom(connection.random));
    const part = Link.of(connection).follow({ ...followerFor(watch, queue), caller, isBackground }, signal);
    if (progress !== undefined) {
      const report = (): void =>
        part.report({ ...progress.state, released: progress.state.released.slice(0, RELEASED_MAX) });
      onAbort(signal, progress.onChange(report));
      report();
    }
    yield* { [Symbol.asyncIterator]: () => queue };
  }
}

function followerFor<Data>({ kind, onError, onStale, request }: LinkWatch, queue: AsyncQueue<Watched<Data>>): Follower {
  let last: Watched<Data> | undefined;
  const onAnswer: Follower['onAnswer'] = (events, stale) => {
    if (events.length > 0 || last?.stale !== stale) onStale?.(stale);
    for (const { data } of events) queue.push((last = { data: data as Data, stale, isRepeated: false }));
    if (last !== undefined && last.stale !== stale) queue.push((last = { ...last, stale, isRepeated: true }));
  };
  const fail = (error: Error): void => {
    if (onError === undefined && (last === undefined || !isTransient(error))) return queue.end(error);
    onError?.(error);
    onAnswer([], true);
  };
  return { kind, request, onAnswer, onError: fail };
}

function describeCaller({ identity, kind, pool }: CallerProgress, id: string): string {
  const fields = Object.entries({ ...identity, kind, id, pool: pool && JSON.stringify(pool) });
  return new URLSearchParams(fields.filter((field): field is [string, string] => field[1] !== undefined)).toString();
}
