import type { Channel, ChannelListener, HostAddress, Transport } from '@corral/client';
import type { HostClock } from '@corral/timing';
import type { ConnectionBacklog } from './connection-backlog.js';

/** Replies wait this many times as long as the last ones took to process, so waiting connections get three quarters of the time. */
const HOLD_FACTOR = 3;
/** Far below the time after which a session's connection counts as dead. */
const HOLD_MS_MAX = 400;

export interface StartState {
  readonly backlog: Pick<ConnectionBacklog, 'turns'>;
  readonly isLoading: () => boolean;
}

/**
 * Holds back what the ensemble sends while connections wait to be accepted. If the initial load goes on behind open ports, each
 * turn of the event loop would otherwise process hundreds of its replies and accept one connection, and renewals of locks would wait.
 *
 * After the load nothing is held, because the replies are then what clients wait for.
 */
export class YieldingTransport implements Transport {
  readonly #transport: Transport;
  readonly #start: StartState;
  readonly #clock: HostClock;

  constructor(transport: Transport, start: StartState, clock: HostClock) {
    this.#clock = clock;
    this.#transport = transport;
    this.#start = start;
  }

  connect(address: HostAddress, listener: ChannelListener): Channel {
    const yielding = new YieldingListener(listener, this.#start, this.#clock);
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
  readonly #start: StartState;
  readonly #clock: HostClock;
  /** In the order of arrival. `HOLD_MS_MAX` bounds them. */
  readonly #held: Buffer[] = [];
  /** By the time that the last held chunks took. Cheap replies hardly wait. */
  #holdUntilMs = 0;
  #isDiscarded = false;

  constructor(listener: ChannelListener, start: StartState, clock: HostClock) {
    this.#clock = clock;
    this.#listener = listener;
    this.#start = start;
  }

  onOpened(): void {
    this.#listener.onOpened();
  }

  onBytes(chunk: Buffer): void {
    if (this.#held.length === 0 && !this.#mustYield) this.#listener.onBytes(chunk);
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

  get #mustYield(): boolean {
    return this.#start.isLoading() && this.#start.backlog.turns > 0;
  }

  readonly #releaseIfDue = (): void => {
    if (this.#held.length === 0) return;
    const startMs = this.#clock.nowMs();
    if (this.#mustYield && startMs < this.#holdUntilMs) return this.#clock.defer(this.#releaseIfDue);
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
