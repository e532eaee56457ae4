import { assert, EPOCH_MAX, epochOf, formatZxid, type ServerId, type Zxid } from '@corral/primitives';
import { Proposals } from '../broadcast/proposals.js';
import { LeaderDiscovery } from '../discovery/leader-discovery.js';
import type { AnswerMessage, ForwardedMessage } from '../effects.js';
import type { Notification } from '../election-messages.js';
import { featuresOf } from '../features.js';
import type { LinkId } from '../link.js';
import { type AckEpochMessage, Features, PROTOCOL_VERSION, type QuorumMessage } from '../messages.js';
import type { QuorumVerifier } from '../quorum/verifiers.js';
import type { ReplicaContext } from '../replica-context.js';
import type { Phase } from '../replica-state.js';
import { LeaderSynchronization } from '../synchronization/leader-synchronization.js';
import { LeadershipTransfer } from './leadership-transfer.js';
import { LearnerProgress } from './learner-progress.js';

/**
 * The elected member. In discovery a quorum accepts its epoch, in synchronization a quorum gets its log. Then it broadcasts proposals and commits.
 */
export class Leader {
  readonly #context: ReplicaContext;
  readonly #learners = new Map<LinkId, LearnerProgress>();
  readonly #proposals: Proposals;
  readonly #discovery: LeaderDiscovery;
  readonly #synchronization: LeaderSynchronization;
  readonly #transfer: LeadershipTransfer;
  #quorumCheckIn: number;

  constructor(context: ReplicaContext) {
    this.#context = context;
    this.#transfer = new LeadershipTransfer(context, this.#learners);
    this.#proposals = new Proposals(context, this.#learners, this.#transfer);
    this.#discovery = new LeaderDiscovery(context, this.#learners, () => {
      this.#startSynchronization();
    });
    const phases = { discovery: this.#discovery, proposals: this.#proposals };
    this.#synchronization = new LeaderSynchronization(context, this.#learners, phases, () => {
      this.#startBroadcast();
    });
    this.#quorumCheckIn = context.options.timing.pingTicks;
  }

  start(): void {
    this.#enter('discovery', 'elected');
    this.#discovery.start();
  }

  #startSynchronization(): void {
    const { epoch, epochZxid } = this.#discovery;
    this.#proposals.lastZxid = epochZxid;
    this.#enter('synchronization', `a quorum accepted epoch ${String(epoch)}`);
    this.#synchronization.start();
  }

  /** Once a quorum has synchronized, the whole log is committed. */
  #startBroadcast(): void {
    const { configuration, election, log, outbox, serverId } = this.#context;
    const { epoch, epochZxid, initialLog } = this.#discovery;
    election.epochEstablished(epoch);
    this.#proposals.ack(serverId, this.#proposals.lastZxid);
    // Commit first: the member serves clients from the resulting tree.
    log.commit(initialLog.lastZxid);
    configuration.adopt(configuration.established(epochZxid));
    this.#enter('broadcast', 'a quorum has synchronized');
    const synced = [...this.#learners.values()].flatMap(({ link, state }) => (state === 'synchronized' ? [link] : []));
    outbox.send(synced, { kind: 'up-to-date' });
    // An earlier leader may have removed it.
    if (!configuration.hasWeight(serverId)) this.#transfer.resign('this member was removed');
  }

  #enter(phase: Phase, reason: string): void {
    const epoch = phase === 'discovery' ? undefined : this.#discovery.epoch;
    this.#context.setState('leading', phase, this.#context.serverId, { epoch, reason });
  }

  get #isBroadcasting(): boolean {
    return this.#context.state.phase === 'broadcast';
  }

  leave(): void {
    for (const link of this.#learners.keys()) this.#context.outbox.close(link, 'the leader stepped down');
  }

  tick(): void {
    const { timing } = this.#context.options;
    for (const learner of this.#learners.values()) this.#tickLearner(learner);
    this.#discovery.tick();
    this.#synchronization.tick();
    if (!this.#isBroadcasting) return;
    this.#transfer.tick();
    this.#quorumCheckIn -= 1;
    // Followers that know the successor leave one by one.
    if (this.#quorumCheckIn > 0 || this.#transfer.isAnnounced) return;
    this.#quorumCheckIn = timing.heartbeat?.pingTicks ?? timing.pingTicks;
    if (!this.#synchronization.hasQuorum) this.#context.startElection('lost the quorum of followers');
    else if (!this.#proposals.hasZxidsLeft && this.#proposals.areCommitted)
      this.#transfer.resign('the epoch has no zxids left');
  }

  /** A participant has started a later round, so the awaited quorum will not form. */
  receiveNotification(from: ServerId, { electionEpoch, state }: Notification): void {
    const { configuration, election } = this.#context;
    const isLaterRound = state === 'looking' && electionEpoch > election.round;
    if (!this.#isBroadcasting && isLaterRound && configuration.isParticipant(from))
      this.#context.startElection('a later election round has started');
  }

  linkClosed(link: LinkId): void {
    const learner = this.#learners.get(link);
    if (learner !== undefined) this.#remove(learner);
  }

  receive(link: LinkId, message: QuorumMessage): void {
    if (this.#context.isChangingRole) return;
    const learner = this.#learners.get(link);
    const problem = learner === undefined ? this.#register(link, message) : this.#handle(learner, message);
    if (problem === undefined) return;
    this.#context.outbox.close(link, problem);
    if (learner !== undefined) this.#remove(learner);
  }

  logChanged(): void {
    this.#discovery.logChanged();
    this.#synchronization.acknowledgeOwnLog();
    if (!this.#isBroadcasting) return;
    this.#proposals.ack(this.#context.serverId, this.#context.log.durableZxid);
    this.#proposals.commit();
  }

  epochsStored(): void {
    this.#discovery.epochsStored();
    this.#synchronization.acknowledgeOwnLog();
  }

  get nextZxid(): Zxid | undefined {
    const canPropose = this.#isBroadcasting && !this.#context.isChangingRole && !this.#transfer.hasBegun;
    return canPropose && this.#proposals.hasZxidsLeft ? ((this.#proposals.lastZxid + 1) as Zxid) : undefined;
  }

  propose(transaction: Uint8Array): void {
    const zxid = this.nextZxid;
    assert(zxid !== undefined, 'only a serving leader with zxids left proposes');
    this.#proposals.propose(zxid, transaction);
  }

  /**
   * Whether a quorum of these members has synchronized as followers, so that a reconfig to them can be committed. One that the last reconfig made an
   * observer may not have left yet.
   */
  isSynchronized(quorums: QuorumVerifier): boolean {
    const { observers } = this.#context.configuration.committed;
    return (
      this.#isBroadcasting && quorums.isQuorum((id) => this.#synchronization.includes(id) && !observers.includes(id))
    );
  }

  canLead(serverId: ServerId): boolean {
    if (!this.#isBroadcasting) return false;
    return serverId === this.#context.serverId || this.#transfer.candidateWith(serverId) !== undefined;
  }

  transferLeadership(to: ServerId): void {
    if (this.#isBroadcasting) this.#proposals.transferTo(to);
  }

  answer(link: LinkId, message: AnswerMessage): void {
    if (message.kind === 'session-moved' && this.#learners.get(link)?.supports(Features.movedSessions) !== true) return;
    this.#proposals.answer(link, message);
  }

  answerAfterCommit(link: LinkId, message: AnswerMessage): void {
    this.#proposals.answerAfterCommit(link, message);
  }

  #register(link: LinkId, message: QuorumMessage): string | undefined {
    const learner = registerLearner(this.#context, link, message);
    if (typeof learner === 'string') return learner;
    for (const other of this.#learners.values()) {
      if (other.serverId !== learner.serverId) continue;
      this.#context.outbox.close(other.link, 'the learner has reconnected');
      this.#remove(other);
    }
    this.#learners.set(link, learner);
    this.#discovery.registered(learner);
    return undefined;
  }

  #handle(learner: LearnerProgress, message: QuorumMessage): string | undefined {
    learner.silentTicks = 0;
    switch (message.kind) {
      case 'ack':
        return this.#receiveAck(learner, message.zxid);
      case 'ack-epoch':
        return this.#acceptEpoch(learner, message);
      case 'ping':
        if (message.touches !== null && message.touches.length > 0) this.#deliver(learner, message);
        return undefined;
      case 'request':
      case 'revalidate':
        if (learner.state !== 'synchronized') return `${message.kind} before the learner is synchronized`;
        this.#deliver(learner, message);
        return undefined;
      default:
        return `unexpected ${message.kind} from a learner`;
    }
  }

  #acceptEpoch(learner: LearnerProgress, message: AckEpochMessage): string | undefined {
    if (learner.state !== 'epoch-proposed') return 'ACKEPOCH out of turn';
    learner.state = 'epoch-accepted';
    learner.lastZxid = message.lastZxid;
    if (this.#discovery.isDone) this.#synchronization.synchronize(learner);
    else this.#discovery.accepted(learner, message);
    return undefined;
  }

  #deliver(learner: LearnerProgress, message: ForwardedMessage): void {
    this.#context.deliver(learner.link, learner.serverId, message);
  }

  #receiveAck(learner: LearnerProgress, zxid: Zxid): string | undefined {
    if (learner.state === 'synchronizing') {
      this.#synchronization.acked(learner, zxid);
      return undefined;
    }
    if (learner.state !== 'synchronized') return 'ACK out of turn';
    if (zxid > this.#proposals.lastZxid) return `ACK of ${formatZxid(zxid)}, which was not proposed`;
    if (!this.#isBroadcasting || !learner.isFollower) return undefined;
    this.#proposals.ackFrom(learner, zxid);
    if (zxid > this.#context.log.committedZxid) this.#proposals.commit();
    return undefined;
  }

  #tickLearner(learner: LearnerProgress): void {
    const { options, outbox } = this.#context;
    const isDue = learner.tick(options.timing);
    if (learner.hasTimedOut(options.timing)) {
      outbox.close(learner.link, `member ${String(learner.serverId)} timed out`);
      this.#remove(learner);
    } else if (isDue) {
      outbox.send([learner.link], { kind: 'ping', zxid: this.#proposals.lastZxid, touches: null });
    }
  }

  #remove(learner: LearnerProgress): void {
    this.#learners.delete(learner.link);
    this.#transfer.linkClosed(learner.link);
    this.#discovery.disconnected(learner.serverId);
    this.#synchronization.disconnected(learner.serverId);
    this.#proposals.forget(learner.serverId);
    if (learner.receivesBroadcasts) this.#proposals.learnersChanged();
  }
}

/** Handles the first message of a learner. Returns the learner, or why the leader rejects it. */
function registerLearner(context: ReplicaContext, link: LinkId, message: QuorumMessage): LearnerProgress | string {
  if (message.kind !== 'follower-info' && message.kind !== 'observer-info')
    return `${message.kind} before FOLLOWERINFO or OBSERVERINFO`;
  const { learner: info } = message;
  if (info?.protocolVersion === undefined || info.protocolVersion < PROTOCOL_VERSION)
    return 'protocol version older than ZooKeeper 3.4';
  const { serverId, configVersion, features } = info;
  if (serverId === context.serverId)
    return `duplicate server id ${String(serverId)}: check the myid file of the connecting member`;
  const { configuration } = context;
  // A member joins before the reconfig that adds it, so that it has the data by then.
  if (!configuration.isDynamic && !configuration.isMember(serverId)) return unknownMember(context, serverId);
  const { version } = configuration.latest;
  if ((configVersion ?? 0) > version) return outdatedLeader(serverId, configVersion!, version);
  if (epochOf(message.acceptedZxid) >= EPOCH_MAX)
    return `member ${String(serverId)} has accepted the highest possible epoch: its acceptedEpoch file is damaged`;
  return new LearnerProgress(link, message, serverId, (features ?? 0) & featuresOf(context.options));
}

/** As in Apache ZooKeeper: the follower may count on members, and quorums, that this leader does not know. */
function outdatedLeader(serverId: ServerId, configVersion: number, ownVersion: number): string {
  return (
    `member ${String(serverId)} has version ${configVersion.toString(16)} of the ensemble's configuration, and this member has the older version ` +
    `${ownVersion.toString(16)}: give all members the same configuration`
  );
}

/** A member of another ensemble would receive all data, and could raise the epoch of this one. */
function unknownMember({ configuration }: ReplicaContext, serverId: ServerId): string {
  const members = [...configuration.participants, ...configuration.committed.observers]
    .sort((a, b) => a - b)
    .join(', ');
  return (
    `member ${String(serverId)} is not in this member's configuration, which names ${members}: it belongs to another ensemble, or its ` +
    'server lines differ from ours'
  );
}
