import type { Connection } from './connection.js';

/** When a request that has no answer yet is sent again. */
export interface Repetition {
  /** The time between two attempts. */
  readonly gapMs: number;
  /** The first attempt may ask the platform to wait this long, so the second attempt is later by as much. */
  readonly waitMs?: number;
}

/**
 * Sends an idempotent request, and sends it again while no attempt has an answer. Behind a load balancer, each attempt needs a connection
 * of its own, and so has a new chance to reach a platform that works. Attempts that waited for each other's timeouts would get only two
 * or three chances before a lease runs out.
 *
 * The promise rejects when a platform refuses the request, or when all attempts that were sent have failed.
 */
export function firstAnswer<T>(
  { clock, reachability }: Connection,
  { gapMs, waitMs = 0 }: Repetition,
  send: (waitMs: number) => Promise<T>,
): Promise<T> {
  let timer: unknown;
  let openCount = 0;
  return new Promise<T>((resolve, reject) => {
    const attempt = (attemptWaitMs: number): void => {
      openCount += 1;
      timer = clock.setTimeout(() => attempt(0), attemptWaitMs + gapMs);
      send(attemptWaitMs).then(resolve, (error: Error) => {
        openCount -= 1;
        if (openCount === 0 || !reachability.isOutage(error)) reject(error);
      });
    };
    attempt(waitMs);
  }).finally(() => clock.clearTimeout(timer));
}
