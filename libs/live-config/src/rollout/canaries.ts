/** What the subscribers of a stage say about it. A gate measures nothing unless one of them runs the release. */
import { type Ack, soakKey } from '../layout/ack.js';
import type { Scope } from '../names.js';
import { releaseOf } from '../store/subscribers/acknowledgement.js';
import { bucketOf, hasLabels, seesCandidate } from './select.js';
import type { InstanceIdentity } from './spec.js';
import {
  type GateVerdict,
  isOverdue,
  rollBack,
  type RolloutState,
  type RolloutStep,
  stageOf,
  stepRollout,
} from './state.js';

/** The gate that needs no specification. */
export const APPLIED = 'applied';

/**
 * Makes sure that the stage selects one of these subscribers, if it can. A percentage that selects none is raised just enough for
 * one of those with its labels. Returns the same state if nothing changes.
 */
export function withCanary(state: RolloutState, subscribers: readonly InstanceIdentity[]): RolloutState {
  if (state.hasSelected === true || subscribers.length === 0) return state;
  if (subscribers.some((subscriber) => seesCandidate(state, subscriber))) return { ...state, hasSelected: true };
  const stage = stageOf(state);
  const eligible = subscribers.filter((subscriber) => hasLabels(stage.select, subscriber));
  if (!('percent' in stage.select) || eligible.length === 0) return state;
  const lowest = eligible.reduce((min, { instanceId }) => Math.min(min, bucketOf(state.release, instanceId)), 100);
  const percent = (Math.floor(lowest * 100) + 1) / 100;
  const widened = { ...stage, select: { ...stage.select, percent }, requestedPercent: stage.select.percent };
  return { ...state, hasSelected: true, stages: state.stages.map((each) => (each === stage ? widened : each)) };
}

/** The next step of a rollout, from its gate and from its subscribers. */
export function stepWithCanaries(
  scope: Scope,
  state: RolloutState,
  { subscribers, verdict }: { readonly subscribers: readonly Ack[]; readonly verdict: GateVerdict },
  nowMs: number,
): RolloutStep {
  const step = stepRollout(state, verdict, nowMs);
  const isFailure = step.kind === 'end' && step.outcome.outcome === 'rolled-back';
  if (isFailure && verdict !== 'unknown') return step;
  const reached = withCanary(state, subscribers);
  // The soak time counts from when there is a subscriber to watch.
  if (reached !== state) return { kind: 'change', state: { ...reached, status: 'soaking', stageStartedAtMs: nowMs } };
  const { gate, promote } = stageOf(state);
  if (gate === undefined && promote === 'manual') return step;
  const selected = subscribers.filter((subscriber) => seesCandidate(state, subscriber));
  const rejecting = selected.filter(
    (one) =>
      one.failed != null && releaseOf(scope, one.failed) === state.release && releaseOf(scope, one) !== state.release,
  );
  const [first] = rejecting;
  if (gate !== undefined && first !== undefined && rejecting.length === selected.length) {
    return rollBack(state, `${first.instanceId} rejected it (${first.failed!.error})`, nowMs);
  }
  const missing = step.kind === 'stay' ? undefined : missingEvidence(scope, state, selected);
  if (missing === undefined) return step;
  return isOverdue(state, nowMs) ? rollBack(state, missing, nowMs) : { kind: 'stay' };
}

/** Why the stage cannot be left yet. `applied` needs every selected subscriber to have survived it, other stages need one. */
function missingEvidence(scope: Scope, state: RolloutState, selected: readonly Ack[]): string | undefined {
  if (selected.length === 0)
    return state.hasSelected ? 'every selected subscriber has disconnected' : 'no subscriber was selected';
  const key = soakKey(scope.application === undefined ? 'defaults' : 'own', state);
  // Hosted subscribers and older versions do not confirm the soak time.
  const unproven = selected.filter(
    (one) =>
      releaseOf(scope, one) !== state.release ||
      (one.details !== undefined && one.details.soaked?.includes(key) !== true),
  );
  const isProven = stageOf(state).gate === APPLIED ? unproven.length === 0 : unproven.length < selected.length;
  return isProven ? undefined : `${unproven[0]!.instanceId} did not confirm that it runs the release`;
}
