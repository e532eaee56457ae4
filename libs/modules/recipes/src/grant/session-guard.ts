import type { Client, SessionLifetime } from '@corral/client';
import { pauseWhileOpen } from '../pause.js';
import type { GrantEnd } from './grant.js';

/** Grants end earlier by this share of the session timeout, because clocks differ and a timer on a busy machine fires late. */
const SAFETY_MARGIN = 0.05;
/**
 * A grant survives an outage for as long as its last confirmation lasts. With two confirmations per interval, that is at least 57 % of the
 * session timeout.
 */
export const CONFIRMATIONS_PER_INTERVAL = 2;

/** What the guard needs of a grant. */
interface GuardedGrant {
  end(reason: GrantEnd): void;
  watchZnode(client: Client): void;
}

const guards = new WeakMap<Client, SessionGuard>();

/**
 * Ends the grants of one client before its session can end. While the client holds or waits for a grant, the guard asks the leader to
 * confirm the session, twice in each `confirmIntervalMs`. It relies only on the monotonic clock and the last confirmation, and not on
 * events.
 */
export class SessionGuard {
  readonly #client: Client;
  readonly #lifetime: SessionLifetime;
  readonly #grants = new Set<GuardedGrant>();
  #waiterCount = 0;
  #safeUntilMs = -Infinity;
  #isClosed = false;
  /**
   * The timers keep running when the last grant ends. Most locks are held for only a moment, and setting two timers for each would take as
   * long as a request.
   */
  readonly #deadline: LazyTimer;
  readonly #nextConfirmation: LazyTimer;

  /** Returns the guard of a client. Each client has only one. */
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
      // The session has survived a long silence of the process. Only requests that are sent from now on can prove how much longer it will
      // live.
      if (!this.#isClosed) await pauseWhileOpen(this.#client, this.#lifetime.confirmIntervalMs, signal);
      await this.#confirm(signal);
    }
  }

  get #isSafe(): boolean {
    return this.#safeUntilMs - this.#nowMs > this.#lifetime.confirmIntervalMs;
  }

  async #confirm(signal?: AbortSignal): Promise<void> {
    const aliveUntilMs = await this.#lifetime.confirm({ signal });
    // The confirmation may arrive together with the reply to closing the session, and must not count then.
    if (!this.#isClosed) this.#safeUntilMs = Math.max(this.#safeUntilMs, this.#safely(aliveUntilMs));
  }

  #safely(aliveUntilMs: number): number {
    return aliveUntilMs - SAFETY_MARGIN * this.#client.sessionTimeoutMs;
  }

  /** Shortens the deadline after a reconnect, because the server may have granted a shorter timeout than before. */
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

  /** Ends all grants if the deadline has passed. */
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
    // The confirmation is sent early enough for its answer to arrive before the deadline.
    this.#nextConfirmation.startBy(nowMs + (safeMs > 0 ? Math.min(intervalMs, safeMs / 2) : intervalMs));
  }

  async #confirmAgain(): Promise<void> {
    try {
      await this.#confirm();
      // The holder's znode is watched only from now on, because a watch is not worth its cost for a grant that is held for a moment.
      for (const grant of this.#grants) grant.watchZnode(this.#client);
    } catch {
      // Either the session has ended, and the grants with it, or there were too many requests, and the next confirmation follows soon.
    }
    if (!this.#isIdle) this.#confirmLater();
  }
}

/** A timer that is started far more often than it comes due, and never stopped for a while: it may call `run` without need. */
class LazyTimer {
  readonly #timers: Client['lifetime']['timers'];
  readonly #run: () => void;
  #timer: unknown;
  #dueMs = Infinity;

  constructor(timers: Client['lifetime']['timers'], run: () => void) {
    this.#timers = timers;
    this.#run = run;
  }

  /** Calls `run` at this time or before. Does nothing if that is so already. */
  startBy(dueMs: number): void {
    if (this.#dueMs <= dueMs) return;
    this.stop();
    this.#dueMs = dueMs;
    const fire = (): void => {
      this.#dueMs = Infinity;
      this.#run();
    };
    this.#timer = this.#timers.setTimeout(fire, Math.ceil(dueMs - this.#timers.nowMs()));
  }

  stop(): void {
    this.#timers.clearTimeout(this.#timer);
    this.#dueMs = Infinity;
  }
}
