import { InvariantViolationError } from '../checkers/invariant-violation.js';

/** Far above the number of steps of any run that makes progress. */
const STEPS_MAX = 1_000_000;

/** Detects endless loops. */
export class StepLimit {
  #steps = 0;

  /** @throws InvariantViolationError after `STEPS_MAX` steps. */
  step(): void {
    this.#steps += 1;
    if (this.#steps > STEPS_MAX) throw new InvariantViolationError('Liveness', 'the members talk without end');
  }
}
