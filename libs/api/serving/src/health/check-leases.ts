import { type Client, isConnected, type Timers } from '@corral/client';
import { StoredLeases } from '../presence/clock/stored-leases.js';

/**
 * Times the TTL checks of instances without a session. Each report renews a lease. As with every other lease, the time stands still while
 * this platform could not have received a renewal.
 */
export class CheckLeases {
  readonly #leases: StoredLeases;
  readonly #onLapsed = new Map<string, () => void>();
  readonly #stopListening: () => void;

  constructor(client: Client, timers: Timers, isBehind: () => boolean = () => false) {
    this.#leases = new StoredLeases({
      timers,
      isBehind,
      isWorking: () => isConnected(client.state),
      onLost: (key) => this.#onLapsed.get(key)?.(),
    });
    this.#stopListening = client.onState(() => this.#leases.update());
  }

  /** Calls `onLapsed` once after `ttlMs`, unless the check is renewed or forgotten before. */
  renew(key: string, ttlMs: number, onLapsed: () => void): void {
    this.#onLapsed.set(key, onLapsed);
    this.#leases.renew(key, ttlMs);
  }

  hasLapsed(key: string): boolean {
    return this.#leases.isLost(key);
  }

  forget(key: string): void {
    this.#onLapsed.delete(key);
    this.#leases.forget(key);
  }

  close(): void {
    this.#stopListening();
    for (const key of this.#onLapsed.keys()) this.forget(key);
  }
}
