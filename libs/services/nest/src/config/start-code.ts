/**
 * A value that a constructor or a hook reads is probably kept, but one that a worker reads in its timer is read anew each time. This file
 * tells the two apart while an application starts. `AsyncLocalStorage` cannot, because it passes its store to timers and callbacks too.
 *
 * Each constructor, factory and `onModuleInit` gets a scope. A promise inherits the scope of the code that creates it, and every other
 * asynchronous resource runs a callback. Code without a scope is that of NestJS or of `main.ts`.
 */
import { Injector } from '@nestjs/core/injector/injector.js';
import { AsyncResource, createHook, executionAsyncId, executionAsyncResource } from 'node:async_hooks';
import { isPromise } from 'node:util/types';
import { promiseHooks } from 'node:v8';
import { wrapHookOnce } from '../lifecycle/wrap-hook.js';

const SCOPE = Symbol('corral start scope');

/** Node.js has no public way to tell whether a timer will still fire. */
type Timer = NodeJS.Timeout & { readonly _destroyed?: boolean };

class Scope {
  isAwaited = true;
  /** Whether another scope has waited for this one, as a hook does with `await this.ready`. That is no loop, whatever it leaves behind. */
  isJoined = false;
  readonly #unsettled = new WeakSet<object>();
  #unsettledCount = 0;
  #timers: Timer[] = [];
  #hasLeftTimer = false;

  /** A worker's loop always has a promise that has not settled, or leaves a timer for its next round. */
  get isRunning(): boolean {
    return !this.isJoined && (this.#unsettledCount > 0 || this.#hasLeftTimer);
  }

  addTimer(timer: Timer): void {
    this.#timers = [...this.#timers.filter(({ _destroyed }) => _destroyed !== true), timer];
  }

  addPromise(promise: object): void {
    this.#unsettled.add(promise);
    this.#unsettledCount += 1;
  }

  /** A timer without a reference does not count, because clients such as `fetch` leave those behind. */
  settlePromise(promise: object): void {
    // A promise that is resolved with another one is reported twice.
    if (!this.#unsettled.delete(promise)) return;
    this.#unsettledCount -= 1;
    this.#hasLeftTimer = this.#timers.some((timer) => timer._destroyed !== true && timer.hasRef());
  }
}

const CALLBACK = Symbol('callback');

interface Resource {
  [SCOPE]?: Scope | typeof CALLBACK | undefined;
}

function currentScope(): Resource[typeof SCOPE] {
  const resource = executionAsyncResource() as Resource;
  if (SCOPE in resource) return resource[SCOPE];
  // The resource is older than the hook, as the socket of a client may be. The ids 0 and 1 are those of the top level.
  return executionAsyncId() > 1 && !isPromise(resource) ? CALLBACK : undefined;
}

const inheritance = createHook({
  init(_id, type, _trigger, resource: Resource) {
    const scope = currentScope();
    resource[SCOPE] = type === 'PROMISE' ? scope : CALLBACK;
    if (!(scope instanceof Scope)) return;
    if (type === 'Timeout') scope.addTimer(resource as Timer);
    if (type === 'PROMISE') scope.addPromise(resource);
  },
});

/** Only the hooks of V8 pass the promises themselves. `parent` is the promise that the running code waits for. */
const promiseCallbacks = {
  init(_promise: object, parent: object | undefined): void {
    const own = currentScope();
    const joined = (parent as Resource | undefined)?.[SCOPE];
    if (joined instanceof Scope && own instanceof Scope && own !== joined && own.isAwaited) joined.isJoined = true;
  },
  settled(promise: object): void {
    const scope = (promise as Resource)[SCOPE];
    if (scope instanceof Scope) scope.settlePromise(promise);
  },
};

/** The hooks slow down every promise of the process, so they are enabled only while an application starts. */
const starts = new Set<object>();
let stopPromiseHooks: (() => void) | undefined;
let isInjectorWrapped = false;

/** Follows the start of an application, until the returned function is called. */
export function followStart(): () => void {
  const start = {};
  starts.add(start);
  inheritance.enable();
  stopPromiseHooks ??= promiseHooks.createHook(promiseCallbacks) as () => void;
  if (!isInjectorWrapped) wrapInjector();
  return () => {
    if (!starts.delete(start) || starts.size > 0) return;
    inheritance.disable();
    stopPromiseHooks?.();
    stopPromiseHooks = undefined;
  };
}

/** Whether the running code is a timer or a callback. */
export function isBackgroundCode(): boolean {
  return currentScope() === CALLBACK;
}

/** Returns the scope of the running code if NestJS no longer waits for it, as with a loop or with `this.ready = this.connect()`. */
export function unawaitedTask(): Scope | undefined {
  const scope = currentScope();
  return scope instanceof Scope && !scope.isAwaited ? scope : undefined;
}

/** Runs code that keeps no value, whoever has started it. */
export function inBackground<Result>(run: () => Result): Result {
  return starts.size === 0 ? run() : new AsyncResource('CorralBackground').runInAsyncScope(run);
}

/** Gives the `onModuleInit` of every instance a scope. */
export function scopeHooks(instances: readonly object[]): void {
  for (const instance of new Set(instances)) wrapHookOnce(instance, 'onModuleInit', inScope);
}

async function inScope(run: () => unknown): Promise<unknown> {
  const scope = new Scope();
  const resource = Object.assign(new AsyncResource('CorralStart'), { [SCOPE]: scope });
  try {
    return await resource.runInAsyncScope(run);
  } finally {
    scope.isAwaited = false;
  }
}

/** NestJS has no hook around the creation of a provider. */
function wrapInjector(): void {
  isInjectorWrapped = true;
  const prototype = Injector.prototype as unknown as { instantiateClass: (...args: unknown[]) => unknown };
  const { instantiateClass } = prototype;
  prototype.instantiateClass = function (this: unknown, ...args): unknown {
    // A provider that a message creates for its request belongs to that message.
    if (starts.size === 0 || currentScope() === CALLBACK) return instantiateClass.apply(this, args);
    return inScope(() => instantiateClass.apply(this, args));
  };
}
