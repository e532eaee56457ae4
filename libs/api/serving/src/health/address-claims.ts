import type { ServiceInstance } from '@corral/registry';
import { placesOf } from './reused-addresses.js';

/** The longest session that an ensemble grants by default. */
const SESSION_TIMEOUT_MS_MAX = 40_000;
const CLAIM_MS_MAX = 600_000;

interface Claim {
  readonly service: string;
  readonly id: string;
  readonly incarnation: string;
  readonly zxid: number | undefined;
  readonly atMs: number;
}

/**
 * The process that has last registered each address and port. An earlier registration there may be of a dead process, so an answer proves
 * nothing about it. If it outlives twice its time to live, it is alive and shares the address.
 */
export class AddressClaims {
  /** The oldest first. */
  readonly #claims = new Map<string, Claim>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** `zxid`: the transaction that has created the instance, if that is known. */
  registered(instance: ServiceInstance, zxid: number | undefined): void {
    const { id, incarnation, preserved, service } = instance;
    if (incarnation === undefined || preserved === true) return;
    const atMs = this.#nowMs();
    for (const [place, claim] of this.#claims) {
      if (atMs - claim.atMs < CLAIM_MS_MAX) break;
      this.#claims.delete(place);
    }
    for (const place of placesOf(instance)) {
      if ((this.#claims.get(place)?.zxid ?? 0) > (zxid ?? Infinity)) continue;
      this.#claims.delete(place);
      this.#claims.set(place, { service, id, incarnation, zxid, atMs });
    }
  }

  isContested(instance: ServiceInstance): boolean {
    const { id, incarnation, lease, service } = instance;
    if (incarnation === undefined) return false;
    const doubtMs = Math.min(CLAIM_MS_MAX, 2 * (lease?.ttlMs ?? SESSION_TIMEOUT_MS_MAX));
    return placesOf(instance).some((place) => {
      const claim = this.#claims.get(place);
      // A process that restarts under its id has replaced the one that made the claim.
      if (claim === undefined || (claim.id === id && claim.service === service)) return false;
      return claim.incarnation !== incarnation && this.#nowMs() - claim.atMs < doubtMs;
    });
  }
}
