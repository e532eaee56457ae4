import {
  ApprovalRequiredError,
  ConfigNotReadyError,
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
import { invalidField, ProblemError } from '../problem.js';

export function configProblem(error: unknown): ProblemError | undefined {
  if (error instanceof InvalidInputError) return invalidField(error.field, error.reason, error);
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
  if (error instanceof ConfigNotReadyError)
    return new ProblemError('not-valid-configuration', error.message, { cause: error });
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
