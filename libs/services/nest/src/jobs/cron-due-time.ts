/** Finds the times of `@Cron` and `@Interval`. The file asks the schedule's own job, so that Corral needs no parser of cron expressions. */
import type { CronClock, JobTiming } from '@corral/sdk/internal';
import type { ModulesContainer } from '@nestjs/core';
import { executionAsyncResource } from 'node:async_hooks';
import { isForeignClass } from '../foreign-classes.js';

/** The search for a past time starts this far back: two seconds, an hour, a day, a month and a year. */
const LOOKS_BACK_MS = [2000, 3_600_000, 86_400_000, 31 * 86_400_000, 366 * 86_400_000];
/** No zone sets its clocks back by more than this. */
const CLOCK_CHANGE_MS_MAX = 7_200_000;
/** A call belongs to a timer that has fired at most this long ago. Any other call, as by `fireOnTick()`, asks for a run of its own. */
const CALL_MS_MAX = 5000;

/** The part of Luxon's `DateTime` that is used here. */
interface ZonedTime {
  readonly zoneName: string;
  /** The difference to UTC, in minutes. */
  readonly offset: number;
  toMillis(): number;
  plus(durationMs: number): ZonedTime;
}

/** The part of a job of the package `cron` that is used here. */
interface CronJob {
  readonly cronTime: {
    readonly source: unknown;
    readonly timeZone?: string;
    readonly utcOffset?: number;
    getNextDateFrom(start: ZonedTime): ZonedTime;
  };
  /** Whether its timer is started. Version 3 of the package has `running` instead. */
  readonly isActive?: boolean;
  readonly running?: boolean;
  nextDate(): ZonedTime;
  /** Returns when the job's timer last fired. */
  lastDate(): Date | null | undefined;
}

/** The options that `@Cron` stores with its method. */
export interface CronOptions {
  readonly cronTime: unknown;
  readonly name?: string;
  readonly timeZone?: string;
  readonly utcOffset?: number;
  readonly disabled?: boolean;
}

export type CronJobs = ReadonlyMap<string, CronJob>;

interface SchedulerRegistry {
  getCronJobs(): CronJobs;
  getIntervals(): string[];
  getInterval(name: string): unknown;
}

function schedulerIn(modules: ModulesContainer): Partial<SchedulerRegistry> | undefined {
  const wrappers = [...modules.values()].flatMap(({ providers }) => [...providers.values()]);
  return wrappers.find(({ token }) => isForeignClass(token, 'SchedulerRegistry'))?.instance as
    Partial<SchedulerRegistry> | undefined;
}

/** Returns the jobs of `ScheduleModule` by their names. */
export const cronJobsIn = (modules: ModulesContainer): CronJobs => schedulerIn(modules)?.getCronJobs?.() ?? new Map();

/** Whether a timer of `@Interval` has made the present call, and not the application itself. */
export function isIntervalFiring(modules: ModulesContainer): boolean {
  const scheduler = schedulerIn(modules);
  return (
    scheduler?.getIntervals?.().some((name) => scheduler.getInterval?.(name) === executionAsyncResource()) === true
  );
}

/** Returns the timing of `@Interval`. Corral runs no period by itself if the application has cleared the timer. */
export function intervalTimingIn(modules: ModulesContainer, intervalMs: number): JobTiming {
  const scheduler = schedulerIn(modules);
  // A timer without a name has a random one, so it is found by the period that Node.js keeps in it until it is cleared.
  const isSet = scheduler?.getIntervals?.().some((name) => {
    const timer = Object(scheduler.getInterval?.(name)) as { _repeat?: number; _destroyed?: boolean };
    return timer._repeat === intervalMs && timer._destroyed !== true;
  });
  return isSet === true ? { kind: 'interval', intervalMs } : { kind: 'caller' };
}

/** Returns the timing of `@Cron`. Corral runs no firing by itself if the application has stopped the job, or if it has a single date. */
export function cronTimingOf(jobs: CronJobs, options: CronOptions): JobTiming {
  const job = jobsWith(jobs, options).find((each) => (each.isActive ?? each.running) === true);
  const cron = job?.cronTime.source;
  if (typeof cron !== 'string') return { kind: 'caller' };
  const zoned = job!.nextDate();
  return { kind: 'cron', cron, timeZone: zoned.zoneName, clock: clockOf(job!, zoned) };
}

/** Returns when the firing of a call at `nowMs` was due, or `undefined` if no timer of the schedule has just fired. */
export function cronDueAtMs(jobs: CronJobs, options: CronOptions, nowMs: number): number | undefined {
  const firedAtMsOf = (job: CronJob): number => job.lastDate()?.getTime() ?? -Infinity;
  // Their timers fire in any order, so only the latest is sure to know of this firing.
  const [job] = jobsWith(jobs, options)
    .filter((each) => nowMs - firedAtMsOf(each) <= CALL_MS_MAX)
    .sort((one, other) => firedAtMsOf(other) - firedAtMsOf(one));
  if (typeof job?.cronTime.source !== 'string') return undefined;
  return clockOf(job, job.nextDate()).lastUntil(firedAtMsOf(job));
}

/** A job without a name has a random one, but any job with the same schedule gives the same times. */
function jobsWith(jobs: CronJobs, options: CronOptions): CronJob[] {
  if (options.name !== undefined) return [jobs.get(options.name) ?? []].flat();
  const isSame = ({ cronTime: { source, timeZone, utcOffset } }: CronJob): boolean =>
    source === options.cronTime &&
    (options.timeZone === undefined || timeZone === options.timeZone) &&
    (utcOffset ?? undefined) === options.utcOffset;
  return [...jobs.values()].filter(isSame);
}

/** `zoned` is any time in the zone of the schedule. */
function clockOf({ cronTime }: CronJob, zoned: ZonedTime): CronClock {
  const inZone = (timeMs: number): ZonedTime => zoned.plus(timeMs - zoned.toMillis());
  const nextAfter = (timeMs: number): number => cronTime.getNextDateFrom(inZone(timeMs)).toMillis();
  // When daylight saving time ends, a timer fires a time such as 2:30 once, but one that starts in the repeated hour fires it again.
  const firstOccurrenceOf = (timeMs: number): number => {
    const repeatedMs = (inZone(timeMs - CLOCK_CHANGE_MS_MAX).offset - inZone(timeMs).offset) * 60_000;
    const firstMs = timeMs - repeatedMs;
    const isRepeated = repeatedMs > 0 && nextAfter(firstMs - 1000) === firstMs && nextAfter(firstMs) > timeMs;
    return isRepeated ? firstMs : timeMs;
  };
  const lastUntil = (timeMs: number): number | undefined => {
    const lastMs = searchBack(nextAfter, timeMs);
    return lastMs === undefined ? undefined : firstOccurrenceOf(lastMs);
  };
  return { nextAfter, lastUntil };
}

/** Returns the newest time that is not after `timeMs`. The library only looks ahead, and each look can take milliseconds. */
function searchBack(nextAfter: CronClock['nextAfter'], timeMs: number): number | undefined {
  const found = (fromMs: number): number | undefined => [nextAfter(fromMs)].find((nextMs) => nextMs <= timeMs);
  let lastMs: number | undefined;
  for (let index = 0; lastMs === undefined && index < LOOKS_BACK_MS.length; index += 1)
    lastMs = found(timeMs - LOOKS_BACK_MS[index]!);
  if (lastMs === undefined) return undefined;
  // The schedule has no time between `emptyFromMs` and `timeMs`. Each step halves the range before that.
  let emptyFromMs = timeMs;
  for (let laterMs = found(lastMs); laterMs !== undefined; laterMs = found(lastMs)) {
    const middleMs = Math.floor((laterMs + emptyFromMs) / 2);
    const afterMiddleMs = found(middleMs);
    if (afterMiddleMs === undefined) emptyFromMs = middleMs;
    lastMs = afterMiddleMs ?? laterMs;
  }
  return lastMs;
}
