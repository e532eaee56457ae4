/**
 * Runs each firing of a job on one replica. Every call becomes a claim, and Corral's record of the job decides who gets the run; see
 * `job-record.ts` in the recipes. `attend-job.ts` claims the runs that have no call, and `job-attempt.ts` carries a run out.
 */
import { isProblem } from '@corral/api';
import { MultiError, NoAuthError } from '@corral/client';
import { messageOf } from '@corral/primitives';
import { type ClaimedRun, isTimed, type JobCall, type JobClaim, ownHostName } from '@corral/recipes/internal';
import { endsWithin, HostClock } from '@corral/timing';
import { randomUUID } from 'node:crypto';
import { InProgress } from '../lifecycle/in-progress.js';
import { fullNameOf, type JobName } from '../names/job-scope.js';
import { attendJob } from './attend-job.js';
import { giveWay, HEAD_START_MS, type JobParts } from './give-way.js';
import { JobAttempt } from './job-attempt.js';
import type { ExclusiveOptions, SkipReason } from './job-limits.js';
import { declarationOf, type DeclaredJob, type Job } from './job-timing.js';

const ATTEMPTS_DEFAULT = 3;
const AGE_MS_DEFAULT = 86_400_000;
/** After an outage, a process that has finished a run meanwhile says so within this time. */
const LATE_REPORT_MS = 2500;
const LAST_WRITE_MS = 1000;
/** A call that waits for another run claims again after a tenth of the time that it has waited, within these limits. */
const POLL_MS_MIN = 100;
const POLL_MS_MAX = 5000;

/** The options of one call. Only a call with `isScheduled` waits for the end of the start, because a hook of the start may await another. */
export type Firing = ExclusiveOptions & Omit<JobCall, 'firedAtMs'>;

interface ClaimTerms {
  readonly id: string;
  readonly options: ExclusiveOptions;
  readonly call: JobCall | undefined;
  readonly yieldMs: number;
}

/** The jobs of one process. */
export class ExclusiveJobs {
  /** The jobs that the credentials of this process may not run, each with the reason. */
  readonly refusals = new Map<string, string>();
  readonly #parts: JobParts;
  readonly #declared = new Map<string, DeclaredJob>();
  /** When the call in progress of each job has ended. */
  readonly #calls = new Map<string, Promise<void>>();
  readonly #attempts = new Map<string, JobAttempt>();
  /** The jobs whose first skipped call was logged, because their caller may not expect it. */
  readonly #warned = new Set<string>();
  readonly #work = new InProgress();
  readonly #stopping = new AbortController();
  readonly #interrupted = new AbortController();
  /** The time of each job's last call, by the monotonic clock. The start of the process counts as a call. */
  readonly #calledAtMs = new Map<string, number>();
  readonly #createdAtMs: number;
  readonly #host = ownHostName();
  /** Since when the process fails its health check, by the monotonic clock. */
  #failsSinceMs: number | undefined;

  constructor(parts: JobParts) {
    const { clock, state } = parts;
    this.#parts = parts;
    this.#createdAtMs = clock.nowMs();
    state.onChange(() => (this.#failsSinceMs = state.isFailing ? (this.#failsSinceMs ?? clock.nowMs()) : undefined));
  }

  /** Returns the full name of a job, which `run` expects. @throws ConfigUsageError */
  nameOf(job: JobName): string {
    return fullNameOf(job, this.#parts.uses);
  }

  /** The names of the jobs in progress. */
  get running(): string[] {
    return [...new Set([...this.#calls.keys(), ...this.#attempts.keys()])];
  }

  /** Tells Corral of a job and its schedule, and takes its runs that have no caller. Of two with one name, a scheduled one counts. */
  declare(name: string, declared: DeclaredJob): void {
    if (this.#parts.uses.roles === false) return;
    const known = this.#declared.get(name);
    const isLesser = known?.job !== undefined && (declared.job === undefined || !isTimed(declared.timingNow()));
    if (!isLesser) this.#declared.set(name, declared);
    if (known !== undefined) return;
    let id = randomUUID();
    const claim = (): Promise<boolean> => this.#takeWhatWaits(name, id, () => (id = randomUUID()));
    const isRunnable = (): boolean => this.#declared.get(name)!.job !== undefined;
    void attendJob(this.#parts, { name, claim, isRunnable }, this.#stopping.signal);
  }

  /**
   * Works like `run`, for a call by a scheduler that does not say when the firing was due. A plain timer ignores the promise, so only a
   * failure of the job itself is left unhandled. Otherwise an outage of Corral, or an operator's stop, would end the process.
   */
  fire(name: string, job: Job, options: Firing): Promise<unknown> {
    let hasFailed = false;
    const watched: Job = async (grant) => {
      try {
        return await job(grant);
      } catch (error) {
        hasFailed = !grant.signal.aborted;
        throw error;
      }
    };
    const onSkip = (reason: SkipReason): unknown => {
      hasFailed = true;
      return options.onSkip?.(reason);
    };
    if (options.hasSchedule !== false && this.#parts.uses.roles === false && options.isScheduled !== false) {
      if (options.isScheduled === undefined)
        this.#warnOnce(name, 'skipped a call of a scheduled job, because the roles of this process are off');
      return Promise.resolve('off' as const).then(onSkip);
    }
    const firing = { ...options, onSkip, sinceLastCallMs: this.sinceLastCallMs(name) };
    const fired: Promise<unknown> = this.run(name, Date.now(), watched, firing).catch((error: unknown) => {
      if (!hasFailed)
        fired.catch(() =>
          this.#parts.log('warn', 'a firing of a job was cut short', { job: name, error: messageOf(error) }),
        );
      throw error;
    });
    return fired;
  }

  /**
   * Runs the job unless a replica has done so for a firing at the same time, or within the interval.
   * @throws what the job throws; GrantLostError
   */
  async run(name: string, firedAtMs: number, job: Job, options: Firing = {}): Promise<unknown> {
    const { clock, log, state, uses } = this.#parts;
    const { hasSchedule, isScheduled, onSkip } = options;
    if (isScheduled === true && uses.roles === false) return onSkip?.('off');
    const headStartMs = Math.min(HEAD_START_MS, this.sinceLastCallMs(name) / 2);
    this.#calledAtMs.set(name, clock.nowMs());
    if (this.#calls.has(name) || this.#attempts.has(name)) {
      void this.#attempts.get(name)?.abandonIfHung(clock.nowMs() - (this.#failsSinceMs ?? Infinity));
      if (hasSchedule !== false) {
        if (state.mayRunRoles) log('warn', 'skipped job: its previous run has not ended', { job: name });
        return onSkip?.('busy');
      }
    }
    while (this.#calls.has(name)) await this.#calls.get(name);
    const end = this.#work.begin();
    let tellEnded!: () => void;
    this.#calls.set(name, new Promise((resolve) => (tellEnded = resolve)));
    let claimed: ClaimedRun | SkipReason;
    try {
      claimed = await this.#claimForCall(name, firedAtMs, options, headStartMs);
      if (typeof claimed !== 'string') return await this.#attempt(name, claimed, job, options);
    } finally {
      this.#calls.delete(name);
      tellEnded();
      end();
    }
    return onSkip?.(claimed);
  }

  /** Leaves new and waiting firings to other replicas, and resolves when the running jobs have ended and are recorded. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#work.ended();
  }

  /** Tells the running jobs to stop. Their errors from now on are no failures, because the shutdown closes what they need. */
  async interrupt(): Promise<void> {
    const late = new AbortController();
    const writes = [...this.#attempts.values()].map((attempt) => attempt.markInterrupted(late.signal));
    await endsWithin(HostClock.system, LAST_WRITE_MS, Promise.all(writes));
    late.abort();
    this.#interrupted.abort(new Error('the application shuts down'));
  }

  async #claimForCall(
    name: string,
    firedAtMs: number,
    options: Firing,
    headStartMs: number,
  ): Promise<ClaimedRun | SkipReason> {
    const { log, state } = this.#parts;
    const { hasArguments, hasSchedule, intervalMs, isScheduled, sinceLastCallMs } = options;
    const { signal } = this.#stopping;
    const call = {
      firedAtMs: Math.round(firedAtMs),
      hasArguments,
      hasSchedule,
      intervalMs,
      isScheduled,
      sinceLastCallMs,
    };
    try {
      if (isScheduled === true && !state.mayRunRoles) await state.until(() => state.mayRunRoles, signal);
      const yieldMs = hasSchedule === false ? 0 : await giveWay(this.#parts, { headStartMs, intervalMs, signal });
      return await this.#claim(name, { id: randomUUID(), options, call, yieldMs });
    } catch (error) {
      this.#noteRefusal(name, error);
      if (!signal.aborted) throw error;
      log('info', 'left job to other instances: the application shuts down', { job: name });
      return 'stopping';
    }
  }

  /** Resolves with whether Corral has accepted the claim, and never rejects. */
  async #takeWhatWaits(name: string, id: string, onClaimed: () => void): Promise<boolean> {
    const { log } = this.#parts;
    const { signal } = this.#stopping;
    const declared = this.#declared.get(name)!;
    const { job, options } = declared;
    // This replica's own run has declared the job, and may still be running after it has lost its lock.
    if (this.#attempts.has(name)) return true;
    const end = this.#work.begin();
    let hasBegun = false;
    try {
      const { intervalMs } = declared.timingNow();
      const yieldMs = await giveWay(this.#parts, { headStartMs: HEAD_START_MS, intervalMs, signal });
      const claimed = await this.#claim(name, { id, options, call: undefined, yieldMs });
      if (typeof claimed === 'string') return true;
      hasBegun = true;
      onClaimed();
      await this.#attempt(name, claimed, job!, options);
    } catch (error) {
      if (hasBegun) log('error', 'a run of a job did not finish', { job: name, error: messageOf(error) });
      else if (!signal.aborted && !this.#noteRefusal(name, error))
        log('warn', 'failed to claim a run of a job, will retry', { job: name, error: messageOf(error) });
    } finally {
      end();
    }
    return hasBegun;
  }

  /** Claims until the answer is final. @throws the reason of the shutdown; Corral's refusal */
  async #claim(name: string, terms: ClaimTerms): Promise<ClaimedRun | SkipReason> {
    const { clock, coordination } = this.#parts;
    const { signal } = this.#stopping;
    let startedAtMs = clock.nowMs();
    let unreportedSinceMs = Infinity;
    const claimNow = (): JobClaim => this.#claimOf(name, terms, clock.nowMs() - unreportedSinceMs >= LATE_REPORT_MS);
    for (;;) {
      signal.throwIfAborted();
      const isBusy = this.#attempts.has(name);
      if (isBusy && terms.call === undefined) return 'busy';
      const call = { signal, silenceMs: terms.options.silenceMsMax };
      const askedAtMs = clock.nowMs();
      const answer = isBusy ? 'wait' : await coordination.claimRun(name, claimNow, call);
      this.refusals.delete(name);
      if (answer === 'off') this.#warnOnce(name, 'left job to other instances: this host is evacuated');
      if (typeof answer !== 'string') return signal.aborted ? giveBack(answer) : answer;
      if (answer !== 'wait' && answer !== 'unreported') return answer;
      unreportedSinceMs = answer === 'wait' ? Infinity : Math.min(unreportedSinceMs, clock.nowMs());
      // An answer that is this late follows an outage, after which a holder that has given up is about to release its lock.
      if (clock.nowMs() - askedAtMs > POLL_MS_MAX) startedAtMs = clock.nowMs();
      const pauseMsMax = answer === 'wait' ? POLL_MS_MAX : LATE_REPORT_MS / 5;
      await clock.sleep(Math.min(pauseMsMax, Math.max(POLL_MS_MIN, (clock.nowMs() - startedAtMs) / 10)), signal);
    }
  }

  #claimOf(name: string, { call, id, options, yieldMs }: ClaimTerms, hasAwaitedReport: boolean): JobClaim {
    const { clock, processName } = this.#parts;
    const declared = this.#declared.get(name);
    return {
      id,
      process: processName,
      host: this.#host,
      nowMs: Date.now(),
      uptimeMs: Math.round(clock.nowMs() - this.#createdAtMs),
      attemptsMax: options.attemptsMax ?? ATTEMPTS_DEFAULT,
      ageMsMax: options.ageMsMax ?? AGE_MS_DEFAULT,
      call,
      yieldMs,
      hasAwaitedReport,
      ...(declared && declarationOf(declared, call?.firedAtMs)),
    };
  }

  async #attempt(name: string, claimed: ClaimedRun, job: Job, { timeoutMs }: ExclusiveOptions): Promise<unknown> {
    const attempt = new JobAttempt(this.#parts, name, claimed, this.#interrupted.signal);
    this.#attempts.set(name, attempt);
    try {
      return await attempt.run(job, timeoutMs);
    } finally {
      if (this.#attempts.get(name) === attempt) this.#attempts.delete(name);
    }
  }

  /** The start of the process counts as a call. */
  sinceLastCallMs(name: string): number {
    return Math.round(this.#parts.clock.nowMs() - (this.#calledAtMs.get(name) ?? this.#createdAtMs));
  }

  #warnOnce(job: string, message: string): void {
    if (!this.#warned.has(job)) this.#parts.log('warn', message, { job });
    this.#warned.add(job);
  }

  #noteRefusal(name: string, error: unknown): boolean {
    const cause = error instanceof MultiError ? error.cause : error;
    if (!isProblem(cause, 'forbidden') && !(cause instanceof NoAuthError)) return false;
    const remedy = `grant writer on the lock ${name}, or give the job the scope "service" and grant the prefix "SERVICE."`;
    if (!this.refusals.has(name))
      this.#parts.log('error', 'this job cannot run, because Corral refuses it', {
        job: name,
        error: cause.message,
        remedy,
      });
    this.refusals.set(name, cause.message);
    return true;
  }
}

/** A run that arrives during a shutdown goes to another replica, without counting as an attempt. */
async function giveBack({ finish, lock, run }: ClaimedRun): Promise<SkipReason> {
  await finish({ ...run, state: 'interrupted' }, lock.signal).catch(() => undefined);
  await lock.release().catch(() => undefined);
  return 'stopping';
}
