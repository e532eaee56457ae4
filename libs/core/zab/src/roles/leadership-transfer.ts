import type { ServerId, Zxid } from '@corral/primitives';
import type { LinkId } from '../link.js';
import { Features } from '../messages.js';
import type { QuorumVerifier } from '../quorum/verifiers.js';
import type { ReplicaContext } from '../replica-context.js';
import type { LearnerProgress } from './learner-progress.js';

/**
 * How a leader transfers its leadership to another member, without an election: because an operator requests it, or because a reconfig removes the leader.
 *
 * 1. Requested: the leader goes on until the member has acknowledged all proposals so far. One that does not answer cannot lead.
 * 2. The member is the successor: the leader proposes nothing more, and waits until its proposals are committed.
 * 3. Announced: the learners know the successor, leave and follow it. Discovery then checks it as if it had been elected.
 */
export class LeadershipTransfer {
  readonly #context: ReplicaContext;
  readonly #learners: ReadonlyMap<LinkId, LearnerProgress>;
  /** The member that an operator wants, and the proposal that it has to acknowledge first. */
  #requested: { readonly link: LinkId; readonly zxid: Zxid } | undefined;
  #successor: ServerId | undefined;
  #isAnnounced = false;
  /** A reconfig that removes this member is its last proposal, and not committed yet. */
  #isRemoved = false;
  /** Learners that know the successor and have not left yet. */
  readonly #informed = new Set<LinkId>();
  #waitedTicks = 0;

  constructor(context: ReplicaContext, learners: ReadonlyMap<LinkId, LearnerProgress>) {
    this.#context = context;
    this.#learners = learners;
  }

  /** Whether this leader makes no more proposals. */
  get hasBegun(): boolean {
    return this.#isRemoved || this.#successor !== undefined;
  }

  /** Whether the learners know the successor, so that this member commits nothing more. */
  get isAnnounced(): boolean {
    return this.#isAnnounced;
  }

  /** A reconfig is proposed. If it removes this member, its successor makes the next proposal. */
  reconfigProposed(quorums: QuorumVerifier): void {
    if (quorums.weightOf(this.#context.serverId) > 0) return;
    this.#isRemoved = true;
    this.#waitedTicks = 0;
  }

  /** The learner with this number, if it can lead next. */
  candidateWith(id: ServerId): LearnerProgress | undefined {
    for (const learner of this.#learners.values())
      if (learner.serverId === id && this.#canLead(learner)) return learner;
    return undefined;
  }

  #canLead(learner: LearnerProgress): boolean {
    if (this.hasBegun || learner.state !== 'synchronized' || !learner.isFollower) return false;
    return learner.supports(Features.leadershipTransfer) && this.#context.configuration.hasWeight(learner.serverId);
  }

  /** `learner` is the successor once it has acknowledged the proposal `zxid`. */
  request(learner: LearnerProgress, zxid: Zxid): void {
    this.#requested = { link: learner.link, zxid };
    this.#waitedTicks = 0;
  }

  /** Returns whether this acknowledgement makes the learner the successor. */
  acked(learner: LearnerProgress, zxid: Zxid): boolean {
    return this.#requested?.link === learner.link && zxid >= this.#requested.zxid && this.#choose(learner);
  }

  /** Returns whether `learner` can lead. */
  #choose(learner: LearnerProgress): boolean {
    if (!this.#canLead(learner)) return false;
    this.#requested = undefined;
    this.#successor = learner.serverId;
    this.#waitedTicks = 0;
    return true;
  }

  /** All proposals are committed, and this member can make no more. Any other one leads next; without one that can, there is an election. */
  resign(reason: string): void {
    const bestFirst = [...this.#learners.values()].sort(
      (a, b) => b.ackedZxid - a.ackedZxid || a.silentTicks - b.silentTicks,
    );
    if (bestFirst.some((learner) => this.#choose(learner))) this.allCommitted();
    else this.#context.startElection(reason);
  }

  /** All proposals are committed: announces the successor, if there is one, to all learners that know such a message. */
  allCommitted(): void {
    if (this.#successor === undefined || this.#isAnnounced) return;
    const informed = [...this.#learners.values()].filter(
      (learner) => learner.receivesBroadcasts && learner.supports(Features.leadershipTransfer),
    );
    if (!informed.some(({ serverId }) => serverId === this.#successor)) {
      this.#successor = undefined;
      this.#context.startElection('the member that was to lead has gone');
      return;
    }
    const links = informed.map(({ link }) => link);
    const zxid: Zxid = this.#context.log.committedZxid;
    this.#context.outbox.send(links, { kind: 'commit-and-activate', zxid, designatedLeader: this.#successor });
    this.announced(this.#successor, links);
  }

  /** These learners were told the successor. The leader waits until they have left, because the message must reach them. */
  announced(successor: ServerId, links: Iterable<LinkId>): void {
    this.#successor = successor;
    this.#isAnnounced = true;
    this.#waitedTicks = 0;
    for (const link of links) this.#informed.add(link);
  }

  linkClosed(link: LinkId): void {
    this.#informed.delete(link);
    if (this.#requested?.link === link) this.#requested = undefined;
    this.#leave();
  }

  tick(): void {
    this.#waitedTicks += 1;
    const { pingTicks, syncTicks } = this.#context.options.timing;
    if (this.#waitedTicks > syncTicks) this.#requested = undefined;
    if (!this.hasBegun) return;
    if (this.#isAnnounced && this.#waitedTicks > pingTicks) this.#informed.clear();
    if (!this.#isAnnounced && this.#waitedTicks > syncTicks)
      this.#context.startElection('the proposals before the leadership transfer were not committed in time');
    this.#leave();
  }

  #leave(): void {
    if (this.#successor === undefined || !this.#isAnnounced || this.#informed.size > 0) return;
    this.#context.follow(this.#successor, 'transfer');
  }
}
