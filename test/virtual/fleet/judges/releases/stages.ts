/** What must be true when a stage passes. Every flaw shows within the soak time, so a bad release cannot satisfy these rules. */
import { forgives } from '../../world/excuses.js';
import type { Interval } from '../../world/interval.js';
import { OUTSIDE_GATE } from '../../world/plan.js';
import { describeProcess, isRaw, type Process } from '../../world/process.js';
import { describeRelease, holds, type Release } from '../../world/release.js';
import type { Truth } from '../../world/truth.js';
import { Violation } from '../../world/violation.js';
import { disturbances, mustBePresent, mustBePresentThroughout } from './presence.js';
import { hasReceived, isNewsTo, mustSelect } from './selection.js';

/** A process measures its soak time by its own clock, which may run this much fast. */
const DRIFT_MAX = 0.002;

export function checkPassedStage(truth: Truth, release: Release, index: number): void {
  const stage = release.stages[index]!;
  const { gate, soakMs } = truth.stages[index]!;
  const violation = (invariant: string, what: string): Error =>
    new Violation(invariant, `${describeRelease(release)} passed stage ${index + 1}, although ${what}`);
  const hasSoaked = (process: Process, during: Interval, ms: number): boolean =>
    healthySpans(truth, process, release).some(
      ({ fromMs, toMs }) => Math.min(toMs, during.toMs) - Math.max(fromMs, during.fromMs) >= ms * (1 - DRIFT_MAX),
    );
  const processes = truth.subscribersOf(release.scope);
  if (!processes.some((process) => hasSoaked(process, stage, soakMs))) {
    throw violation('SoakTime', `no incarnation has run it healthily for ${soakMs} ms of the stage`);
  }
  const lastAnswer = truth.gateAnswers.findLast(({ atMs }) => atMs >= stage.fromMs);
  if (gate === OUTSIDE_GATE && lastAnswer?.isOk !== true) throw violation('Gate', 'its gate has not said yes');

  const isCanary = (each: Process): boolean =>
    mustSelect(truth, index, each) || hasReceived(each, release, stage.toMs - soakMs);
  for (const process of processes.filter(isCanary)) {
    // Other gates tolerate a canary that rejects the release, but none tolerates one that the release has crashed.
    const hasCrashed = process.runs.some(
      ({ crashedBy, toMs }) => crashedBy === release.content && toMs >= stage.fromMs && toMs < stage.toMs - soakMs,
    );
    if (
      (gate !== 'applied' && !hasCrashed) ||
      !mustBePresent(truth, process, stage.fromMs) ||
      hasSoaked(process, stage, soakMs)
    )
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

/** A canary need not soak if it leaves, or if it is lost without ever having been given the release. */
function isExcused(truth: Truth, process: Process, release: Release, stage: Interval): boolean {
  if (process.leavingAtMs <= stage.toMs && process.hasGivenUp !== true) return true;
  const mayBeGone = process.life.toMs <= stage.toMs || !mustBePresentThroughout(truth, process, stage);
  const hasRun = process.runs.some((run) => run.toMs > stage.fromMs && holds(run.config, release, process));
  // A release may leave the process with the content that it has, and then running that says nothing.
  const isRepeat = !isNewsTo(truth, process, release);
  return (
    mayBeGone &&
    (!hasRun || isRepeat || (isRaw(process) && process.incarnation === undefined && forgives('anonymous-canary')))
  );
}

/**
 * When one program ran the release and passed its checks. A raw subscriber vouches for itself by keeping its connection open, so its
 * failure counts only from when it can be noticed: a crash when its link is back, and a failed check when it can send a rejection.
 */
function healthySpans(truth: Truth, process: Process, release: Release): Interval[] {
  const noticed = (atMs: number, hiding: readonly Interval[]): number =>
    (isRaw(process) ? hiding.find(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)?.toMs : undefined) ?? atMs;
  const spans: Interval[] = [];
  for (const { config, fromMs, isReload, toMs } of process.runs) {
    if (!holds(config, release, process)) continue;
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
      toMs: noticed(toMs, toMs === process.life.toMs ? process.cutOffs : disturbances(truth, 'stale-report', process)),
    }));
}

function without(span: Interval, gap: Interval): Interval[] {
  // A gap without a length does not split the span, because no monitor need have seen it.
  if (gap.fromMs === gap.toMs) return [span];
  const before = { fromMs: span.fromMs, toMs: Math.min(span.toMs, gap.fromMs) };
  const after = { fromMs: Math.max(span.fromMs, gap.toMs), toMs: span.toMs };
  return [before, after].filter(({ fromMs, toMs }) => fromMs < toMs);
}
