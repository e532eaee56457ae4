import type { ServerId } from '@corral/primitives';
import type { ConfigurationSource } from './configuration/configuration.js';
import type { LostData } from './election/abstention.js';
import type { QuorumVerifier } from './quorum/verifiers.js';
import type { Timing } from './timing.js';

export interface ReplicaOptions {
  readonly serverId: ServerId;
  /** The participants and their quorums. */
  readonly quorums: QuorumVerifier;
  /** The observers. Connections of other members are rejected. */
  readonly observers: readonly ServerId[];
  readonly timing: Timing;
  /** The dynamic configuration that members send to each other. Null if the ensemble has members older than 3.5. */
  readonly config: Uint8Array | null;
  /** Lets the members be changed while they run. Absent: the members above are fixed, and this one halts at a reconfig. */
  readonly configurations?: ConfigurationSource | undefined;
  /** Set if this member has discarded its data and reset its current epoch to 0. It then never takes itself for a member of a new ensemble. */
  readonly lostData?: LostData | undefined;
  /** True if the ensemble is known to have had data, so that members without any never found a new one. */
  readonly isFounded?: boolean | undefined;
  /**
   * The highest epoch of a history that all members may have lost. If this member leads before it has been in any new epoch, it begins above
   * that. Once it has followed a leader, the ensemble has vouched for its history.
   */
  readonly unseenEpochMax?: number | undefined;
  /** The last counter of an epoch, after which there is a new election. `COUNTER_MAX` by default. */
  readonly counterMax?: number | undefined;
}
