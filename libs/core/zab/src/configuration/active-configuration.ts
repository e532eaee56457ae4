import type { ServerId, Zxid } from '@corral/primitives';
import type { Outbox } from '../outbox.js';
import type { QuorumVerifier } from '../quorum/verifiers.js';
import type { Configuration, ConfigurationSource } from './configuration.js';

/**
 * The configuration in force, as the log says: the last committed one and, from the moment a reconfig is in the log until it is committed, the
 * proposed one too. Truncating the log undoes a proposed reconfig.
 *
 * Safety: a leader proposes a reconfig only after the one before is committed, and while it is proposed both configurations must agree. So two
 * quorums of neighbouring configurations always share a member, and that member knows the newer configuration.
 */
export class ActiveConfiguration implements QuorumVerifier {
  readonly #source: ConfigurationSource | undefined;
  readonly #outbox: Outbox;
  #committed: Configuration;
  #proposed: Configuration | undefined;
  #quorums: QuorumVerifier;

  /** `initial` is that of the configuration file. Without a source it stays in force. */
  constructor(initial: Configuration, source: ConfigurationSource | undefined, outbox: Outbox) {
    this.#source = source;
    this.#outbox = outbox;
    this.#committed = initial;
    this.#quorums = initial.quorums;
    this.#read();
    // The surroundings know the members of the file only.
    if (this.latest !== initial) this.#changed();
  }

  /** Whether the ensemble can be reconfigured. */
  get isDynamic(): boolean {
    return this.#source !== undefined;
  }

  get committed(): Configuration {
    return this.#committed;
  }

  /** The configuration of a reconfig that is in the log and not known to be committed. */
  get proposed(): Configuration | undefined {
    return this.#proposed;
  }

  /** The newest configuration in the log. */
  get latest(): Configuration {
    return this.#proposed ?? this.#committed;
  }

  get participants(): readonly ServerId[] {
    return this.#quorums.participants;
  }

  isQuorum(has: (serverId: ServerId) => boolean): boolean {
    return this.#quorums.isQuorum(has);
  }

  weightOf(serverId: ServerId): number {
    return this.#quorums.weightOf(serverId);
  }

  isParticipant(serverId: ServerId): boolean {
    return this.participants.includes(serverId);
  }

  /** Whether the member's vote counts, so that it can lead. */
  hasWeight(serverId: ServerId): boolean {
    return this.weightOf(serverId) > 0;
  }

  isMember(serverId: ServerId): boolean {
    return (
      this.isParticipant(serverId) ||
      this.#committed.observers.includes(serverId) ||
      this.latest.observers.includes(serverId)
    );
  }

  /** A transaction is in the log. */
  appended(transaction: Uint8Array, zxid: Zxid): void {
    const configuration = this.#source?.proposedBy(transaction, zxid);
    if (configuration === undefined) return;
    this.#add(configuration);
    this.#changed();
  }

  /** A leader proposes one reconfig at a time, so the one before is committed. */
  #add(configuration: Configuration): void {
    if (configuration.version <= this.#committed.version) return;
    if (this.#proposed !== undefined) this.#committed = this.#proposed;
    this.#proposed = configuration;
  }

  /** The log ends at this transaction now. */
  truncated(to: Zxid): void {
    if (this.#proposed === undefined || this.#proposed.version <= to) return;
    this.#proposed = undefined;
    this.#changed();
  }

  /** The log is committed up to this transaction. */
  committedThrough(zxid: Zxid): void {
    if (this.#proposed === undefined || this.#proposed.version > zxid) return;
    this.#committed = this.#proposed;
    this.#proposed = undefined;
    this.#changed();
  }

  /** A snapshot has replaced tree and log. */
  snapshotInstalled(): void {
    if (this.#source === undefined) return;
    this.#proposed = undefined;
    this.#read();
    this.#changed();
  }

  #read(): void {
    for (const configuration of this.#source?.stored() ?? []) this.#add(configuration);
    this.#quorums = this.#quorumsInForce();
  }

  /**
   * Adopts a configuration that is committed elsewhere, if it is newer. This member may lack the transaction; it then cannot win an election,
   * because a quorum of that configuration has it.
   *
   * A leader may tell a configuration that is only proposed. It is ignored when it is newer than `committedZxid`.
   * @returns whether it was adopted
   */
  learn(text: Uint8Array | null, committedZxid = Infinity): boolean {
    const configuration = text === null ? undefined : this.#source?.parse(text);
    return configuration !== undefined && configuration.version <= committedZxid && this.adopt(configuration);
  }

  /** The same for a configuration that is parsed. */
  adopt(configuration: Configuration): boolean {
    if (configuration.version <= this.#committed.version) return false;
    this.#committed = configuration;
    if (this.#proposed !== undefined && this.#proposed.version <= configuration.version) this.#proposed = undefined;
    this.#changed();
    return true;
  }

  /** The initial members under the version of the epoch that establishes them. It is then above that of a member that has yet to join. */
  established(epochZxid: Zxid): Configuration {
    const { latest } = this;
    return this.#source !== undefined && latest.version === 0 ? this.#source.withVersion(latest, epochZxid) : latest;
  }

  #quorumsInForce(): QuorumVerifier {
    const { quorums } = this.#committed;
    return this.#proposed === undefined ? quorums : jointQuorums(quorums, this.#proposed.quorums);
  }

  #changed(): void {
    this.#quorums = this.#quorumsInForce();
    this.#outbox.push({ kind: 'configuration', committed: this.#committed, proposed: this.#proposed });
  }
}

/** While a reconfig is proposed, only a quorum of the old and of the new configuration decides. */
function jointQuorums(before: QuorumVerifier, after: QuorumVerifier): QuorumVerifier {
  return {
    participants: [...new Set([...before.participants, ...after.participants])].sort((a, b) => a - b),
    isQuorum: (has) => before.isQuorum(has) && after.isQuorum(has),
    weightOf: (serverId) => Math.max(before.weightOf(serverId), after.weightOf(serverId)),
  };
}
