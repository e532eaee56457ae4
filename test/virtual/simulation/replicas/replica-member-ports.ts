import type { ServerId } from '@corral/primitives';
import type { Epochs, StoredLog, QuorumMessage, ReplicaInputs, ReplicaState } from '@corral/zab';
import type { TreeImage } from './disk.js';
import type { ElectionPayload } from './election-port.js';
import type { MemberListener } from '../environment/simulated-member.js';
import type { Network } from '../environment/network.js';
import type { Prng } from '../../../harness/prng.js';
import type { ReplicaMember } from './replica-member.js';
import type { Timeline } from '../environment/timeline.js';
import type { Trace } from '../environment/trace.js';

/** The messages between replicas on both ports, and snapshots. */
export type Payload =
  | ElectionPayload
  | { readonly port: 'quorum'; readonly message: QuorumMessage }
  | { readonly port: 'tree'; readonly image: TreeImage };

/** A replica with its state. */
export interface SimulatedReplica extends ReplicaInputs {
  readonly state: ReplicaState;
}

export interface ReplicaMemberPorts {
  readonly serverId: ServerId;
  readonly isParticipant: boolean;
  readonly peers: readonly ServerId[];
  readonly timeline: Timeline;
  readonly prng: Prng;
  readonly trace: Trace;
  readonly network: Network<Payload>;
  readonly witness: MemberListener;
  readonly tickMs: number;
  /** Returns the member with this id. */
  readonly memberOf: (serverId: ServerId) => ReplicaMember;
  /** Creates the replica of a new process. */
  readonly newReplica: (history: StoredLog, epochs: Epochs) => SimulatedReplica;
  /** Called when the member halts, which ends its process. Without it a halt fails the run. */
  readonly halted?: (reason: string) => void;
}
