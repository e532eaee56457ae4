/** An ensemble violated one of its guarantees. */
export class InvariantViolationError extends Error {
  override readonly name = 'InvariantViolationError';
  readonly invariant: string;

  constructor(invariant: string, what: string) {
    super(`${invariant}: ${what}`);
    this.invariant = invariant;
  }
}
