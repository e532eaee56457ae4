import type { Grant } from '@corral/recipes';
import { Inject, Optional } from '@nestjs/common';
import { log } from '../nest-logging.js';
import { ExclusiveJobs } from './exclusive-jobs.js';
import { checkJobName } from './leader.decorator.js';

/** Where NestJS injects the jobs into an instance. */
const JOBS = Symbol('corral:exclusive-jobs');
/** The metadata of `@Interval` in @nestjs/schedule. */
const INTERVAL = 'SCHEDULE_INTERVAL_OPTIONS';

/**
 * All instances call this method, and one of them runs it: once for each firing of `@Cron`, or once in each period of `@Interval`, in any order
 * of the decorators.
 *
 * The clocks of the instances may differ by up to a minute. If the instance dies or loses its session while it runs the method, another one runs
 * it. If the method throws, it counts as run. The method gets a `Grant`, with `signal` and `fence`, and returns `undefined` where it does not run.
 * Without `CorralModule`, as in a unit test, every call runs it.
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
 *   @Exclusive('nightly-report')
 *   async send() {}
 * }
 * ```
 */
export function Exclusive(name: string): MethodDecorator {
  checkJobName('@Exclusive', name);
  return (prototype, property, descriptor: PropertyDescriptor) => {
    const method = descriptor.value as (this: unknown, grant: Grant) => unknown;
    let hasWarned = false;
    const exclusive = async function (this: Readonly<Record<string | symbol, unknown>>): Promise<unknown> {
      const jobs = this[JOBS];
      if (jobs instanceof ExclusiveJobs) {
        const interval = Reflect.getMetadata(INTERVAL, this[property] ?? exclusive) as { timeout: number } | undefined;
        return jobs.run(name, Date.now(), (grant) => method.call(this, grant), interval?.timeout);
      }
      if (!hasWarned) log('warn', 'running job without a lock: its class has no CorralModule', { job: name });
      hasWarned = true;
      return method.call(this, standInGrant(name));
    };
    // What decorators below this one have noted, such as the schedule of `@Cron`.
    for (const key of Reflect.getMetadataKeys(method)) {
      Reflect.defineMetadata(key, Reflect.getMetadata(key, method), exclusive);
    }
    Inject(ExclusiveJobs)(prototype, JOBS);
    Optional()(prototype, JOBS);
    descriptor.value = exclusive;
  };
}

/** Never lost. Its fence names no znode, so a server rejects writes that carry it. */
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
