import { clockedSignal } from '@corral/recipes/internal';
import { type HostClock, pauseUnlessAborted } from '@corral/timing';
import type { Connection } from './connection.js';

export const RETRY_MS = 250;
/** A grant ends this part of its lease early, because the clocks of two hosts run at different rates. */
const MARGIN = 0.05;

/** One idempotent request that renews a lease. */
export interface Renewal<T> {
  /** The request is sent again whenever its answer is this late. Default: never. */
  readonly gapMs?: number;
  /** The first attempt may ask the platform to wait this long, so the second attempt is later by as much. */
  readonly waitMs?: number;
  /** If this signal aborts the request, the next renewal follows at once. */
  readonly signal?: AbortSignal;
  send(waitMs: number): Promise<T>;
  /** Gets the first answer. The platform may have renewed the lease at any moment since `sentAtMs`. */
  accept?(answer: T, sentAtMs: number): void;
}

/** Renews a lease through any outage, until the signal aborts or `next` returns nothing. @throws a platform's refusal */
export async function keepRenewing<T>(
  connection: Connection,
  signal: AbortSignal,
  next: (isRetry: boolean) => Renewal<T> | undefined,
  pauseMs?: () => number,
): Promise<void> {
  for (let isRetry = false; ;) {
    const delayMs = isRetry ? RETRY_MS : pauseMs?.();
    if (delayMs !== undefined) await pauseUnlessAborted(connection.clock, delayMs, signal);
    const renewal: Renewal<T> | undefined = signal.aborted ? undefined : next(isRetry);
    if (renewal === undefined) return;
    try {
      const [answer, sentAtMs] = await firstAnswer(connection, renewal);
      if (!signal.aborted) renewal.accept?.(answer, sentAtMs);
      isRetry = false;
    } catch (error) {
      isRetry = !signal.aborted && renewal.signal?.aborted !== true;
      if (isRetry && !connection.reachability.isOutage(error)) throw error;
    }
  }
}

/**
 * Attempts overlap, because behind a load balancer each has a new chance to reach a platform that works, and a lease outlasts only two or
 * three timeouts. The promise rejects when a platform refuses the request, or when all attempts that were sent have failed.
 */
function firstAnswer<T>({ clock, reachability }: Connection, renewal: Renewal<T>): Promise<[T, number]> {
  let timer: unknown;
  let openCount = 0;
  return new Promise<[T, number]>((resolve, reject) => {
    const fail = (error: Error): void => {
      if ((openCount -= 1) === 0 || !reachability.isOutage(error)) reject(error);
    };
    const attempt = (waitMs: number): void => {
      const sentAtMs = clock.nowMs();
      openCount += 1;
      if (renewal.gapMs !== undefined) timer = clock.setTimeout(() => attempt(0), waitMs + renewal.gapMs);
      renewal.send(waitMs).then((answer) => resolve([answer, sentAtMs]), fail);
    };
    attempt(renewal.waitMs ?? 0);
  }).finally(() => clock.clearTimeout(timer));
}

/** Calls `expire` before a lease can have run out. Reading the signal also checks the clock, because a frozen process's timers are late. */
export class GrantExpiry {
  readonly #ended = new AbortController();
  readonly signal = clockedSignal(this.#ended, () => this.clock.nowMs() >= this.#endsAtMs && this.expire());
  #endsAtMs = Infinity;
  #timer: unknown;

  constructor(
    private readonly clock: HostClock,
    private readonly ttlMs: number,
    private readonly expire: () => void,
  ) {}

  extend(heldUntilMs: number): void {
    this.#endsAtMs = heldUntilMs - MARGIN * this.ttlMs;
    this.clock.clearTimeout(this.#timer);
    this.#timer = this.clock.setTimeout(this.expire, Math.max(0, this.#endsAtMs - this.clock.nowMs()));
  }

  end(reason?: unknown): void {
    this.clock.clearTimeout(this.#timer);
    this.#ended.abort(reason);
  }
}
