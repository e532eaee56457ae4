import { assert, type ServerId, type Zxid } from '@corral/primitives';
import { ActiveConfiguration } from './configuration/active-configuration.js';
import { configVersionOf } from './discovery/config-version.js';
import type { ForwardedMessage } from './effects.js';
import type { Notification, ServerState, Vote } from './election-messages.js';
import { Abstention } from './election/abstention.js';
import { ElectionState } from './election/election-state.js';
import type { LinkId } from './link.js';
import type { ReplicaOptions } from './options.js';
import { Outbox } from './outbox.js';
import { ReplicaEpochs } from './replica-epochs.js';
import type { Phase, ReplicaState } from './replica-state.js';
import type { Epochs, StoredLog } from './stored-state.js';

/**
 * Why a member leads: it was elected; or the last leader transferred its leadership, with all proposals committed; or a reconfig names it, perhaps again.
 * After the latter two it may not know yet that it leads.
 */
export type LeaderOrigin = 'election' | 'transfer' | 'reconfig';

/** The role that replaces the current one. */
type Transition =
  | { readonly kind: 'candidate'; readonly reason: string }
  | { readonly kind: 'leader'; readonly origin: LeaderOrigin }
  | { readonly kind: 'learner'; readonly leader: ServerId; readonly origin: LeaderOrigin };

/**
 * What all roles of a member share: its log, epochs and configuration, which outlast a change of the role, and the ways to leave the role. Each part
 * changes only by its own methods.
 */
export class ReplicaContext {
  readonly options: ReplicaOptions;
  readonly outbox = new Outbox();
  readonly configuration: ActiveConfiguration;
  readonly log: ReplicaLog;
  readonly epochs: ReplicaEpochs;
  readonly election: ElectionState;
  #state: ReplicaState = {
    serverState: 'looking',
    phase: 'election',
    leader: null,
    epoch: null,
    reason: 'not started',
  };
  #hasHalted = false;
  #transition: Transition | undefined;

  constructor(options: ReplicaOptions, log: StoredLog, epochs: Epochs) {
    this.options = options;
    const { config, configurations, observers, quorums } = options;
    const initial = { version: configVersionOf(config), quorums, observers, text: config };
    this.configuration = new ActiveConfiguration(initial, configurations, this.outbox);
    this.log = new ReplicaLog(log, this.outbox, this.configuration);
    this.epochs = new ReplicaEpochs(epochs, this.outbox, options.unseenEpochMax);
    this.election = new ElectionState(new Abstention(options, this.configuration, this.epochs));
  }

  get serverId(): ServerId {
    return this.options.serverId;
  }

  /** Whether this member votes. */
  get isParticipant(): boolean {
    return this.configuration.isParticipant(this.serverId);
  }

  /** Whether this member acknowledges proposals. A member that has yet to join does so before its acknowledgements count, as Apache's do. */
  get isFollower(): boolean {
    return this.isParticipant || (this.configuration.isDynamic && !this.configuration.isMember(this.serverId));
  }

  get state(): ReplicaState {
    return this.#state;
  }

  setState(
    serverState: ServerState,
    phase: Phase,
    leader: ServerId | null,
    details: { epoch?: number | undefined; reason: string },
  ): void {
    this.#state = { serverState, phase, leader, epoch: details.epoch ?? null, reason: details.reason };
    this.outbox.push({ kind: 'state', state: this.#state });
  }

  /* The role changes once the current input is handled. The first change requested wins. */

  startElection(reason: string): void {
    this.#transition ??= { kind: 'candidate', reason };
  }

  /** Follows the member that won this vote, or leads if it is this one. */
  endElection(vote: Vote, round: number, origin: LeaderOrigin = 'election'): void {
    if (this.isChangingRole) return;
    const { leader } = vote;
    this.election.elected(vote, round);
    this.#transition = leader === this.serverId ? { kind: 'leader', origin } : { kind: 'learner', leader, origin };
  }

  /** Follows a member without an election, or leads if it is this one. */
  follow(leader: ServerId, origin: Exclude<LeaderOrigin, 'election'>): void {
    const vote = { leader, zxid: this.log.lastZxid, peerEpoch: this.epochs.current };
    this.endElection(vote, this.election.round, origin);
  }

  get isChangingRole(): boolean {
    return this.#transition !== undefined;
  }

  takeTransition(): Transition | undefined {
    const transition = this.#transition;
    this.#transition = undefined;
    return transition;
  }

  get hasHalted(): boolean {
    return this.#hasHalted;
  }

  halt(reason: string): undefined {
    this.#hasHalted = true;
    this.outbox.push({ kind: 'halt', reason });
  }

  /* Messages. */

  /** Passes a message to the shell, in order with the commits. */
  deliver(link: LinkId, from: ServerId, message: ForwardedMessage): void {
    this.outbox.push({ kind: 'deliver', link, from, message, committedZxid: this.log.committedZxid });
  }

  /** Tells a candidate which member leads. */
  sendElectedVote(to: ServerId): void {
    const { electedRound, electedVote } = this.election;
    this.outbox.notify(to, this.notification(this.#state.serverState, electedVote, electedRound));
  }

  notification(state: ServerState, vote: Vote | null, electionEpoch: number): Notification {
    return { state, electionEpoch, vote, config: this.configuration.committed.text };
  }
}

/**
 * This member's transaction log as the replica sees it: ahead of the disk by the effects that are not carried out yet.
 *
 * Invariant: applied <= durable <= last, and applied <= committed <= last.
 */
class ReplicaLog {
  readonly #outbox: Outbox;
  readonly #stored: StoredLog;
  /** Follows the log, so that it is never behind it. */
  readonly #configuration: ActiveConfiguration;
  #lastZxid: Zxid;
  #durableZxid: Zxid;
  #committedZxid: Zxid;
  #appliedZxid: Zxid;
  #pendingTruncations = 0;

  constructor(stored: StoredLog, outbox: Outbox, configuration: ActiveConfiguration) {
    this.#configuration = configuration;
    this.#stored = stored;
    this.#outbox = outbox;
    this.#lastZxid = stored.lastZxid;
    this.#durableZxid = stored.lastZxid;
    this.#committedZxid = stored.appliedZxid;
    this.#appliedZxid = stored.appliedZxid;
    configuration.committedThrough(stored.appliedZxid);
  }

  /** The log on disk. */
  get stored(): StoredLog {
    return this.#stored;
  }

  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  /** Whether `stored` still has entries that are truncated. */
  get isTruncating(): boolean {
    return this.#pendingTruncations > 0;
  }

  /** The newest transaction that survives a crash. */
  get durableZxid(): Zxid {
    return this.#durableZxid;
  }

  get committedZxid(): Zxid {
    return this.#committedZxid;
  }

  append(zxid: Zxid, transaction: Uint8Array): void {
    assert(zxid > this.#lastZxid, 'zxids only increase');
    this.#lastZxid = zxid;
    this.#outbox.push({ kind: 'append', zxid, transaction });
    this.#configuration.appended(transaction, zxid);
  }

  truncate(to: Zxid): void {
    assert(to >= this.#committedZxid, 'what is committed is not truncated');
    assert(to <= this.#lastZxid, 'a truncation adds nothing');
    this.#lastZxid = to;
    this.#durableZxid = lesser(this.#durableZxid, to);
    this.#pendingTruncations += 1;
    this.#outbox.push({ kind: 'truncate', to });
    this.#configuration.truncated(to);
  }

  truncated(): void {
    assert(this.#pendingTruncations > 0, 'a truncation was asked for');
    this.#pendingTruncations -= 1;
  }

  /** Ignored while a truncation is pending, because the synced entries may be truncated. */
  synced(through: Zxid): void {
    if (this.#pendingTruncations > 0 || through <= this.#durableZxid) return;
    assert(through <= this.#lastZxid, 'only what was appended is synced');
    this.#durableZxid = through;
    this.#apply();
  }

  /** A snapshot has replaced tree and log. */
  snapshotInstalled(zxid: Zxid): void {
    this.#lastZxid = zxid;
    this.#durableZxid = zxid;
    this.#committedZxid = zxid;
    this.#appliedZxid = zxid;
    this.#configuration.snapshotInstalled();
    this.#configuration.committedThrough(zxid);
  }

  /** A quorum has the log up to `through`. It is applied once it is durable here too, so that the tree is never ahead of the log. */
  commit(through: Zxid): void {
    if (through <= this.#committedZxid) return;
    assert(through <= this.#lastZxid, 'only what was appended is committed');
    this.#committedZxid = through;
    this.#apply();
    this.#configuration.committedThrough(through);
  }

  #apply(): void {
    const through = lesser(this.#committedZxid, this.#durableZxid);
    if (through <= this.#appliedZxid) return;
    this.#appliedZxid = through;
    this.#outbox.push({ kind: 'commit', through });
  }
}

function lesser(a: Zxid, b: Zxid): Zxid {
  return a < b ? a : b;
}
