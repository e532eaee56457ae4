import { PlatformUnreachableError } from '@corral/platform-client';
import { backoffMs, jitteredMs } from '@corral/primitives';
import { LINK_WAIT_MS } from '../../contract/processes/link.js';

/** A platform may hold an urgent message for this long. A process whose platform has lost the ensemble looks for another as often. */
const SHORT_WAIT_MS = 2000;
/** One wait and one timeout take 2.6 of the three intervals of a lease, which leaves time to reach another platform. */
const INTERVALS_UNTIL_TIMEOUT = 2.6;
/** One URL is usually a load balancer. If one platform hangs behind it, only quick attempts find another within a lease's time. */
const QUICK = { attempts: 4, waitMs: 500, timeoutMs: 1500 };
/** So many messages after such a hang wait only briefly, because the balancer may choose that platform again. */
const WARY_MESSAGES = 30;
/**
 * An answer is late if it is still missing this long after a timer, which is set for this long after the wait. A process whose event loop
 * is blocked reads the answer right after that timer, so it does not take its own pauses for an overload, and outwait its lease.
 */
export const LATE_MS = 250;
const PAUSE = { minMs: 250, maxMs: 2000 };

interface ExchangeLimits {
  readonly waitMs: number;
  readonly timeoutMs: number;
}

/** The waits, the timeout and the pause of a link, which depend on how its last exchanges ended. */
export class LinkTiming {
  #failureCount = 0;
  /** The timeout is doubled after a failure and while answers are late, because a new connection would add to an overload. */
  #isPatient = false;
  /** Whether a message that had timed out was answered after all, since the last answer in time. */
  #isSlow = false;
  #isCurrent = true;
  #waryCount = 0;

  get isFailing(): boolean {
    return this.#failureCount > 0;
  }

  /** Whether the limits stay the same after an answer that comes in time. */
  get isSteady(): boolean {
    return !this.isFailing && !this.#isPatient && !this.#isSlow && this.#waryCount <= 0;
  }

  /** `intervalMs` is the shortest time between two renewals that a lease requires, and at most `LINK_WAIT_MS`. */
  limits(intervalMs: number, isUrgent: boolean): ExchangeLimits {
    const waitMs = intervalMs < LINK_WAIT_MS ? Math.ceil(intervalMs / 2) : LINK_WAIT_MS;
    const timeoutMs = Math.ceil(intervalMs * INTERVALS_UNTIL_TIMEOUT) - waitMs;
    const shortMs = Math.min(waitMs, SHORT_WAIT_MS);
    if (this.#isPatient) return { waitMs, timeoutMs: 2 * timeoutMs };
    if (this.isFailing)
      return { waitMs: Math.min(waitMs, QUICK.waitMs), timeoutMs: Math.min(timeoutMs, QUICK.timeoutMs) };
    if (this.#waryCount > 0) return { waitMs: shortMs, timeoutMs: timeoutMs - waitMs + shortMs };
    return { waitMs: isUrgent || !this.#isCurrent ? shortMs : waitMs, timeoutMs };
  }

  /** `isResuming` says that some watch of the process is not current yet. `lateMs` is the time since the timer of `LATE_MS`. */
  noteAnswer(isCurrent: boolean, isResuming: boolean, lateMs: number): void {
    this.#waryCount = this.isFailing && !this.#isPatient ? WARY_MESSAGES : this.#waryCount - 1;
    this.#failureCount = 0;
    this.#isCurrent = isCurrent;
    this.#isPatient = (this.#isPatient && isResuming) || this.#isSlow || lateMs > LATE_MS;
    this.#isSlow = false;
  }

  /** A platform that answers after the timeout is slow, and does not hang, so every quick attempt would time out too. */
  noteLateAnswer(): void {
    if (!this.isFailing || this.#isPatient) return;
    this.#isSlow = this.#isPatient = true;
    this.#failureCount = 0;
  }

  /** Returns the pause before the next attempt. */
  noteFailure({ cause }: Error, intervalMs: number, random: number): number {
    const mayHang = cause instanceof PlatformUnreachableError && cause.hasTimedOut && cause.failures.length === 1;
    this.#isPatient ||= !mayHang || this.#failureCount >= QUICK.attempts;
    const pauseMs = this.#isPatient ? backoffMs(this.#failureCount, PAUSE) : 0;
    this.#failureCount += 1;
    return jitteredMs(Math.min(pauseMs, intervalMs), random, 0.5, 1.5);
  }
}
