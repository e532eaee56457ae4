/**
 * A value that is read during the start is probably kept, but a worker's `setInterval` and the handler of a message are called again, and
 * read it anew. This file tells whether the running code is one of those two. `AsyncLocalStorage` cannot, because it passes its store to
 * timers and callbacks too.
 *
 * Nothing is inferred from the shape of other code. A loop of promises, a `setTimeout` and a callback all look like a connection that is
 * being retried, so they belong to the start.
 */
import type { RepeatedCode } from '@corral/sdk/internal';
import { AsyncResource, createHook, executionAsyncResource } from 'node:async_hooks';
import { isPromise } from 'node:util/types';
import { isObservable, Observable } from 'rxjs';

const REPEATED = Symbol('corral repeated code');
const HANDLER: RepeatedCode = { hasEnded: () => false };

interface Resource {
  [REPEATED]?: RepeatedCode | undefined;
  /** Node.js has no public way to ask whether a timer repeats, or has been cleared. Without these fields, its reads count as kept. */
  readonly _repeat?: unknown;
  readonly _destroyed?: unknown;
}

/** Returns the interval or the handler that the running code belongs to, if any. */
export function repeatedCode(): RepeatedCode | undefined {
  const resource = executionAsyncResource() as Resource;
  if (typeof resource._repeat === 'number') resource[REPEATED] ??= { hasEnded: () => resource._destroyed !== false };
  return resource[REPEATED];
}

/** A promise belongs to the code that creates it. A handler keeps its callbacks too, because the interceptors of NestJS call it through one. */
const inheritance = createHook({
  init(_id, type, _trigger, resource: Resource) {
    const code = repeatedCode();
    if (type === 'PROMISE' || code === HANDLER) resource[REPEATED] = code;
  },
});

/** The hook slows down every promise of the process, so it is enabled only while an application starts. */
const starts = new Set<object>();

/** Follows the start of an application, until the returned function is called. */
export function followStart(): () => void {
  const start = {};
  starts.add(start);
  inheritance.enable();
  return () => {
    if (starts.delete(start) && starts.size === 0) inheritance.disable();
  };
}

/** Runs the handler of a message, which keeps no value. Behind an interceptor, it runs only when its observable gets a subscriber. */
export function asHandler<Result>(run: () => Result): Result {
  if (starts.size === 0) return run();
  const scope = Object.assign(new AsyncResource('CorralHandler'), { [REPEATED]: HANDLER });
  const scoped = (result: unknown): unknown =>
    isObservable(result) ? new Observable((reader) => scope.runInAsyncScope(() => result.subscribe(reader))) : result;
  const result = scope.runInAsyncScope(run);
  return (isPromise(result) ? result.then(scoped) : scoped(result)) as Result;
}
