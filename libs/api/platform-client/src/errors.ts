import type { Schemas } from './api-types.js';
import { TimeoutError } from './timers.js';

type Problem = Schemas['Problem'];
type KindOf<Type> = Type extends `urn:corral:problem:${infer Kind}` ? Kind : never;

const UNTRUSTED = /SELF_SIGNED|^UNABLE_TO_(?:VERIFY|GET)|^ERR_TLS_CERT_ALTNAME_INVALID$/;

/** The base class of this package's errors. No message contains the token. */
export abstract class PlatformError extends Error {}

/** An invalid option or path parameter. */
export class InvalidPlatformOptionError extends PlatformError {
  override readonly name = 'InvalidPlatformOptionError';

  constructor(
    readonly option: string,
    readonly reason: string,
  ) {
    super(`${option} ${reason}`);
  }
}

/** A platform answered with a problem document. */
export class PlatformProblemError extends PlatformError {
  override readonly name = 'PlatformProblemError';
  readonly kind: KindOf<Problem['type']>;

  constructor(
    readonly url: string,
    readonly problem: Problem,
    /** The pause that the platform asks for in its `Retry-After` header. */
    readonly retryAfterMs?: number,
    /** The release of Corral that the platform runs. */
    readonly version?: string,
  ) {
    super(problem.detail);
    this.kind = problem.type.replace('urn:corral:problem:', '') as KindOf<Problem['type']>;
  }
}

/** No platform answered. If the request was not idempotent, it has reached none of them. */
export class PlatformUnreachableError extends PlatformError {
  override readonly name = 'PlatformUnreachableError';

  constructor(readonly failures: readonly { readonly url: string; readonly cause: Error }[]) {
    super(`no platform is reachable: ${failures.map(({ cause, url }) => `${url} (${cause.message})`).join(', ')}`);
  }

  /** Whether a platform has failed to connect or to answer in time. It may be overloaded, so the caller should back off. */
  get hasTimedOut(): boolean {
    return this.failures.some(({ cause }) => cause instanceof TimeoutError || cause.cause instanceof TimeoutError);
  }

  /** Whether every platform has a certificate that no known CA has signed, or that names another host. */
  get isUntrusted(): boolean {
    return this.failures.every(({ cause }) =>
      UNTRUSTED.test((cause.cause as NodeJS.ErrnoException | undefined)?.code ?? ''),
    );
  }
}

/** A platform runs a release that this client does not work with. */
export class PlatformTooOldError extends PlatformError {
  override readonly name = 'PlatformTooOldError';

  constructor(
    readonly url: string,
    readonly version: string,
    readonly versionMin: string,
  ) {
    super(
      `the platform at ${url} runs Corral ${version}, which is too old for this program; install ${versionMin} on its hosts first`,
    );
  }
}

/** A write was sent, but its answer was lost. It is not repeated, because it may have taken effect. */
export class UnknownOutcomeError extends PlatformError {
  override readonly name = 'UnknownOutcomeError';

  constructor(
    readonly url: string,
    cause: Error,
  ) {
    super(`the answer of ${url} was lost (${cause.message}); check whether the change was made`, { cause });
  }
}
