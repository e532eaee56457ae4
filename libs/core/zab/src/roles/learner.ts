import { epochOf, formatZxid, Queue, type ServerId, type Zxid, zxidOf } from '@corral/primitives';
import { MEMBERS_CHANGE, outdatedConfig } from '../discovery/config-version.js';
import { LearnerDiscovery } from '../discovery/learner-discovery.js';
import type { Notification } from '../election-messages.js';
import type { LinkId } from '../link.js';
import {
  type CommitAndActivateMessage,
  Features,
  type InformAndActivateMessage,
  type LeaderInfoMessage,
  type NewLeaderMessage,
  type QuorumMessage,
  type SyncPlanMessage,
} from '../messages.js';
import type { Outbox } from '../outbox.js';
import type { LeaderOrigin, ReplicaContext } from '../replica-context.js';
import { applySyncPlan } from '../synchronization/apply-sync-plan.js';
import { LeaderConnection } from './leader-connection.js';

/** A learner's progress towards serving clients. */
type LearnerState =
  | 'connecting'
  /** FOLLOWERINFO or OBSERVERINFO is sent; waits for LEADERINFO. */
  | 'registering'
  /** Waits until the accepted epoch is durable. */
  | 'accepting-epoch'
  /** ACKEPOCH is sent; waits for DIFF, TRUNC or SNAP. */
  | 'awaiting-sync-plan'
  /** Receives a snapshot. */
  | 'installing-snapshot'
  /** Receives transactions until NEWLEADER. */
  | 'catching-up'
  /** Waits until the synchronized log and the current epoch are durable. */
  | 'persisting'
  /** NEWLEADER is acknowledged; waits for UPTODATE. */
  | 'synchronized'
  | 'serving';

/** A follower or an observer: replicates the leader's log. */
export class Learner {
  readonly #context: ReplicaContext;
  readonly #leader: ServerId;
  readonly #connection: LeaderConnection;
  readonly #isFollower: boolean;
  readonly #discovery: LearnerDiscovery;
  readonly #pendingAcks = new PendingAcks();
  #state: LearnerState = 'connecting';
  /** The end of the log that this member shared with the leader when it synchronized. Committed with UPTODATE. */
  #sharedZxid = 0 as Zxid;
  /** The last transaction of the snapshot that this leader has sent, if any. */
  #snapshotZxid = -1;
  /** The newest transaction that the leader has committed. */
  #leaderCommittedZxid = 0 as Zxid;
  /** The end of the log when NEWLEADER arrived. It must be durable before NEWLEADER is acknowledged. */
  #newLeaderZxid = 0 as Zxid;
  /** The configuration in NEWLEADER. It is in force with UPTODATE. */
  #leaderConfig: Uint8Array | null = null;
  #silentTicks = 0;

  constructor(context: ReplicaContext, leader: ServerId, origin: LeaderOrigin) {
    this.#context = context;
    this.#leader = leader;
    this.#isFollower = context.isFollower;
    this.#discovery = new LearnerDiscovery(context);
    this.#connection = new LeaderConnection(context, leader, origin);
  }

  start(): void {
    this.#setState('discovery', `member ${String(this.#leader)} leads`);
    this.#connection.start();
  }

  leave(): void {
    const { link } = this.#connection;
    const { reason, serverState } = this.#context.state;
    if (link !== undefined && this.#state !== 'connecting')
      this.#context.outbox.close(link, serverState === 'looking' ? reason : 'this member changes its role');
  }

  tick(): void {
    this.#connection.tick();
    // The shell receives the snapshot and enforces its timeout.
    if (this.#state === 'connecting' || this.#state === 'installing-snapshot') return;
    this.#silentTicks += 1;
    if (this.#state === 'awaiting-sync-plan') this.#context.election.abstention.tick();
    if (this.#silentTicks > this.#silentTicksMax()) this.#context.startElection('the leader timed out');
  }

  receiveNotification(from: ServerId, notification: Notification): void {
    if (from !== this.#leader || this.#state === 'serving' || !this.#connection.declinesToLead(notification)) return;
    this.#context.startElection(`member ${String(from)} was elected but does not lead`);
  }

  connected(leader: ServerId, link: LinkId): void {
    if (!this.#connection.connected(leader, link)) {
      this.#context.outbox.close(link, 'connection no longer needed');
      return;
    }
    this.#state = 'registering';
    this.#context.outbox.send([link], this.#discovery.registration(this.#isFollower));
  }

  unreachable(leader: ServerId): void {
    this.#connection.unreachable(leader);
  }

  linkClosed(link: LinkId): void {
    if (link !== this.#connection.link) return;
    const retries = this.#state === 'registering' && this.#connection.retries();
    this.#state = 'connecting';
    if (!retries) this.#context.startElection('the leader closed the connection');
  }

  receive(link: LinkId, message: QuorumMessage): void {
    if (link !== this.#connection.link || this.#context.isChangingRole) return;
    this.#silentTicks = 0;
    const problem = this.#handle(message);
    if (problem !== undefined) this.#context.startElection(`the leader broke the protocol: ${problem}`);
  }

  logChanged(): void {
    this.#acknowledgeNewLeader();
    this.#acknowledgeProposals();
  }

  epochsStored(): void {
    if (this.#state === 'accepting-epoch') this.#ackEpoch();
    this.#acknowledgeNewLeader();
  }

  snapshotInstalled(zxid: Zxid): void {
    if (this.#state !== 'installing-snapshot') return;
    this.#state = 'catching-up';
    this.#silentTicks = 0;
    this.#sharedZxid = zxid;
    this.#snapshotZxid = zxid;
  }

  /** Handles the message. Returns the protocol violation, if there is one. */
  #handle(message: QuorumMessage): string | undefined {
    switch (message.kind) {
      case 'proposal':
        return this.#append(message.zxid, message.transaction);
      case 'commit':
        return this.#commit(message.zxid);
      case 'commit-and-activate':
        return this.#activate(message);
      case 'inform-and-activate':
        return this.#append(message.zxid, message.transaction) ?? this.#activate(message);
      case 'inform':
        return this.#append(message.zxid, message.transaction) ?? this.#commit(message.zxid);
      case 'ping':
        return this.#answerPing(message.zxid);
      case 'sync':
      case 'revalidated':
      case 'session-moved':
        if (this.#state !== 'serving') return `${message.kind} before UPTODATE`;
        this.#context.deliver(this.#connection.link!, this.#leader, message);
        return undefined;
      case 'leader-info':
        return this.#state === 'registering' ? this.#acceptEpoch(message) : 'LEADERINFO out of turn';
      case 'diff':
      case 'trunc':
      case 'snap':
        return this.#state === 'awaiting-sync-plan' ? this.#startSync(message) : `${message.kind} out of turn`;
      case 'new-leader':
        return this.#state === 'catching-up' ? this.#receiveNewLeader(message) : 'NEWLEADER out of turn';
      case 'up-to-date':
        return this.#state === 'synchronized' ? this.#serve() : 'UPTODATE out of turn';
      default:
        return `unexpected ${message.kind} from a leader`;
    }
  }

  #acceptEpoch(message: LeaderInfoMessage): string | undefined {
    const problem = this.#discovery.accept(message);
    if (problem !== undefined) return problem;
    this.#state = 'accepting-epoch';
    return this.#ackEpoch();
  }

  #ackEpoch(): undefined {
    const message = this.#discovery.acknowledgement();
    if (message === undefined) return;
    this.#state = 'awaiting-sync-plan';
    this.#setState('synchronization', `accepted epoch ${String(this.#epoch)}`);
    this.#context.outbox.send([this.#connection.link!], message);
  }

  get #epoch(): number {
    return this.#discovery.epoch;
  }

  #startSync(message: SyncPlanMessage): undefined {
    if (!applySyncPlan(this.#context, message)) return;
    const { log, outbox } = this.#context;
    this.#sharedZxid = log.lastZxid;
    this.#state = 'catching-up';
    if (message.kind !== 'snap') return;
    this.#state = 'installing-snapshot';
    outbox.push({ kind: 'receive-snapshot', link: this.#connection.link! });
  }

  #append(zxid: Zxid, transaction: Uint8Array): string | undefined {
    if (!this.#acceptsProposals()) return `transaction ${formatZxid(zxid)} out of turn`;
    // Apache queues proposals before it decides where its snapshot begins.
    if (zxid <= this.#snapshotZxid) return undefined;
    const { log } = this.#context;
    const last = log.lastZxid;
    if (zxid <= last || (zxid !== last + 1 && epochOf(zxid) === epochOf(last))) {
      return `transaction ${formatZxid(zxid)} after ${formatZxid(last)}`;
    }
    if (epochOf(zxid) > this.#epoch) return `transaction ${formatZxid(zxid)} of a later epoch`;
    log.append(zxid, transaction);
    if (this.#isFollower) this.#pendingAcks.push(zxid);
    return undefined;
  }

  #acceptsProposals(): boolean {
    return this.#isSynchronized || this.#state === 'persisting' || this.#state === 'catching-up';
  }

  /** Whether this member has acknowledged NEWLEADER. */
  get #isSynchronized(): boolean {
    return this.#state === 'synchronized' || this.#state === 'serving';
  }

  /** Before UPTODATE commits are only recorded: a leader sends them for its whole log, before a quorum has it. */
  #commit(zxid: Zxid): string | undefined {
    const { log } = this.#context;
    if (!this.#acceptsProposals()) return `commit ${formatZxid(zxid)} out of turn`;
    if (zxid > log.lastZxid) return `commit of ${formatZxid(zxid)}, which was not proposed`;
    if (zxid > this.#leaderCommittedZxid) this.#leaderCommittedZxid = zxid;
    if (this.#state === 'serving') log.commit(zxid);
    // Transactions committed before NEWLEADER are acknowledged by the ACK of NEWLEADER.
    if (this.#state === 'catching-up') this.#pendingAcks.shiftAllThrough(zxid);
    return this.#checkRole();
  }

  /** Commits a reconfig, or learns the leader's successor without one. */
  #activate({ designatedLeader, zxid }: CommitAndActivateMessage | InformAndActivateMessage): string | undefined {
    const isReconfig = zxid > this.#leaderCommittedZxid && zxid > this.#sharedZxid;
    if (isReconfig && !this.#context.configuration.isDynamic) return this.#context.halt(MEMBERS_CHANGE);
    const drainsWith = isReconfig ? Features.leavesLast : Features.movedSessions;
    const isDrained = this.#state === 'serving' && this.#discovery.supports(drainsWith);
    if (designatedLeader !== this.#leader) this.#context.follow(designatedLeader, isDrained ? 'transfer' : 'reconfig');
    return this.#commit(zxid);
  }

  /** A reconfig can make an observer of a follower, or a follower of an observer. It then connects to the leader again. */
  #checkRole(): undefined {
    if (this.#state === 'serving' && this.#context.isFollower !== this.#isFollower)
      this.#context.follow(this.#leader, 'reconfig');
  }

  #receiveNewLeader({ config, epochZxid }: NewLeaderMessage): string | undefined {
    const outdated = outdatedConfig(this.#context.configuration, config);
    if (outdated !== undefined) return this.#context.halt(outdated);
    this.#leaderConfig = config;
    if (epochZxid !== zxidOf(this.#epoch, 0)) return `NEWLEADER ${formatZxid(epochZxid)} in epoch ${this.#epoch}`;
    this.#state = 'persisting';
    this.#newLeaderZxid = this.#context.log.lastZxid;
    return this.#acknowledgeNewLeader();
  }

  /** First the log becomes durable, then the epoch, then NEWLEADER is acknowledged. In any other order a crash could lose acknowledged transactions. */
  #acknowledgeNewLeader(): undefined {
    if (this.#state !== 'persisting') return;
    const { epochs, log, outbox } = this.#context;
    if (log.durableZxid < this.#newLeaderZxid) return;
    epochs.makeCurrent(this.#epoch);
    if (!epochs.hasStoredCurrent(this.#epoch)) return;
    this.#state = 'synchronized';
    outbox.send([this.#connection.link!], { kind: 'ack', zxid: zxidOf(this.#epoch, 0) });
    this.#acknowledgeProposals();
  }

  #acknowledgeProposals(): void {
    if (!this.#isSynchronized) return;
    const { log, outbox } = this.#context;
    const isCumulative = this.#discovery.supports(Features.cumulative);
    this.#pendingAcks.acknowledge(outbox, [this.#connection.link!], log.durableZxid, isCumulative);
  }

  #serve(): undefined {
    const { configuration, log } = this.#context;
    this.#state = 'serving';
    this.#context.election.epochEstablished(this.#epoch);
    // Commit first: the member serves clients from the resulting tree.
    log.commit(this.#sharedZxid > this.#leaderCommittedZxid ? this.#sharedZxid : this.#leaderCommittedZxid);
    configuration.learn(this.#leaderConfig, Math.max(log.committedZxid, zxidOf(this.#epoch, 0)));
    this.#setState('broadcast', `a quorum follows member ${String(this.#leader)}`);
    return this.#checkRole();
  }

  /** A leader takes the first message after NEWLEADER for its acknowledgement, so pings are not answered before that. */
  #answerPing(zxid: Zxid): undefined {
    if (this.#isSynchronized) this.#context.outbox.send([this.#connection.link!], { kind: 'ping', zxid, touches: [] });
  }

  #silentTicksMax(): number {
    const { heartbeat, initTicks, syncTicks } = this.#context.options.timing;
    if (!this.#isSynchronized) return initTicks;
    return heartbeat !== null && this.#discovery.supports(Features.heartbeat) ? heartbeat.timeoutTicks : syncTicks;
  }

  #setState(phase: 'discovery' | 'synchronization' | 'broadcast', reason: string): void {
    const details = { epoch: phase === 'discovery' ? undefined : this.#epoch, reason };
    this.#context.setState(this.#isFollower ? 'following' : 'observing', phase, this.#leader, details);
  }
}

/** Transactions that a follower has logged but not acknowledged, oldest first. */
class PendingAcks {
  readonly #zxids = new Queue<Zxid>();

  push(zxid: Zxid): void {
    this.#zxids.push(zxid);
  }

  /** Acknowledges all that is durable: with one ACK if the leader takes it for all, otherwise with one for each transaction. */
  acknowledge(outbox: Outbox, links: readonly LinkId[], durableZxid: Zxid, isCumulative: boolean): void {
    if (isCumulative) {
      const newest = this.shiftAllThrough(durableZxid);
      if (newest !== undefined) outbox.send(links, { kind: 'ack', zxid: newest });
      return;
    }
    for (let zxid = this.#shiftThrough(durableZxid); zxid !== undefined; zxid = this.#shiftThrough(durableZxid))
      outbox.send(links, { kind: 'ack', zxid });
  }

  /** Removes and returns the oldest zxid, if it is at most `through`. */
  #shiftThrough(through: Zxid): Zxid | undefined {
    const { first } = this.#zxids;
    return first === undefined || first > through ? undefined : this.#zxids.shift();
  }

  /** Removes all zxids up to `through`. Returns the newest of them. */
  shiftAllThrough(through: Zxid): Zxid | undefined {
    let newest: Zxid | undefined;
    for (let zxid = this.#shiftThrough(through); zxid !== undefined; zxid = this.#shiftThrough(through)) newest = zxid;
    return newest;
  }
}
