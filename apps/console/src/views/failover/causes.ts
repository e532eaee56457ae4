import type { Transition, TransitionCause } from '../../common/api/types.js';

/** Why the active changed, and whether that was a failure. */
export const CAUSES: Readonly<Record<TransitionCause, { readonly text: string; readonly isFailure: boolean }>> = {
  'first-start': { text: 'the first start', isFailure: false },
  restart: { text: 'it started again', isFailure: false },
  crash: { text: 'the active crashed', isFailure: true },
  unhealthy: { text: 'the active was unhealthy', isFailure: true },
  shutdown: { text: 'the active was stopped', isFailure: false },
  switchover: { text: 'switchover', isFailure: false },
  failover: { text: 'forced by an operator', isFailure: false },
  'fail-back': { text: 'the preferred one is back', isFailure: false },
};

/** A time in which a candidate was active. */
export interface Term {
  readonly candidate: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly cause: TransitionCause;
}

/** Who was active when, out of the transitions. Between two terms no candidate was. */
export function termsOf(transitions: readonly Transition[], activeNow: boolean, nowMs: number): readonly Term[] {
  return transitions.map(({ activeAtMs, cause, to }, i) => {
    const next = transitions[i + 1];
    const endMs = next?.beganAtMs ?? (activeNow ? nowMs : activeAtMs);
    return { candidate: to, fromMs: activeAtMs, toMs: Math.max(endMs, activeAtMs), cause };
  });
}
