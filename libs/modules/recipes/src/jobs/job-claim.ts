/** What a replica sends when it claims a run, and what it gets back. */
import type { Grant } from '../grant/grant.js';
import type { JobRun, JobSchedule } from './job-record.js';

/** A call of a job, by a timer or by the application. */
export interface JobCall {
  /** When the call was due, by the replica's clock. */
  readonly firedAtMs: number;
  /** With `false`, every call runs. */
  readonly hasSchedule?: boolean | undefined;
  /** The period of the timer that makes the calls. */
  readonly intervalMs?: number | undefined;
  /** The time since this replica's previous call, if a scheduler does not say when the firing was due. It stands in for the period. */
  readonly sinceLastCallMs?: number | undefined;
  /** Whether a timer has made the call. It is absent if the replica cannot tell. */
  readonly isScheduled?: boolean | undefined;
  readonly hasArguments?: boolean | undefined;
}

/** Times of a cron schedule around a call, or around the present if there is no call. */
export interface CronTimes {
  readonly nextMs: number;
  /** The newest time that has passed. Only a claim without a call has it. */
  readonly lastMs?: number | undefined;
  /** The time before `lastMs`. */
  readonly previousMs?: number | undefined;
}

/** A replica's request for a run. Without a call, it asks for whatever waits: an open run, or a firing that no timer has fired. */
export interface JobClaim {
  /** The id is the same when a claim is repeated. */
  readonly id: string;
  readonly process: string;
  readonly host: string;
  /** The time by the replica's clock. */
  readonly nowMs: number;
  /** How long the process has been running. */
  readonly uptimeMs: number;
  readonly attemptsMax: number;
  readonly ageMsMax: number;
  readonly call?: JobCall | undefined;
  /** Every claim declares the schedule, so the record follows a deployment and its rollback. */
  readonly schedule?: JobSchedule | undefined;
  readonly cronTimes?: CronTimes | undefined;
  /** A replica that should leave an interval to others takes a period only if it is this late. */
  readonly yieldMs?: number | undefined;
  /** Whether the replica has waited since the answer `unreported`. */
  readonly hasAwaitedReport?: boolean | undefined;
}

/**
 * Why a claim has got no run.
 *
 * - `duplicate`: the firing has a run, or nothing waits.
 * - `off`: the replica's host is evacuated.
 * - `wait`: another run comes first, so the replica claims again.
 * - `unreported`: the open run has lost its lock. After an outage its process may still report the outcome, so the replica waits for that.
 */
export type ClaimRefusal = 'duplicate' | 'off' | 'paused' | 'unreported' | 'wait';

/** A run with the lock of its job. */
export interface ClaimedRun {
  readonly run: JobRun;
  readonly lock: Grant;
  /** Stores the outcome of the run, through any outage. The caller releases the lock afterwards, which may then cost nothing. */
  readonly finish: (run: JobRun, signal: AbortSignal) => Promise<void>;
}
