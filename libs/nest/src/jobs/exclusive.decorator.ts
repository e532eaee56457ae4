import type { Grant } from '@corral/recipes';
import { checkJobName, checkJobOptions, ExclusiveJobs, type JobName, type JobOptions } from '@corral/sdk/internal';
import { Inject, Optional } from '@nestjs/common';
import { MethodMarks } from '../method-marks.js';
import { log } from '../nest-logging.js';
import { jobArguments } from './job-arguments.js';

/** NestJS injects `ExclusiveJobs` into this hidden property of an instance. */
const JOBS = Symbol('corral:exclusive-jobs');
/** The metadata of `@Interval` in @nestjs/schedule. */
const INTERVAL = 'SCHEDULE_INTERVAL_OPTIONS';

/** The methods with `@Exclusive`. */
export const exclusiveMethods = new MethodMarks<JobName>('@Exclusive');

/**
 * All instances call this method, and one of them runs it: once for each firing of `@Cron`, or once in each period of `@Interval`, in any order
 * of the decorators.
 *
 * The clocks of the instances may differ by up to a minute. If the instance dies or loses its session while it runs the method, another
 * instance runs it. A run that throws still counts as a run. On the instances that do not run the method, the call returns `undefined`.
 * Without `CorralModule`, as in a unit test, every call runs the method.
 *
 * The method gets the arguments of its caller. If there are none, as with a schedule, it gets a `Grant` instead, with `signal` and `fence`.
 * To get both, use `@JobGrant()`. The name alone identifies the job, so two calls within half a second are one firing, whatever their arguments.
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
export function Exclusive(name: string, options: JobOptions = {}): MethodDecorator {
  const job = checkJobOptions('@Exclusive', checkJobName('@Exclusive', name), options);
  return (prototype, property, descriptor: PropertyDescriptor) => {
    const method = descriptor.value as (this: unknown, ...args: unknown[]) => unknown;
    let hasWarned = false;
    const exclusive = async function (
      this: Readonly<Record<string | symbol, unknown>>,
      ...args: unknown[]
    ): Promise<unknown> {
      const run = (grant: Grant): unknown => method.apply(this, jobArguments(prototype, property, args, grant));
      const jobs = this[JOBS];
      if (jobs instanceof ExclusiveJobs) {
        const interval = Reflect.getMetadata(INTERVAL, this[property] ?? exclusive) as { timeout: number } | undefined;
        return jobs.run(jobs.nameOf(job), Date.now(), run, interval?.timeout);
      }
      if (!hasWarned) log('warn', 'running job without a lock: its class has no CorralModule', { job: name });
      hasWarned = true;
      return run(standInGrant(name));
    };
    // NestJS names a handler in its logs and in the OpenAPI document by the name of its function.
    Object.defineProperty(exclusive, 'name', { value: method.name });
    // The wrapper takes over the metadata of the decorators below this one, such as the schedule of `@Cron`.
    for (const key of Reflect.getMetadataKeys(method)) {
      Reflect.defineMetadata(key, Reflect.getMetadata(key, method), exclusive);
    }
    // A static method has no instance that NestJS could give a lock to.
    if (typeof prototype !== 'function') exclusiveMethods.add(prototype, property, job);
    Inject(ExclusiveJobs)(prototype, JOBS);
    Optional()(prototype, JOBS);
    descriptor.value = exclusive;
  };
}

/**
 * Returns a grant for a run without `CorralModule`. The grant is never lost. Its fence names no znode, so a server rejects writes that
 * carry it.
 */
function standInGrant(name: string): Grant {
  const release = (): Promise<void> => Promise.resolve();
  return {
    signal: new AbortController().signal,
    fence: { token: 0, path: `/corral/jobs/${name}/lock/none` },
    isHeld: true,
    throwIfLost: () => undefined,
    release,
    [Symbol.asyncDispose]: release,
  };
}
