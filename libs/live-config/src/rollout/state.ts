import type { RequestSurvey } from './requests/records.js';
import type { StageSpec } from './spec.js';

/** What a gate says of a stage now. */
export type GateVerdict = 'pass' | 'fail' | 'unknown' | { readonly failure: string };

/** A rollout in progress, as the `current` znode holds it: any platform can continue it. */
export interface RolloutState {
  /** The release that is being rolled out. */
  readonly release: number;
  /** The release that all other subscribers see, and all of them again if this one fails. */
  readonly base: number;
  readonly stages: readonly StageSpec[];
  /** The current stage, from 0. */
  readonly stage: number;
  /** `soaking`: under observation. `awaiting-promotion`: soaked, and waiting for an operator. */
  readonly status: 'soaking' | 'awaiting-promotion';
  /** Set once a stage has selected a subscriber. */
  readonly hasSelected?: boolean | undefined;
  /** Instances that are selected besides those of the stages, so that each effective configuration has a serving canary. */
  readonly canaries?: readonly string[] | undefined;
  /** Applications with a canary whose ending is not recorded. Such a canary gets no successor. */
  readonly untraced?: readonly string[] | undefined;
  /** The groups within those applications that have had such a canary. */
  readonly untracedGroups?: readonly string[] | undefined;
  /** Applications whose canaries need a restart for the release. Their new processes wait for a moment to be named a canary. */
  readonly awaitsStart?: readonly string[] | undefined;
  /** Raised to ask the platforms which of the selected subscribers are still connected. */
  readonly rollCall?: number | undefined;
  /** What the gate `requests` has counted. */
  readonly requests?: RequestSurvey | undefined;
  /** When the stage began, wall clock. */
  readonly stageStartedAtMs: number;
  readonly startedAtMs: number;
}

/** How a rollout ended. */
export interface RolloutOutcome {
  readonly release: number;
  readonly base: number;
  /** `aborted`: by an operator. `rolled-back`: a gate failed. After either, no instance has the release. */
  readonly outcome: 'completed' | 'aborted' | 'rolled-back';
  /** The last stage that it reached, from 0. */
  readonly stage: number;
  /** A human-readable reason. */
  readonly reason: string;
  readonly atMs: number;
}

/** What is to be done with a gradual release. */
export type RolloutStep =
  | { readonly kind: 'stay' }
  /** Goes on: to the next stage, or to wait for a hand. */
  | { readonly kind: 'change'; readonly state: RolloutState }
  /** Over: all subscribers see `release`. */
  | { readonly kind: 'end'; readonly release: number; readonly outcome: RolloutOutcome };

/** The first state of a gradual release. */
export function startRollout(release: number, base: number, stages: readonly StageSpec[], nowMs: number): RolloutState {
  return { release, base, stages, stage: 0, status: 'soaking', stageStartedAtMs: nowMs, startedAtMs: nowMs };
}

/** What follows a stage that has passed. */
export function leaveStage(state: RolloutState, nowMs: number): RolloutStep {
  if (stageOf(state).promote === 'manual') return { kind: 'change', state: { ...state, status: 'awaiting-promotion' } };
  return promoteRollout(state, nowMs);
}

/** Goes to the next stage without asking anything: what a hand does, and what a passed stage does by itself. */
export function promoteRollout(state: RolloutState, nowMs: number): RolloutStep {
  const next = state.stage + 1;
  if (next < state.stages.length) {
    return { kind: 'change', state: { ...state, stage: next, status: 'soaking', stageStartedAtMs: nowMs } };
  }
  const outcome = { ...endOf(state, nowMs), outcome: 'completed', reason: 'all stages passed' } as const;
  return { kind: 'end', release: state.release, outcome };
}

/** Ends it by hand: all subscribers go back to the release before. */
export function abortRollout(state: RolloutState, reason: string, nowMs: number): RolloutStep & { kind: 'end' } {
  return { kind: 'end', release: state.base, outcome: { ...endOf(state, nowMs), outcome: 'aborted', reason } };
}

/** Ends it because it has failed: all subscribers go back to the release before. */
export function rollBack(state: RolloutState, why: string, nowMs: number): RolloutStep {
  const reason = `${why} in stage ${state.stage + 1} of ${state.stages.length}`;
  return { kind: 'end', release: state.base, outcome: { ...endOf(state, nowMs), outcome: 'rolled-back', reason } };
}

function endOf({ release, base, stage }: RolloutState, atMs: number): Omit<RolloutOutcome, 'outcome' | 'reason'> {
  return { release, base, stage, atMs };
}

/** The stage that is on. */
export function stageOf(state: RolloutState): StageSpec {
  const stage = state.stages[state.stage];
  if (stage === undefined) throw new RangeError(`rollout of release ${state.release} has no stage ${state.stage}`);
  return stage;
}
