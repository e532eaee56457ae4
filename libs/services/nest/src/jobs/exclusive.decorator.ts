import type { Grant } from '@corral/recipes';
import type { FiringGrant } from '@corral/sdk';
import {
  checkExclusive,
  checkSchedule,
  ExclusiveJobs,
  type ExclusiveOptions,
  type JobName,
  type JobTiming,
  timingOf,
} from '@corral/sdk/internal';
import { Inject, Optional } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { AsyncLocalStorage } from 'node:async_hooks';
import { MethodMarks } from '../method-marks.js';
import { log } from '../nest-logging.js';
import {
  cronDueAtMs,
  cronJobsIn,
  type CronOptions,
  cronTimingOf,
  intervalTimingIn,
  isIntervalFiring,
} from './cron-due-time.js';
import { checkGrantParameter, jobArgumentsOf } from './job-arguments.js';

/** NestJS injects `ExclusiveJobs` and its own modules into these hidden properties of an instance. */
const JOBS = Symbol('corral:exclusive-jobs');
const MODULES = Symbol('corral:modules');

/** What a method needs of its application in order to take its lock. */
interface JobHost {
  readonly [JOBS]: ExclusiveJobs;
  readonly [MODULES]: ModulesContainer;
}

/** The running applications of this process that have `CorralModule`. An object that is no provider takes its locks in the newest. */
const hosts = new Set<JobHost>();
/** Each of these wraps the decorators above one method. They are all in place only once the class is defined. */
const unwrapped: (() => void)[] = [];

/**
 * Lets every method with `@Exclusive` take its lock in this application, also on an instance that NestJS injects nothing into, such as one
 * from a factory. `bind` ties such an instance to this application, which matters only if the process has several.
 */
export function hostJobs(
  jobs: ExclusiveJobs,
  modules: ModulesContainer,
): Record<'close' | 'open', () => void> & { bind(instance: object): void } {
  const host: JobHost = { [JOBS]: jobs, [MODULES]: modules };
  for (const wrap of unwrapped.splice(0)) wrap();
  return {
    open: () => void hosts.add(host),
    bind: (instance) => void Object.assign(instance, host),
    close: () => void hosts.delete(host),
  };
}

interface ExclusiveMark extends ExclusiveOptions, JobName {
  /** @throws InvalidOptionError if the method does not say when it is called */
  readonly check: (instance: object) => void;
  /** Tells Corral of the job. If `@Cron` or `@Interval` calls the method, Corral may then call it on this instance too. */
  readonly declare: (instance: object, hasScheduler: boolean) => void;
}

interface Schedule {
  readonly isScheduled: boolean;
  readonly cron: CronOptions | undefined;
  readonly intervalMs: number | undefined;
}

/** The methods with `@Exclusive`. */
export const exclusiveMethods = new MethodMarks<ExclusiveMark>('@Exclusive');

/**
 * All instances call this method, and one of them runs it: once for each firing of `@Cron`, or once in each period of `@Interval`, which may
 * stand above or below it. A method without either needs the option `intervalMs` or `hasSchedule`. A run ends when all its decorators have
 * returned, such as that of a transaction.
 *
 * A firing of `@Cron` is identified by the time at which it was due, however late a replica's timer is. The clocks of the instances may differ by up to a minute. If the instance dies or loses its session while it runs the method, another
 * instance runs it, even one that starts later. The newest firing that all instances have missed runs when one is back. A run that throws has
 * failed, and is not repeated.
 * On the instances that do not run the method, the call returns `undefined`, or the result of `onSkip`.
 * Without `CorralModule`, as in a unit test, every call runs the method.
 *
 * The method gets the arguments of its caller. If there are none, as with a schedule, a first parameter without a default gets a
 * `FiringGrant`, with `signal`, `fence` and `dueAtMs`. To get both, use `@JobGrant()`. The name alone identifies the job, so two calls within half a second are one firing, unless `hasSchedule` is false.
 *
 * @example
 * ```ts
 * import { Exclusive } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 * import { Cron } from '@nestjs/schedule';
 *
 * @Injectable()
 * class Reports {
 *   @Cron('0 3 * * *')
 *   @Exclusive('nightly-report', { scope: 'service' })
 *   async send() {}
 * }
 * ```
 */
export function Exclusive(name: string, options: ExclusiveOptions = {}): MethodDecorator {
  const job = checkExclusive('@Exclusive', name, options);
  return (prototype, property, descriptor: PropertyDescriptor) => {
    const method = descriptor.value as Method;
    // The prototype keeps the method as it was written until all its decorators have run.
    const original = (Reflect.get(prototype, property) as Method | undefined) ?? method;
    const jobArguments = jobArgumentsOf(prototype, property, original);
    let hasWarned = false;
    const exclusive = async function (this: Partial<JobHost>, ...args: unknown[]): Promise<unknown> {
      const run: Run = (grant) => method.apply(this, jobArguments(args, grant));
      const { [JOBS]: jobs, [MODULES]: modules } = this[JOBS] === undefined ? ([...hosts].at(-1) ?? {}) : this;
      if (jobs === undefined || modules === undefined) {
        if (!hasWarned) log('warn', 'running job without a lock: this process has no CorralModule', { job: name });
        hasWarned = true;
        return run(standInGrant(name));
      }
      const {
        cron,
        intervalMs = job.intervalMs,
        isScheduled,
      } = scheduleOf((Reflect.get(this, property) as Method | undefined) ?? exclusive);
      const [fullName, hasArguments] = [jobs.nameOf(job), args.some((each) => each !== undefined)];
      const firing = { ...job, intervalMs, hasArguments };
      return runInside(exclusive, run, (locked) => {
        if (cron === undefined && !hasArguments)
          return jobs.fire(fullName, locked, {
            ...firing,
            isScheduled: isScheduled ? isIntervalFiring(modules) : undefined,
          });
        // `@Cron` calls its method with one argument, which is undefined. A call by the application itself is due at once.
        const isCron = cron !== undefined && args.length === 1 && !hasArguments;
        const dueAtMs = isCron ? cronDueAtMs(cronJobsIn(modules), cron, Date.now()) : undefined;
        return jobs.run(fullName, dueAtMs ?? Date.now(), locked, { ...firing, isScheduled: dueAtMs !== undefined });
      });
    } as Method;
    standFor(exclusive, method);
    let decorated = exclusive;
    unwrapped.push(() => {
      decorated = Reflect.get(prototype, property) as Method;
      if (decorated === exclusive) return;
      const outermost: Method = function (...args) {
        return callThrough(exclusive, () => decorated.apply(this, args));
      };
      Reflect.set(prototype, property, standFor(outermost, decorated));
    });
    const check: ExclusiveMark['check'] = (instance) => {
      checkGrantParameter(prototype, property, original);
      const { cron, intervalMs } = scheduleOf(Reflect.get(instance, property) as Method);
      if ((cron ?? intervalMs) === undefined)
        checkSchedule(
          `@Exclusive('${name}') on ${instance.constructor.name}.${String(property)}`,
          job,
          '@Cron, @Interval, ',
        );
    };
    const declare: ExclusiveMark['declare'] = (instance, hasScheduler) => {
      const own = Reflect.get(instance, property) as Method;
      // The outermost wrapper would begin a call of its own, without the grant.
      const entry = own === Reflect.get(prototype, property) ? decorated : own;
      const run: Run = (grant) => callThrough(exclusive, () => entry.call(instance), grant);
      declareJob(instance as JobHost, job, { ...scheduleOf(own), hasScheduler }, run);
    };
    // A static method has no instance that NestJS could give a lock to.
    if (typeof prototype !== 'function') exclusiveMethods.add(prototype, property, { ...job, check, declare });
    Inject(ExclusiveJobs)(prototype, JOBS);
    Optional()(prototype, JOBS);
    Inject(ModulesContainer)(prototype, MODULES);
    Optional()(prototype, MODULES);
    descriptor.value = exclusive;
  };
}

function declareJob(
  { [JOBS]: jobs, [MODULES]: modules }: JobHost,
  options: ExclusiveOptions & JobName,
  { cron, hasScheduler, intervalMs, isScheduled }: Schedule & { readonly hasScheduler: boolean },
  job: Run,
): void {
  const name = jobs.nameOf(options);
  const isDecorated = cron !== undefined || intervalMs !== undefined;
  if (!isDecorated) return jobs.declare(name, { job: undefined, options, timingNow: () => timingOf(options) });
  if (!isScheduled || !hasScheduler) return;
  const timingNow = (): JobTiming =>
    cron === undefined ? intervalTimingIn(modules, intervalMs!) : cronTimingOf(cronJobsIn(modules), cron);
  jobs.declare(name, { job, options, timingNow });
}

/** Reads the metadata of `@Cron` and `@Interval` in @nestjs/schedule. */
function scheduleOf(method: object): Schedule {
  const interval = Reflect.getMetadata('SCHEDULE_INTERVAL_OPTIONS', method) as { timeout: number } | undefined;
  const cron = Reflect.getMetadata('SCHEDULE_CRON_OPTIONS', method) as CronOptions | undefined;
  return {
    cron,
    intervalMs: interval?.timeout,
    isScheduled: interval !== undefined || (cron !== undefined && cron.disabled !== true),
  };
}

/**
 * Returns a grant for a run without `CorralModule`. The grant is never lost. Its fence names no znode, so a server rejects writes that
 * carry it.
 */
function standInGrant(name: string): FiringGrant {
  const release = (): Promise<void> => Promise.resolve();
  return {
    signal: new AbortController().signal,
    fence: { token: 0, path: `/corral/jobs/${name}/lock/none` },
    dueAtMs: Date.now(),
    isHeld: true,
    throwIfLost: () => undefined,
    release,
    [Symbol.asyncDispose]: release,
  };
}

// A decorator above `@Exclusive`, such as that of a transaction, goes on working after the method has returned. The run must last until then,
// or it would count as finished before its commit. So such a method gets one more wrapper outside all decorators, which tells the lock inside
// when the whole call has ended. The lock stays inside, because a decorator above may decide that this replica should not run the job.

type Method = (this: unknown, ...args: unknown[]) => unknown;
type Run = (grant: Grant) => unknown;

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
async function callThrough(inner: Method, decorated: () => unknown, grant?: Grant): Promise<unknown> {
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
function runInside(inner: Method, run: Run, lock: (run: Run) => Promise<unknown>): Promise<unknown> {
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
function standFor(wrapper: Method, method: Method): Method {
  Object.defineProperty(wrapper, 'name', { value: method.name });
  for (const key of Reflect.getMetadataKeys(method))
    Reflect.defineMetadata(key, Reflect.getMetadata(key, method), wrapper);
  return wrapper;
}
