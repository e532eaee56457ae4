/**
 * A handler that has not ended this long after its signal is reported. From then on, it loses its role as soon as its process fails its
 * health check.
 */
export const OVERDUE_AFTER_MS = 10_000;

/** What a role needs to know about the process that holds it. */
export interface ProcessCondition {
  /** Why roles should rather go to other processes. It is `undefined` while this process is ready. */
  readonly notReadyReason: string | undefined;
  /** Whether the process fails its health check. A process that has yet to register may be neither ready nor failing. */
  readonly isFailing: boolean;
  /** Whether the process has a health check, and passes it. */
  readonly isPassing?: boolean;
  /** Whether the process would serve callers if it had a server. */
  readonly lacksServer?: boolean;
  /** Calls the listener when a fact may have changed. The returned function removes it. */
  onChange(listener: () => void): () => void;
}

/** What the replicas of a service know about each other. */
export type Standing = Partial<Readonly<Record<'notReady' | 'problem', string | undefined>>>;

export const isFit = ({ notReady, problem }: Standing): boolean => (problem ?? notReady) === undefined;

/**
 * Says why a replica cannot take a role or a job. One that is not ready can, unless a rival is fit, because its check may pass only once it
 * has the role. `isSick` means that the record of its service rules that out.
 */
export function whyUnfit(
  notReady: string | undefined,
  rivals: readonly Standing[],
  isSick = false,
): string | undefined {
  return notReady !== undefined && (isSick || rivals.some(isFit)) ? `it is not ready: ${notReady}` : undefined;
}

const SETTLE = { firstMs: 10_000, maxMs: 3_600_000, growth: 6 };
/** A check can take this long to notice that a process is not ready. */
const NOTICE_MS = 60_000;

/**
 * A new holder keeps its role for a while although it is not ready, because its check may pass only once it has the role. If loading
 * for the role is what fails the check, the replicas would unseat each other for ever, so each such term lengthens the next.
 */
export class Settling {
  #shortTermCount = 0;

  constructor(
    private readonly clock: { nowMs(): number },
    private readonly process: { readonly notReadyReason: string | undefined } | undefined,
  ) {}

  /** Returns how long the term that begins now is safe. `signal` aborts when it must end. */
  begin(signal: AbortSignal): number {
    const count = this.#shortTermCount;
    const durationMs = Math.min(SETTLE.maxMs, SETTLE.firstMs * SETTLE.growth ** count);
    const earlyUntilMs = this.clock.nowMs() + durationMs + NOTICE_MS;
    signal.addEventListener('abort', () => {
      const isCutShort = this.process?.notReadyReason !== undefined && this.clock.nowMs() < earlyUntilMs;
      this.#shortTermCount = isCutShort ? count + 1 : 0;
    });
    return durationMs;
  }

  reset(): void {
    this.#shortTermCount = 0;
  }
}
