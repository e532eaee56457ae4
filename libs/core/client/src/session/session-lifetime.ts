import { ROOT_PATH } from '@corral/model';
import { Listeners } from '@corral/primitives';
import type { Timers } from '@corral/timing';
import type { CallClient, CallOptions } from '../call-options.js';
import type { UnreachedServer } from '../errors/connection-errors.js';
import { sync } from '../operations/operations.js';
import type { ClientHost } from '../ports/client-host.js';
import { submit } from '../requests/submit.js';
import { reportDelayMs } from './sent-marks.js';
import type { SessionDriver } from './session-driver.js';

/**
 * A server that leaves a confirmation unanswered for this share of the session timeout is given up. The previous confirmation still holds
 * for about half of the timeout when the next one is sent, so the rest suffices to reach another server.
 */
const SILENCE_SHARE_MAX = 0.3;

/**
 * Gives a lower bound on the session's lifetime. The holder of a lock must stop before that time, so that no other client holds the lock at
 * the same time.
 */
export class SessionLifetime implements CallClient {
  readonly #driver: SessionDriver;
  readonly #closingListeners = new Listeners();

  constructor(driver: SessionDriver) {
    this.#driver = driver;
  }

  /** The clock and the timers of the client. */
  get timers(): Timers {
    return this.#driver.settings.timers;
  }

  /** The wall clock, random numbers and ids of the host that the client runs on. This is meant for Corral's own modules. */
  get host(): ClientHost {
    return this.#driver.settings.host;
  }

  /** All servers while there is no connection, and none while there is one. */
  get unreached(): readonly UnreachedServer[] {
    return this.#driver.unreached;
  }

  /** No server ends the session before this time of `timers.nowMs()`, as far as the handshake of the current connection shows. */
  get resumedUntilMs(): number {
    const { marks, timeoutMs } = this.#driver.session;
    return marks.handshakeMs + timeoutMs;
  }

  /**
   * @internal The time of `timers.nowMs()` at which the last outage really began. The client notices a silent loss of the network only
   * seconds later.
   */
  get lostContactAtMs(): number {
    return this.#driver.lostContactAtMs;
  }

  /** @internal Whether the last connection ended after most of a session timeout without news, as when the process was frozen. */
  get wasOutOfTouch(): boolean {
    return this.#driver.wasOutOfTouch;
  }

  /** The shortest useful interval between calls of `confirm`. Confirming more often does not extend the lifetime. */
  get confirmIntervalMs(): number {
    return reportDelayMs(this.#driver.session.timeoutMs);
  }

  /**
   * Asks the leader, and resolves with the time of `timers.nowMs()` before which no server ends the session. It waits for a connection. A
   * follower's answer would not be enough, because a follower that has lost its leader still answers.
   * @throws SessionExpiredError, ClientClosedError, the signal's reason
   */
  async confirm(call?: Pick<CallOptions, 'signal'>): Promise<number> {
    const { session } = this.#driver;
    for (;;) {
      const { marks } = session;
      const heardMs = marks.heardMs(this.timers.nowMs(), session.timeoutMs);
      const stopWaiting = this.#driver.expectReplyWithin(SILENCE_SHARE_MAX * session.timeoutMs);
      await submit(this.#driver, { operation: sync, body: { path: ROOT_PATH }, path: ROOT_PATH }, call?.signal).finally(
        stopWaiting,
      );
      // If the marks have changed, the request was resent on another connection and proves nothing about `heardMs`, so it is repeated.
      if (marks !== session.marks) continue;
      // A socket that was still opening had no marks yet. Its handshake has left since, and the leader took part in that.
      return Math.max(heardMs, marks.handshakeMs) + session.timeoutMs;
    }
  }

  /** Calls the listener when `close()` is called, before the session ends. The returned function removes it. */
  onClosing(listener: () => void): () => void {
    return this.#closingListeners.add(listener);
  }

  /** Called by `Client.close`. */
  closing(): void {
    this.#closingListeners.emit();
    this.#closingListeners.clear();
  }
}
