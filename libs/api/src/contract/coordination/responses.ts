import type { Fence } from '@corral/client';

/** A process that holds something, or waits for it. */
export interface ContenderInfo {
  readonly id: string;
  /** Its fencing token, once it holds. */
  readonly token: number;
}

/** Who holds something, and who waits for it. */
export interface HoldersState {
  readonly name: string;
  readonly revision: string;
  /** The holder of a lock, the leader of an election, or the holders of a semaphore's permits. */
  readonly holders: readonly ContenderInfo[];
  /** In queue order. */
  readonly waiting: readonly ContenderInfo[];
  /** Former holders whose token was revoked. Each keeps its place until its time is over, because it may not have noticed. */
  readonly revoked?: readonly ContenderInfo[];
}

/** Names. */
export interface NameList {
  readonly names: readonly string[];
}

/** A lease as its holder sees it. */
export interface HeldLease {
  /** Required to renew and release the lease; only the holder sees it. */
  readonly leaseId: string;
  /** How long it is held without a heartbeat. Count from when the request was sent. */
  readonly ttlMs: number;
  /** The recommended interval; it tolerates two lost heartbeats. */
  readonly heartbeatEveryMs: number;
  /** By the platform's clock, so only for display. */
  readonly expiresAtMs: number;
  readonly fence: Fence;
}

/** The record of a scheduled job. */
export interface JobState {
  /** When its last run was due, in Unix milliseconds. It is 0 if the job has never run. */
  readonly lastRunMs: number;
  /** The time of the platform in Unix milliseconds, by which a replica can tell whose clock is wrong. */
  readonly serverTimeMs: number;
}
