import { Backoff, describeError, type LogFields, type Logger } from '@corral/primitives';
import { pauseUnlessAborted } from '@corral/timing';
import { isProblem } from '../../contract/problem.js';
import type { Connection, Watched } from '../connection.js';
import { type LinkWatch, watchOnLink } from '../link/watch-on-link.js';

const RETRY_LIMITS = { minMs: 100, maxMs: 2000 };
const RETURN_POLL_MS = 100;
/** This pause follows an error that only an operator can correct, such as a missing grant. */
export const REFUSED_RETRY_MS = 5000;

/** What all roles of a process share. */
export interface RoleContext {
  readonly connection: Connection;
  readonly logger: Logger;
  /** This signal aborts when the roles are closed. */
  readonly closed: AbortSignal;
  /** The lease of a leader or an active, if the service has chosen one. */
  readonly leaseMs?: number | undefined;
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
export async function endLease(context: RoleContext, subject: LogFields, send: () => Promise<void>): Promise<void> {
  const { connection, logger } = context;
  const endsAtMs = connection.clock.nowMs() + RETRY_LIMITS.maxMs;
  for (const backoff = new Backoff(RETRY_LIMITS, connection.random); ;) {
    try {
      return await send();
    } catch (error) {
      const delayMs = backoff.nextDelayMs();
      const isOutage = connection.reachability.isOutage(error);
      if (!isOutage || connection.clock.nowMs() + delayMs > endsAtMs) {
        if (isOutage) void endLeaseAfterOutage(context, send);
        return logger('warn', 'failed to end a lease; it expires by itself', {
          ...subject,
          cause: describeError(error),
        });
      }
      await connection.clock.sleep(delayMs);
    }
  }
}

/**
 * Ends a lease that its holder has given up, as soon as a platform answers again. Platforms that return give every lease its full time once
 * more, for which the role would stay vacant. Nothing is sent until then, and the promise never rejects.
 */
export async function endLeaseAfterOutage(
  { closed, connection }: Pick<RoleContext, 'closed' | 'connection'>,
  send: () => Promise<void>,
): Promise<void> {
  const { clock, reachability } = connection;
  while (!closed.aborted) {
    await pauseUnlessAborted(clock.background, RETURN_POLL_MS, closed);
    if (closed.aborted || reachability.state !== 'connected') continue;
    const isOver = await send().then(
      () => true,
      (error: unknown) => !reachability.isOutage(error),
    );
    if (isOver) return;
  }
}

/** Follows a watch through any error, and logs a refusal once. Something that is missing is not logged, because it may be created any time. */
export function follow<Data>({ connection, logger }: RoleContext, watch: LinkWatch): AsyncIterable<Watched<Data>> {
  let hasWarned = false;
  const onError = (error: Error): void => {
    watch.onError?.(error);
    if (hasWarned || connection.reachability.isOutage(error) || isProblem(error, 'not-found')) return;
    hasWarned = true;
    logger('warn', 'failed to watch, will retry', { ...watch.request, cause: describeError(error) });
  };
  return watchOnLink(connection, { ...watch, onError, onStale: (isStale) => void (hasWarned &&= isStale) });
}
