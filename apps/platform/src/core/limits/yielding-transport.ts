import type { Channel, ChannelListener, HostAddress, Transport } from '@corral/client';
import type { HostClock } from '@corral/client/internal';
import type { ConnectionBacklog } from './connection-backlog.js';

/** Replies wait this many times as long as the last ones took to process, so waiting connections get three quarters of the time. */
const HOLD_FACTOR = 3;
/** Far below the time after which a session's connection counts as dead. */
const HOLD_MS_MAX = 400;

type Backlog = Pick<ConnectionBacklog, 'isStartupWave'>;

/**
 * Holds back what the ensemble sends while a starting platform has connections to accept. Each turn of the event loop would otherwise
 * process hundreds of replies and accept one connection. Later waves are not treated so, because the replies are then what the connected
 * clients wait for.
 */
export class YieldingTransport implements Transport {
  readonly #transport: Transport;
  readonly #backlog: Backlog;
  readonly #clock: HostClock;

  constructor(transport: Transport, backlog: Backlog, clock: HostClock) {
    this.#clock = clock;
    this.#transport = transport;
    this.#backlog = backlog;
  }

  connect(address: HostAddress, listener: ChannelListener): Channel {
    const yielding = new YieldingListener(listener, this.#backlog, this.#clock);
    const channel = this.#transport.connect(address, yielding);
    return {
      write: (bytes) => channel.write(bytes),
      end: () => channel.end(),
      destroy: () => {
        yielding.discard();
        channel.destroy();
      },
    };
  }
}

class YieldingListener implements ChannelListener {
  readonly #listener: ChannelListener;
  readonly #backlog: Backlog;
  readonly #clock: HostClock;
  /** In the order of arrival. `HOLD_MS_MAX` bounds them. */
  readonly #held: Buffer[] = [];
  /** By the time that the last held chunks took. Cheap replies hardly wait. */
  #holdUntilMs = 0;
  #isDiscarded = false;

  constructor(listener: ChannelListener, backlog: Backlog, clock: HostClock) {
    this.#clock = clock;
    this.#listener = listener;
    this.#backlog = backlog;
  }

  onOpened(): void {
    this.#listener.onOpened();
  }

  onBytes(chunk: Buffer): void {
    if (this.#held.length === 0 && !this.#backlog.isStartupWave) this.#listener.onBytes(chunk);
    else if (this.#held.push(chunk) === 1) this.#clock.defer(this.#releaseIfDue);
  }

  onDrained(): void {
    this.#listener.onDrained();
  }

  onClosed(error: Error | undefined): void {
    this.#release();
    if (!this.#isDiscarded) this.#listener.onClosed(error);
  }

  discard(): void {
    this.#isDiscarded = true;
    this.#held.length = 0;
  }

  readonly #releaseIfDue = (): void => {
    if (this.#held.length === 0) return;
    const startMs = this.#clock.nowMs();
    if (this.#backlog.isStartupWave && startMs < this.#holdUntilMs) return this.#clock.defer(this.#releaseIfDue);
    // Most of the work is done by the promises that the replies settle, so it ends with the turn.
    this.#clock.defer(() => {
      const endMs = this.#clock.nowMs();
      this.#holdUntilMs = endMs + Math.min(HOLD_MS_MAX, (endMs - startMs) * HOLD_FACTOR);
    });
    this.#release();
  };

  #release(): void {
    for (const chunk of this.#held.splice(0)) if (!this.#isDiscarded) this.#listener.onBytes(chunk);
  }
}
