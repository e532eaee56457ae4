import type { ServerId } from '@corral/primitives';
import type { QuorumVerifier } from './verifiers.js';

/** Tracks which members have acknowledged a step, and whether they form a quorum. */
export class QuorumTracker {
  readonly #quorums: QuorumVerifier;
  readonly #members = new Set<ServerId>();

  constructor(quorums: QuorumVerifier) {
    this.#quorums = quorums;
  }

  add(serverId: ServerId): void {
    this.#members.add(serverId);
  }

  /** A member that reconnects may have a different log, so its acknowledgement no longer counts. */
  remove(serverId: ServerId): void {
    this.#members.delete(serverId);
  }

  has(serverId: ServerId): boolean {
    return this.#members.has(serverId);
  }

  get isQuorum(): boolean {
    return this.#quorums.isQuorum((serverId) => this.#members.has(serverId));
  }
}
