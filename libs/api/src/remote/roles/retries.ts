import { pauseUnlessAborted } from '@corral/client/internal';
import { Backoff, describeError, jitteredMs, type LogFields, type Logger } from '@corral/primitives';
import type { Connection } from '../connection.js';
import { PAUSE_MS_MAX, RetryPauses } from '../retry-pauses.js';

const RETRY_LIMITS = { minMs: 100, maxMs: 2000 };
/** This pause follows an error that only an operator can correct, such as a missing grant. */
export const REFUSED_RETRY_MS = 5000;
const REOPEN = { minMs: 500, maxMs: PAUSE_MS_MAX };

/** What all roles of a process share. */
export interface RoleContext {
  readonly connection: Connection;
  readonly logger: Logger;
  /** This signal aborts when the roles are closed. */
  readonly closed: AbortSignal;
}

/**
 * Repeats an idempotent request while its failure is transient, as a client of the ensemble waits for its connection. One URL may stand
 * for several platforms, so even a refused connection is worth another attempt. @throws the signal's reason, or another ProblemError
 */
export async function untilAnswered<T>(
  { clock, random, reachability }: Connection,
  signal: AbortSignal,
  send: () => Promise<T>,
  endsAtMs = Infinity,
): Promise<T> {
  for (const backoff = new Backoff(RETRY_LIMITS, random); ;) {
    signal.throwIfAborted();
    try {
      return await send();
    } catch (error) {
      signal.throwIfAborted();
      if (!reachability.isOutage(error) || clock.nowMs() >= endsAtMs) throw error;
      await clock.sleep(backoff.nextDelayMs(), signal);
    }
  }
}

/**
 * Ends a lease, and retries for a short time, because other processes may be waiting for it. It never rejects, because the lease also
 * expires by itself.
 */
export async function endLease(
  { connection, logger }: RoleContext,
  subject: LogFields,
  send: () => Promise<void>,
): Promise<void> {
  const endsAtMs = connection.clock.nowMs() + RETRY_LIMITS.maxMs;
  for (const backoff = new Backoff(RETRY_LIMITS, connection.random); ;) {
    try {
      return await send();
    } catch (error) {
      const delayMs = backoff.nextDelayMs();
      if (!connection.reachability.isOutage(error) || connection.clock.nowMs() + delayMs > endsAtMs)
        return logger('warn', 'failed to end a lease; it expires by itself', {
          ...subject,
          cause: describeError(error),
        });
      await connection.clock.sleep(delayMs);
    }
  }
}

export interface FollowedStream<Item> {
  /** These fields say in the log what is watched. */
  readonly subject: LogFields;
  readonly signal: AbortSignal;
  open(): AsyncIterable<Item>;
  /**
   * Called with each error of the stream. It may return `true` for an expected error, which is then not logged, and not followed by the
   * long pause.
   */
  onError?(error: unknown): boolean | undefined;
}

/**
 * Yields the items of a stream until the signal aborts. It reopens the stream after any error, because even a rejected token can be
 * corrected.
 */
export async function* follow<Item>(
  { connection, logger }: RoleContext,
  following: FollowedStream<Item>,
): AsyncGenerator<Item> {
  const { signal, subject } = following;
  const pauses = new RetryPauses(REOPEN, connection.random);
  for (let hasWarned = false; !signal.aborted;) {
    let pauseMs = REOPEN.minMs;
    try {
      for await (const item of following.open()) {
        hasWarned = false;
        pauses.reset();
        yield item;
      }
    } catch (error) {
      if (signal.aborted) return;
      if (following.onError?.(error) !== true && !connection.reachability.isOutage(error)) {
        if (!hasWarned) logger('warn', 'failed to watch, will retry', { ...subject, cause: describeError(error) });
        hasWarned = true;
        pauseMs = jitteredMs(REFUSED_RETRY_MS, connection.random(), 0.5, 1.5);
      } else pauseMs = pauses.after(error);
    }
    await pauseUnlessAborted(connection.clock, pauseMs, signal);
  }
}
