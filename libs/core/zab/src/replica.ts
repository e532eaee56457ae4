/**
 * The members must agree on one order of transactions, although any of them can crash or be cut off. They elect a leader with the newest
 * log of a quorum. The leader has a quorum accept a new epoch, which shuts out earlier leaders, and copies its log to a quorum before it
 * proposes anything. A proposal is committed once a quorum has it on disk. Any two quorums share a member, so every later leader has every
 * committed transaction.
 *
 * The phases are in `election/`, `discovery/`, `synchronization/` and `broadcast/`, and `roles/` takes a member through them. This package
 * does no I/O: `libs/core/member/src/replication/replica-driver.ts` supplies the inputs and carries out the effects. "Replication" in the
 * package's README has the rules for reconfiguration, leadership transfer and members without data.
 */

import { assert, EPOCH_MAX, epochOf, type ServerId, type Zxid } from '@corral/primitives';
import type { EnsembleConfiguration } from './configuration/configuration.js';
import type { AnswerMessage, Effect } from './effects.js';
import type { Notification } from './election-messages.js';
import type { LinkId } from './link.js';
import type { QuorumMessage } from './messages.js';
import type { ReplicaOptions } from './options.js';
import type { QuorumVerifier } from './quorum/verifiers.js';
import { type LeaderOrigin, ReplicaContext } from './replica-context.js';
import type { ReplicaState } from './replica-state.js';
import { Candidate } from './roles/candidate.js';
import { Leader } from './roles/leader.js';
import { Learner } from './roles/learner.js';
import { PendingLearners } from './roles/pending-learners.js';
import type { Epochs, StoredLog } from './stored-state.js';

/**
 * The inputs of a replica. Each call runs to completion and throws only if an invariant of Corral is broken. A protocol violation of a peer
 * becomes a `close` effect. After one call or a batch of them the shell takes the effects and carries them out.
 */
export interface ReplicaInputs {
  /** The effects since the last call, in order. */
  takeEffects(): Effect[];

  /** Starts an election. Called once, before all other inputs. */
  start(): void;
  /** One tick of the shell's timer has passed. After a stall there is a single tick, behind the messages that arrived meanwhile. */
  tick(): void;

  /* The election port. */

  /** The election connection to this member is open. */
  peerConnected(peer: ServerId): void;
  peerDisconnected(peer: ServerId): void;
  receiveNotification(from: ServerId, notification: Notification): void;

  /* The quorum port. */

  /** A learner has connected to this member's quorum port. */
  learnerConnected(link: LinkId): void;
  /** A `connect` has succeeded. */
  leaderConnected(leader: ServerId, link: LinkId): void;
  /** A `connect` has failed. */
  leaderUnreachable(leader: ServerId): void;
  /** The peer or the shell has closed the link. */
  linkClosed(link: LinkId): void;
  receive(link: LinkId, message: QuorumMessage): void;

  /* The disk. */

  /** The log is durable up to and including `through`. */
  logSynced(through: Zxid): void;
  logTruncated(): void;
  epochsStored(acceptedEpoch: number, currentEpoch: number): void;
  /** The snapshot is in place; tree and log now end at `zxid`. */
  snapshotInstalled(zxid: Zxid): void;

  /* Clients' writes, while this member leads. */

  /** The zxid of the next proposal. Undefined if this member does not lead, or if the epoch has no zxids left. */
  readonly nextZxid: Zxid | undefined;
  /** Proposes a transaction as `nextZxid`. The bytes must not change until it is committed. */
  propose(transaction: Uint8Array): void;
  /** The members, as this one knows them. */
  readonly configuration: EnsembleConfiguration;
  /** Whether this member has no data in an ensemble that has some, and so does not count towards a quorum. */
  readonly isWaitingForData?: boolean;
  /** The newest transaction that a quorum has, even if the disk of this member lacks it. */
  readonly committedZxid?: Zxid;
  /** Whether this member leads and a quorum of these members is synchronized. Without it a reconfig to them must not be proposed. */
  isSynchronized(quorums: QuorumVerifier): boolean;
  /** Whether this member leads, and can transfer the leadership to that one. True for itself, because a client may repeat its request. */
  canLead(serverId: ServerId): boolean;
  /**
   * Has another member lead, if it can. This member goes on until the other one has acknowledged all proposals; if that takes longer than
   * syncLimit, nothing changes. Then it proposes nothing more, and names its successor once all proposals are committed.
   */
  transferLeadership(to: ServerId): void;
  /** Sends an answer to a learner, behind all current proposals. */
  answer(link: LinkId, message: AnswerMessage): void;
  /** Sends an answer to a learner directly behind the commit of the last current proposal. */
  answerAfterCommit(link: LinkId, message: AnswerMessage): void;
}

/**
 * One member of the atomic broadcast, as a state machine. One role at a time handles the inputs: `Candidate`, `Learner` (a follower or an observer) or
 * `Leader`. This class dispatches inputs to the role and replaces it.
 */
export class Replica implements ReplicaInputs {
  readonly #context: ReplicaContext;
  readonly #pendingLearners: PendingLearners;
  /** Undefined before the start, and after the replica has halted. */
  #role: Candidate | Learner | Leader | undefined;

  /** `log` and `epochs` are what this member has on disk. */
  constructor(options: ReplicaOptions, log: StoredLog, epochs: Epochs) {
    this.#context = new ReplicaContext(options, log, epochs);
    this.#pendingLearners = new PendingLearners(this.#context.outbox, options.timing);
  }

  /** As in the last `state` effect. */
  get state(): ReplicaState {
    return this.#context.state;
  }

  get isWaitingForData(): boolean {
    return this.#context.election.abstention.isActive;
  }

  get lastZxid(): Zxid {
    return this.#context.log.lastZxid;
  }

  /** The newest transaction known to be committed. It is applied once it is durable on this member too. */
  get committedZxid(): Zxid {
    return this.#context.log.committedZxid;
  }

  get nextZxid(): Zxid | undefined {
    return this.#role instanceof Leader ? this.#role.nextZxid : undefined;
  }

  takeEffects(): Effect[] {
    return this.#context.outbox.take();
  }

  start(): void {
    assert(this.#role === undefined, 'a replica is started once');
    this.#becomeCandidate('started');
    this.#changeRoles();
  }

  tick(): void {
    if (this.#hasHalted) return;
    this.#pendingLearners.tick(this.#role instanceof Learner);
    this.#role?.tick();
    this.#changeRoles();
  }

  peerConnected(peer: ServerId): void {
    this.#context.election.connectedPeers.add(peer);
    this.#context.election.abstention.peerConnected(peer);
    if (this.#hasHalted || this.#role === undefined) return;
    if (this.#role instanceof Candidate) this.#role.peerConnected(peer);
    // Two observers would answer each other forever.
    else if (this.#context.isParticipant || this.#context.configuration.isParticipant(peer))
      this.#context.sendElectedVote(peer);
    this.#changeRoles();
  }

  peerDisconnected(peer: ServerId): void {
    this.#context.election.connectedPeers.delete(peer);
    if (this.#role instanceof Candidate) this.#role.peerDisconnected();
    this.#changeRoles();
  }

  receiveNotification(from: ServerId, notification: Notification): void {
    if (this.#hasHalted || !isValidNotification(notification)) return;
    const { state, vote } = notification;
    if (state === 'looking' && vote !== null) this.#context.election.rejectedCandidates.receiveVote(from, vote);
    if (this.#role instanceof Candidate) {
      this.#role.receive(from, notification);
    } else {
      this.#role?.receiveNotification(from, notification);
      const wantsReply = state === 'looking' || !this.#context.configuration.isParticipant(from);
      if (wantsReply && !this.#context.isChangingRole) this.#context.sendElectedVote(from);
    }
    this.#changeRoles();
  }

  learnerConnected(link: LinkId): void {
    if (this.#hasHalted) this.#context.outbox.close(link, 'this member has left the ensemble');
    else this.#pendingLearners.add(link);
  }

  leaderConnected(leader: ServerId, link: LinkId): void {
    if (this.#role instanceof Learner) this.#role.connected(leader, link);
    else this.#context.outbox.close(link, 'connection no longer needed');
    this.#changeRoles();
  }

  leaderUnreachable(leader: ServerId): void {
    if (this.#role instanceof Learner) this.#role.unreachable(leader);
    this.#changeRoles();
  }

  linkClosed(link: LinkId): void {
    this.#pendingLearners.remove(link);
    this.#leaderOrLearner?.linkClosed(link);
    this.#changeRoles();
  }

  receive(link: LinkId, message: QuorumMessage): void {
    if (this.#hasHalted) return;
    const isPending = !(this.#role instanceof Leader) && this.#pendingLearners.has(link);
    if (isPending) this.#pendingLearners.receive(link, message);
    else this.#dispatch(link, message);
    this.#changeRoles();
  }

  logSynced(through: Zxid): void {
    this.#context.log.synced(through);
    this.#logChanged();
  }

  logTruncated(): void {
    this.#context.log.truncated();
    this.#logChanged();
  }

  epochsStored(acceptedEpoch: number, currentEpoch: number): void {
    this.#context.epochs.stored(acceptedEpoch, currentEpoch);
    this.#leaderOrLearner?.epochsStored();
    this.#changeRoles();
  }

  snapshotInstalled(zxid: Zxid): void {
    this.#context.log.snapshotInstalled(zxid);
    if (this.#role instanceof Learner) this.#role.snapshotInstalled(zxid);
    this.#changeRoles();
  }

  propose(transaction: Uint8Array): void {
    assert(this.#role instanceof Leader, 'only a leader proposes');
    this.#role.propose(transaction);
  }

  get configuration(): EnsembleConfiguration {
    return this.#context.configuration;
  }

  isSynchronized(quorums: QuorumVerifier): boolean {
    return this.#role instanceof Leader && this.#role.isSynchronized(quorums);
  }

  canLead(serverId: ServerId): boolean {
    return this.#role instanceof Leader && this.#role.canLead(serverId);
  }

  transferLeadership(to: ServerId): void {
    if (this.#role instanceof Leader) this.#role.transferLeadership(to);
    this.#changeRoles();
  }

  answer(link: LinkId, message: AnswerMessage): void {
    // A leader that steps down closes its links.
    if (this.#role instanceof Leader) this.#role.answer(link, message);
  }

  answerAfterCommit(link: LinkId, message: AnswerMessage): void {
    assert(this.#role instanceof Leader, 'only a leader answers after a commit');
    this.#role.answerAfterCommit(link, message);
  }

  #dispatch(link: LinkId, message: QuorumMessage): void {
    const role = this.#leaderOrLearner;
    if (role === undefined) return;
    this.#pendingLearners.remove(link);
    if (hasValidZxids(message)) {
      role.receive(link, message);
    } else {
      this.#context.outbox.close(link, `${message.kind} with a zxid out of range`);
      role.linkClosed(link);
    }
  }

  get #leaderOrLearner(): Leader | Learner | undefined {
    return this.#role instanceof Candidate ? undefined : this.#role;
  }

  get #hasHalted(): boolean {
    return this.#context.hasHalted;
  }

  #logChanged(): void {
    this.#leaderOrLearner?.logChanged();
    this.#changeRoles();
  }

  /** Carries out requested transitions, also those that the new role requests at once. */
  #changeRoles(): void {
    for (;;) {
      if (this.#context.hasHalted) this.#leaveRole();
      const transition = this.#context.takeTransition();
      if (transition === undefined || this.#context.hasHalted) return;
      // Behind the commits of the last leader: the shell expects no more of them.
      if (transition.kind !== 'candidate' && transition.origin === 'transfer')
        this.#context.outbox.push({ kind: 'leadership-transferred' });
      if (transition.kind === 'candidate') this.#becomeCandidate(transition.reason);
      else if (transition.kind === 'leader') this.#becomeLeader();
      else this.#becomeLearner(transition.leader, transition.origin);
    }
  }

  #leaveRole(): void {
    this.#leaderOrLearner?.leave();
    this.#role = undefined;
  }

  #becomeCandidate(reason: string): void {
    this.#context.setState('looking', 'election', null, { reason });
    this.#leaveRole();
    const candidate = new Candidate(this.#context);
    this.#role = candidate;
    candidate.start();
  }

  #becomeLeader(): void {
    this.#leaveRole();
    const leader = new Leader(this.#context);
    this.#role = leader;
    leader.start();
    for (const [link, firstMessage] of this.#pendingLearners.takeReady()) {
      if (this.#context.isChangingRole) this.#context.outbox.close(link, 'the leader stepped down');
      else this.#dispatch(link, firstMessage);
    }
  }

  #becomeLearner(leader: ServerId, origin: LeaderOrigin): void {
    this.#leaveRole();
    this.#pendingLearners.closeAll('this member is not the leader');
    const learner = new Learner(this.#context, leader, origin);
    this.#role = learner;
    learner.start();
  }
}

/** Whether a number received from a peer is a zxid that `Zxid` can represent. */
const isZxid = (zxid: number): boolean => Number.isSafeInteger(zxid) && zxid >= 0 && epochOf(zxid as Zxid) <= EPOCH_MAX;

/** Whether all zxids and epochs in a message of a peer are numbers that this member can handle. */
function hasValidZxids(message: QuorumMessage): boolean {
  switch (message.kind) {
    case 'follower-info':
    case 'observer-info':
      return isZxid(message.acceptedZxid);
    case 'leader-info':
    case 'new-leader':
      return isZxid(message.epochZxid);
    case 'ack-epoch':
      return (
        (message.lastZxid === null || isZxid(message.lastZxid)) &&
        (message.currentEpoch === null || message.currentEpoch >= 0)
      );
    case 'ping':
      return true;
    default:
      return !('zxid' in message) || isZxid(message.zxid);
  }
}

/** Whether the numbers in a vote can be compared, and the next round has a number. */
function isValidNotification({ electionEpoch, vote }: Notification): boolean {
  return (
    Number.isSafeInteger(electionEpoch + 1) && electionEpoch >= 0 && (vote === null || Number.isSafeInteger(vote.zxid))
  );
}
