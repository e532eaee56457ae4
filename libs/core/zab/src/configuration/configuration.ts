import type { ServerId, Zxid } from '@corral/primitives';
import type { QuorumVerifier } from '../quorum/verifiers.js';

/** The members of an ensemble, as one `reconfig` left them. */
export interface Configuration {
  /** The zxid of the reconfig, or the first zxid of the epoch in which the initial members were established; 0 before. */
  readonly version: number;
  readonly quorums: QuorumVerifier;
  readonly observers: readonly ServerId[];
  /** The text that members send to each other. Null if the ensemble has members older than 3.5. */
  readonly text: Uint8Array | null;
}

/** The configuration in force, and the one that an uncommitted reconfig proposes. */
export interface EnsembleConfiguration {
  readonly committed: Configuration;
  readonly proposed: Configuration | undefined;
}

/**
 * The port that lets the ensemble change its members while it runs. A configuration is a transaction like any other, so the log and the tree
 * are the only place where it has to be durable.
 */
export interface ConfigurationSource {
  /** The configuration in the tree and, behind it, those in the log, oldest first. Read at the start and after a snapshot. */
  stored(): readonly Configuration[];
  /** The configuration that a transaction proposes; undefined if it is no reconfig. */
  proposedBy(transaction: Uint8Array, zxid: Zxid): Configuration | undefined;
  /** Reads the text of another member; undefined if it is invalid. */
  parse(text: Uint8Array): Configuration | undefined;
  /** The same members under another version. */
  withVersion(configuration: Configuration, version: number): Configuration;
}
