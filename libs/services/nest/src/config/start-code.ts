/**
 * A value that a constructor or a hook reads is probably kept, but one that a worker reads in its timer is read anew each time. This file
 * tells the two apart while an application starts. `AsyncLocalStorage` cannot, because it passes its store to timers and callbacks too.
 *
 * A promise belongs to the code that creates it, and every other asynchronous resource runs a callback. A loop of promises therefore
 * belongs to the start, until `StartReads` sees it read again.
 */
import { AsyncResource, createHook, executionAsyncId, executionAsyncResource } from 'node:async_hooks';
import { isPromise } from 'node:util/types';
import { wrapHookOnce } from '../lifecycle/wrap-hook.js';

const IS_CALLBACK = Symbol('corral is callback');

interface Resource {
  [IS_CALLBACK]?: boolean;
}

/** Whether the running code is a timer or a callback. */
export function isBackgroundCode(): boolean {
  const resource = executionAsyncResource() as Resource;
  // A resource without the mark is older than the hook, as the socket of a client may be. The ids 0 and 1 are those of the top level.
  return resource[IS_CALLBACK] ?? (executionAsyncId() > 1 && !isPromise(resource));
}

const inheritance = createHook({
  init(_id, type, _trigger, resource: Resource) {
    resource[IS_CALLBACK] = type !== 'PROMISE' || isBackgroundCode();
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

/** Runs code that keeps no value, whoever has started it. */
export function inBackground<Result>(run: () => Result): Result {
  return starts.size === 0 ? run() : new AsyncResource('CorralBackground').runInAsyncScope(run);
}

/** Lets the `onModuleInit` of every instance belong to the start, even if a callback has called `app.init()`. */
export function scopeHooks(instances: readonly object[]): void {
  for (const instance of new Set(instances)) wrapHookOnce(instance, 'onModuleInit', inStart);
}

async function inStart(run: () => unknown): Promise<unknown> {
  return await Object.assign(new AsyncResource('CorralStart'), { [IS_CALLBACK]: false }).runInAsyncScope(run);
}
