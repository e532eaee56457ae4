/**
 * The state of a subscription, and its transitions. This file is pure: `subscription-machine.ts` performs the effects, and tells
 * `transition` what has happened. The state has two parts that move independently, because a release can be judged without ever running.
 *
 *     phase:    waiting -> running -> [applying -> running ->] notifying -> running
 *     verdict:  open -> settled | invalid -> open
 */
import { cutKeys } from '../records/ack.js';
import { isSame, NO_RELEASE, type ReleaseNumbers, type Remarks } from '../records/acknowledgement.js';
import type { Reservations } from '../records/needs-restart.js';
import type { SubscriptionFailure } from '../records/types.js';
import type { SubscriberStatus } from './release-source.js';
import type { ConfigSnapshot } from './types.js';

/** The snapshot that the program runs, which its handlers have accepted. */
export interface InForce {
  readonly snapshot: ConfigSnapshot;
  readonly numbers: ReleaseNumbers;
  /** The last release before this one that ran and did no harm. It is absent if the process has started on this one. */
  readonly replaced: ReleaseNumbers | undefined;
  /** Whether the snapshot was only delivered to the program, which has given no evidence of loading it. */
  readonly isUnconfirmed: boolean;
}

/** What the program runs, and what is about to replace that. */
type Phase =
  | { readonly name: 'waiting'; readonly inForce?: undefined }
  | { readonly name: 'running'; readonly inForce: InForce }
  /** The option `apply` is putting `next` into effect. The program still reads the old snapshot. */
  | {
      readonly name: 'applying';
      readonly inForce: InForce;
      readonly next: ConfigSnapshot;
      readonly isCanaryRestart?: boolean;
    }
  /** The program reads `next`, and its handlers are being called. If one fails, the old snapshot returns. */
  | { readonly name: 'notifying'; readonly inForce: InForce; readonly next: ConfigSnapshot };

/** What the subscription has decided about the wanted releases. Only other releases, or an open verdict, are a reason to reload. */
type Verdict<Releases> =
  | { readonly name: 'open'; readonly releases?: undefined; readonly isSkipOver?: undefined }
  /** The releases were taken, skipped or rejected. `invalid` means that the validators rejected them, so that a retry does no damage. */
  | {
      readonly name: 'settled' | 'invalid';
      readonly releases: Releases;
      readonly isSkipOver?: (() => boolean) | undefined;
    };

export interface SubscriptionState<Releases> {
  readonly phase: Phase;
  readonly verdict: Verdict<Releases>;
  /** A process is `starting` until it is healthy for the first time. Until then, nothing says that it can start on its release. */
  readonly health: 'starting' | 'healthy' | 'unhealthy';
  /** The releases of which the current snapshot was made. It is absent for the local copy, and when they must be applied again. */
  readonly served?: Releases | undefined;
  /** The releases that were skipped at the start, because other instances reject them. */
  readonly deferred?: Releases | undefined;
  /** The newest release, if it was not taken. */
  readonly failure?: SubscriptionFailure | undefined;
  /** A candidate that has proved bad in the program. It is set until the option `apply` has put another release into effect. */
  readonly refused?: SubscriptionFailure | undefined;
  /** The last release that failed after it had passed the validators. */
  readonly harmful?: ReleaseNumbers | undefined;
  /** Whether the program has ever given evidence of running a release. */
  readonly hasConfirmed: boolean;
}

export type SubscriptionEvent<Releases> =
  | { readonly kind: 'judged'; readonly verdict: Verdict<Releases> }
  | { readonly kind: 'deferred'; readonly releases: Releases | undefined }
  /** The wanted releases are again those that are served, because a rejected one was withdrawn. */
  | { readonly kind: 'kept'; readonly releases: Releases }
  | { readonly kind: 'reopened' }
  | { readonly kind: 'served'; readonly releases: Releases | undefined }
  | { readonly kind: 'apply-began' | 'notify-began' | 'canary-restarts'; readonly snapshot: ConfigSnapshot }
  | { readonly kind: 'apply-ended'; readonly isApplied: boolean }
  | { readonly kind: 'notify-failed' }
  | ShownEvent
  | { readonly kind: 'failed' | 'refused'; readonly failure: SubscriptionFailure }
  | { readonly kind: 'harmed'; readonly numbers: ReleaseNumbers }
  | { readonly kind: 'health-changed'; readonly isHealthy: boolean };

interface ShownEvent {
  readonly kind: 'shown';
  readonly snapshot: ConfigSnapshot;
  /** The newer release that was not taken instead. */
  readonly rejected: SubscriptionFailure | undefined;
  readonly isUnconfirmed: boolean;
  /** Whether the program has ever run the outgoing release. It has not if that release waited for a restart. */
  readonly hasRunPrevious: boolean;
}

const OPEN = { name: 'open' } as const;

export function initialState<Releases>(isHealthy: boolean): SubscriptionState<Releases> {
  return { phase: { name: 'waiting' }, verdict: OPEN, health: isHealthy ? 'healthy' : 'starting', hasConfirmed: false };
}

export function transition<Releases>(
  state: SubscriptionState<Releases>,
  event: SubscriptionEvent<Releases>,
): SubscriptionState<Releases> {
  const { phase } = state;
  const { inForce } = phase;
  const atRest: Phase = inForce === undefined ? phase : { name: 'running', inForce };
  switch (event.kind) {
    case 'judged':
      return { ...state, verdict: event.verdict };
    case 'deferred':
      return { ...state, deferred: event.releases };
    case 'kept':
      return {
        ...state,
        verdict: { name: 'settled', releases: event.releases },
        deferred: undefined,
        failure: undefined,
      };
    case 'reopened':
      return { ...state, verdict: OPEN };
    case 'served':
      return { ...state, served: event.releases };
    case 'apply-began':
    case 'notify-began': {
      const name = event.kind === 'apply-began' ? 'applying' : 'notifying';
      return inForce === undefined ? state : { ...state, phase: { name, inForce, next: event.snapshot } };
    }
    case 'canary-restarts':
      if (phase.name !== 'applying' || phase.next !== event.snapshot) return state;
      return { ...state, phase: { ...phase, isCanaryRestart: true } };
    case 'apply-ended':
      return { ...state, phase: atRest, refused: event.isApplied ? undefined : state.refused };
    case 'notify-failed':
      return { ...state, phase: atRest };
    case 'shown':
      return show(state, event);
    case 'failed':
      return { ...state, failure: event.failure };
    case 'refused':
      return { ...state, refused: event.failure, verdict: OPEN, served: undefined };
    case 'harmed':
      return { ...state, harmful: event.numbers };
    case 'health-changed':
      if (event.isHealthy) return { ...state, health: 'healthy' };
      return state.health === 'starting' ? state : { ...state, health: 'unhealthy' };
  }
}

function show<Releases>(state: SubscriptionState<Releases>, event: ShownEvent): SubscriptionState<Releases> {
  const { hasRunPrevious, isUnconfirmed, rejected, snapshot } = event;
  const previous = state.phase.inForce;
  // A retraction falls back on `replaced`, so a release that did harm must never get there.
  const replaced =
    hasRunPrevious && !isSameIfGiven(previous?.numbers, state.harmful) ? previous?.numbers : previous?.replaced;
  const numbers = { release: snapshot.release, defaultsRelease: snapshot.defaultsRelease };
  return {
    ...state,
    phase: { name: 'running', inForce: { snapshot, numbers, replaced, isUnconfirmed } },
    failure: rejected,
    hasConfirmed: state.hasConfirmed || !isUnconfirmed,
  };
}

/** Returns the snapshot that the program reads. */
export function currentSnapshot({ phase }: SubscriptionState<unknown>): ConfigSnapshot | undefined {
  return phase.name === 'notifying' ? phase.next : phase.inForce?.snapshot;
}

/** Whether both releases are known, and are the same. */
export function isSameIfGiven(one: ReleaseNumbers | undefined, other: ReleaseNumbers | undefined): boolean {
  return one !== undefined && other !== undefined && isSame(one, other);
}

// Derives what a subscription reports from its state.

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
  readonly putOff?: Remarks['putOff'];
}

export function deriveStatus(
  state: SubscriptionState<unknown>,
  program: ProgramFacts,
  { hiddenVariables = [], isRestartPending, isUnconfirmed, pendingKeys, restartReason }: Reservations,
  counts: Remarks['counts'],
): SubscriberStatus {
  const { health, phase, refused } = state;
  const { numbers, replaced } = phase.inForce ?? {};
  // A release that waits for a restart does not run yet, although the program can read it.
  const running = restartReason === undefined ? numbers : (replaced ?? NO_RELEASE);
  const retracted = isSameIfGiven(running, refused) ? refused : undefined;
  const doubts = [phase.inForce?.isUnconfirmed, program.isAlwaysUnconfirmed, isRestartPending, isUnconfirmed];
  const { countProblem, countsRequests, declaration, validates } = program;
  const failure = state.failure ?? (restartReason && { ...numbers!, ...restartReason });
  return {
    running,
    failure,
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
      putOff: program.putOff,
      ...(hiddenVariables.length > 0 && { hiddenVariables: cutKeys(hiddenVariables) }),
      restartPending: isRestartPending === true || undefined,
      ...(pendingKeys && (failure ?? retracted) === undefined && { waitingKeys: cutKeys(pendingKeys) }),
      restarting: phase.name === 'applying' ? phase.isCanaryRestart : undefined,
    },
  };
}
