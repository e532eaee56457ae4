/** Derives what a subscription reports from its state. */
import { NO_RELEASE, type Remarks } from '../records/acknowledgement.js';
import type { Reservations } from '../records/needs-restart.js';
import type { SubscriberStatus } from './release-source.js';
import { isSameIfGiven, type SubscriptionState } from './state.js';

/** What the program has said about itself. */
export interface ProgramFacts {
  /** Whether the process gives no sign of life, although it may only be busy. */
  readonly isBlocked: boolean;
  /** Whether the program cannot vouch for any release. */
  readonly isAlwaysUnconfirmed: boolean;
  readonly validates: boolean;
  readonly declaration?: string | undefined;
  readonly countsRequests: boolean;
  readonly countProblem?: string | undefined;
}

export function deriveStatus(
  state: SubscriptionState<unknown>,
  program: ProgramFacts,
  { isRestartPending, isUnconfirmed, restartReason }: Reservations,
  counts: Remarks['counts'],
): SubscriberStatus {
  const { health, phase, refused } = state;
  const { numbers, replaced } = phase.inForce ?? {};
  // A release that waits for a restart does not run yet, although the program can read it.
  const running = restartReason === undefined ? numbers : (replaced ?? NO_RELEASE);
  const retracted = isSameIfGiven(running, refused) ? refused : undefined;
  const doubts = [phase.inForce?.isUnconfirmed, program.isAlwaysUnconfirmed, isRestartPending, isUnconfirmed];
  const { countProblem, countsRequests, declaration, validates } = program;
  return {
    running,
    failure: state.failure ?? (restartReason === undefined ? undefined : { ...numbers!, error: restartReason }),
    retracted,
    replaced,
    isStarting: health === 'starting' && replaced === undefined,
    isDeferring: state.deferred !== undefined,
    isBlocked: program.isBlocked,
    isHealthy: health === 'healthy',
    hasJudged: state.verdict.name !== 'open',
    remarks: {
      isHarmed: isSameIfGiven(retracted ?? state.failure, state.harmful) || undefined,
      unconfirmed: doubts.includes(true) || undefined,
      counts,
      abilities: { countsRequests: countsRequests && countProblem === undefined, countProblem, validates, declaration },
      restartPending: isRestartPending === true || undefined,
      restarting: phase.name === 'applying' ? phase.isCanaryRestart : undefined,
    },
  };
}
