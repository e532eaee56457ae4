import { InvalidOptionError } from '@corral/client';
import { checkWhole } from '@corral/client/internal';
import { checkJobName, checkJobOptions, type JobName, type JobOptions } from '../names/job-scope.js';

/** How often, how late and how long a job runs. */
export interface JobLimits {
  /** How many attempts may end in a crash or a lost lock before the run is abandoned. A shutdown does not count. Default: 3. */
  readonly attemptsMax?: number | undefined;
  /** How long after it was due an interrupted or missed run still begins. Default: 24 hours. */
  readonly ageMsMax?: number | undefined;
  /**
   * How long the job may block its thread without losing its lock. After a crash, the next attempt begins that much later. Without it,
   * a job may block for about 6 s. On a direct connection, `sessionTimeoutMs` decides instead.
   */
  readonly silenceMsMax?: number | undefined;
  /** After this time the run's signal aborts. The run has failed unless it ends without having used its grant. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /** With `false`, a firing that no replica's timer has fired is left out. Default: the newest such firing runs when a replica is back. */
  readonly catchesUp?: boolean | undefined;
}

/**
 * Why a call has not run its job. `duplicate`: its firing has had a run. `busy`: this replica still runs or awaits the previous call.
 * `stopping`: the process shuts down. `off`: its roles are off, or its host is evacuated. `paused`: an operator has paused the job.
 */
export type SkipReason = 'busy' | 'duplicate' | 'off' | 'paused' | 'stopping';

/** The options of a job that runs once for each firing. */
export interface ExclusiveOptions<Skipped = unknown> extends JobLimits, JobOptions {
  /**
   * With `true`, a scheduler calls the job on every replica, and one that is late by up to half a period repeats nothing. With `false`,
   * every call runs, one after another. A job needs this option or `intervalMs`, unless it has `@Cron` or `@Interval`.
   */
  readonly hasSchedule?: boolean | undefined;
  /** Called instead of the job when a call is skipped. The caller gets its result or its error. */
  readonly onSkip?: ((reason: SkipReason) => Skipped) | undefined;
  /** The period of a timer such as `setInterval`, which fires at another time on each replica. `@Interval` sets it by itself. */
  readonly intervalMs?: number | undefined;
}

const LIMITS_MAX = {
  intervalMs: 2 ** 31,
  attemptsMax: 1000,
  ageMsMax: Number.MAX_SAFE_INTEGER,
  silenceMsMax: 12 * 3_600_000,
  timeoutMs: 2 ** 31 - 1,
};

/** Only its author knows which calls of a job belong together. `decorators` names the other choices. @throws InvalidOptionError */
export function checkSchedule(job: string, { hasSchedule, intervalMs }: ExclusiveOptions, decorators = ''): void {
  if ((hasSchedule ?? intervalMs) !== undefined) return;
  throw new InvalidOptionError(
    'hasSchedule',
    `is missing, because ${job} does not say when it is called. Give it ${decorators}intervalMs with the period of a timer such as setInterval, hasSchedule: true if a scheduler calls it at the same times on every replica, or hasSchedule: false if every call must run`,
  );
}

/** @throws TypeError, InvalidOptionError */
export function checkExclusive(caller: string, name: string, options: ExclusiveOptions): ExclusiveOptions & JobName {
  const { ageMsMax, attemptsMax, catchesUp, hasSchedule, intervalMs, onSkip, silenceMsMax, timeoutMs, ...others } =
    Object(options) as ExclusiveOptions;
  const limits = { ageMsMax, attemptsMax, intervalMs, silenceMsMax, timeoutMs };
  for (const option of ['ageMsMax', 'attemptsMax', 'intervalMs', 'silenceMsMax', 'timeoutMs'] as const)
    checkWhole(option, limits[option] ?? 1, 1, LIMITS_MAX[option]);
  if (![undefined, true, false].includes(hasSchedule))
    throw new InvalidOptionError('hasSchedule', 'must be true or false');
  if (![undefined, true, false].includes(catchesUp)) throw new InvalidOptionError('catchesUp', 'must be true or false');
  if (hasSchedule === false && intervalMs !== undefined)
    throw new InvalidOptionError('hasSchedule', 'must not be false for a job with intervalMs');
  if (onSkip !== undefined && typeof onSkip !== 'function')
    throw new InvalidOptionError('onSkip', 'must be a function');
  return {
    ...checkJobOptions(caller, checkJobName(caller, name), typeof options === 'object' ? others : options),
    ...limits,
    catchesUp,
    hasSchedule,
    onSkip,
  };
}
