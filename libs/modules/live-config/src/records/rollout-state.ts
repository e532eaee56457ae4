import type { RequestSurvey } from './counts.js';
import type { JudgingOptions } from './release-watch.js';
import type { StageSpec } from './rollout-spec.js';

/** What a gate says of a stage now. */
export type GateVerdict = 'pass' | 'fail' | 'unknown' | { readonly failure: string };

/** The place of one canary in a stage. */
export interface Seat {
  /** The application, with the profiles that set the group apart. */
  readonly group: string;
  /** The instance id of the canary. */
  readonly name: string;
  /** `offered` means that the canary does not run the release yet, and `left` that it has ended or is drained. */
  readonly state: 'left' | 'offered' | 'running' | 'soaked';
  /** How many canaries have had the seat before this one. */
  readonly handovers: number;
  /** Why the canary has not been serving. It is cleared when the canary has served for a whole soak time. */
  readonly lapse?: string | undefined;
  /** Whether the canary has been seen in the registry. */
  readonly wasRegistered?: boolean | undefined;
  /** Whether a crash of the canary would look like a graceful stop. */
  readonly isUntraced?: boolean | undefined;
}

/** A rollout in progress. Its whole state is stored in the `current` znode, so any platform can continue it. */
export interface RolloutState extends JudgingOptions {
  /** The release that is being rolled out. */
  readonly release: number;
  /** The release that all other subscribers see. All subscribers return to it if the rollout fails. */
  readonly base: number;
  readonly stages: readonly StageSpec[];
  /** The current stage, from 0. */
  readonly stage: number;
  /** The stage is `soaking` while it is under observation, and `awaiting-promotion` when it has passed and waits for an operator. */
  readonly status: 'soaking' | 'awaiting-promotion';
  /** Set once a stage has selected a subscriber. */
  readonly hasSelected?: boolean | undefined;
  /** The canaries on which the stage `seatedStage` is judged. The field is absent until a subscriber is present. */
  readonly seats?: readonly Seat[] | undefined;
  readonly seatedStage?: number | undefined;
  /** The instances that get the release by name, besides those that a stage selects by their labels alone. */
  readonly canaries?: readonly string[] | undefined;
  /** Only a rollout without seats has this field, `untracedGroups` and `lapsedInStage`, because seats hold the same facts. */
  readonly untraced?: readonly string[] | undefined;
  readonly untracedGroups?: readonly string[] | undefined;
  readonly lapsedInStage?: number | undefined;
  /** Applications whose canaries need a restart for the release. Their new processes wait for a moment to be named a canary. */
  readonly awaitsStart?: readonly string[] | undefined;
  /** The controller raises this number to ask the platforms which of the selected subscribers are still connected. */
  readonly rollCall?: number | undefined;
  /** Set for a rollback, which no watch follows. */
  readonly isUnwatched?: boolean | undefined;
  /** What the gate `requests` has counted. */
  readonly requests?: RequestSurvey | undefined;
  /** When the stage began, by the wall clock. */
  readonly stageStartedAtMs: number;
  readonly startedAtMs: number;
}

/** How a rollout ended. */
export interface RolloutOutcome {
  readonly release: number;
  readonly base: number;
  /**
   * `aborted` means that an operator ended the rollout, and `rolled-back` that a gate failed. After either, no instance has the release.
   */
  readonly outcome: 'completed' | 'aborted' | 'rolled-back';
  /** The last stage that the rollout reached, counted from 0. */
  readonly stage: number;
  /** A human-readable reason. */
  readonly reason: string;
  /** What the canaries of a completed rollout have shown, in one sentence for each group. */
  readonly evidence?: readonly string[] | undefined;
  /** The groups of a completed rollout whose canaries have shown no request, have missed a route or a job, or have left a doubt. */
  readonly unproven?: readonly string[] | undefined;
  readonly atMs: number;
}

/** The next step of a rollout. */
export type RolloutStep =
  | { readonly kind: 'stay' }
  /** The rollout continues with a new state, such as the next stage or the wait for an operator. */
  | { readonly kind: 'change'; readonly state: RolloutState }
  /** The rollout is over, and all subscribers see `release`. */
  | { readonly kind: 'end'; readonly release: number; readonly outcome: RolloutOutcome };

/** Returns the first state of a rollout. */
export function startRollout(release: number, base: number, stages: readonly StageSpec[], nowMs: number): RolloutState {
  return { release, base, stages, stage: 0, status: 'soaking', stageStartedAtMs: nowMs, startedAtMs: nowMs };
}

/** Returns the step that follows a stage that has passed. */
export function leaveStage(state: RolloutState, nowMs: number): RolloutStep {
  if (stageOf(state).promote === 'manual') return { kind: 'change', state: { ...state, status: 'awaiting-promotion' } };
  return promoteRollout(state, nowMs);
}

/**
 * Goes to the next stage without asking the gate, or completes the rollout. Both an operator and a stage that has passed take this step.
 */
export function promoteRollout(state: RolloutState, nowMs: number): RolloutStep {
  const next = state.stage + 1;
  if (next < state.stages.length) {
    return { kind: 'change', state: { ...state, stage: next, status: 'soaking', stageStartedAtMs: nowMs } };
  }
  const outcome = { ...endOf(state, nowMs), outcome: 'completed', reason: 'all stages passed' } as const;
  return { kind: 'end', release: state.release, outcome };
}

/** Ends a rollout at an operator's request. All subscribers return to the previous release. */
export function abortRollout(state: RolloutState, reason: string, nowMs: number): RolloutStep & { kind: 'end' } {
  return { kind: 'end', release: state.base, outcome: { ...endOf(state, nowMs), outcome: 'aborted', reason } };
}

/** Ends a rollout that has failed. All subscribers return to the previous release. */
export function rollBack(state: RolloutState, why: string, nowMs: number): RolloutStep {
  const reason = `${why} in stage ${state.stage + 1} of ${state.stages.length}`;
  return { kind: 'end', release: state.base, outcome: { ...endOf(state, nowMs), outcome: 'rolled-back', reason } };
}

function endOf({ release, base, stage }: RolloutState, atMs: number): Omit<RolloutOutcome, 'outcome' | 'reason'> {
  return { release, base, stage, atMs };
}

/** Returns the current stage. */
export function stageOf(state: RolloutState): StageSpec {
  const stage = state.stages[state.stage];
  if (stage === undefined) throw new RangeError(`rollout of release ${state.release} has no stage ${state.stage}`);
  return stage;
}
