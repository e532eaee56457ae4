import { type LogFields, messageOf } from '@corral/primitives';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import type { DutyContext } from '../duties/duty-context.js';

/** How long an instance whose method failed leaves the work to others. */
const RETRY_MS = 5000;

/** Work that lasts as long as the process: an election, a candidacy or a shard worker. */
export interface Duty {
  /** Runs until it is done or the signal aborts. After a failure it is called again. */
  run(signal: AbortSignal): Promise<void>;
  /** The log line for a failure of `run`. */
  readonly failure: string;
  readonly facts: LogFields;
  /** Hands the work over, if aborting the signal does not. */
  leave?(): Promise<void>;
}

/** Runs duties from the end of the application's start until it shuts down. */
export class BackgroundWork {
  readonly #shutdown = new AbortController();
  readonly #running: { readonly duty: Duty; readonly ended: Promise<void> }[] = [];

  constructor(private readonly context: Pick<DutyContext, 'clock' | 'log' | 'state' | 'uses'>) {}

  begin(duty: Duty): void {
    if (this.context.uses.roles !== false) this.#running.push({ duty, ended: this.#retry(duty) });
  }

  /** Ends all duties, and resolves when their handlers have returned and their roles are given up. Only the first call waits, without a limit. */
  async stop(): Promise<void> {
    this.#shutdown.abort();
    await Promise.all(this.#running.splice(0).map(({ duty, ended }) => Promise.all([ended, duty.leave?.()])));
  }

  async #retry(duty: Duty): Promise<void> {
    const { clock, log, state } = this.context;
    const { signal } = this.#shutdown;
    if (!state.mayRunRoles) await state.until(() => state.mayRunRoles, signal);
    const retries: RetryPolicy = {
      timers: clock,
      signal,
      pauseMs: RETRY_MS,
      log: (error, retryMs) => log('error', duty.failure, { ...duty.facts, error: messageOf(error), retryMs }),
    };
    await keepTrying(retries, () => duty.run(signal));
  }
}
