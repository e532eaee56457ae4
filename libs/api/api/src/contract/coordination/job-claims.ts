/** The body of a claim. `decideClaim` in the recipes has the rules. */
import {
  type CronTimes,
  type JobCall,
  type JobClaim,
  type JobSchedule,
  SCHEDULE_KINDS,
} from '@corral/recipes/internal';
import { FastPath } from '../input/fast-path.js';
import { ChoiceField, FlagField, IntegerField, PartField, TextField } from '../input/fields.js';
import { WAIT_MS_MAX } from '../operation.js';

export const UNIX_MS = { min: 0, max: Number.MAX_SAFE_INTEGER, example: 1_800_000_000_000 };
const DURATION_MS = { min: 0, max: Number.MAX_SAFE_INTEGER, example: 60_000 };
const PERIOD_MS = { ...DURATION_MS, min: 1 };

/** A call of a job, by a timer or by the application. */
@FastPath()
export class JobCallDto implements JobCall {
  @IntegerField({ description: "When the call was due, by the replica's clock", ...UNIX_MS })
  readonly firedAtMs!: number;

  @FlagField({ description: 'false: every call runs', optional: true })
  readonly hasSchedule?: boolean | undefined;

  @IntegerField({ description: 'The period of the timer that makes the calls', optional: true, ...PERIOD_MS })
  readonly intervalMs?: number | undefined;

  @IntegerField({ description: "The time since this replica's previous call", optional: true, ...DURATION_MS })
  readonly sinceLastCallMs?: number | undefined;

  @FlagField({ description: 'Whether a timer has made the call', optional: true })
  readonly isScheduled?: boolean | undefined;

  @FlagField({ description: 'Whether the caller has passed arguments', optional: true })
  readonly hasArguments?: boolean | undefined;
}

/** When a job runs. */
@FastPath()
export class JobScheduleDto implements JobSchedule {
  @ChoiceField({ description: 'What fires the job', choices: SCHEDULE_KINDS })
  readonly kind!: JobSchedule['kind'];

  @TextField({ description: 'The cron expression, for people', optional: true, max: 1000, example: '0 3 * * *' })
  readonly cron?: string | undefined;

  @TextField({ description: 'The zone of the cron expression', optional: true, max: 255, example: 'Europe/Berlin' })
  readonly timeZone?: string | undefined;

  @IntegerField({
    description: 'The period of an interval',
    when: ({ intervalMs, kind }) => kind === 'interval' || intervalMs !== undefined,
    ...PERIOD_MS,
  })
  readonly intervalMs?: number | undefined;

  @FlagField({ description: 'Whether a firing that no timer has fired runs afterwards' })
  readonly catchesUp!: boolean;

  @FlagField({ description: 'Whether the replica can begin a run without a caller' })
  readonly isRunnable!: boolean;
}

/** Times of a cron schedule around a call, or around the present. */
@FastPath()
export class CronTimesDto implements CronTimes {
  @IntegerField({ description: 'The next time', ...UNIX_MS })
  readonly nextMs!: number;

  @IntegerField({ description: 'The newest time that has passed', optional: true, ...UNIX_MS })
  readonly lastMs?: number | undefined;

  @IntegerField({ description: 'The time before that', optional: true, ...UNIX_MS })
  readonly previousMs?: number | undefined;
}

/** A replica's request for a run. */
@FastPath()
export class JobClaimDto implements JobClaim {
  @TextField({ description: 'The same when the claim is repeated', min: 1, max: 64, example: 'c1' })
  readonly id!: string;

  @TextField({ description: 'The name of the process', min: 1, max: 255, example: 'web-1' })
  readonly process!: string;

  @TextField({ description: 'Its host', min: 1, max: 255, example: 'host-7' })
  readonly host!: string;

  @IntegerField({ description: 'How long the lease lasts', min: 1000, max: WAIT_MS_MAX, example: 10_000 })
  readonly ttlMs!: number;

  @IntegerField({ description: "The time by the replica's clock", ...UNIX_MS })
  readonly nowMs!: number;

  @IntegerField({ description: 'How long the process has been running', ...DURATION_MS })
  readonly uptimeMs!: number;

  @IntegerField({ description: 'How many attempts may end in a crash', min: 1, max: 1000, example: 3 })
  readonly attemptsMax!: number;

  @IntegerField({ description: 'How long after it was due a run may begin', ...PERIOD_MS })
  readonly ageMsMax!: number;

  @PartField(() => JobCallDto, { description: 'Without a call, the claim takes whatever waits', optional: true })
  readonly call?: JobCallDto | undefined;

  @PartField(() => JobScheduleDto, { description: 'The schedule that the replica has', optional: true })
  readonly schedule?: JobScheduleDto | undefined;

  @PartField(() => CronTimesDto, { description: 'The times of a cron schedule', optional: true })
  readonly cronTimes?: CronTimesDto | undefined;

  @IntegerField({ description: 'Take a period of an interval only if it is this late', optional: true, ...DURATION_MS })
  readonly yieldMs?: number | undefined;

  @FlagField({ description: 'Whether the replica has waited since the answer unreported', optional: true })
  readonly hasAwaitedReport?: boolean | undefined;
}
