import { isProblem } from '@corral/api';
import { NoAuthError } from '@corral/client';
import { JOB_PREFIX } from '@corral/live-config/internal';
import { messageOf } from '@corral/primitives';
import type { Grant } from '@corral/recipes';
import {
  type JobRun,
  type JobTurn,
  OVERDUE_AFTER_MS,
  type ReplicaJobHistory,
  RUN_ERROR_LENGTH_MAX,
  whyUnfit,
} from '@corral/recipes/internal';
import { endsWithin, HostClock, onAbort, pauseUnlessAborted, unlessAborted } from '@corral/timing';
import type { DutyContext } from '../duties/duty-context.js';
import { InProgress } from '../lifecycle/in-progress.js';
import { fullNameOf, type JobName } from '../names/job-scope.js';
import type { Discovery } from '../ports/ports.js';
import type { SkipReason } from './job-limits.js';
import { type Firing, type FiringGrant, jobGrantOf, lastEndedMs, openRunOf, planRun } from './plan-run.js';

/** A last run that lies further than this in the future was recorded by a wrong clock. */
const CLOCK_SKEW_MS_MAX = 60_000;
/** A smaller difference to the servers' clock may be the delay of a request, and cannot double a run. */
const CLOCK_NOISE_MS = 5000;
/** A process looks for interrupted runs this long after its start. A script that only borrows the application has ended by then. */
const RESUME_AFTER_MS = 5000;
/** After an outage, a process that has finished a run meanwhile says so within this time. */
const LATE_REPORT_MS = 2500;
const LAST_WRITE_MS = 1000;
/** A replica that is not ready lets the ready ones go first for this long, or for half the time since its previous firing. */
const HEAD_START_MS = 2000;
const YIELDED_INTERVAL_MS_MAX = 120_000;

export interface JobParts extends Omit<DutyContext, 'registrar' | 'role'> {
  readonly discovery: Discovery;
}

type Job = (grant: FiringGrant) => unknown;

interface ActiveRun {
  readonly run: JobRun;
  readonly lock: Grant;
  /** Whether the process passed its health check when the run began. */
  readonly wasPassing: boolean;
}

/** Runs each firing of a job once: all instances wait in line, the first one runs the job, and the others find that it was done. */
export class ExclusiveJobs {
  /** The jobs that the credentials of this process may not run, each with the reason. */
  readonly refusals = new Map<string, string>();
  readonly #parts: JobParts;
  /** The firings in progress, each with its run once that has begun. */
  readonly #active = new Map<string, ActiveRun | undefined>();
  /** When the firing in progress of each job has ended. */
  readonly #ends = new Map<string, Promise<void>>();
  /** The jobs whose first skipped call was logged, because their caller may not expect it. */
  readonly #warned = new Set<string>();
  readonly #runs = new InProgress();
  readonly #stopping = new AbortController();
  readonly #interrupted = new AbortController();
  /** The time of each job's last call, by the monotonic clock. The start of the process counts as a call. */
  readonly #calledAtMs = new Map<string, number>();
  readonly #createdAtMs: number;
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
    return [...this.#active.keys()];
  }

  /**
   * Works like `run`, for a call by a scheduler that does not say when the firing was due. A plain timer ignores the promise, so only a
   * failure of the job itself is left unhandled. Otherwise an outage of Corral would end the process.
   */
  fire(name: string, job: Job, options: Omit<Firing, 'firedAtMs'>): Promise<unknown> {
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
    const firing = { ...options, onSkip, sinceLastCallMs: this.#sinceLastCallMs(name) };
    const fired: Promise<unknown> = this.run(name, Date.now(), watched, firing).catch((error: unknown) => {
      if (!hasFailed)
        fired.catch(() =>
          this.#parts.log('warn', 'a firing of a job was cut short', { job: name, error: messageOf(error) }),
        );
      throw error;
    });
    return fired;
  }

  #warnOnce(job: string, message: string): void {
    if (!this.#warned.has(job)) this.#parts.log('warn', message, { job });
    this.#warned.add(job);
  }

  #sinceLastCallMs(name: string): number {
    return this.#parts.clock.nowMs() - (this.#calledAtMs.get(name) ?? this.#createdAtMs);
  }

  /**
   * Runs the job unless an instance has done so for a firing at the same time, or within the interval.
   * @throws what the job throws; GrantLostError
   */
  async run(name: string, firedAtMs: number, job: Job, options: Omit<Firing, 'firedAtMs'> = {}): Promise<unknown> {
    const { clock, coordination, log, state, uses } = this.#parts;
    const { hasSchedule, isScheduled, onSkip } = options;
    if (isScheduled === true && uses.roles === false) return onSkip?.('off');
    const headStartMs = Math.min(HEAD_START_MS, this.#sinceLastCallMs(name) / 2);
    this.#calledAtMs.set(name, clock.nowMs());
    while (this.#active.has(name)) {
      void this.#abandonIfHung(name);
      if (hasSchedule === false) await this.#ends.get(name);
      else {
        if (state.mayRunRoles) log('warn', 'skipped job: its previous run has not ended', { job: name });
        return onSkip?.('busy');
      }
    }
    const { signal } = this.#stopping;
    const end = this.#runs.begin();
    let tellEnded!: () => void;
    this.#active.set(name, undefined);
    this.#ends.set(name, new Promise((resolve) => (tellEnded = resolve)));
    let hasBegun = false;
    let skipped: SkipReason = 'duplicate';
    try {
      if (isScheduled === true && !state.mayRunRoles) await state.until(() => state.mayRunRoles, signal);
      const firing = { ...options, firedAtMs };
      if (state.mayRunRoles && state.reasonToGiveWay !== undefined && hasSchedule !== false)
        firing.firedAtMs -= await this.#letOthersGoFirst(headStartMs, options.intervalMs);
      else if (state.yieldsJobs && hasSchedule !== false)
        firing.firedAtMs -= await this.#letCanariesGoFirst(headStartMs, options.intervalMs);
      signal.throwIfAborted();
      const runIfDue = async (turn: JobTurn): Promise<unknown> => {
        this.refusals.delete(name);
        const run = await this.#begin(name, firing, turn);
        if (typeof run === 'string') return void (skipped = run);
        hasBegun = true;
        return this.#attempt(name, run, job, turn);
      };
      const result = await coordination.inTurn(name, runIfDue, { signal, silenceMs: options.silenceMsMax });
      if (hasBegun) return result;
    } catch (error) {
      if (!hasBegun) this.#noteRefusal(name, error);
      if (hasBegun || !signal.aborted) throw error;
      log('info', 'left job to other instances: the application shuts down', { job: name });
    } finally {
      this.#active.delete(name);
      tellEnded();
      end();
    }
    return onSkip?.(signal.aborted ? 'stopping' : skipped);
  }

  /**
   * Gives the ready replicas a head start, and returns how much older this call is to count. The timers of an interval fire at any time in
   * the period, so the call then stands for the period before, and runs only if no replica has taken that.
   */
  async #letOthersGoFirst(headStartMs: number, intervalMs: number | undefined): Promise<number> {
    const { clock, discovery, processName, state, uses } = this.#parts;
    const { signal } = this.#stopping;
    const paused = pauseUnlessAborted(clock, headStartMs, signal);
    if (intervalMs === undefined || uses.registerService === undefined) return paused.then(() => 0);
    const { id = processName, name } = uses.registerService;
    const pool = discovery.pool(name, { confirmsDrains: false });
    await Promise.all([paused, pool.ready({ signal, timeoutMs: HEAD_START_MS }).catch(() => undefined)]);
    const rivals = pool.instances
      .filter((each) => each.id !== id && each.status !== 'DOWN' && each.status !== 'DRAINING')
      .map(({ health }) => ({ notReady: health === 'failing' ? health : undefined }));
    pool.close();
    return whyUnfit(state.reasonToGiveWay, rivals) === undefined ? 0 : intervalMs;
  }

  /** A job shows whether a release breaks it only if a canary runs it. A gate waits for minutes, so a long interval is not put off. */
  async #letCanariesGoFirst(headStartMs: number, intervalMs = Infinity): Promise<number> {
    await pauseUnlessAborted(this.#parts.clock, headStartMs, this.#stopping.signal);
    return intervalMs <= YIELDED_INTERVAL_MS_MAX ? intervalMs : 0;
  }

  /**
   * A run that outlasts its period, while its process has begun to fail its check, probably hangs, and would block every later firing. It
   * is not repeated, because it may still finish. Never rejects.
   */
  async #abandonIfHung(name: string): Promise<void> {
    const { clock, log } = this.#parts;
    const [active, failsSinceMs] = [this.#active.get(name), this.#failsSinceMs ?? Infinity];
    if (active?.wasPassing !== true || !active.lock.isHeld || clock.nowMs() - failsSinceMs < OVERDUE_AFTER_MS) return;
    const error = 'it had not ended by the next firing, and its process failed the health check';
    log('error', 'abandoned a run of a job', { job: name, reason: error });
    await this.#store(name, { ...active.run, state: 'abandoned', endedAtMs: Date.now(), error }, active.lock.signal);
    await active.lock.release().catch(() => undefined);
  }

  /** Takes part in a run that was due before this process started, so that a rolling update cannot lose it. Never rejects. */
  async resume(name: string, job: Job, options: Omit<Firing, 'firedAtMs'>): Promise<void> {
    const { clock, coordination, log } = this.#parts;
    const { signal } = this.#stopping;
    if (this.#parts.uses.roles === false) return;
    try {
      await clock.background.sleep(RESUME_AFTER_MS, signal);
      const open = openRunOf(await coordination.readJob(name, { signal }));
      if (open !== undefined && open.hasArguments !== true && !this.#active.has(name))
        await this.run(name, open.dueAtMs, job, {
          ...options,
          hasSchedule: true,
          isScheduled: true,
          isResumed: true,
          onSkip: undefined,
        });
    } catch (error) {
      if (!signal.aborted && !this.#noteRefusal(name, error))
        log('error', 'failed to finish an interrupted job', { job: name, error: messageOf(error) });
    }
  }

  /** Leaves new and waiting firings to other instances, and resolves when the running jobs have ended and are recorded. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#runs.ended();
  }

  /** Tells the running jobs to stop. Their errors from now on are no failures, because the shutdown closes what they need. */
  async interrupt(): Promise<void> {
    const late = new AbortController();
    const writes = [...this.#active].map(async ([name, active]) => {
      if (active?.lock.isHeld === true) await this.#store(name, { ...active.run, state: 'interrupted' }, late.signal);
    });
    await endsWithin(HostClock.system, LAST_WRITE_MS, Promise.all(writes));
    late.abort();
    this.#interrupted.abort(new Error('the application shuts down'));
  }

  async #begin(name: string, firing: Firing, turn: JobTurn): Promise<JobRun | SkipReason> {
    const { log, processName } = this.#parts;
    const { signal } = turn.grant;
    // The timers of an interval know no time of day, so the replicas can compare their firings only by the servers' clock.
    const isInterval = firing.intervalMs !== undefined && firing.isResumed !== true;
    const clockOffsetMs = async (): Promise<number> => (await turn.serverTimeMs()) - Date.now();
    const [history, offsetMs] = await Promise.all([this.#read(name, turn), isInterval ? clockOffsetMs() : 0]);
    const firedAtMs = firing.firedAtMs + (Math.abs(offsetMs) > CLOCK_NOISE_MS ? offsetMs : 0);
    const { abandoned, next } = planRun(history, { ...firing, firedAtMs }, Date.now() + firedAtMs - firing.firedAtMs);
    const isLeftToOthers =
      history.isHostEvacuated === true && firing.hasSchedule !== false && firing.isScheduled !== false;
    if (isLeftToOthers) {
      this.#warnOnce(name, 'left job to other instances: this host is evacuated');
      if (openRunOf(history) !== undefined) return 'off';
    }
    if (abandoned !== undefined) {
      log('error', 'abandoned a run of a job', { job: name, reason: abandoned.error });
      await this.#store(name, abandoned, signal);
    }
    if (next === undefined) return 'duplicate';
    const run: JobRun = {
      ...next,
      // The run stays open, so that even a replica that starts later takes it.
      state: isLeftToOthers ? 'interrupted' : 'running',
      process: processName,
      beganAtMs: Date.now(),
      hasArguments: firing.hasArguments || undefined,
    };
    await this.#store(name, run, signal);
    turn.grant.throwIfLost();
    return isLeftToOthers ? 'off' : run;
  }

  async #read(name: string, turn: JobTurn): Promise<ReplicaJobHistory> {
    const { clock, coordination, log } = this.#parts;
    const { signal } = turn.grant;
    let history = await coordination.readJob(name, { signal });
    if (openRunOf(history)?.state === 'running') {
      await clock.sleep(LATE_REPORT_MS, signal);
      history = await coordination.readJob(name, { signal });
    }
    const lastMs = lastEndedMs(history);
    // Either clock may be the wrong one. The clock of the servers decides.
    if (lastMs <= Date.now() + CLOCK_SKEW_MS_MAX) return history;
    const latestMs = (await turn.serverTimeMs()) + CLOCK_SKEW_MS_MAX;
    if (lastMs <= latestMs) return history;
    log('warn', 'ignored a last run in the future; check the clocks of the instances', {
      job: name,
      aheadMs: lastMs - Date.now(),
    });
    // A replica whose clock is ahead has run this firing early, so the runs that are due by now still count.
    return { ...history, lastRunMs: 0, runs: history.runs.filter(({ dueAtMs }) => dueAtMs <= latestMs) };
  }

  /** An attempt that stores no outcome leaves the run to the next in line. */
  async #attempt(name: string, run: JobRun, job: Job, turn: JobTurn): Promise<unknown> {
    const { signal: interrupted } = this.#interrupted;
    const lent = jobGrantOf(turn.grant, run.dueAtMs, interrupted);
    let outcome: Pick<JobRun, 'error' | 'state'> | undefined;
    const { log, state } = this.#parts;
    this.#active.set(name, { run, lock: turn.grant, wasPassing: !state.isFailing });
    const stopLogging = onAbort(turn.grant.signal, () => log('warn', 'lost the lock of a running job', { job: name }));
    try {
      const result = await job(lent.grant);
      if (!lent.mayHaveStopped()) outcome = { state: 'finished' };
      return result;
    } catch (error) {
      if (turn.grant.isHeld && !interrupted.aborted) outcome = { state: 'failed', error: storable(messageOf(error)) };
      throw error;
    } finally {
      stopLogging();
      lent.close();
      this.#active.set(name, undefined);
      if (outcome !== undefined)
        state.countRequest(outcome.state === 'failed' ? 'failed' : 'served', 1, JOB_PREFIX + name);
      if (outcome !== undefined) await this.#end(name, { ...run, ...outcome, endedAtMs: Date.now() }, turn);
    }
  }

  /** During an outage, the outcome is stored in the background, so that the caller does not wait for longer than the lock lasts. */
  async #end(name: string, run: JobRun, turn: JobTurn): Promise<void> {
    const { signal } = this.#interrupted;
    const stored = this.#store(name, run, signal.aborted ? turn.grant.signal : signal);
    await Promise.all([turn.recordRun(run.dueAtMs), unlessAborted(stored, turn.grant.signal).catch(() => undefined)]);
  }

  /** Never rejects, because a history that cannot be written must not keep the job from running. */
  async #store(name: string, run: JobRun, signal: AbortSignal): Promise<void> {
    try {
      await this.#parts.coordination.storeRun(name, run, { signal });
    } catch (error) {
      if (!signal.aborted)
        this.#parts.log('warn', 'failed to store a run of a job', { job: name, error: messageOf(error) });
    }
  }

  #noteRefusal(name: string, error: unknown): boolean {
    if (!isProblem(error, 'forbidden') && !(error instanceof NoAuthError)) return false;
    const remedy = `grant writer on the lock ${name}, or give the job the scope "service" and grant the prefix "SERVICE."`;
    this.refusals.set(name, error.message);
    this.#parts.log('error', 'this job cannot run, because Corral refuses it', {
      job: name,
      error: error.message,
      remedy,
    });
    return true;
  }
}

/** A platform refuses a run whose text is too long or has a NUL character. */
function storable(text: string): string {
  return text.replaceAll('\0', ' ').slice(0, RUN_ERROR_LENGTH_MAX);
}
