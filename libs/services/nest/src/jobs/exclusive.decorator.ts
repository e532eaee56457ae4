import type { FiringGrant } from '@corral/sdk';
import {
  checkExclusive,
  checkSchedule,
  ExclusiveJobs,
  type ExclusiveOptions,
  type JobName,
} from '@corral/sdk/internal';
import { Inject, Optional } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { MethodMarks } from '../method-marks.js';
import { log } from '../nest-logging.js';
import { cronDueAtMs, cronJobsIn, type CronOptions, isIntervalFiring } from './cron-due-time.js';
import { jobArguments } from './job-arguments.js';
import { callThrough, type Method, type Run, runInside, standFor } from './outer-calls.js';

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
  /** Lets the instance finish an interrupted run, if the method has a schedule. */
  readonly resume: (jobs: ExclusiveJobs, instance: object) => void;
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
 * instance runs it, even one that starts later. A run that throws has failed, and is not repeated.
 * On the instances that do not run the method, the call returns `undefined`, or the result of `onSkip`.
 * Without `CorralModule`, as in a unit test, every call runs the method.
 *
 * The method gets the arguments of its caller. If there are none, as with a schedule, it gets a `FiringGrant` instead, with `signal`, `fence` and `dueAtMs`.
 * To get both, use `@JobGrant()`. The name alone identifies the job, so two calls within half a second are one firing, unless `hasSchedule` is false.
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
    let hasWarned = false;
    const exclusive = async function (this: Partial<JobHost>, ...args: unknown[]): Promise<unknown> {
      const run: Run = (grant) => method.apply(this, jobArguments(prototype, property, args, grant));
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
      const { cron, intervalMs } = scheduleOf(Reflect.get(instance, property) as Method);
      if ((cron ?? intervalMs) === undefined)
        checkSchedule(
          `@Exclusive('${name}') on ${instance.constructor.name}.${String(property)}`,
          job,
          '@Cron, @Interval, ',
        );
    };
    const resume: ExclusiveMark['resume'] = (jobs, instance) => {
      const own = Reflect.get(instance, property) as Method;
      const { intervalMs = job.intervalMs, isScheduled } = scheduleOf(own);
      // The outermost wrapper would begin a call of its own, without the grant.
      const entry = own === Reflect.get(prototype, property) ? decorated : own;
      const run: Run = (grant) => callThrough(exclusive, () => entry.call(instance), grant);
      if (isScheduled) void jobs.resume(jobs.nameOf(job), run, { ...job, intervalMs });
    };
    // A static method has no instance that NestJS could give a lock to.
    if (typeof prototype !== 'function') exclusiveMethods.add(prototype, property, { ...job, check, resume });
    Inject(ExclusiveJobs)(prototype, JOBS);
    Optional()(prototype, JOBS);
    Inject(ModulesContainer)(prototype, MODULES);
    Optional()(prototype, MODULES);
    descriptor.value = exclusive;
  };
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
