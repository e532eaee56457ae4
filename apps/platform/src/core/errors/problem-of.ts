/** What callers are told of an error, whatever it was: the one place that knows every kind. */
import {
  AuthFailedError,
  ClientClosedError,
  CallTimeoutError,
  ConnectionLossError,
  FencedError,
  NoAuthError,
  QuotaExceededError,
  ReplyTooLargeError,
  RequestTooLargeError,
  ServerError,
  SessionExpiredError,
  TooManyRequestsError,
} from '@corral/client';
import {
  ApprovalRequiredError,
  ConflictError,
  ForbiddenError,
  ForeignSubscriberError,
  IntegrityError,
  InvalidInputError,
  KeyMissingError,
  KeyRingError,
  NewerFormatError,
  NotFoundError,
  ParseError,
  RolloutActiveError,
  TooLargeError,
  ValidationError,
} from '@corral/live-config';
import { SwitchoverRejectedError } from '@corral/failover';
import { AuthorityUnavailableError, InvalidIdentityInputError, RotationConflictError } from '@corral/identity';
import { ForeignZnodeError, GrantLostError } from '@corral/recipes';
import { TooManyLeasesError } from '@corral/recipes/internal';
import {
  InstanceExistsError,
  InvalidInstanceError,
  LeaseNotFoundError,
  RegistryClosedError,
  RegistryError,
} from '@corral/registry';
import { PlanOutdatedError, UnknownGroupError } from '@corral/sharding';
import { GroupInUseError } from '@corral/sharding/internal';
import { UNREACHABLE } from '../ensemble/shared-deadlines.js';
import { ProblemError, type ProblemExtras } from './problem.js';

/** The problem behind an error. What is not known here is a bug, and its details are for the log alone. */
export function problemOf(error: unknown): ProblemError {
  if (error instanceof ProblemError) return error;
  return (
    configProblem(error) ??
    registryProblem(error) ??
    coordinationProblem(error) ??
    shardingProblem(error) ??
    identityProblem(error) ??
    ensembleProblem(error) ??
    httpProblem(error) ??
    new ProblemError('internal-error', 'the platform failed; its log has the details under this request id', {
      cause: error,
    })
  );
}

function configProblem(error: unknown): ProblemError | undefined {
  if (error instanceof InvalidInputError) return invalid(error.field, error.reason, error);
  if (error instanceof TooLargeError) {
    const extras = { errors: [{ field: error.field, message: `must be at most ${error.max}, not ${error.actual}` }] };
    return new ProblemError('too-large', error.message, { ...extras, cause: error });
  }
  if (error instanceof ParseError) {
    const message = `${error.reason} (line ${error.line}, column ${error.column})`;
    return new ProblemError('not-valid-configuration', error.message, {
      errors: [{ field: error.document, message }],
      cause: error,
    });
  }
  if (error instanceof ValidationError) {
    const errors = error.issues.map(({ document, path, message, profiles }) => ({
      field: `${document}${path}`,
      message: profiles.length === 0 ? message : `${message} (profiles ${profiles.join(',')})`,
    }));
    return new ProblemError('not-valid-configuration', error.message, { errors, cause: error });
  }
  if (error instanceof ConflictError) {
    const rollout = error instanceof RolloutActiveError ? { rolloutRelease: error.rolloutRelease } : {};
    const members = { currentRelease: error.current, documents: error.documents, ...rollout };
    return new ProblemError('conflict', error.message, { members, cause: error });
  }
  if (error instanceof ApprovalRequiredError) {
    return new ProblemError('approval-required', error.message, {
      members: { approval: error.approval },
      cause: error,
    });
  }
  if (error instanceof ForeignSubscriberError || error instanceof ForbiddenError)
    return new ProblemError('forbidden', error.message, { cause: error });
  if (error instanceof NotFoundError) return new ProblemError('not-found', error.message, { cause: error });
  if (error instanceof KeyMissingError || error instanceof KeyRingError) {
    return new ProblemError('key-missing', error.message, { cause: error });
  }
  if (error instanceof IntegrityError || error instanceof NewerFormatError)
    return new ProblemError('ensemble-refused', error.message, { cause: error });
  return undefined;
}

function invalid(field: string, message: string, cause: unknown): ProblemError {
  return new ProblemError('invalid-input', `${field} ${message}`, { errors: [{ field, message }], cause });
}

const TRY_AGAIN: ProblemExtras = { headers: { 'Retry-After': '1' } };

function ensembleProblem(error: unknown): ProblemError | undefined {
  if (error instanceof ConnectionLossError) {
    const detail = 'the connection to the ensemble broke before its answer; look whether the write was done';
    return new ProblemError('outcome-unknown', detail, { ...TRY_AGAIN, cause: error });
  }
  const unanswered = whyUnanswered(error);
  if (unanswered !== undefined) return new ProblemError('ensemble-away', unanswered, { ...TRY_AGAIN, cause: error });
  if (error instanceof TooManyRequestsError) {
    return new ProblemError('too-many-requests', 'too much waits for the ensemble already', {
      ...TRY_AGAIN,
      cause: error,
    });
  }
  if (error instanceof RequestTooLargeError) return new ProblemError('too-large', error.message, { cause: error });
  if (error instanceof NoAuthError || error instanceof AuthFailedError || error instanceof QuotaExceededError) {
    return new ProblemError('ensemble-refused', error.message, { cause: error });
  }
  if (error instanceof ReplyTooLargeError) return new ProblemError('ensemble-refused', error.message, { cause: error });
  // Refusals that mean something to the caller were understood by the module; what is left tells of a tree that is not as it should be.
  if (error instanceof ServerError) return new ProblemError('ensemble-refused', error.message, { cause: error });
  return undefined;
}

/** For the error of a write that may have been sent: without an answer, the ensemble can still apply it. */
export function unknownIfUnanswered(error: unknown): unknown {
  const unanswered = whyUnanswered(error);
  if (unanswered === undefined) return error;
  const detail = `${unanswered}; the write may still take effect, so check before you repeat it`;
  return new ProblemError('outcome-unknown', detail, { ...TRY_AGAIN, cause: error });
}

const TIMED_OUT =
  'the request timed out while the platform was connected to the ensemble; one of them is overloaded, or the request is too large';

/** Blames the quorum only if the platform had no connection. */
function whyUnanswered(error: unknown): string | undefined {
  if (error instanceof ClientClosedError) return 'the platform has closed its session with the ensemble';
  if (error instanceof SessionExpiredError) return 'the session of the platform with the ensemble has expired';
  if (error instanceof CallTimeoutError) return error.unreached.length > 0 ? UNREACHABLE : TIMED_OUT;
  if (!(error instanceof DOMException && error.name === 'TimeoutError')) return undefined;
  return error.message === UNREACHABLE ? UNREACHABLE : TIMED_OUT;
}

/** The problem behind an error of the registry; `undefined` when it is not one. */
function registryProblem(error: unknown): ProblemError | undefined {
  if (!(error instanceof RegistryError)) return undefined;
  const cause = { cause: error };
  if (error instanceof InvalidInstanceError) {
    const errors = [{ field: error.field, message: error.reason }];
    return new ProblemError('invalid-input', `${error.field} ${error.reason}`, { errors, ...cause });
  }
  if (error instanceof InstanceExistsError) return new ProblemError('conflict', error.message, cause);
  if (error instanceof LeaseNotFoundError) return new ProblemError('not-found', error.message, cause);
  if (error instanceof RegistryClosedError) return new ProblemError('stopping', error.message, cause);
  return new ProblemError('ensemble-refused', error.message, cause);
}

/** The problem behind an error of what can be held; `undefined` when it is not one. */
function coordinationProblem(error: unknown): ProblemError | undefined {
  const cause = { cause: error };
  if (error instanceof FencedError) {
    const detail = `nothing was written: the grant of the fence has ended, and another process may hold it (${error.fence.path})`;
    return new ProblemError('fenced', detail, cause);
  }
  if (error instanceof ForeignZnodeError) {
    return new ProblemError('conflict', `${error.message}. Use another name, or delete it`, cause);
  }
  if (error instanceof TooManyLeasesError) return new ProblemError('too-many-requests', error.message, cause);
  if (error instanceof SwitchoverRejectedError) return new ProblemError('conflict', error.message, cause);
  if (error instanceof GrantLostError) {
    const detail = 'the session with the ensemble was lost; acquire again';
    return new ProblemError('ensemble-away', detail, { ...TRY_AGAIN, ...cause });
  }
  return undefined;
}

function shardingProblem(error: unknown): ProblemError | undefined {
  if (error instanceof UnknownGroupError) return new ProblemError('not-found', error.message, { cause: error });
  if (error instanceof PlanOutdatedError || error instanceof GroupInUseError) {
    return new ProblemError('conflict', error.message, { cause: error });
  }
  return undefined;
}

function identityProblem(error: unknown): ProblemError | undefined {
  if (error instanceof InvalidIdentityInputError) return invalid(error.field, error.reason, error);
  if (error instanceof RotationConflictError) return new ProblemError('conflict', error.message, { cause: error });
  if (!(error instanceof AuthorityUnavailableError)) return undefined;
  return new ProblemError('ca-unavailable', error.message, { cause: error });
}

/** What the reading of a request throws: an HttpException of Nest's, or an error of Fastify's. */
interface HttpError extends Error {
  readonly code?: string;
  readonly statusCode?: number;
  getStatus?(): number;
}

/** The problem behind an error of the HTTP machinery; `undefined` when it is not one. */
function httpProblem(error: unknown): ProblemError | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code, statusCode, message } = error as HttpError;
  if (code === 'FST_ERR_BAD_URL') return unreadable('path', 'must be UTF-8, percent-encoded', error);
  const status = (error as HttpError).getStatus?.() ?? statusCode ?? 500;
  if (status < 400 || status > 499) return undefined;
  // The documentation answers 403 for paths outside its directory.
  if (status === 403 || status === 404) {
    return new ProblemError('not-found', 'there is nothing at this path', { cause: error });
  }
  return unreadable('body', `cannot be read: ${message}`, error);
}

function unreadable(field: string, message: string, cause: Error): ProblemError {
  return new ProblemError('malformed-request', `the ${field} ${message}`, { errors: [{ field, message }], cause });
}
