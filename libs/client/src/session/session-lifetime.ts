import { ROOT_PATH } from '@corral/model';
import { Listeners } from '@corral/primitives';
import type { CallClient, CallOptions } from '../call-options.js';
import type { UnreachedServer } from '../errors/connection-errors.js';
import { sync } from '../operations/operations.js';
import type { ClientHost } from '../ports/client-host.js';
import type { Timers } from '../ports/timers.js';
import { submit } from '../requests/submit.js';
import { reportDelayMs } from './sent-marks.js';
import type { SessionDriver } from './session-driver.js';

/** A lower bound on the session's lifetime. The holder of a lock has to stop before that, so that no other client holds it at the same time. */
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

  /** For Corral's own modules: the wall clock, random numbers and ids of the host that the client runs on. */
  get host(): ClientHost {
    return this.#driver.settings.host;
  }

  /** All servers while there is no connection. */
  get unreached(): readonly UnreachedServer[] {
    return this.#driver.unreached;
  }

  /** Before this moment of `timers.nowMs()` no server ends the session, as far as the handshake of the current connection shows. */
  get resumedUntilMs(): number {
    const { marks, timeoutMs } = this.#driver.session;
    return marks.handshakeMs + timeoutMs;
  }

  /** @internal The moment of `timers.nowMs()` at which the last outage really began. A silent loss of the network is noticed seconds later. */
  get lostContactAtMs(): number {
    return this.#driver.lostContactAtMs;
  }

  /** Confirming more often does not prolong the result. */
  get confirmIntervalMs(): number {
    return reportDelayMs(this.#driver.session.timeoutMs);
  }

  /**
   * Asks the leader, and resolves with the moment of `timers.nowMs()` before which no server ends the session. Waits for a connection.
   * A follower's answer is not enough: a follower that has lost its leader still answers.
   * @throws SessionExpiredError, ClientClosedError, the signal's reason
   */
  async confirm(call?: Pick<CallOptions, 'signal'>): Promise<number> {
    const { session } = this.#driver;
    for (;;) {
      const { marks } = session;
      const heardMs = marks.heardMs(this.timers.nowMs(), session.timeoutMs);
      await submit(this.#driver, { operation: sync, body: { path: ROOT_PATH }, path: ROOT_PATH }, call?.signal);
      // The request was sent again on another connection, and proves nothing about the marks of this one.
      if (marks === session.marks) return heardMs + session.timeoutMs;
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
