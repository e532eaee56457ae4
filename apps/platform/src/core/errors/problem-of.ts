/** What callers are told of an error, whatever it was: the one place that knows every kind. */
import { ProblemError } from '@corral/api';
import {
  configProblem,
  coordinationProblem,
  ensembleProblem,
  failoverProblem,
  invalidField,
  registryProblem,
  shardingProblem,
  TRY_AGAIN,
} from '@corral/api/internal';
import { CallTimeoutError, ClientClosedError, SessionExpiredError } from '@corral/client';
import { AuthorityUnavailableError, InvalidIdentityInputError, RotationConflictError } from '@corral/identity';
import { UNREACHABLE, UnreachableTimeout } from '../ensemble/ensemble.js';

/** The problem behind an error. What is not known here is a bug, and its details are for the log alone. */
export function problemOf(error: unknown): ProblemError {
  if (error instanceof ProblemError) return error;
  return (
    unansweredProblem(error) ??
    configProblem(error) ??
    registryProblem(error) ??
    coordinationProblem(error) ??
    failoverProblem(error) ??
    shardingProblem(error) ??
    identityProblem(error) ??
    ensembleProblem(error) ??
    httpProblem(error) ??
    new ProblemError('internal-error', 'the platform failed; its log has the details under this request id', {
      cause: error,
    })
  );
}

function unansweredProblem(error: unknown): ProblemError | undefined {
  const unanswered = whyUnanswered(error);
  return unanswered === undefined
    ? undefined
    : new ProblemError('ensemble-away', unanswered, { ...TRY_AGAIN, cause: error });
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
  return error instanceof UnreachableTimeout ? UNREACHABLE : TIMED_OUT;
}

function identityProblem(error: unknown): ProblemError | undefined {
  if (error instanceof InvalidIdentityInputError) return invalidField(error.field, error.reason, error);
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

/** The problem of a caller that exceeds a limit; says when to come again. */
export function tooManyRequests(
  reason: string,
  waitMs: number,
  headers: Readonly<Record<string, string>> = {},
): ProblemError {
  const seconds = Math.max(1, Math.ceil(waitMs / 1000));
  return new ProblemError('too-many-requests', `${reason}; try again in ${seconds} s`, {
    headers: { ...headers, 'Retry-After': String(seconds) },
  });
}

/** The problem of a path that leads nowhere; with those that may have been meant. */
export function notRouted(path: string, similar: readonly string[] = []): ProblemError {
  const hint = similar.length === 0 ? '' : `did you mean ${similar.join(' or ')}? `;
  return new ProblemError('not-found', `there is no ${path} here; ${hint}/docs lists all paths`, {
    members: { reason: 'no-route' },
  });
}
