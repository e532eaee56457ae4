import type { Circumstance, Violation } from './world/violation.js';

/** A fault of the product that the fleet shows, and that is not fixed yet. */
export interface KnownFailure {
  readonly name: string;
  readonly invariants: readonly string[];
  /** A violation is this failure only if all of these held. */
  readonly circumstances: readonly Circumstance[];
  /** Set if the world is of no use afterwards, so that the run ends. */
  readonly endsRun?: true;
  /** A seed that shows it. CI runs these seeds, so a fix must also delete its entry. */
  readonly seed: number;
}

export const knownFailures: readonly KnownFailure[] = [
  {
    name: 'nest-closes-under-open-connections',
    invariants: ['NoFailedCall'],
    circumstances: ['nest', 'stopped gracefully', 'kept connection', 'call was cut'],
    seed: 76,
  },
  {
    name: 'confirmed-stop-cuts-calls',
    invariants: ['NoFailedCall'],
    circumstances: ['corral run', 'stopped gracefully', 'slow calls', 'call was cut', 'through a proxy'],
    seed: 32,
  },
  {
    name: 'enable-hides-failing-check',
    invariants: ['FailingInstance'],
    circumstances: ['corral run', 'enabled by an operator'],
    seed: 6,
  },
  {
    name: 'recovery-ends-drain',
    invariants: ['Drain'],
    circumstances: ['corral run', 'recovered while drained'],
    seed: 52,
  },
  {
    name: 'evacuate-breaks-quorum',
    invariants: ['QuorumSurvives'],
    circumstances: ['member under another name'],
    endsRun: true,
    seed: 59,
  },
  {
    name: 'evacuate-ignores-open-connections',
    invariants: ['NoFailedCall'],
    circumstances: ['switched off', 'kept connection'],
    seed: 19,
  },
  {
    name: 'evacuate-misses-container',
    invariants: ['NoFailedCall', 'Drain'],
    circumstances: ['host was being evacuated', 'own host name'],
    seed: 39,
  },
  {
    name: 'evacuate-cuts-slow-calls',
    invariants: ['NoFailedCall'],
    circumstances: ['switched off', 'slow calls', 'call was cut'],
    seed: 12,
  },
  {
    name: 'evacuate-takes-last-version',
    invariants: ['NoFailedCall'],
    circumstances: ['filtered', 'no instance'],
    seed: 26,
  },
  {
    name: 'may-stop-ignores-evacuation',
    invariants: ['NoFailedCall'],
    circumstances: ['host was being evacuated', 'another stop was approved', 'no instance'],
    seed: 12,
  },
  {
    name: 'stop-outruns-dns',
    invariants: ['NoFailedCall'],
    circumstances: ['nest', 'stopped gracefully', 'through DNS', 'nothing listened'],
    seed: 0,
  },
  {
    name: 'undo-leaves-instances-drained',
    invariants: ['LiveInstance', 'NoFailedCall'],
    circumstances: ['undone while cut off'],
    endsRun: true,
    seed: 2,
  },
  {
    name: 'never-ready-gets-calls',
    invariants: ['NoFailedCall'],
    circumstances: ['never ready', 'not ready'],
    seed: 19,
  },
  {
    name: 'rolling-update-outage',
    invariants: ['LiveInstance', 'NoFailedCall'],
    circumstances: ['nest', 'slow start'],
    seed: 29,
  },
  {
    name: 'dead-instance-stays-in-large-fleet',
    invariants: ['DeadInstance', 'RightService', 'Revocation'],
    circumstances: ['large fleet'],
    seed: 0,
  },
  {
    name: 'timeline-misses-recovery',
    invariants: ['Exactly once', 'Order'],
    circumstances: ['recovery is missing'],
    seed: 240,
  },
  {
    name: 'canary-not-affected-by-change',
    invariants: ['Victims'],
    circumstances: ['one profile changed'],
    endsRun: true,
    seed: 155,
  },
  {
    name: 'drained-canary-vouches',
    invariants: ['Victims'],
    circumstances: ['canary was drained'],
    endsRun: true,
    seed: 101,
  },
  {
    name: 'fix-rolled-back-during-incident',
    invariants: ['Completion'],
    circumstances: ['gate was asked early'],
    endsRun: true,
    seed: 0,
  },
  {
    name: 'same-name-hides-rejection',
    invariants: ['WaitIsTrue'],
    circumstances: ['shared name'],
    endsRun: true,
    seed: 81,
  },
  {
    name: 'scale-out-widens-canary',
    invariants: ['StageSize', 'Victims'],
    circumstances: ['joined during the stage'],
    seed: 0,
  },
  {
    name: 'silent-subscriber-blocks-releases',
    invariants: ['Presence'],
    circumstances: ['subscriber vanished'],
    endsRun: true,
    seed: 225,
  },
  {
    name: 'wait-succeeds-while-replicas-die',
    invariants: ['WaitIsTrue'],
    circumstances: ['died during the wait'],
    seed: 78,
  },
];

export function knownFailureOf({ circumstances, invariant }: Violation): KnownFailure | undefined {
  return knownFailures.find(
    (known) =>
      known.invariants.includes(invariant) && known.circumstances.every((each) => circumstances.includes(each)),
  );
}
