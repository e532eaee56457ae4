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

export const knownFailures: readonly KnownFailure[] = [];

export function knownFailureOf({ circumstances, invariant }: Violation): KnownFailure | undefined {
  return knownFailures.find(
    (known) =>
      known.invariants.includes(invariant) && known.circumstances.every((each) => circumstances.includes(each)),
  );
}
