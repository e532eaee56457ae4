import { JOB_PREFIX } from '@corral/live-config/internal';
import { messageOf } from '@corral/primitives';
import { type ClaimedRun, type JobRun, OVERDUE_AFTER_MS } from '@corral/recipes/internal';
import { onAbort, unlessAborted } from '@corral/timing';
import type { DutyContext } from '../duties/duty-context.js';
import { jobGrantOf } from './firing-grant.js';
import type { Job } from './job-timing.js';
import { runErrorOf } from './run-error.js';

/** A run follows the orders of its job after this time. Most runs are shorter, and then cost no watch. */
const FOLLOW_AFTER_MS = 1000;
/** A job that has not returned this long after its timeout is reported. */
const RETURN_MS_MAX = 5000;

type Parts = Pick<DutyContext, 'clock' | 'coordination' | 'log' | 'state'>;
type Outcome = Pick<JobRun, 'error' | 'stack' | 'state'>;

/** One attempt at a run that this process has claimed. An attempt that stores no outcome leaves the run to another replica. */
export class JobAttempt {
  readonly #parts: Parts;
  readonly #name: string;
  readonly #claimed: ClaimedRun;
  /** This signal aborts when a shutdown cannot wait any longer. */
  readonly #interrupted: AbortSignal;
  /** Whether the process passed its health check when the attempt began. */
  readonly #wasPassing: boolean;
  readonly #cancelled = new AbortController();
  /** The outcome of the run if the job ends because of `#cancelled`. */
  #cancelledOutcome: Outcome | undefined;
  readonly #forced = new AbortController();
  #hasReturned = false;

  constructor(parts: Parts, name: string, claimed: ClaimedRun, interrupted: AbortSignal) {
    this.#parts = parts;
    this.#name = name;
    this.#claimed = claimed;
    this.#interrupted = interrupted;
    this.#wasPassing = !parts.state.isFailing;
  }

  /** Runs the job, stores its outcome and releases the lock. @throws what the job throws; why its signal has aborted */
  async run(job: Job, timeoutMs: number | undefined): Promise<unknown> {
    const { lock, run } = this.#claimed;
    const lent = jobGrantOf(lock, run.dueAtMs, [this.#interrupted, this.#cancelled.signal]);
    const stopWatching = this.#watch(timeoutMs);
    let outcome: Outcome | undefined;
    try {
      const result = await unlessAborted((async () => await job(lent.grant))(), this.#forced.signal);
      outcome = lent.mayHaveStopped() ? this.#outcomeIfHeld(this.#cancelledOutcome) : { state: 'finished' };
      if (lent.mayHaveStopped()) this.#cancelled.signal.throwIfAborted();
      lock.throwIfLost();
      return result;
    } catch (error) {
      outcome ??= this.#outcomeIfHeld(this.#cancelledOutcome ?? { state: 'failed', ...runErrorOf(error) });
      throw error;
    } finally {
      this.#hasReturned = true;
      stopWatching();
      lent.close();
      if (outcome !== undefined) await this.#finish(outcome);
      await lock.release().catch(() => undefined);
    }
  }

  /** After a lost lock or a shutdown, an error says nothing about the job, and another replica repeats the run. */
  #outcomeIfHeld(outcome: Outcome | undefined): Outcome | undefined {
    return this.#claimed.lock.isHeld && !this.#interrupted.aborted ? outcome : undefined;
  }

  /** Returns a function that ends the watching. */
  #watch(timeoutMs: number | undefined): () => void {
    const { clock, log } = this.#parts;
    const job = this.#name;
    let following: AbortController | undefined;
    const stops = [
      onAbort(this.#claimed.lock.signal, () => log('warn', 'lost the lock of a running job', { job })),
      clock.background.after(FOLLOW_AFTER_MS, () => void this.#obeyStop((following = new AbortController()).signal)),
    ];
    if (timeoutMs !== undefined) {
      const error = `the run has exceeded timeoutMs (${timeoutMs})`;
      const timeOut = (): void => {
        stops.push(
          clock.background.after(RETURN_MS_MAX, () => void this.#storeUnfinished({ state: 'running', error })),
        );
        this.#cancel({ state: 'failed', error });
      };
      stops.push(clock.background.after(timeoutMs, timeOut));
    }
    return () => {
      for (const stop of stops) stop();
      following?.abort();
    };
  }

  #cancel(outcome: Outcome): void {
    this.#cancelledOutcome = outcome;
    this.#parts.log('warn', 'aborted the signal of a job', { job: this.#name, reason: outcome.error });
    this.#cancelled.abort(new Error(outcome.error));
  }

  /** Never rejects. */
  async #obeyStop(signal: AbortSignal): Promise<void> {
    try {
      for await (const { stop } of this.#parts.coordination.followJob(this.#name, { signal })) {
        if (stop?.dueAtMs !== this.#claimed.run.dueAtMs || signal.aborted) continue;
        this.#cancel({ state: 'abandoned', error: `${stop.author} has stopped the run` });
        if (stop.isForced) this.#forced.abort(this.#cancelled.signal.reason);
      }
    } catch (error) {
      if (!signal.aborted)
        this.#parts.log('warn', 'failed to watch whether a run is stopped', {
          job: this.#name,
          error: messageOf(error),
        });
    }
  }

  /** During an outage, the outcome is stored in the background, so that the caller does not wait for longer than the lock lasts. */
  async #finish(outcome: Outcome): Promise<void> {
    const { lock, run } = this.#claimed;
    if (outcome.state !== 'abandoned')
      this.#parts.state.countRequest(outcome.state === 'failed' ? 'failed' : 'served', 1, JOB_PREFIX + this.#name);
    const signal = this.#interrupted.aborted ? lock.signal : this.#interrupted;
    const stored = this.#logFailure(
      this.#claimed.finish({ ...run, ...outcome, endedAtMs: Date.now() }, signal),
      signal,
    );
    await unlessAborted(stored, lock.signal).catch(() => undefined);
  }

  /** Records that a shutdown interrupts the attempt, so that it does not count as a crash. Never rejects. */
  markInterrupted(signal: AbortSignal): Promise<void> {
    return this.#storeUnfinished({ state: 'interrupted' }, signal);
  }

  /** The attempt keeps its lock. Never rejects. */
  async #storeUnfinished(news: Outcome, signal: AbortSignal = this.#claimed.lock.signal): Promise<void> {
    const { lock, run } = this.#claimed;
    if (this.#hasReturned || !lock.isHeld) return;
    await this.#logFailure(this.#parts.coordination.storeRun(this.#name, { ...run, ...news }, { signal }), signal);
  }

  /**
   * A run that outlasts its period, while its process has begun to fail its check, probably hangs, and would block every later firing. It
   * is not repeated, because it may still finish. Never rejects.
   */
  async abandonIfHung(failingForMs: number): Promise<void> {
    const { finish, lock, run } = this.#claimed;
    if (this.#hasReturned || !this.#wasPassing || !lock.isHeld || failingForMs < OVERDUE_AFTER_MS) return;
    const error = 'it had not ended by the next firing, and its process failed the health check';
    this.#parts.log('error', 'abandoned a run of a job', { job: this.#name, reason: error });
    await this.#logFailure(
      finish({ ...run, state: 'abandoned', endedAtMs: Date.now(), error }, lock.signal),
      lock.signal,
    );
    await lock.release().catch(() => undefined);
  }

  async #logFailure(write: Promise<void>, signal: AbortSignal): Promise<void> {
    try {
      await write;
    } catch (error) {
      if (!signal.aborted)
        this.#parts.log('warn', 'failed to store a run of a job', { job: this.#name, error: messageOf(error) });
    }
  }
}
