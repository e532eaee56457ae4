/**
 * A decorator above `@Exclusive`, such as that of a transaction, goes on working after the method has returned. The run must last until then,
 * or it would count as finished before its commit. So such a method gets one more wrapper outside all decorators, which tells the lock inside
 * when the whole call has ended. The lock stays inside, because a decorator above may decide that this replica should not run the job.
 */
import type { Grant } from '@corral/recipes';
import { AsyncLocalStorage } from 'node:async_hooks';

export type Method = (this: unknown, ...args: unknown[]) => unknown;
export type Run = (grant: Grant) => unknown;

/** One call through all decorators of a method. */
interface OuterCall {
  /** The wrapper of `@Exclusive` that this call leads to, until the call has ended. */
  inner: Method | undefined;
  grant: Grant | undefined;
  /** The result of the last entry into the method. A decorator may repeat it, or catch its error. */
  outcome?: Promise<unknown>;
  readonly ended: Promise<unknown>;
  /** Settles when the run is recorded and its lock is released. */
  recorded?: Promise<unknown>;
}

const calls = new AsyncLocalStorage<OuterCall | undefined>();

/** Calls the decorators around `inner`. A run that is resumed has its grant already, and fails if the method has. */
export async function callThrough(inner: Method, decorated: () => unknown, grant?: Grant): Promise<unknown> {
  let end!: (result: Promise<unknown>) => void;
  const call: OuterCall = { inner, grant, ended: new Promise((resolve) => (end = resolve)) };
  end(calls.run(call, async () => await decorated()));
  try {
    const result = await call.ended;
    return grant === undefined ? result : await call.outcome;
  } finally {
    call.inner = undefined;
    await call.recorded;
  }
}

/** Runs the method under the lock that `lock` takes, and keeps that until the decorators above `inner` have returned. */
export function runInside(inner: Method, run: Run, lock: (run: Run) => Promise<unknown>): Promise<unknown> {
  const call = calls.getStore();
  if (call?.inner !== inner) return lock(run);
  const enter = (grant: Grant): Promise<unknown> => (call.outcome = calls.run(undefined, async () => await run(grant)));
  if (call.grant !== undefined) return enter(call.grant);
  return new Promise((resolve, reject) => {
    call.recorded = lock(async (grant) => {
      resolve(enter((call.grant = grant)));
      await call.ended;
      return call.outcome;
    }).then(resolve, reject);
  });
}

/** Makes a wrapper look like its method. NestJS reads decorators from the function, and names a handler by it. */
export function standFor(wrapper: Method, method: Method): Method {
  Object.defineProperty(wrapper, 'name', { value: method.name });
  for (const key of Reflect.getMetadataKeys(method))
    Reflect.defineMetadata(key, Reflect.getMetadata(key, method), wrapper);
  return wrapper;
}
