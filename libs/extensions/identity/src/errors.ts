/** A name, signing request or intermediate is invalid. */
export class InvalidIdentityInputError extends Error {
  override readonly name = 'InvalidIdentityInputError';

  constructor(
    readonly field: string,
    readonly reason: string,
    options?: ErrorOptions,
  ) {
    super(`${field} ${reason}`, options);
  }
}

/** The state of the CA does not allow this rotation. */
export class RotationConflictError extends Error {
  override readonly name = 'RotationConflictError';
}

/** The CA cannot sign now: its record is unreadable, its certificate has expired, or it is overloaded. */
export class AuthorityUnavailableError extends Error {
  override readonly name = 'AuthorityUnavailableError';
}
