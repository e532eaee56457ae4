import type { Fence } from '@corral/client';

/** A process that holds something, or waits for it. */
export interface ContenderInfo {
  readonly id: string;
  readonly token: number;
}

/** Who holds something, and who waits for it. */
export interface HoldersState {
  readonly name: string;
  readonly revision: string;
  readonly holders: readonly ContenderInfo[];
  readonly waiting: readonly ContenderInfo[];
}

/** Names. */
export interface NameList {
  readonly names: readonly string[];
}

/** A lease as its holder sees it. */
export interface HeldLease {
  readonly leaseId: string;
  readonly ttlMs: number;
  readonly heartbeatEveryMs: number;
  readonly expiresAtMs: number;
  readonly fence: Fence;
}
