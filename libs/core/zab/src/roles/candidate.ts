import type { ServerId } from '@corral/primitives';
import type { Notification, Vote } from '../election-messages.js';
import { type Ballot, hasSameOutcome, outranks } from '../election/ballot.js';
import type { ElectionState } from '../election/election-state.js';
import type { QuorumVerifier } from '../quorum/verifiers.js';
import type { ReplicaContext } from '../replica-context.js';

const OVERRIDE =
  'waits until the others elect a leader. Start the members that are down. If their data is lost for good, ' +
  'db.autocreate=true (ensemble.votesWithoutData) lets it vote, which can lose acknowledged writes';

/**
 * Elects a leader by the rules of ZooKeeper's FastLeaderElection. Each member sends its vote and adopts any better one. The election ends when
 * a quorum votes for the same member, or when a quorum already follows a leader that confirms it.
 */
export class Candidate {
  readonly #context: ReplicaContext;
  readonly #election: ElectionState;
  /** Votes of candidates in this round. */
  readonly #roundVotes: VoteTracker;
  /** Votes of members that follow or lead, of any round. */
  readonly #outOfElection: VoteTracker;
  /** The vote that this member sends. Null in an observer until it receives one. */
  #vote: Vote | null;
  /** Ticks until the quorum's vote wins unless a better one arrives; undefined without a quorum. */
  #finalizeIn: number | undefined;
  /** Ticks since the vote last changed. */
  #unchangedTicks = 0;
  /** Observers answered in this tick. Without it two members in different rounds could answer each other forever. */
  readonly #answered = new Set<ServerId>();
  #resendIn: number;
  #resendInterval: number;

  constructor(context: ReplicaContext) {
    const { configuration } = context;
    const { timing } = context.options;
    this.#context = context;
    this.#election = context.election;
    this.#roundVotes = new VoteTracker(configuration);
    this.#outOfElection = new VoteTracker(configuration);
    this.#resendInterval = timing.resendTicksMin;
    this.#resendIn = this.#resendInterval;
    // Only participants start rounds; an observer joins the current one.
    this.#election.round = context.isParticipant ? this.#election.round + 1 : 0;
    this.#vote = this.#ownVote();
  }

  start(): void {
    this.#broadcast();
    this.#checkQuorum();
  }

  tick(): void {
    this.#answered.clear();
    this.#resendIn -= 1;
    if (this.#resendIn <= 0) {
      this.#resendInterval = Math.min(this.#resendInterval * 2, this.#context.options.timing.resendTicksMax);
      this.#resendIn = this.#resendInterval;
      this.#broadcast();
    }
    if (this.#election.abstention.tick()) {
      this.#context.startElection(
        'the others elected no leader within initLimit, so this member votes without data: acknowledged writes may be lost',
      );
      return;
    }
    if (this.#finalizeIn === undefined) {
      this.#tickSplitVote();
      return;
    }
    this.#finalizeIn -= 1;
    if (this.#finalizeIn <= 0) this.#endElection();
  }

  /**
   * Ends a split vote. Members that know this member's vote and still vote for a lesser candidate may have rejected the better one. If they and
   * this member can elect a leader without it, this member stops voting for it too; if that does not help, it votes for it again.
   *
   * Within a round an Apache member never gives up the best vote, even if that candidate has gone. Only a new round makes it forget the vote.
   */
  #tickSplitVote(): void {
    const { isParticipant, options, serverId } = this.#context;
    const { connectedPeers, rejectedCandidates } = this.#election;
    this.#unchangedTicks += 1;
    if (this.#unchangedTicks < options.timing.splitVoteTicks || !isParticipant || this.#vote === null) return;
    this.#unchangedTicks = 0;
    const { leader } = this.#vote;
    const votes = this.#roundVotes.votes();
    const lost = votes.find((vote) => rejectedCandidates.isRejected(vote) && !connectedPeers.has(vote.leader));
    if (lost !== undefined) {
      this.#context.startElection(`members vote for member ${String(lost.leader)}, which was rejected and has gone`);
      return;
    }
    const canSuspect =
      !rejectedCandidates.hasSuspect &&
      leader !== serverId &&
      this.#roundVotes.hasQuorumWithout(leader) &&
      // Votes for candidates that this member has rejected are no reason to doubt its own.
      votes.some((vote) => vote.leader !== leader && !rejectedCandidates.isRejected(vote));
    if (!rejectedCandidates.suspect(canSuspect ? this.#vote : undefined)) return;
    let best = this.#ownVote()!;
    for (const vote of votes) if (this.#outranks(vote, best)) best = vote;
    this.#voteFor(best);
    this.#checkQuorum();
  }

  /** The member may have missed the last notification. */
  peerConnected(peer: ServerId): void {
    if (this.#context.configuration.isParticipant(peer)) this.#notify(peer);
  }

  /** The election no longer waits for the vote of this member. */
  peerDisconnected(): void {
    this.#checkQuorum();
  }

  receive(from: ServerId, notification: Notification): void {
    const { state, vote } = notification;
    if (this.#context.configuration.learn(notification.config)) {
      this.#context.startElection(`member ${String(from)} has a newer configuration of the ensemble`);
      return;
    }
    if (!this.#context.configuration.isParticipant(from)) {
      if (this.#context.isParticipant && !this.#answered.has(from)) this.#notify(from);
      this.#answered.add(from);
      return;
    }
    if (vote === null || !(this.#context.configuration.isParticipant(vote.leader) || this.#canLead(vote))) return;
    const { abstention } = this.#election;
    const { isActive: didAbstain, knowsNewest: knewNewest } = abstention;
    abstention.receive(from, vote, state === 'looking');
    if (abstention.isActive && !didAbstain) this.#abstain();
    if (didAbstain && !knewNewest && abstention.knowsNewest) {
      this.#context.startElection(
        'this member has no data, and votes for the newest log now that it has heard all others',
      );
      return;
    }
    const ballot: Ballot = { state, round: notification.electionEpoch, vote };
    if (state === 'looking') this.#receiveBallot(from, ballot);
    else if (state !== 'observing') this.#receiveElected(from, ballot);
  }

  /** Takes back a vote for another member without data. */
  #abstain(): void {
    const isLimited = this.#context.options.timing.abstainTicks < Infinity;
    this.#context.setState('looking', 'election', null, {
      reason: `this member has no data: it ${isLimited ? 'votes only if the others elect no leader within initLimit' : OVERRIDE}`,
    });
    this.#voteFor(this.#ownVote()!);
  }

  #receiveBallot(from: ServerId, ballot: Ballot): void {
    const { round } = this.#election;
    if (ballot.round < round) {
      // An observer's round is not binding for participants.
      if (this.#context.isParticipant) this.#notify(from);
      return;
    }
    if (ballot.round > round) {
      this.#election.round = ballot.round;
      this.#roundVotes.clear();
      const ownVote = this.#ownVote();
      this.#voteFor(ownVote === null || this.#outranks(ballot.vote, ownVote) ? ballot.vote : ownVote);
    } else if (this.#outranks(ballot.vote, this.#vote)) {
      this.#voteFor(ballot.vote);
    }
    this.#roundVotes.record(from, ballot);
    this.#checkQuorum();
  }

  /** A member follows or leads. The election ends only if a quorum follows the same leader and the leader confirms it: it may have crashed. */
  #receiveElected(from: ServerId, ballot: Ballot): void {
    if (ballot.round === this.#election.round) {
      this.#roundVotes.record(from, ballot);
      if (this.#hasLeader(this.#roundVotes, ballot)) {
        this.#context.endElection(ballot.vote, ballot.round);
        return;
      }
    }
    this.#outOfElection.record(from, ballot);
    if (!this.#hasLeader(this.#outOfElection, ballot)) return;
    this.#election.round = ballot.round;
    this.#context.endElection(ballot.vote, ballot.round);
  }

  /** A quorum of the committed configuration is enough to follow a leader: it may have been elected without the reconfig that is proposed here. */
  #hasLeader(votes: VoteTracker, ballot: Ballot): boolean {
    if (!votes.hasQuorumFor(ballot, this.#context.configuration.committed.quorums)) return false;
    const { leader } = ballot.vote;
    if (leader === this.#context.serverId) return this.#context.isParticipant && ballot.round === this.#election.round;
    if (this.#election.rejectedCandidates.awaitsQuorum(ballot.vote)) return false;
    return votes.get(leader)?.state === 'leading';
  }

  #ownVote(): Vote | null {
    const { epochs, isParticipant, log, serverId } = this.#context;
    return isParticipant ? { leader: serverId, zxid: log.lastZxid, peerEpoch: epochs.current } : null;
  }

  /** A member without weight cannot lead. Whether an unknown one can, only a log that is newer than this one tells: it may have a later reconfig. */
  #canLead({ leader, zxid }: Vote): boolean {
    const { configuration, log } = this.#context;
    return configuration.hasWeight(leader) || (configuration.isDynamic && zxid > log.lastZxid);
  }

  /** A member without weight cannot lead, nor can one that lacks committed transactions. */
  #outranks(candidate: Vote, incumbent: Vote | null): boolean {
    if (incumbent === null) return true;
    const { abstention, rejectedCandidates } = this.#election;
    if (abstention.forbids(candidate)) return false;
    return this.#canLead(candidate) && !rejectedCandidates.isRejected(candidate) && outranks(candidate, incumbent);
  }

  #voteFor(vote: Vote): void {
    this.#vote = vote;
    this.#finalizeIn = undefined;
    this.#unchangedTicks = 0;
    this.#broadcast();
  }

  #broadcast(): void {
    const { configuration, isParticipant, serverId } = this.#context;
    const ballot = this.#ownBallot();
    if (isParticipant && ballot !== null) this.#roundVotes.record(serverId, ballot);
    for (const peer of configuration.participants) if (peer !== serverId) this.#notify(peer);
  }

  #notify(peer: ServerId): void {
    const { outbox } = this.#context;
    outbox.notify(peer, this.#context.notification('looking', this.#vote, this.#election.round));
  }

  /** Ends the election at once if all connected members agree, otherwise after a short wait for better votes. */
  #checkQuorum(): void {
    const ballot = this.#ownBallot();
    if (ballot === null || this.#election.abstention.forbids(ballot.vote) || !this.#roundVotes.hasQuorumFor(ballot)) {
      this.#finalizeIn = undefined;
      return;
    }
    if (this.#isUnanimous(ballot)) this.#endElection();
    else this.#finalizeIn ??= this.#context.options.timing.finalizeTicks;
  }

  #isUnanimous(ballot: Ballot): boolean {
    const { configuration, serverId } = this.#context;
    return configuration.participants.every(
      (peer) => peer === serverId || !this.#election.connectedPeers.has(peer) || this.#roundVotes.agrees(peer, ballot),
    );
  }

  #ownBallot(): Ballot | null {
    return this.#vote === null ? null : { state: 'looking', round: this.#election.round, vote: this.#vote };
  }

  #endElection(): void {
    if (this.#vote !== null) this.#context.endElection(this.#vote, this.#election.round);
  }
}

/** The latest ballot of each participant. */
class VoteTracker {
  readonly #quorums: QuorumVerifier;
  readonly #ballots = new Map<ServerId, Ballot>();

  constructor(quorums: QuorumVerifier) {
    this.#quorums = quorums;
  }

  record(from: ServerId, ballot: Ballot): void {
    this.#ballots.set(from, ballot);
  }

  clear(): void {
    this.#ballots.clear();
  }

  get(serverId: ServerId): Ballot | undefined {
    return this.#ballots.get(serverId);
  }

  /** The latest vote of each participant. */
  votes(): Vote[] {
    return Array.from(this.#ballots.values(), ({ vote }) => vote);
  }

  /** Whether the participants that have voted are a quorum without this one. */
  hasQuorumWithout(serverId: ServerId): boolean {
    return this.#quorums.isQuorum((voter) => voter !== serverId && this.#ballots.has(voter));
  }

  /** Whether a quorum voted for the same outcome. */
  hasQuorumFor(ballot: Ballot, quorums = this.#quorums): boolean {
    return quorums.isQuorum((serverId) => this.agrees(serverId, ballot));
  }

  agrees(serverId: ServerId, ballot: Ballot): boolean {
    const other = this.#ballots.get(serverId);
    return other !== undefined && hasSameOutcome(other, ballot);
  }
}
