import type { Client, SessionLifetime } from '@corral/client';
import { pauseWhileOpen } from '../pause.js';
import type { GrantEnd } from './grant.js';
import { LazyTimer } from './lazy-timer.js';

/** This part of the session timeout is kept back: clocks differ, and a timer on a busy machine is late. */
const SAFETY_MARGIN = 0.05;
/** A grant outlasts an outage by what is left of its last confirmation: with two per interval, at least 57 % of the session timeout. */
export const CONFIRMATIONS_PER_INTERVAL = 2;

/** What the guard needs of a grant. */
interface GuardedGrant {
  end(reason: GrantEnd): void;
  watchZnode(client: Client): void;
}

const guards = new WeakMap<Client, SessionGuard>();

/**
 * Ends the grants of one client before its session can end. While there are any, or waits for one, it asks the leader to confirm the session,
 * twice in each `confirmIntervalMs`. It relies on the monotonic clock and the last confirmation, and on no event.
 */
export class SessionGuard {
  readonly #client: Client;
  readonly #lifetime: SessionLifetime;
  readonly #grants = new Set<GuardedGrant>();
  #waiterCount = 0;
  #safeUntilMs = -Infinity;
  #isClosed = false;
  /** The timers stay when the last grant ends: most locks are held for a moment, and two timers for each would take as long as a request. */
  readonly #deadline: LazyTimer;
  readonly #nextConfirmation: LazyTimer;

  /** The one guard of a client. */
  static of(client: Client): SessionGuard {
    let guard = guards.get(client);
    if (guard === undefined) guards.set(client, (guard = new SessionGuard(client)));
    return guard;
  }

  private constructor(client: Client) {
    this.#client = client;
    this.#lifetime = client.lifetime;
    const { timers } = client.lifetime;
    this.#deadline = new LazyTimer(timers, () => {
      this.#awaitDeadline();
    });
    this.#nextConfirmation = new LazyTimer(timers, () => {
      if (!this.#isIdle) void this.#confirmAgain();
    });
    client.onState((state) => {
      if (state === 'lost') this.#endAll('session-ended');
      if (state === 'reconnected') this.#resumed();
      if (state === 'closed') this.#close();
    });
    client.lifetime.onClosing(() => {
      this.#close();
    });
  }

  get #nowMs(): number {
    return this.#lifetime.timers.nowMs();
  }

  /**
   * Resolves when the session is sure to live until the next confirmation, so that something can be held.
   * @throws SessionExpiredError, ClientClosedError, the signal's reason
   */
  async confirmed(signal?: AbortSignal): Promise<void> {
    if (this.#isSafe) return;
    await this.#confirm(signal);
    while (!this.#isSafe) {
      // The process was silent for long, and the session has survived: only what is sent from now on shows that it lives on.
      if (!this.#isClosed) await pauseWhileOpen(this.#client, this.#lifetime.confirmIntervalMs, signal);
      await this.#confirm(signal);
    }
  }

  get #isSafe(): boolean {
    return this.#safeUntilMs - this.#nowMs > this.#lifetime.confirmIntervalMs;
  }

  async #confirm(signal?: AbortSignal): Promise<void> {
    const aliveUntilMs = await this.#lifetime.confirm({ signal });
    // The answer may arrive together with that to the end of the session.
    if (!this.#isClosed) this.#safeUntilMs = Math.max(this.#safeUntilMs, this.#safely(aliveUntilMs));
  }

  #safely(aliveUntilMs: number): number {
    return aliveUntilMs - SAFETY_MARGIN * this.#client.sessionTimeoutMs;
  }

  /** The server may have granted a shorter timeout than the last one. */
  #resumed(): void {
    this.#safeUntilMs = Math.min(this.#safeUntilMs, this.#safely(this.#lifetime.resumedUntilMs));
    if (this.#isIdle) return;
    this.#awaitDeadline();
    this.#confirmLater();
  }

  /** Guards one more grant, until it is removed. */
  add(grant: GuardedGrant): void {
    this.#grants.add(grant);
    if (this.#grants.size > 1) return;
    this.#awaitDeadline();
    if (this.#waiterCount === 0) this.#confirmLater();
  }

  remove(grant: GuardedGrant): void {
    this.#grants.delete(grant);
  }

  /** Keeps the session confirmed during a wait, so that a grant can begin at once when its turn comes. */
  async during<T>(wait: Promise<T>): Promise<T> {
    if (this.#isIdle) this.#confirmLater();
    this.#waiterCount += 1;
    try {
      return await wait;
    } finally {
      this.#waiterCount -= 1;
    }
  }

  get #isIdle(): boolean {
    return this.#grants.size === 0 && this.#waiterCount === 0;
  }

  /** Ends all grants if it is time to. */
  check(): void {
    if (this.#nowMs >= this.#safeUntilMs) this.#endAll('session-ended');
  }

  #endAll(reason: GrantEnd): void {
    this.#safeUntilMs = -Infinity;
    for (const grant of [...this.#grants]) grant.end(reason);
  }

  #close(): void {
    this.#isClosed = true;
    this.#endAll('client-closed');
    this.#deadline.stop();
    this.#nextConfirmation.stop();
  }

  #awaitDeadline(): void {
    this.check();
    if (this.#grants.size > 0) this.#deadline.startBy(this.#safeUntilMs);
  }

  #confirmLater(): void {
    if (this.#isClosed) return;
    const intervalMs = this.#lifetime.confirmIntervalMs / CONFIRMATIONS_PER_INTERVAL;
    const nowMs = this.#nowMs;
    const safeMs = this.#safeUntilMs - nowMs;
    // Early enough for the answer to arrive in time.
    this.#nextConfirmation.startBy(nowMs + (safeMs > 0 ? Math.min(intervalMs, safeMs / 2) : intervalMs));
  }

  async #confirmAgain(): Promise<void> {
    try {
      await this.#confirm();
      // Not before: of a grant that is held for a moment only, it would cost more than it is worth.
      for (const grant of this.#grants) grant.watchZnode(this.#client);
    } catch {
      // The session has ended, and the grants with it; or there were too many requests, and the next confirmation is soon.
    }
    if (!this.#isIdle) this.#confirmLater();
  }
}
