import type { ProblemError } from '../../core/errors/problem.js';

/** As long as a request waits in the queue by default. A proxy may reuse a connection for another caller, who must not time out. */
const HOLD_MS_MAX = 5_000;
/** A held request has left the queue, which bounds the bytes of bodies. */
const HELD_BODY_BYTES_MAX = 4_096;

/**
 * Slows down callers that ignore `Retry-After`, because rejecting them takes time from useful work. HTTP/1.1 callers wait for each
 * response, so the next rejection on their connection is held until they were due.
 */
export class EarlyReturns {
  /** By connection: when its last `Retry-After` ends. */
  readonly #dueAtMs = new WeakMap<object, number>();
  readonly #renewing = new WeakSet<object>();

  /** The connection carries renewals, which would wait behind a held response. */
  exempt(connection: object): void {
    this.#renewing.add(connection);
  }

  /** Notes a rejection, and returns how long to hold it. */
  holdMs(connection: object, problem: ProblemError, bodyBytes: number, nowMs: number): number {
    if (problem.status !== 429 || this.#renewing.has(connection)) return 0;
    const earlyMs = (this.#dueAtMs.get(connection) ?? nowMs) - nowMs;
    const holdMs = bodyBytes > HELD_BODY_BYTES_MAX ? 0 : Math.max(0, Math.min(HOLD_MS_MAX, earlyMs));
    this.#dueAtMs.set(connection, nowMs + holdMs + 1000 * Number(problem.extras.headers?.['Retry-After'] ?? 0));
    return holdMs;
  }
}
