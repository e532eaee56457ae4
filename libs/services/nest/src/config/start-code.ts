/**
 * A value that a constructor or a hook reads is probably kept, but one that a worker reads in its timer is read anew each time. This file
 * tells the two apart while an application starts. `AsyncLocalStorage` cannot, because it passes its store to timers and callbacks too.
 *
 * Each constructor, factory and `onModuleInit` gets a scope, which ends when NestJS has awaited it. A promise inherits the scope of the code
 * that creates it, and every other asynchronous resource has an ended one. Code without a scope is that of NestJS or of `main.ts`.
 */
import { Injector } from '@nestjs/core/injector/injector.js';
import { AsyncResource, createHook, executionAsyncResource } from 'node:async_hooks';
import { wrapHookOnce } from '../lifecycle/wrap-hook.js';

const SCOPE = Symbol('corral start scope');

interface Scope {
  hasEnded: boolean;
}

interface Resource {
  [SCOPE]?: Scope | undefined;
}

const CALLBACK: Scope = { hasEnded: true };

const currentScope = (): Scope | undefined => (executionAsyncResource() as Resource)[SCOPE];

const inheritance = createHook({
  init(_id, type, _trigger, resource: Resource) {
    resource[SCOPE] = type === 'PROMISE' ? currentScope() : CALLBACK;
  },
});

/** The hook slows down every promise of the process, so it is enabled only while an application starts. */
const starts = new Set<object>();
let isInjectorWrapped = false;

/** Follows the start of an application, until the returned function is called. */
export function followStart(): () => void {
  const start = {};
  starts.add(start);
  inheritance.enable();
  if (!isInjectorWrapped) wrapInjector();
  return () => {
    if (starts.delete(start) && starts.size === 0) inheritance.disable();
  };
}

/** Whether the running code is a timer, a callback or a loop that the start has left behind. */
export function isBackgroundCode(): boolean {
  return currentScope()?.hasEnded === true;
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
  const scope: Scope = { hasEnded: false };
  const resource = Object.assign(new AsyncResource('CorralStart'), { [SCOPE]: scope });
  try {
    return await resource.runInAsyncScope(run);
  } finally {
    scope.hasEnded = true;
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
