/** The errors of the registry; those of the ensemble come through as the client throws them. */

import { describeError } from '@corral/primitives';

/** The base class of this package's errors. */
export class RegistryError extends Error {
  override readonly name: string = 'RegistryError';
}

/** An invalid field of an instance, an invalid service name or option. */
export class InvalidInstanceError extends RegistryError {
  override readonly name = 'InvalidInstanceError';

  constructor(
    /** The field, as `metadata.team` or `check.path`. */
    readonly field: string,
    readonly reason: string,
  ) {
    super(`${field}: ${reason}`);
  }
}

/** The data of a znode is not a service instance. */
export class InstanceFormatError extends RegistryError {
  override readonly name = 'InstanceFormatError';

  constructor(reason: string, options?: ErrorOptions) {
    super(`invalid service instance: ${reason}`, options);
  }
}

/** The id belongs to a registration that may not be replaced. */
export class InstanceExistsError extends RegistryError {
  override readonly name = 'InstanceExistsError';

  constructor(
    readonly service: string,
    readonly id: string,
    readonly reason: string,
  ) {
    super(`service ${service} has an instance ${id} already: ${reason}`);
  }
}

/** One attempt of a call that failed. */
export interface FailedAttempt {
  /** The instance that was tried. */
  readonly instanceId: string;
  readonly error: unknown;
}

/** A call failed, and was not or could not be retried. `cause` is the error of the last attempt. */
export class CallFailedError extends RegistryError {
  override readonly name = 'CallFailedError';

  constructor(
    readonly service: string,
    /** The failed attempts, in the order in which they were made. */
    readonly attempts: readonly FailedAttempt[],
  ) {
    const failures = attempts.map(({ error, instanceId }) => `${instanceId}: ${describeError(error)}`).join('; ');
    super(
      `call to service ${service} failed after ${attempts.length} attempt${attempts.length === 1 ? '' : 's'}: ${failures}`,
      {
        cause: attempts.at(-1)?.error,
      },
    );
  }
}

/** The service has no healthy instance. */
export class NoInstanceError extends RegistryError {
  override readonly name = 'NoInstanceError';

  constructor(
    readonly service: string,
    /** How many instances the service has, none of which is healthy. */
    readonly known: number,
    /** The filter of the pool; `known` counts only its matches. */
    filter?: object,
    /** Why none is healthy. */
    readonly reason?: string,
    /** What to do if the name may not be that of a service. */
    remedy?: string,
  ) {
    const matching = filter === undefined ? '' : ` matching ${JSON.stringify(filter)}`;
    super(
      known === 0
        ? `service ${service} has no instance${matching}${remedy === undefined ? '' : `; ${remedy}`}`
        : `service ${service} has ${known} instances${matching}, none of which takes work${reason === undefined ? '' : `: ${reason}`}`,
    );
  }
}

/** There is no such lease: it was never granted, was revoked, or was not renewed in time. */
export class LeaseNotFoundError extends RegistryError {
  override readonly name = 'LeaseNotFoundError';

  constructor(readonly leaseId: string) {
    super(`lease ${leaseId} not found; register the instance again`);
  }
}

/** The registry, the registration or the pool was closed. */
export class RegistryClosedError extends RegistryError {
  override readonly name = 'RegistryClosedError';

  constructor(what: string) {
    super(`${what} is closed`);
  }
}
