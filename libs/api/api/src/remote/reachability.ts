import { PlatformProblemError, PlatformUnreachableError } from '@corral/platform-client';
import { isProblem, isTransient, ProblemError } from '../contract/problem.js';

/** Whether the platforms serve this process, judged by the outcome of its last request or stream. */
export class Reachability {
  state: 'connected' | 'connecting' | 'suspended' = 'connecting';
  /** This is the cause of the last failure, and is absent after a success. */
  failure: string | undefined;
  /**
   * Why the platforms refuse this process, as long as they have never accepted it. A later refusal counts as an outage, because it
   * may be the platforms' fault, and a whole fleet must not be restarted for that.
   */
  refusal: string | undefined;
  /** This grows with each answer, so that a reader can tell whether there was any since it last looked. */
  answerCount = 0;
  #doubt: { readonly raised: Promise<void>; readonly raise: () => void } | undefined;

  /** Resolves at the next failure, or when the link ends, which has kept this state current. */
  untilInDoubt(): Promise<void> {
    if (this.#doubt === undefined) {
      let raise!: () => void;
      this.#doubt = { raised: new Promise((resolve) => (raise = resolve)), raise };
    }
    return this.#doubt.raised;
  }

  noteDoubt(): void {
    this.#doubt?.raise();
    this.#doubt = undefined;
  }

  noteAnswer(isStale = false): void {
    this.state = isStale ? 'suspended' : 'connected';
    this.failure = isStale ? 'the platform cannot reach the ensemble' : undefined;
    this.refusal = undefined;
    this.answerCount += 1;
    if (isStale) this.noteDoubt();
  }

  /**
   * Returns whether a request that failed with this error is worth repeating. A rejected token can be, because during a rotation a process
   * may get its new token some seconds before the platforms do. A holder whose token was really revoked still stops, because its lease runs
   * out.
   */
  isOutage(error: unknown): boolean {
    return isTransient(error) || (this.answerCount > 0 && isProblem(error, 'unauthenticated'));
  }

  noteError(error: unknown): void {
    if (!(error instanceof ProblemError)) return;
    const isRejected = isProblem(error, 'unauthenticated');
    const isTooOld = isProblem(error, 'platform-too-old');
    // Any other problem, such as a lock that is held, is the answer of a platform that works.
    if (!(isRejected || isTooOld || isTransient(error))) return this.noteAnswer();
    const { cause, message } = error;
    this.noteDoubt();
    this.failure =
      isProblem(error, 'unreachable') && this.answerCount === 0
        ? `${message}; start Corral, or correct CORRAL_URL`
        : message;
    if (this.answerCount > 0) this.state = 'suspended';
    else if (isTooOld) this.refusal = message;
    else if (isRejected)
      this.refusal = `the platform has rejected the token: ${message}${cause instanceof PlatformProblemError ? ` (${cause.url})` : ''}; check tokenFile or CORRAL_TOKEN_FILE`;
    else if (cause instanceof PlatformUnreachableError && cause.isUntrusted)
      this.refusal = `${message}; check the URL, and caFile or CORRAL_CA_FILE`;
  }
}
