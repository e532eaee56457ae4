/** What must be true when a stage passes. Every flaw shows within the soak time, so a bad release cannot satisfy these rules. */
import { InvariantViolationError } from '../../checkers/invariant-violation.js';
import {
  contentIn,
  describeProcess,
  describeRelease,
  type Interval,
  isRaw,
  type Process,
  type Release,
  type Truth,
} from '../truth/truth.js';
import { disturbances, mustBePresent, mustBePresentThroughout } from './presence.js';

export function checkPassedStage(truth: Truth, release: Release, index: number): void {
  const stage = release.stages[index]!;
  const { gate, soakMs } = truth.stages[index]!;
  const violation = (invariant: string, what: string): Error =>
    new InvariantViolationError(invariant, `${describeRelease(release)} passed stage ${index + 1}, although ${what}`);
  const hasSoaked = (process: Process, during: Interval, ms: number): boolean =>
    healthySpans(truth, process, release).some(
      ({ fromMs, toMs }) => Math.min(toMs, during.toMs) - Math.max(fromMs, during.fromMs) >= ms,
    );
  const processes = truth.processesOf(release.scope);
  if (!processes.some((process) => hasSoaked(process, stage, soakMs))) {
    throw violation('SoakTime', `no incarnation has run it healthily for ${soakMs} ms of the stage`);
  }

  const first = truth.states
    .get(release.scope)!
    .find(({ rollout }) => rollout?.release === release.number && rollout.stage === index)!;
  for (const process of processes.filter((each) => first.releaseFor(each) === release.number)) {
    if (gate !== 'applied' || !mustBePresent(truth, process, stage.fromMs) || hasSoaked(process, stage, soakMs))
      continue;
    if (!isExcused(truth, process, release, stage))
      throw violation('EveryCanary', `${describeProcess(process)} has not soaked`);
  }

  if (index < truth.stages.length - 1) return;
  const rollout = { fromMs: release.createdAtMs, toMs: stage.toMs };
  for (const application of truth.applications) {
    const own = processes.filter((process) => process.application === application);
    const isTried = own.some((process) =>
      release.stages.some((each, at) => hasSoaked(process, each, truth.stages[at]!.soakMs)),
    );
    if (isTried || !own.some((process) => mustBePresentThroughout(truth, process, rollout))) continue;
    throw violation('EveryApplication', `no process of ${application} has tried it`);
  }
}

/**
 * A canary need not soak if it leaves, or if it is lost without ever having been given the release. One without an incarnation cannot
 * say that it leaves, so any end of it may be graceful.
 */
function isExcused(truth: Truth, process: Process, { content, scope }: Release, stage: Interval): boolean {
  if (process.leavingAtMs <= stage.toMs && process.hasGivenUp !== true) return true;
  const mayBeGone = process.life.toMs <= stage.toMs || !mustBePresentThroughout(truth, process, stage);
  const hasRun = process.runs.some((run) => run.toMs > stage.fromMs && contentIn(run.config, scope) === content);
  // A rollback may repeat the stable content, and then running that says nothing.
  const isRepeat = truth.release(scope, truth.statesDuring(scope, stage)[1]!.stable)!.content === content;
  return mayBeGone && (!hasRun || isRepeat || (isRaw(process) && process.incarnation === undefined));
}

/**
 * When one program ran the release and passed its checks. A raw subscriber vouches for itself by keeping its connection open, so its
 * failure counts only from when it can be noticed: a crash when its link is back, and a failed check when it can send a rejection.
 */
function healthySpans(truth: Truth, process: Process, { content, scope }: Release): Interval[] {
  const noticed = (atMs: number, hiding: readonly Interval[]): number =>
    (isRaw(process) ? hiding.find(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)?.toMs : undefined) ?? atMs;
  const spans: Interval[] = [];
  for (const { config, fromMs, isReload, toMs } of process.runs) {
    if (contentIn(config, scope) !== content) continue;
    const last = spans.at(-1);
    if (isReload && last?.toMs === fromMs) last.toMs = toMs;
    else spans.push({ fromMs, toMs });
  }
  return spans
    .flatMap((span) =>
      process.illnesses.reduce((parts, illness) => parts.flatMap((part) => without(part, illness)), [span]),
    )
    .map(({ fromMs, toMs }) => ({
      fromMs,
      toMs: noticed(toMs, toMs === process.life.toMs ? process.cutOffs : disturbances(truth, process)),
    }));
}

function without(span: Interval, gap: Interval): Interval[] {
  // No monitor need have seen it.
  if (gap.fromMs === gap.toMs) return [span];
  const before = { fromMs: span.fromMs, toMs: Math.min(span.toMs, gap.fromMs) };
  const after = { fromMs: Math.max(span.fromMs, gap.toMs), toMs: span.toMs };
  return [before, after].filter(({ fromMs, toMs }) => fromMs < toMs);
}
