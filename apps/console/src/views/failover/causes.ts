import type { FailoverGroup, Transition, TransitionCause } from '../../common/api/types.js';

/** Why the active changed, and whether that was a failure. */
const CAUSES: Readonly<Record<TransitionCause, { readonly text: string; readonly isFailure: boolean }>> = {
  'first-start': { text: 'the first start', isFailure: false },
  restart: { text: 'it started again', isFailure: false },
  crash: { text: 'the active crashed', isFailure: true },
  unhealthy: { text: 'the active was unhealthy', isFailure: true },
  shutdown: { text: 'the active was stopped', isFailure: false },
  switchover: { text: 'switchover', isFailure: false },
  failover: { text: 'forced by an operator', isFailure: false },
  'fail-back': { text: 'the preferred one is back', isFailure: false },
};

/** Why this change happened. An active that has started again without having stopped gracefully was lost meanwhile. */
export function causeOf({ cause, gapMs = 0, oldActive }: Transition): (typeof CAUSES)[TransitionCause] {
  const wasLost = cause === 'restart' && oldActive !== 'stopped' && gapMs > 0;
  return wasLost ? { text: 'it was lost, and started again', isFailure: true } : CAUSES[cause];
}

/** A time in which a candidate was active. */
export interface Term {
  readonly candidate: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly began: Transition;
}

/** Who was active when, out of the transitions. Between two terms no candidate was. */
export function termsOf(
  { active, transitions, vacantSinceMs }: Pick<FailoverGroup, 'active' | 'transitions' | 'vacantSinceMs'>,
  nowMs: number,
): readonly Term[] {
  return transitions.map((began, i) => {
    const { activeAtMs, to } = began;
    const endMs = transitions[i + 1]?.beganAtMs ?? (active === undefined ? (vacantSinceMs ?? activeAtMs) : nowMs);
    return { candidate: to, fromMs: activeAtMs, toMs: Math.max(endMs, activeAtMs), began };
  });
}
