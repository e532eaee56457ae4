import type { Ack } from '../layout/ack.js';
import { type Ending, isAbrupt } from '../layout/ending.js';
import { limits } from '../limits.js';
import { deliveredInWords } from '../store/subscribers/acknowledgement.js';
import { needsRestart } from '../subscription/needs-restart.js';
import { APPLIED, CONFIRMED, groupsOnTrial, selectedOf, untracedOf, withCanaries, withStandIns } from './canaries.js';
import { DutyRecord } from './duty-record.js';
import { type GateAnswer, GateWatch, type Uptake } from './gate-watch.js';
import { type Audience, type Fleet, type Group, groupsOf, withChosenCopies } from './groups.js';
import { isEntangled, isRejecting, isRunning, type Proof, SoakEvidence } from './soak-evidence.js';
import { GATE_TIMEOUT_MS_DEFAULT } from './spec.js';
import { withStartingCanaries } from './starting-canaries.js';
import { leaveStage, rollBack, type RolloutState, type RolloutStep, stageOf } from './state.js';
import { type Trial, trialKey } from './trials.js';
import { Vacancies } from './vacancies.js';

/** How often one process may restart, and how many successors a group gets, before the release is blamed for it. */
const DEPARTURES_MAX = 3;
const STAY: RolloutStep = { kind: 'stay' };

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

/** What a stage still lacks, if anything. */
interface Shortfall {
  readonly missing: string | undefined;
  readonly needsRollCall: boolean;
}

/**
 * Decides one stage of a rollout, round by round. A controller that takes over starts with a new judge. That can only delay the stage, except
 * that the new judge does not know which canaries were registered earlier.
 */
export class StageJudge {
  readonly #evidence = new SoakEvidence();
  readonly #duties = new DutyRecord();
  readonly #gate = new GateWatch();
  readonly #vacancies = new Vacancies();
  /** The awaited canaries that have been seen running the release. */
  readonly #seenRunning = new Set<string>();
  /** When each group that must give evidence last had a subscriber. */
  readonly #groups = new Map<string, number>();
  /** The subscribers that were selected first. Later ones do not prolong the stage, because a fleet that keeps growing would never pass. */
  #roster: ReadonlySet<string> | undefined;
  #sinceMs: number;
  #hasBegun = false;

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  step(trial: Trial, facts: StageFacts): RolloutStep {
    const { state } = trial;
    const { fleet, nowMs, wallClockMs } = facts;
    const isLapseStored = state.lapsedInStage === state.stage;
    if (!this.#hasBegun && isLapseStored) this.#duties.inheritLapse(nowMs);
    this.#hasBegun = true;
    const groups = withChosenCopies(groupsOf(fleet, facts.audience), stageOf(state).select);
    this.#duties.noteRegistrations(groups);
    const endings = facts.endings.filter(({ trials }) => trials.includes(trialKey(trial)));
    const reading = this.#gate.judge(state, facts.verdict, this.#uptake(trial, groups), nowMs);
    const failure =
      failureOf(trial, groups, endings, this.#vacancies) ?? (reading.result === 'fail' ? reading.seen : undefined);
    if (failure !== undefined) return rollBack(state, failure, wallClockMs);
    const isIdle = (group: Group, one: Ack): boolean => this.#duties.isIdle(keyOf(group, one));
    const reached = withCanaries(withStartingCanaries(trial, groups, isIdle), groups, isIdle);
    if (reached !== state) {
      const isFirst = state.hasSelected !== true;
      // The canary that replaces an idle one needs the whole soak time again.
      if (isFirst || this.#duties.hasIdle) this.#sinceMs = nowMs;
      return {
        kind: 'change',
        state: isFirst ? { ...reached, status: 'soaking', stageStartedAtMs: wallClockMs } : reached,
      };
    }
    if (state.status === 'awaiting-promotion') return STAY;
    const { gate, gateTimeoutMs = GATE_TIMEOUT_MS_DEFAULT, promote, soakMs } = stageOf(state);
    const isHeldUp = (group: Group): boolean =>
      facts.rollingApplications.has(group.application) &&
      selectedOf(state, group).some((one) => isEntangled(trial, one));
    if (groups.some(isHeldUp)) this.#sinceMs = nowMs;
    const elapsedMs = nowMs - this.#sinceMs;
    const { missing, needsRollCall } = this.#weigh(trial, groups, nowMs);
    const isLeftToOperator = gate === undefined && promote === 'manual';
    const hasNobodyToWatch = isLeftToOperator && state.hasSelected !== true && elapsedMs >= soakMs;
    if ((missing === undefined && reading.result === 'pass') || hasNobodyToWatch) {
      const completed = withStandIns(state, groups);
      if (completed === state) return namingDelivered(leaveStage(state, wallClockMs), trial, fleet);
      this.#sinceMs = nowMs;
      return { kind: 'change', state: completed };
    }
    // A canary's own confirmation outlasts this judge, so the doubt about it must do so too.
    if (this.#duties.hasLapse && !isLapseStored)
      return { kind: 'change', state: { ...state, lapsedInStage: state.stage } };
    if (needsRollCall) return { kind: 'change', state: { ...state, rollCall: (state.rollCall ?? 0) + 1 } };
    // The successor of a canary that has left needs the whole soak time again.
    const allowedMs = soakMs * (1 + Math.min(endings.length, DEPARTURES_MAX)) + Math.max(gateTimeoutMs, TIMEOUT_MS_MIN);
    if (isLeftToOperator || elapsedMs < allowedMs) return STAY;
    const seen = reading.seen === undefined ? '' : ` (${reading.seen})`;
    return rollBack(state, missing ?? `gate ${gate!} did not decide in time${seen}`, wallClockMs);
  }

  #uptake(trial: Trial, groups: readonly Group[]): Uptake {
    const selected = selectedByKey(trial.state, groups);
    const runs = (one: Ack): boolean => isRunning(trial, one);
    if (![...selected.values()].some(runs)) return 'none';
    const isNamed = ({ instanceId }: Ack): boolean => trial.state.canaries?.includes(instanceId) === true;
    const awaited = [...selected].filter(
      ([key, one]) => (this.#roster?.has(key) !== false || isNamed(one)) && isAwaited(trial, one),
    );
    // A canary that was named later may have taken the release between two rounds, and needs its warm-up all the same.
    const hasNewcomer =
      this.#seenRunning.size > 0 && awaited.some(([key, one]) => runs(one) && !this.#seenRunning.has(key));
    for (const [key, one] of awaited) if (runs(one)) this.#seenRunning.add(key);
    return !hasNewcomer && awaited.every(([, one]) => runs(one)) ? 'all' : 'some';
  }

  /**
   * Finds the evidence that the stage still lacks. Each group on trial needs one subscriber that has soaked while serving, and every
   * subscriber of the roster must be accounted for.
   */
  #weigh(trial: Trial, groups: readonly Group[], nowMs: number): Shortfall {
    const { state } = trial;
    const { soakMs } = stageOf(state);
    const selected = selectedByKey(state, groups);
    const proofs = this.#evidence.judge(trial, selected, nowMs);
    const canariesOf = new Map<string, string[]>();
    for (const group of groupsOnTrial(state, groups).keys()) {
      this.#groups.set(group.key, nowMs);
      canariesOf.set(group.key, []);
    }
    for (const group of groups) {
      for (const [one, duty] of this.#duties.dutiesOf(group, selectedOf(state, group))) {
        const key = keyOf(group, one);
        this.#duties.note(key, duty, proofs.get(key) !== 'none', nowMs);
        canariesOf
          .set(group.key, canariesOf.get(group.key) ?? [])
          .get(group.key)!
          .push(key);
      }
    }
    if (selected.size === 0) {
      const missing = state.hasSelected ? 'every selected subscriber has disconnected' : 'no subscriber was selected';
      return { missing, needsRollCall: false };
    }
    this.#roster ??= new Set(selected.keys());
    const wanted = [...selected]
      .filter(([key, one]) => this.#roster!.has(key) && isAwaited(trial, one))
      .map(([key]) => key);
    for (const group of this.#required(state, groups, nowMs)) {
      const canaries = (canariesOf.get(group) ?? []).toSorted((a, b) => RANKS[proofs.get(b)!] - RANKS[proofs.get(a)!]);
      const [first] = canaries;
      if (first === undefined) return { missing: `${group} has no selected subscriber`, needsRollCall: false };
      const best = canaries.find((key) => this.#duties.whyNotServing(key, nowMs - soakMs) === undefined);
      if (best === undefined && proofs.get(first) !== 'none') {
        const reason = this.#duties.whyNotServing(first, nowMs - soakMs)!;
        return { missing: `${selected.get(first)!.instanceId} was not serving (${reason})`, needsRollCall: false };
      }
      wanted.push(best ?? first);
    }
    const open = wanted.filter((key) => proofs.get(key) !== 'soaked');
    const slowest = open.find((key) => proofs.get(key) === 'none');
    const named = selected.get(slowest ?? open[0] ?? '');
    return {
      missing: named && `${named.instanceId} ${whyUnproven(named)}`,
      // The roll call waits until all have completed their soak time, because each one makes the platforms write every selected record.
      needsRollCall: slowest === undefined && this.#evidence.needsRollCall(trial, open),
    };
  }

  /**
   * Returns the groups that must give evidence. A group stays among them while it restarts, and permanently if its canary may have crashed
   * unnoticed.
   */
  #required(state: RolloutState, groups: readonly Group[], nowMs: number): Set<string> {
    const recent = [...this.#groups].filter(([, seenMs]) => nowMs - seenMs < limits.presenceMs);
    return new Set([...recent.map(([key]) => key), ...untracedOf(state, groups)]);
  }
}

/** A stage gets at least this timeout even with a `gateTimeoutMs` of 0, because evidence takes a few rounds to arrive. */
const TIMEOUT_MS_MIN = 3000;
const RANKS: Readonly<Record<Proof, number>> = { none: 0, unanswered: 1, soaked: 2 };

const keyOf = ({ application }: Group, { incarnation, instanceId, profiles }: Ack): string =>
  JSON.stringify([application, profiles, instanceId, incarnation]);

const selectedByKey = (state: RolloutState, groups: readonly Group[]): Map<string, Ack> =>
  new Map(groups.flatMap((group) => selectedOf(state, group).map((one) => [keyOf(group, one), one] as const)));

const whyUnproven = ({ failed }: Ack): string =>
  failed != null && needsRestart(failed.error) ? failed.error : 'did not confirm that it runs the release';

/** Adds to the outcome of a rollout the subscribers that gave no evidence of having loaded the release. */
function namingDelivered(step: RolloutStep, trial: Trial, fleet: Fleet): RolloutStep {
  if (step.kind !== 'end') return step;
  const delivered = [...fleet.values()].flat().filter((one) => one.unconfirmed === true && isRunning(trial, one));
  if (delivered.length === 0) return step;
  const reason = `${step.outcome.reason}; ${deliveredInWords(delivered.map(({ instanceId }) => instanceId))}`;
  return { ...step, outcome: { ...step.outcome, reason } };
}

/**
 * Whether the stage waits for this subscriber. Gates other than `applied` and `confirmed` do not wait for one that rejects the release, or
 * for a client of an earlier release, which may never acknowledge.
 */
function isAwaited(trial: Trial, one: Ack): boolean {
  const { gate } = stageOf(trial.state);
  if (gate === APPLIED || gate === CONFIRMED || isRunning(trial, one)) return true;
  return one.incarnation !== undefined && !isRejecting(trial, one);
}

/**
 * Returns the reason if the canaries show that the release has failed. `endings` are those of processes that had been given the release.
 */
function failureOf(
  trial: Trial,
  groups: readonly Group[],
  endings: readonly Ending[],
  vacancies: Vacancies,
): string | undefined {
  const died = endings.findLast(isAbrupt);
  if (died?.ending === 'lost') return `${died.instanceId} was lost`;
  if (died !== undefined) return `${died.instanceId} was restarted after it had ended abruptly`;
  for (const group of groups) {
    const selected = selectedOf(trial.state, group);
    const [first] = selected;
    const harmed = selected.find((one) => one.details?.isHarmed === true && isRejecting(trial, one));
    if (harmed !== undefined) return `${harmed.instanceId} rejected it (${harmed.failed!.error})`;
    if (
      stageOf(trial.state).gate !== undefined &&
      first !== undefined &&
      selected.every((one) => isRejecting(trial, one))
    ) {
      return `${first.instanceId} rejected it (${first.failed!.error})`;
    }
    const profileSets = new Set([...group.members.keys()].map(({ profiles }) => profiles.join()));
    const left = endings
      .filter(({ application, profiles }) => application === group.application && profileSets.has(profiles.join()))
      .map(({ instanceId }) => instanceId);
    const looping = left.find((name) => left.filter((other) => other === name).length >= DEPARTURES_MAX);
    if (looping !== undefined) return `${looping} restarts in a loop`;
    // One scale-in may remove any number of canaries, so the release is blamed only if their successor leaves as well.
    if (first === undefined && vacancies.note(group.key, left.length) > 1 && left.length > DEPARTURES_MAX)
      return `${left.length} canaries left before the soak time ended`;
  }
  return undefined;
}
