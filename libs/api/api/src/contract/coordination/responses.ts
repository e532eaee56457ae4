import type { ClaimRefusal, JobRun, JobStatus } from '@corral/recipes/internal';
import type { Fence } from '@corral/client';

/** A process that holds or waits for a lock, a permit or a leadership. */
export interface ContenderInfo {
  readonly id: string;
  /** The fencing token that the process has once it is a holder. */
  readonly token: number;
}

/** The holders and waiters of a lock, a semaphore or an election. */
export interface HoldersState {
  readonly name: string;
  readonly revision: string;
  /** The holder of a lock, the leader of an election, or the holders of a semaphore's permits. */
  readonly holders: readonly ContenderInfo[];
  /** The processes that wait, in queue order. */
  readonly waiting: readonly ContenderInfo[];
  /**
   * Former holders whose token was revoked. Each keeps its place until its lease expires, because it may not have noticed the revocation.
   */
  readonly revoked?: readonly ContenderInfo[];
}

/** A list of the names of locks, semaphores or elections. */
export interface NameList {
  readonly names: readonly string[];
}

/** A lease as its holder sees it. */
export interface HeldLease {
  /** The id that is required to renew and release the lease. Only the holder sees it. */
  readonly leaseId: string;
  /** How long the lease lasts without a heartbeat. Count from the moment at which the request was sent. */
  readonly ttlMs: number;
  /** The recommended interval between heartbeats. At this interval, the lease survives two lost heartbeats. */
  readonly heartbeatEveryMs: number;
  /** When the lease expires by the platform's clock. Use it only for display, because your clock may differ. */
  readonly expiresAtMs: number;
  readonly fence: Fence;
}

/** The record of a scheduled job. */
export interface JobState {
  /** When its last run was due, in Unix milliseconds. It is 0 if the job has never run. */
  readonly lastRunMs: number;
  /** The time of the platform in Unix milliseconds, by which a replica can tell whose clock is wrong. */
  readonly serverTimeMs: number;
  /** The last runs, the newest first. */
  readonly runs?: readonly JobRun[];
  /** Whether the `host` in the header `corral-caller` is evacuated. The caller then leaves a scheduled run to other replicas. */
  readonly isHostEvacuated?: boolean;
}

/** The answer to a claim. */
export interface ClaimAnswer {
  /** With `wait` and `unreported`, the replica claims again. With `run`, it has the run and its lease. */
  readonly outcome: ClaimRefusal | 'run';
  readonly run?: JobRun;
  readonly lease?: HeldLease;
}

/** The scheduled jobs that the caller may read. */
export interface JobList {
  readonly jobs: readonly ListedJob[];
}

/** A job with its last runs. */
export interface ListedJob extends JobStatus {
  /** The processes of its runs that are registered instances now. Only a platform lists them. */
  readonly instances?: readonly JobInstance[];
}

/** An instance whose id is the process of a run. */
export interface JobInstance {
  readonly id: string;
  readonly service: string;
  readonly host?: string | undefined;
}
