import type { ServerId, Zxid } from '@corral/primitives';
import type { Epochs } from '@corral/zab';
import type { Applied } from '../replicas/disk.js';

/** A client's request to append `id`. It receives the position. */
export interface Append {
  readonly id: string;
  /** Committed and applied. */
  readonly done: (place: number) => void;
  /** Rejected, or the outcome is unknown. */
  readonly failed: () => void;
}

/** The view of a member's disk for faults and checkers. */
export interface MemberDisk {
  /** The newest transaction, durable or not. */
  readonly lastZxid: Zxid;
  readonly epochs: Epochs;
  /** Everything applied to the tree in memory, in order. */
  readonly applied: readonly Applied[];
  /** Whether this transaction survives a crash. */
  hasDurably(zxid: Zxid, text: string): boolean;
  /** All transactions, durable or not, oldest first. */
  transactions(): Applied[];
  /** Replaces the disk by an empty one. */
  wipe(): void;
  /** Discards tree and log as a member does that finds its tree corrupt. */
  quarantine?(): void;
}

/** A member as the simulation sees it. */
export interface Member {
  readonly serverId: ServerId;
  readonly isParticipant: boolean;
  readonly disk: MemberDisk;
  /** Whether its process runs. */
  readonly isUp: boolean;
  /** The role in which it serves clients, if it does. */
  readonly serves: 'leading' | 'following' | 'observing' | undefined;
  readonly epoch: number | null;
  start(): void;
  /** Ends the process at once. */
  crash(): void;
  /** Suspends the process, as SIGSTOP does. Events queue up until `resume`. */
  pause(): void;
  resume(): void;
  /** Sets the duration of a sync. */
  setDiskDelay(delayMs: number): void;
  /** Makes the next sync fail, which ends the process. */
  failNextSync(): void;
  /** Its state, for the trace. */
  describe(): string;
}

/** A member whose clients append. */
export interface AppendingMember extends Member {
  append(request: Append): void;
}

/** Receives the events of all members. Throws if one violates a guarantee. */
export interface MemberListener {
  started(member: Member): void;
  proposed(member: Member, transaction: Applied, epoch: number): void;
  applied(member: Member, transaction: Applied): void;
  installed(member: Member): void;
  /** A quorum has accepted the leader's epoch. */
  epochAgreed(member: Member, epoch: number): void;
  /** A leader has reached broadcast. */
  established(member: Member, epoch: number): void;
}
