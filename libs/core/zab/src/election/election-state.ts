import type { ServerId } from '@corral/primitives';
import type { Vote } from '../election-messages.js';
import type { Timing } from '../timing.js';
import type { Abstention } from './abstention.js';

/** What a member remembers of elections while it follows or leads. */
export class ElectionState {
  /** The members that the election port is connected to. */
  readonly connectedPeers = new Set<ServerId>();
  readonly rejectedCandidates = new RejectedCandidates();
  readonly outdatedLeader = new OutdatedLeader();
  readonly abstention: Abstention;
  /** The round of the current election, or of the last one (`logicalclock` in ZooKeeper). */
  round = 0;
  #electedVote: Vote | null = null;
  #electedRound = 0;
  #establishedEpoch: number | undefined;

  constructor(abstention: Abstention) {
    this.abstention = abstention;
  }

  /** The vote that won the last election. Null before the first election ended. */
  get electedVote(): Vote | null {
    return this.#electedVote;
  }

  /** The round in which `electedVote` won. It can differ from `round` in a member that joined late. */
  get electedRound(): number {
    return this.#electedRound;
  }

  /** The last epoch in which this member followed or led a quorum. Its data is that of the leader of this epoch. */
  get establishedEpoch(): number | undefined {
    return this.#establishedEpoch;
  }

  elected(vote: Vote, round: number): void {
    this.#electedVote = vote;
    this.#electedRound = round;
  }

  /** A quorum has synchronized with the leader: notifications name this epoch from now on, as those of the other members do. */
  epochEstablished(epoch: number): void {
    this.#establishedEpoch = epoch;
    this.rejectedCandidates.suspect(undefined);
    if (this.#electedVote !== null) this.#electedVote = { ...this.#electedVote, peerEpoch: epoch };
  }
}

/**
 * Exponential backoff for a leader whose epoch is older than the one that this member has accepted. This member can never join that epoch, but every
 * election finds the same leader until the others elect a new one.
 */
class OutdatedLeader {
  #vote: Vote | undefined;
  #delayTicks = 0;

  /** The leader that won `vote` has proposed an older epoch. */
  rejected(vote: Vote, { initTicks, resendTicksMin }: Timing): void {
    // Below `initTicks`, after which a learner gives up connecting.
    this.#delayTicks = Math.min(Math.max(2 * this.delayTicksFor(vote), resendTicksMin), Math.floor(initTicks / 2));
    this.#vote = vote;
  }

  /** How long to wait before connecting to the winner of `vote`. */
  delayTicksFor(vote: Vote | null): number {
    const isSame = vote !== null && vote.leader === this.#vote?.leader && vote.peerEpoch === this.#vote.peerEpoch;
    return isSame ? this.#delayTicks : 0;
  }
}

/**
 * The candidates that this member does not vote for, because their log lacks transactions that are committed here.
 *
 * A rejection lasts while the candidate claims the same last zxid, whatever its epoch: a leader without a quorum raises its epoch, but adds no
 * transaction. It ends when the candidate votes for itself with another log, because it was synchronized, truncated or started empty.
 */
class RejectedCandidates {
  /** The latest vote for each rejected candidate. */
  readonly #votes = new Map<ServerId, Vote>();
  /** A candidate that other members seem to have rejected. */
  #suspected: Vote | undefined;

  reject(vote: Vote): void {
    this.#votes.set(vote.leader, vote);
  }

  /** Sets the suspected candidate, which is treated as rejected until the next call. Returns whether it has changed. */
  suspect(vote: Vote | undefined): boolean {
    const hasChanged = vote !== this.#suspected;
    this.#suspected = vote;
    return hasChanged;
  }

  get hasSuspect(): boolean {
    return this.#suspected !== undefined;
  }

  /** Records the new claims of a rejected candidate. Call it for each notification of a looking member. */
  receiveVote(from: ServerId, vote: Vote): void {
    const rejected = this.#votes.get(vote.leader);
    if (rejected === undefined) return;
    if (vote.zxid === rejected.zxid && vote.peerEpoch >= rejected.peerEpoch) this.#votes.set(vote.leader, vote);
    else if (from === vote.leader) this.#votes.delete(from);
  }

  /** Whether the vote is for a rejected or suspected candidate, with the same log as then. */
  isRejected({ leader, zxid }: Vote): boolean {
    const suspected = this.#suspected;
    return this.#votes.get(leader)?.zxid === zxid || (suspected?.leader === leader && suspected.zxid === zxid);
  }

  /**
   * Whether a rejected candidate was only elected: its followers may still reject it too. Once a quorum has synchronized, they name its new epoch
   * instead of the one that it was elected with.
   */
  awaitsQuorum(vote: Vote): boolean {
    const rejected = this.#votes.get(vote.leader);
    return rejected?.zxid === vote.zxid && vote.peerEpoch <= rejected.peerEpoch;
  }
}
