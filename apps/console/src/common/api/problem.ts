import type { FieldProblem, ProblemDocument } from './types.js';

/** Why a request failed, as the platform says it (RFC 9457), or because there was no answer. */
export class Problem extends Error {
  override readonly name = 'Problem';

  constructor(
    /** 0: no answer. */
    readonly status: number,
    /** Such as `forbidden` or `ensemble-away`; `unreachable` without an answer. */
    readonly kind: string,
    detail: string,
    /** The fields that are wrong, each with what would be right. */
    readonly errors: readonly FieldProblem[] = [],
    /** All of the problem document. */
    readonly members: Readonly<Record<string, unknown>> = {},
  ) {
    super(detail);
  }

  /** Whether the same request may succeed later. */
  get isTemporary(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

/** The problem that an answer describes. */
export async function problemOf(response: Response): Promise<Problem> {
  // Other clients at the same address may have used up the allowance for invalid tokens, which must not hide that this one is invalid.
  if (response.status === 429 && response.headers.has('WWW-Authenticate'))
    return new Problem(401, 'unauthenticated', 'the token is unknown or has expired');
  const document = (await response.json().catch(() => ({}))) as Partial<ProblemDocument>;
  const kind = document.type?.split(':').at(-1) ?? 'unknown';
  const detail = document.detail ?? document.title ?? `the platform answered with status ${response.status}`;
  return new Problem(response.status, kind, detail, document.errors, document);
}

/** Any error as a problem. */
export function asProblem(error: unknown): Problem {
  if (error instanceof Problem) return error;
  return new Problem(0, 'unreachable', 'the platform is unreachable; retrying');
}
