/**
 * A stage gives a release to a few subscribers, its canaries, so that a bad release harms only those. Waiting for a fixed time would not
 * show that the release is good, because a canary may be idle, may have crashed, or may never have taken it. A stage therefore passes on
 * evidence: its canaries have run the release for the soak time, and its gate agrees. It rolls back if the canaries or the gate show a
 * failure (`failureOf`), or if evidence is still missing at its timeout (`missingEvidence`). Only a manual stage without a gate, and the
 * first release of an application that does not run yet, can pass without a canary. Such a manual stage has no timeout either.
 *
 * The judge does no I/O. In each round, `controller.ts` reads the facts, asks the judge for a step, and stores the new state (`rollout-state.ts`)
 * in the `current` znode. From that state, each subscriber computes whether the stage includes it (`select.ts`). `seats.ts` chooses the
 * canaries, `soak-evidence.ts` reads their reports, and `gate-watch.ts` decides which answers of the gate are about the release.
 */
import type { Ack } from '../records/ack.js';
import { type Ending, isAbrupt } from '../records/ending.js';
import { GATE_TIMEOUT_MS_DEFAULT } from '../records/rollout-spec.js';
import { leaveStage, rollBack, type RolloutState, type RolloutStep, stageOf } from '../records/rollout-state.js';
import { limits } from '../values/limits.js';
import { type GateAnswer, type GateReading, GateWatch } from './gate-watch.js';
import { type Audience, type Fleet, type Group, groupsOf, withChosenCopies } from './groups.js';
import { withEvidence } from './rollout-evidence.js';
import {
  beginStage,
  fillSeats,
  groupsOnTrial,
  HANDOVERS_MAX,
  isTaken,
  seatsOf,
  seatStandIns,
  seatStarters,
  selectedOf,
} from './seats.js';
import { isEntangled, isRejecting, observeSeats, type SeatReport, type Stopwatch } from './soak-evidence.js';
import { type Trial, trialKey } from './trials.js';

/** A stage gets at least this timeout even with a `gateTimeoutMs` of 0, because evidence takes a few rounds to arrive. */
const TIMEOUT_MS_MIN = 3000;

/** What the controller has read in one round. */
export interface StageFacts {
  readonly fleet: Fleet;
  readonly endings: readonly Ending[];
  readonly audience: Audience;
  /** The applications of the namespace that have a rollout of their own. */
  readonly rollingApplications: ReadonlySet<string | undefined>;
  readonly verdict: GateAnswer;
  /** The time on a monotonic clock. Every duration is measured on it, because the wall clocks of publishers and platforms may differ. */
  readonly nowMs: number;
  /** The wall clock is used only for the timestamps that are stored. */
  readonly wallClockMs: number;
}

interface Round extends StageFacts {
  readonly groups: readonly Group[];
  readonly reports: readonly SeatReport[];
  readonly reading: GateReading;
  readonly since: Stopwatch;
}

/** Measures the durations of one stage. All else is stored, so a controller that takes over with a new judge only delays the stage. */
export class StageJudge {
  readonly #gate = new GateWatch();
  #marks = new Map<string, number>();

  step({ level, state: stored }: Trial, facts: StageFacts): RolloutStep {
    const earlier = this.#marks;
    const marks = (this.#marks = new Map<string, number>());
    const since: Stopwatch = (fact, now = facts.nowMs) => {
      const key = JSON.stringify(fact);
      return now - marks.set(key, earlier.get(key) ?? now).get(key)!;
    };
    const groups = withChosenCopies(groupsOf(facts.fleet, facts.audience), stageOf(stored).select);
    const begun = beginStage(stored, groups);
    const reports = observeSeats({ level, state: begun }, groups, since);
    const trial = { level, state: { ...begun, seats: begun.seats && reports.map(({ seat }) => seat) } };
    const running = reports.filter(({ runsForMs }) => runsForMs !== undefined);
    // A canary that was seated later may have taken the release between two rounds, and needs its warm-up all the same.
    const isSettled = reports.every(({ isAwaited, runsForMs = 0 }) => !isAwaited || runsForMs > 0);
    const uptake = running.length === 0 ? 'none' : isSettled ? 'all' : 'some';
    const reading = this.#gate.judge(stored, facts.verdict, uptake, facts.nowMs);
    const endings = facts.endings.filter(({ trials }) => trials.includes(trialKey(trial)));
    const step = advanceStage(trial, { ...facts, endings, groups, reports, reading, since });
    if (step.kind !== 'change') return step;
    if (stored.hasSelected !== step.state.hasSelected)
      return { ...step, state: { ...step.state, status: 'soaking', stageStartedAtMs: facts.wallClockMs } };
    return JSON.stringify(step.state) === JSON.stringify(stored) ? { kind: 'stay' } : step;
  }
}

/** Applies the rules of a stage to its seats. `round.endings` are those of processes that had been given the release. */
function advanceStage(trial: Trial, round: Round): RolloutStep {
  const { state } = trial;
  const { groups, reading, reports, wallClockMs } = round;
  const { gate, gateTimeoutMs = GATE_TIMEOUT_MS_DEFAULT, promote, soakMs } = stageOf(state);
  const [elapsedMs, missing] = [elapsedMsOf(trial, round), missingEvidence(state, round)];
  const failure = failureOf(trial, round);
  if (failure !== undefined) return rollBack(state, failure, wallClockMs);
  const seated = fillSeats(seatStarters(trial, groups), groups);
  if (seated !== state || state.status === 'awaiting-promotion') return { kind: 'change', state: seated };
  const isLeftToOperator = gate === undefined && promote === 'manual';
  // An application that does not run yet may need its first release in order to start.
  const isNew = state.base === 0 && groups.length === 0;
  const hasNobodyToWatch = (isLeftToOperator || isNew) && state.hasSelected !== true && elapsedMs >= soakMs;
  if ((missing === undefined && reading.result === 'pass') || hasNobodyToWatch) return passStage(trial, round);
  // The roll call waits until all have completed their soak time, because each one makes the platforms write every selected record.
  const proofs = reports.filter(({ isAwaited }) => isAwaited).map(({ proof }) => proof);
  if (proofs.includes('uncalled') && !proofs.includes('none'))
    return { kind: 'change', state: { ...state, rollCall: (state.rollCall ?? 0) + 1 } };
  if (isLeftToOperator || elapsedMs < soakMs + Math.max(gateTimeoutMs, TIMEOUT_MS_MIN))
    return { kind: 'change', state };
  const seen = reading.seen === undefined ? '' : ` (${reading.seen})`;
  return rollBack(state, missing ?? `gate ${gate!} did not decide in time${seen}`, wallClockMs);
}

function passStage(trial: Trial, { audience, fleet, groups, wallClockMs }: Round): RolloutStep {
  const completed = seatStandIns(trial.state, groups);
  if (completed !== trial.state) return { kind: 'change', state: completed };
  const step = leaveStage(trial.state, wallClockMs);
  if (step.kind === 'end') return { ...step, outcome: withEvidence(step.outcome, trial, groups) };
  return step.kind === 'change' ? { ...step, state: beginStage(step.state, groupsOf(fleet, audience)) } : step;
}

/** The timeout begins again with each new or restarted canary. It does not run while the rollout of an application holds up the defaults. */
function elapsedMsOf(trial: Trial, { endings, groups, rollingApplications, since }: Round): number {
  const isHeldUp = (group: Group): boolean =>
    rollingApplications.has(group.application) && selectedOf(trial.state, group).some((one) => isEntangled(trial, one));
  const names = (trial.state.seats ?? []).map(({ name }) => name);
  return groups.some(isHeldUp) ? 0 : since(['stage', names, Math.min(endings.length, HANDOVERS_MAX)]);
}

/** Every canary must have soaked, and one of each group must have been serving meanwhile. */
function missingEvidence(state: RolloutState, { groups, reports, since }: Round): string | undefined {
  const onTrial = new Set([...groupsOnTrial(state, groups).keys()].map(({ key }) => key));
  const lacks = [...new Set([...onTrial, ...reports.map(({ seat }) => seat.group)])].map((group) => {
    const own = reports.filter(({ seat }) => seat.group === group);
    const present = own.filter(({ isPresent }) => isPresent);
    if (present.length === 0) {
      // A group without members is awaited while it may be restarting, and for good if its canary may have crashed unnoticed.
      const isRequired =
        onTrial.has(group) || own.some(({ seat }) => seat.isUntraced) || since(['vacant', group]) < limits.presenceMs;
      return isRequired ? `${group} has no selected subscriber` : undefined;
    }
    const isProven = !onTrial.has(group) || present.some(({ lack }) => lack === undefined);
    return isProven ? present.find(({ isAwaited, proof }) => isAwaited && proof !== 'soaked')?.lack : present[0]!.lack;
  });
  if (reports.some(({ isPresent }) => isPresent)) return lacks.find((lack) => lack !== undefined);
  return state.hasSelected ? 'every selected subscriber has disconnected' : 'no subscriber was selected';
}

/** Returns the reason if the canaries or the gate show that the release has failed. */
function failureOf(trial: Trial, { endings, groups, reading }: Round): string | undefined {
  const died = endings.findLast(isAbrupt);
  if (died !== undefined)
    return `${died.instanceId} was ${died.ending === 'lost' ? 'lost' : 'restarted after it had ended abruptly'}`;
  for (const group of groups) {
    const [selected, seats] = [selectedOf(trial.state, group), seatsOf(trial.state, group)];
    const rejecting = selected.filter((one) => isRejecting(trial, one));
    const isUnanimous = stageOf(trial.state).gate !== undefined && rejecting.length === selected.length;
    const witness = rejecting.find(({ details }: Ack) => isUnanimous || details?.isHarmed === true);
    if (witness !== undefined) return `${witness.instanceId} rejected it (${witness.failed!.error})`;
    const left = endings.filter(({ application }) => application === group.application);
    const looping = left.find(
      (one) =>
        left.filter(
          ({ instanceId, profiles }) => instanceId === one.instanceId && profiles.join() === one.profiles.join(),
        ).length >= HANDOVERS_MAX,
    );
    if (looping !== undefined) return `${looping.instanceId} restarts in a loop`;
    if (!seats.some(isTaken) && seats.some(({ handovers }) => handovers >= HANDOVERS_MAX))
      return `${seats.length + HANDOVERS_MAX} canaries left before the soak time ended`;
  }
  return reading.result === 'fail' ? reading.seen : undefined;
}
