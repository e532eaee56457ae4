import { createHash } from 'node:crypto';
import { limits } from '../limits.js';

/** A subscriber stays on the list through one lost heartbeat. */
const LISTED_MS = 2 * limits.heartbeatMs;
const DIGEST_LENGTH = 11;
const LISTED_MAX = Math.floor(limits.znodeBytesMax / (DIGEST_LENGTH + 1));

/** Stands for the key of a held record in such a list. */
export const digestOf = (key: string): string =>
  createHash('sha256').update(key).digest('base64url').slice(0, DIGEST_LENGTH);

/**
 * The subscribers whose heartbeats reach this platform while another one holds their records, as happens behind a load balancer. The
 * platform publishes this list instead of the heartbeats, so it writes nothing while the same subscribers keep sending.
 */
export class RelayedHeartbeats {
  readonly #heardAtMs = new Map<string, number>();

  /** Returns false if the list is full. */
  heard(key: string, nowMs: number): boolean {
    const digest = digestOf(key);
    if (this.#heardAtMs.size >= LISTED_MAX && !this.#heardAtMs.has(digest)) return false;
    this.#heardAtMs.set(digest, nowMs);
    return true;
  }

  /** The list as it is stored. */
  encode(nowMs: number): string {
    for (const [digest, atMs] of this.#heardAtMs) if (nowMs - atMs > LISTED_MS) this.#heardAtMs.delete(digest);
    return [...this.#heardAtMs.keys()].join();
  }
}
