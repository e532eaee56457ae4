import type { Epochs, StoredLog, QuorumVerifier, ReplicaOptions } from '@corral/zab';
import { Replica } from '@corral/zab';
import type { ReplicaMutant } from '../replicas/run-replicas.js';
import {
  AcknowledgesBeforeSync,
  AcknowledgesNewLeaderBeforeSync,
  AppliesUncommitted,
  AppliesCommitsBeforeUpToDate,
  DoesNotTruncate,
  AcceptsEpochBeforeItIsStored,
  SkipsProposals,
} from './disk-faults.js';
import { CountsAnAckTwice, ElectsTheShorterLog, LeadsWithoutFollowers } from './quorum-faults.js';
import { forgetsReconfigs, IgnoresReconfigs, ObeysProposedReconfigs } from './reconfig-faults.js';
import type { ReplicaWrapper } from './replica-wrapper.js';

type WrapperClass = new (options: ReplicaOptions, history: StoredLog, epochs: Epochs) => ReplicaWrapper;

const wrapped = (name: string, Machine: WrapperClass): ReplicaMutant => ({
  name,
  replica: (options, history, epochs) => new Machine(options, history, epochs),
});

/** Any single member is a quorum. */
const anyMember = (quorums: QuorumVerifier): QuorumVerifier => ({
  participants: quorums.participants,
  weightOf: (serverId) => quorums.weightOf(serverId),
  isQuorum: (has) => quorums.participants.some(has),
});

/** Replicas with one deliberate bug each. */
export const replicaMutants: readonly ReplicaMutant[] = [
  wrapped('acknowledges a proposal before it is synced', AcknowledgesBeforeSync),
  wrapped('acknowledges NEWLEADER before the log is synced', AcknowledgesNewLeaderBeforeSync),
  wrapped('accepts an epoch before it is stored', AcceptsEpochBeforeItIsStored),
  wrapped('skips proposals', SkipsProposals),
  wrapped('does not truncate', DoesNotTruncate),
  wrapped('applies uncommitted proposals', AppliesUncommitted),
  wrapped('applies a COMMIT before UPTODATE', AppliesCommitsBeforeUpToDate),
  wrapped('elects the shorter log', ElectsTheShorterLog),
  wrapped('counts an ACK twice', CountsAnAckTwice),
  wrapped('leads without followers', LeadsWithoutFollowers),
  wrapped('obeys a reconfig that is only proposed', ObeysProposedReconfigs),
  wrapped('ignores reconfigs', IgnoresReconfigs),
  { name: 'forgets reconfigs in a crash', replica: forgetsReconfigs },
  {
    name: 'commits without a quorum',
    replica: (options, history, epochs) =>
      new Replica({ ...options, quorums: anyMember(options.quorums) }, history, epochs),
  },
  {
    name: 'votes at once though it has lost its disk',
    replica: (options, history, epochs) =>
      new Replica({ ...options, timing: { ...options.timing, abstainTicks: 0 } }, history, epochs),
  },
  {
    name: 'forgets the accepted epoch in a crash',
    replica: (options, history, { currentEpoch }) =>
      new Replica(options, history, { acceptedEpoch: currentEpoch, currentEpoch }),
  },
  {
    name: 'forgets the current epoch in a crash',
    replica: (options, history, { acceptedEpoch }) => new Replica(options, history, { acceptedEpoch, currentEpoch: 0 }),
  },
];
