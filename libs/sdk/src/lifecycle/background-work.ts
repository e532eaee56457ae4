import type { LogFields, Logger } from '@corral/primitives';
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../message-of.js';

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
  /** How long a shutdown waits for methods that ignore their signal, and for an unreachable ensemble. */
  readonly stopMsMax: number;
  /** The log line if that was not enough. */
  readonly stopFailure: string;
}

/** Runs duties from the start of the application until it shuts down. */
export class BackgroundWork {
  readonly #shutdown = new AbortController();
  readonly #running: { readonly duty: Duty; readonly ended: Promise<void> }[] = [];

  constructor(private readonly log: Logger) {}

  begin(duty: Duty): void {
    this.#running.push({ duty, ended: this.#retry(duty) });
  }

  /** Ends all duties and waits for them. Idempotent. */
  async stop(): Promise<void> {
    this.#shutdown.abort();
    const stopped = this.#running.splice(0).map(async ({ duty, ended }) => {
      if (await endsWithin(duty.stopMsMax, Promise.all([ended, duty.leave?.()]))) return;
      this.log('warn', duty.stopFailure, { ...duty.facts, waitedMs: duty.stopMsMax });
    });
    await Promise.all(stopped);
  }

  async #retry(duty: Duty): Promise<void> {
    const { signal } = this.#shutdown;
    while (!signal.aborted) {
      try {
        await duty.run(signal);
        return;
      } catch (error) {
        if (signal.aborted) return;
        this.log('error', duty.failure, { ...duty.facts, error: messageOf(error), retryMs: RETRY_MS });
        await delay(RETRY_MS, undefined, { signal }).catch(() => undefined);
      }
    }
  }
}

/** Whether the work ends in time. */
export async function endsWithin(timeoutMs: number, work: Promise<unknown>): Promise<boolean> {
  const over = new AbortController();
  try {
    return await Promise.race([work.then(() => true), delay(timeoutMs, false, { signal: over.signal })]);
  } finally {
    over.abort();
  }
}
