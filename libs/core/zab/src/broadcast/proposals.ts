import { assert, COUNTER_MAX, counterOf, Queue, type ServerId, type Zxid } from '@corral/primitives';
import type { AnswerMessage } from '../effects.js';
import type { LinkId } from '../link.js';
import { Features, type ProposalMessage } from '../messages.js';
import type { Outbox } from '../outbox.js';
import type { QuorumVerifier } from '../quorum/verifiers.js';
import type { ReplicaContext } from '../replica-context.js';
import type { LeadershipTransfer } from '../roles/leadership-transfer.js';
import type { LearnerProgress } from '../roles/learner-progress.js';
import { Recipients } from './recipients.js';

/** The proposals of a leader: sent to the followers, and committed in order when a quorum has acknowledged them. */
export class Proposals {
  /** The newest proposal, or the beginning of the epoch. */
  lastZxid = 0 as Zxid;
  readonly #context: ReplicaContext;
  readonly #learners: ReadonlyMap<LinkId, LearnerProgress>;
  readonly #transfer: LeadershipTransfer;
  readonly #recipients = new Recipients();
  /** Uncommitted proposals, oldest first. New followers receive them all; observers receive each one when it is committed. */
  readonly #outstanding = new Queue<ProposalMessage>();
  readonly #commits: CommitBroadcast;
  readonly #acks: AckTracker;

  constructor(context: ReplicaContext, learners: ReadonlyMap<LinkId, LearnerProgress>, transfer: LeadershipTransfer) {
    this.#context = context;
    this.#learners = learners;
    this.#transfer = transfer;
    this.#commits = new CommitBroadcast(context.outbox, this.#recipients, this.#outstanding);
    this.#acks = new AckTracker(context.configuration);
  }

  /** Whether all proposals are committed. */
  get areCommitted(): boolean {
    return this.#outstanding.size === 0;
  }

  get hasZxidsLeft(): boolean {
    return counterOf(this.lastZxid) < (this.#context.options.counterMax ?? COUNTER_MAX);
  }

  propose(zxid: Zxid, transaction: Uint8Array): void {
    const proposal: ProposalMessage = { kind: 'proposal', zxid, transaction };
    this.lastZxid = zxid;
    this.#outstanding.push(proposal);
    this.#context.log.append(zxid, transaction);
    this.#context.outbox.send(this.#recipients.followers, proposal);
    const { proposed } = this.#context.configuration;
    if (proposed?.version === zxid) this.#transfer.reconfigProposed(proposed.quorums);
  }

  /** A learner has begun to synchronize, or has left. */
  learnersChanged(): void {
    this.#recipients.update(this.#learners.values());
  }

  /** Sends all proposals to a follower that synchronizes. */
  sendTo(links: readonly LinkId[]): void {
    for (const proposal of this.#outstanding) this.#context.outbox.send(links, proposal);
  }

  answer(link: LinkId, message: AnswerMessage): void {
    this.#commits.answer(link, message);
  }

  answerAfterCommit(link: LinkId, message: AnswerMessage): void {
    this.#commits.answerAfterCommit(link, message);
  }

  ack(serverId: ServerId, zxid: Zxid): void {
    this.#acks.ack(serverId, zxid);
  }

  /** The learner has all proposals up to and including `zxid` on disk. If it is to lead, it can now. */
  ackFrom(learner: LearnerProgress, zxid: Zxid): void {
    this.#acks.ack(learner.serverId, zxid);
    learner.ackedZxid = zxid;
    if (this.#transfer.acked(learner, zxid) && this.areCommitted) this.#transfer.allCommitted();
  }

  /** Transfers the leadership to a member that can lead, once it has acknowledged all proposals so far. */
  transferTo(id: ServerId): void {
    const learner = this.#transfer.candidateWith(id);
    if (learner === undefined) return;
    this.#transfer.request(learner, this.lastZxid);
    if (learner.ackedZxid >= this.lastZxid) this.ackFrom(learner, this.lastZxid);
  }

  /** A member that reconnects may have truncated transactions that it had acknowledged. */
  forget(serverId: ServerId): void {
    this.#acks.forget(serverId);
  }

  /** Commits what a quorum has acknowledged. A reconfig is committed by itself, because other quorums decide behind it. */
  commit(): void {
    if (this.areCommitted || this.#transfer.isAnnounced) return;
    const { proposed } = this.#context.configuration;
    const before = (this.lastZxid - this.#outstanding.size) as Zxid;
    const through = this.#acks.committable(before, (proposed?.version ?? this.lastZxid) as Zxid);
    if (through <= before) return;
    if (through === proposed?.version) this.#activate(before, through, proposed.quorums);
    else this.#commitThrough(before, through);
    if (this.areCommitted) this.#transfer.allCommitted();
  }

  #commitThrough(before: Zxid, through: Zxid, designatedLeader?: ServerId): void {
    this.#context.log.commit(through);
    this.#commits.commit(before, through, designatedLeader);
  }

  /** A leader that may no longer vote names one of the new members. The reconfig is its last proposal. */
  #activate(before: Zxid, through: Zxid, quorums: QuorumVerifier): void {
    const { serverId } = this.#context;
    const candidates = quorums.participants.filter((id) => quorums.weightOf(id) > 0);
    const leader = candidates.includes(serverId) ? serverId : this.#successorAmong(candidates, through);
    assert(leader !== undefined, 'a quorum of the new members has acknowledged the reconfig');
    this.#commitThrough(before, through, leader);
    if (leader === serverId) this.commit();
    else this.#transfer.announced(leader, this.#learners.keys());
  }

  /** A member with the whole log. Apache's needs an election first, in which clients may lose their connections. */
  #successorAmong(candidates: readonly ServerId[], lastZxid: Zxid): ServerId | undefined {
    const ready = candidates.filter((id) => this.#acks.hasAcked(id, lastZxid));
    const learners = [...this.#learners.values()].filter((learner) => learner.supports(Features.leadershipTransfer));
    return ready.find((id) => learners.some(({ serverId }) => serverId === id)) ?? ready[0];
  }
}

/**
 * Tracks which proposals a quorum has on disk. Members acknowledge in zxid order, so the newest ACK of a member covers all before it.
 */
class AckTracker {
  readonly #quorums: QuorumVerifier;
  readonly #acked = new Map<ServerId, Zxid>();
  /** Compared by `#has`. A field instead of a closure saves an allocation per ACK. */
  #wantedZxid = 0 as Zxid;
  readonly #has = (serverId: ServerId): boolean => {
    const acked = this.#acked.get(serverId);
    return acked !== undefined && acked >= this.#wantedZxid;
  };

  constructor(quorums: QuorumVerifier) {
    this.#quorums = quorums;
  }

  /** The member has all proposals up to and including `zxid` on disk. */
  ack(serverId: ServerId, zxid: Zxid): void {
    const before = this.#acked.get(serverId);
    if (before === undefined || zxid > before) this.#acked.set(serverId, zxid);
  }

  /** A member that reconnects may have truncated transactions that it had acknowledged. */
  forget(serverId: ServerId): void {
    this.#acked.delete(serverId);
  }

  hasAcked(serverId: ServerId, zxid: Zxid): boolean {
    return (this.#acked.get(serverId) ?? -1) >= zxid;
  }

  /** The newest zxid up to `limit` that a quorum has acknowledged, or `committed` if that is newer. */
  committable(committed: Zxid, limit: Zxid): Zxid {
    if (this.#isAckedByQuorum(limit)) return limit;
    let best = committed;
    for (const acked of this.#acked.values()) {
      if (acked > best && acked < limit && this.#isAckedByQuorum(acked)) best = acked;
    }
    assert(best >= committed, 'commits only go forward');
    return best;
  }

  #isAckedByQuorum(zxid: Zxid): boolean {
    this.#wantedZxid = zxid;
    return this.#quorums.isQuorum(this.#has);
  }
}

interface WaitingAnswer {
  readonly zxid: Zxid;
  readonly link: LinkId;
  readonly message: AnswerMessage;
}

/**
 * Sends commits to learners. An answer that waits for a commit is sent between that commit and the next, because learners match commits and
 * answers to requests by order alone.
 */
class CommitBroadcast {
  readonly #outbox: Outbox;
  readonly #recipients: Recipients;
  readonly #outstanding: Queue<ProposalMessage>;
  /** Oldest first. */
  readonly #answers: WaitingAnswer[] = [];

  constructor(outbox: Outbox, recipients: Recipients, outstanding: Queue<ProposalMessage>) {
    this.#outbox = outbox;
    this.#recipients = recipients;
    this.#outstanding = outstanding;
  }

  /** Sends the answer behind all current proposals. An observer receives proposals only when they are committed, so its answer waits for that. */
  answer(link: LinkId, message: AnswerMessage): void {
    if (this.#recipients.observers.includes(link)) this.answerAfterCommit(link, message);
    else this.#outbox.send([link], message);
  }

  /** Sends the answer behind the commit of the last current proposal. */
  answerAfterCommit(link: LinkId, message: AnswerMessage): void {
    const { last } = this.#outstanding;
    if (last === undefined) this.#outbox.send([link], message);
    else this.#answers.push({ zxid: last.zxid, link, message });
  }

  /** Commits the proposals after `before`, up to and including `through`. If that one is a reconfig, `designatedLeader` leads the new members. */
  commit(before: Zxid, through: Zxid, designatedLeader?: ServerId): void {
    const outbox = this.#outbox;
    let answered = 0;
    for (let zxid = (before + 1) as Zxid; zxid <= through; zxid = (zxid + 1) as Zxid) {
      const proposal = this.#outstanding.shift();
      assert(proposal?.zxid === zxid, 'proposals are committed in order');
      if (zxid === through && designatedLeader !== undefined) this.#activate(proposal, designatedLeader);
      else this.#inform(proposal, zxid === through || this.#answers[answered]?.zxid === zxid);
      for (; this.#answers[answered]?.zxid === zxid; answered += 1) {
        const { link, message } = this.#answers[answered]!;
        outbox.send([link], message);
      }
    }
    if (answered > 0) this.#answers.splice(0, answered);
  }

  /** Corral followers are told of the last commit only, which covers all before it. */
  #inform({ transaction, zxid }: ProposalMessage, isLast: boolean): void {
    const { cumulativeFollowers, observers, plainFollowers } = this.#recipients;
    if (plainFollowers.length > 0) this.#outbox.send(plainFollowers, { kind: 'commit', zxid });
    if (observers.length > 0) this.#outbox.send(observers, { kind: 'inform', zxid, transaction });
    if (isLast) this.#outbox.send(cumulativeFollowers, { kind: 'commit', zxid });
  }

  #activate({ transaction, zxid }: ProposalMessage, designatedLeader: ServerId): void {
    const { followers, observers } = this.#recipients;
    this.#outbox.send(followers, { kind: 'commit-and-activate', zxid, designatedLeader });
    this.#outbox.send(observers, { kind: 'inform-and-activate', zxid, designatedLeader, transaction });
  }
}
