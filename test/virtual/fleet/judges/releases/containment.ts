/** A bad release stays small: who gets a release, how many it harms, and when it may skip the required strategy. */
import { forgives } from '../../world/excuses.js';
import { isOpen, overlaps } from '../../world/interval.js';
import { describeProcess, isSupervised, type Process, type Run } from '../../world/process.js';
import {
  type Content,
  contentIn,
  DEFAULTS,
  describeRelease,
  flawFor,
  holds,
  type Release,
} from '../../world/release.js';
import type { Truth } from '../../world/truth.js';
import { Violation } from '../../world/violation.js';
import {
  isConnected,
  LATENCY_MS,
  mayBePresent,
  mustBePresent,
  mustBePresentThroughout,
  replacedAtMs,
} from './presence.js';
import { canSelectAmong, hasReceived, maySelect, mustSelect, sizeOf, standInsAmong } from './selection.js';

/** The manual allows a seat to change hands this often. */
const HANDOVERS_MAX = 3;

const hasBeenStable = ({ isStaged, outcome }: Release): boolean => !isStaged || outcome?.kind === 'completed';

/** A process runs only what was stable, or what a stage may select it for. Unless it is cut off, it does not start on a withdrawn release. */
export function checkRun(truth: Truth, process: Process, run: Run): void {
  for (const scope of [DEFAULTS, process.application]) {
    const given = truth.releases
      .filter((release) => release.scope === scope && holds(run.config, release, process))
      .filter((release) => hasBeenStable(release) || maySelect(truth, release, process, run.fromMs));
    if (given.length === 0) {
      const { id } = contentIn(run.config, scope);
      throw new Violation('Selection', `${describeProcess(process)} runs ${id}, but no stage may select it`);
    }
    const start = { fromMs: process.life.fromMs - LATENCY_MS, toMs: run.fromMs };
    if (given.every(({ withdrawnAtMs }) => withdrawnAtMs < start.fromMs) && isConnected(process, start)) {
      const what = `${describeProcess(process)} runs ${describeRelease(given.at(-1)!)}, which was withdrawn before its start`;
      throw new Violation('Withdrawal', what);
    }
  }
}

/** The releases in a rollout that a run has, if no earlier release explains its content. */
export function candidatesIn(truth: Truth, process: Process, run: Run): Release[] {
  return [DEFAULTS, process.application].flatMap((scope) => {
    const given = truth.releases.filter((release) => release.scope === scope && holds(run.config, release, process));
    return given.length === 1 && given[0]!.isStaged && given[0]!.outcome === undefined ? given : [];
  });
}

/** A canary that never registers returns to the old release when it has survived the soak time. */
function hasGivenUpSeat(truth: Truth, release: Release, process: Process): boolean {
  const runs = process.runs.filter(({ config }) => holds(config, release, process));
  if (process.registers || runs.some((run) => isOpen(run) || run.crashedBy !== undefined)) return false;
  const ranMs = runs.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
  return ranMs >= truth.stages[release.stages.length - 1]!.soakMs;
}

/** No more processes run a release than the text of its stage allows. */
export function checkStageSize(truth: Truth, release: Release, application: string, nowMs: number): void {
  const rollout = { fromMs: release.createdAtMs, toMs: nowMs };
  const fleet = truth.subscribersOf(application).filter(({ life }) => overlaps(life, rollout));
  const running = fleet.filter((each) => isOpen(each.life) && hasReceived(each, release, nowMs));
  const size = sizeOf(truth, release.stages.length - 1, fleet) + standInsAmong(truth, release, running, nowMs);
  if (running.length <= size) return;
  const handovers = Math.min(HANDOVERS_MAX, running.filter((each) => hasGivenUpSeat(truth, release, each)).length);
  const hasRegistered = running.some(({ registers }) => registers);
  if (hasRegistered && running.length - handovers <= size && forgives('drained-canary')) return;
  throw new Violation(
    'StageSize',
    `${running.length} of ${fleet.length} processes of ${application} have ${describeRelease(release)}, and stage ${release.stages.length} allows ${size}`,
  );
}

/** A release that has crashed a known canary gets no further one in that application, unless that canary was restored and then stopped. */
export function checkSuccessor(truth: Truth, release: Release, process: Process, run: Run): void {
  // A process that restarts for a release, or that was disturbed, may have been selected long before it runs the release.
  const stage = { fromMs: release.stages.at(-1)!.fromMs, toMs: run.fromMs };
  if (!run.isReload || isSupervised(process) || !isConnected(process, stage)) return;
  if (hasReceived(process, release, run.fromMs - 1) || mustSelect(truth, release.stages.length - 1, process)) return;
  const victim = truth.subscribersOf(process.application).find((each) =>
    each.runs.some((earlier) => {
      const hasCrashed =
        earlier.crashedBy === release.content && earlier.toMs > stage.fromMs && earlier.toMs < run.fromMs - LATENCY_MS;
      const isKnown =
        mustBePresent(truth, each, earlier.toMs) && isConnected(each, { ...earlier, toMs: earlier.toMs + LATENCY_MS });
      const hasLeft = each.leavingAtMs < Infinity && each.hasGivenUp !== true;
      const hasPassed =
        each.incarnation === undefined &&
        hasSoakedSince(truth, release, each, earlier.toMs, run.fromMs) &&
        forgives('anonymous-canary');
      const isUnnoticedInOtherGroup =
        each.hasProfile !== process.hasProfile &&
        !isSupervised(each) &&
        replacedAtMs(truth, each) > run.fromMs - LATENCY_MS &&
        mayBePresent(truth, each, { fromMs: run.fromMs, toMs: run.fromMs }) &&
        forgives('canary-per-profile');
      const isExcused = hasLeft || hasPassed || isUnnoticedInOtherGroup;
      return hasCrashed && isKnown && !isExcused && each.replica !== process.replica;
    }),
  );
  if (victim === undefined) return;
  const what = `${describeRelease(release)} has crashed ${describeProcess(victim)}, and is now given to ${describeProcess(process)}`;
  throw new Violation('Successor', what);
}

function hasSoakedSince(truth: Truth, release: Release, victim: Process, sinceMs: number, nowMs: number): boolean {
  const { soakMs } = truth.stages[release.stages.length - 1]!;
  const hasSoaked = ({ config, fromMs, toMs }: Run): boolean =>
    fromMs >= sinceMs && Math.min(toMs, nowMs) - fromMs >= soakMs && holds(config, release, victim);
  return truth.processes.some(({ replica, runs }) => replica === victim.replica && runs.some(hasSoaked));
}

/** Only an emergency, a return to the previous release, or a scope without a present process skips the strategy. None restores a withdrawn release unasked. */
export function checkRelease(truth: Truth, release: Release): void {
  const { createdAtMs, isEmergency, isStaged, requestedAtMs, rollbackOf, scope } = release;
  if (isEmergency && rollbackOf === undefined) return;
  if (isEmergency) {
    const restored = truth.release(scope, rollbackOf!)!;
    if (restored.withdrawnAtMs === Infinity) return;
    throw new Violation(
      'Withdrawal',
      `an emergency rollback has restored ${describeRelease(restored)}, which was withdrawn`,
    );
  }
  if (goesBack(truth, release)) return;
  const call = { fromMs: requestedAtMs, toMs: createdAtMs };
  const present = truth.subscribersOf(scope).find((process) => mustBePresentThroughout(truth, process, call));
  if (isStaged || present === undefined || truth.stages.length === 0) return;
  const what = `${describeRelease(release)} skipped the strategy, although ${describeProcess(present)} is present`;
  throw new Violation('RequiredStrategy', what);
}

/** Whether the release restores the one that was in force before the present one, leaving out those that were withdrawn. */
function goesBack(truth: Truth, { number, rollbackOf, scope }: Release): boolean {
  const standing = truth.releases.filter(
    (each) => each.scope === scope && each.number < number && each.withdrawnAtMs === Infinity,
  );
  return rollbackOf !== undefined && rollbackOf === standing.at(-2)?.number;
}

/** Counts the replicas that each content has harmed. A staged release may harm its first canaries, and none after its rollout. */
export class VictimJudge {
  readonly #victims = new Map<Content, Set<Process>>();

  constructor(private readonly truth: Truth) {}

  check(process: Process, content: Content, nowMs: number): void {
    const { truth } = this;
    const victims = this.#victims.get(content) ?? new Set();
    this.#victims.set(content, victims.add(process));
    const [release, repeat] = truth.releases.filter((each) => each.content === content);
    if (release?.isStaged !== true || repeat !== undefined) return;
    const rollout = { fromMs: release.createdAtMs, toMs: Math.min(nowMs, release.stages.at(-1)!.toMs) };
    if (release.outcome?.kind === 'completed') return this.#checkCompleted(release, process, rollout);

    const fleet = truth.subscribersOf(process.application).filter(({ life }) => overlaps(life, rollout));
    const exposed = fleet.filter((each) => isHarmedBy(release, each) && mustBePresentThroughout(truth, each, rollout));
    const first = truth.stages.findIndex((stage) => canSelectAmong(stage, exposed));
    // A flaw of one profile, or one that needs calls, may show only in a later stage. Only completing such a release is wrong.
    const isPlain = content.isForProfile !== true && content.flaw!.needsCalls !== true;
    const own = [...victims].filter(({ application }) => application === process.application);
    const size =
      sizeOf(truth, first >= 0 && isPlain ? first : truth.stages.length - 1, fleet) +
      standInsAmong(truth, release, own, nowMs);
    const countOf = (some: readonly Process[]): number => new Set(some.map(({ replica }) => replica)).size;
    if (countOf(own) <= size) return;
    throw new Violation(
      'Victims',
      `${describeRelease(release)} has harmed ${countOf(own)} replicas of ${process.application}, and its first stage allows ${size}`,
    );
  }

  /** Corral can find a flaw only in a process that it knew during the rollout. */
  #checkCompleted(release: Release, process: Process, rollout: { fromMs: number; toMs: number }): void {
    const { truth } = this;
    if (!mustBePresentThroughout(truth, process, rollout)) return;
    throw new Violation(
      'Victims',
      `${describeRelease(release)} has completed its rollout, and now harms ${describeProcess(process)}`,
    );
  }
}

const isHarmedBy = ({ content }: Release, process: Process): boolean =>
  flawFor(content, process) !== undefined && (content.isForProfile !== true || process.hasProfile);
