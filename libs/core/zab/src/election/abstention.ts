import type { ServerId, Zxid } from '@corral/primitives';
import type { Vote } from '../election-messages.js';
import type { QuorumVerifier } from '../quorum/verifiers.js';
import type { ReplicaEpochs } from '../replica-epochs.js';

/** The end of a member's log, as votes compare it. */
export interface LogEnd {
  readonly peerEpoch: number;
  readonly zxid: Zxid;
}

/** What a member knows of the data that it has lost. */
export interface LostData {
  /** Its log was not newer than this. Undefined if that is unknown. */
  readonly logEnd: LogEnd | undefined;
}

interface AbstentionOptions {
  readonly serverId: ServerId;
  readonly timing: { readonly abstainTicks: number };
  readonly lostData?: LostData | undefined;
  readonly isFounded?: boolean | undefined;
}

/**
 * Keeps a member without data from deciding an election. It may have lost transactions that it had acknowledged, and that only a minority of the others
 * has. With its vote the rest could elect a leader that lacks them. So it abstains until it has synchronized with a leader that the others elect.
 *
 * It may vote for another member in three cases:
 * - It knows where its lost log ended, and the candidate's log is at least as new. It would have cast the same vote with its data.
 * - It has heard all other participants, and the candidate has the newest log of them. No better copy exists.
 * - An operator has limited `abstainTicks`, and they have passed without a leader.
 */
export class Abstention {
  readonly #serverId: ServerId;
  readonly #quorums: QuorumVerifier;
  readonly #epochs: ReplicaEpochs;
  readonly #lost: LostData | undefined;
  #ticksLeft: number;
  #othersHaveData: boolean;
  /** The newest log of all participants, once it is known. */
  #newestOfAll: LogEnd | undefined;
  /** The latest vote of each other participant. */
  readonly #votes = new Map<ServerId, Vote>();
  /** The members whose latest vote is at least as new as their log. Followers and leaders repeat the vote of a past election. */
  readonly #looking = new Set<ServerId>();
  /** The other members whose last vote was for a member without data. They have none either. */
  readonly #withoutData = new Set<ServerId>();
  /** The members that have sent a notification on their current connection. The first one can be old: Apache members repeat it. */
  readonly #heard = new Set<ServerId>();

  constructor(
    { serverId, timing, lostData, isFounded = false }: AbstentionOptions,
    quorums: QuorumVerifier,
    epochs: ReplicaEpochs,
  ) {
    this.#serverId = serverId;
    this.#quorums = quorums;
    this.#epochs = epochs;
    this.#ticksLeft = timing.abstainTicks;
    this.#lost = lostData;
    this.#othersHaveData = isFounded;
  }

  /** Whether this member has no data in an ensemble that has some. */
  get isActive(): boolean {
    const isVoterWithoutData = this.#epochs.current === 0 && this.#quorums.participants.includes(this.#serverId);
    return isVoterWithoutData && (this.#othersHaveData || this.#lost !== undefined) && this.#ticksLeft > 0;
  }

  /** Whether this member abstains, but knows which of all other participants has the newest log. */
  get knowsNewest(): boolean {
    return this.isActive && this.#newestOfAll !== undefined;
  }

  /** Whether this member must not help to elect the candidate. */
  forbids(vote: Vote): boolean {
    if (!this.isActive) return false;
    return vote.leader === this.#serverId || !(reaches(vote, this.#lost?.logEnd) || reaches(vote, this.#newestOfAll));
  }

  peerConnected(peer: ServerId): void {
    this.#heard.delete(peer);
  }

  /** Handles the vote of another member. It can begin the abstention, or allow a vote. */
  receive(from: ServerId, vote: Vote, isLooking: boolean): void {
    const isRecent = this.#heard.has(from);
    this.#heard.add(from);
    this.#votes.set(from, vote);
    if (isLooking && isRecent) this.#looking.add(from);
    else this.#looking.delete(from);
    if (vote.peerEpoch > 0) this.#othersHaveData = true;
    // A member that has moved its files aside may still have the only copy of a write there, so it waits for an operator if others are empty too.
    if (vote.peerEpoch === 0 && isRecent && this.#lost === undefined) this.#withoutData.add(from);
    else this.#withoutData.delete(from);
    if (this.isActive && (!this.#canOthersElect() || this.#areAllOthersLooking()))
      this.#newestOfAll = this.#findNewestOfAll() ?? this.#newestOfAll;
  }

  /** They may need this member for a reconfig that is proposed in their logs, which it cannot know. */
  #areAllOthersLooking(): boolean {
    const isLooking = (serverId: ServerId): boolean => serverId === this.#serverId || this.#looking.has(serverId);
    const mayVote = this.#lost === undefined || [...this.#votes.values()].every(({ peerEpoch }) => peerEpoch > 0);
    return mayVote && this.#quorums.participants.every(isLooking);
  }

  /** False in a new ensemble, or in one of two members. */
  #canOthersElect(): boolean {
    return this.#quorums.isQuorum((serverId) => serverId !== this.#serverId && !this.#withoutData.has(serverId));
  }

  /** Undefined while a participant has not voted, or if none has data. */
  #findNewestOfAll(): LogEnd | undefined {
    let newest: LogEnd = { peerEpoch: 0, zxid: 0 as Zxid };
    for (const serverId of this.#quorums.participants) {
      if (serverId === this.#serverId) continue;
      const vote = this.#votes.get(serverId);
      if (vote === undefined) return undefined;
      if (reaches(vote, newest) && this.#quorums.weightOf(vote.leader) > 0) newest = vote;
    }
    return newest.peerEpoch > 0 ? newest : undefined;
  }

  /** Counts a tick without a leader that has a quorum. Returns whether the abstention ends with it. */
  tick(): boolean {
    if (!this.isActive) return false;
    this.#ticksLeft -= 1;
    return this.#ticksLeft <= 0;
  }
}

function reaches(log: LogEnd, other: LogEnd | undefined): boolean {
  if (other === undefined) return false;
  return log.peerEpoch > other.peerEpoch || (log.peerEpoch === other.peerEpoch && log.zxid >= other.zxid);
}
