import { ProblemError } from '@corral/api';

/** The problem of a caller that exceeds a limit; says when to come again. */
export function tooManyRequests(reason: string, waitMs: number): ProblemError {
  const seconds = Math.max(1, Math.ceil(waitMs / 1000));
  return new ProblemError('too-many-requests', `${reason}; try again in ${seconds} s`, {
    headers: { 'Retry-After': String(seconds) },
  });
}

/** The problem of a path that leads nowhere; with those that may have been meant. */
export function notRouted(path: string, similar: readonly string[] = []): ProblemError {
  const hint = similar.length === 0 ? '' : `did you mean ${similar.join(' or ')}? `;
  return new ProblemError('not-found', `there is no ${path} here; ${hint}/docs lists all paths`, {
    members: { reason: 'no-route' },
  });
}
