/** No report claims more than is true. During faults it may be out of date; without them it is at most a few seconds old. */
import type { Subscriber, SubscriberList } from '@corral/api';
import type { AcknowledgementReport, ReleaseInfo, ReleaseResult, ScopeStatus } from '@corral/live-config';
import { forgives } from '../../world/excuses.js';
import { type Interval, overlaps } from '../../world/interval.js';
import { describeProcess, isSupervised, type Process, type Run } from '../../world/process.js';
import { DEFAULTS, describeRelease, holds, isBad, type Release } from '../../world/release.js';
import type { Truth } from '../../world/truth.js';
import { Violation } from '../../world/violation.js';
import { isCalm, LATENCY_MS, mayBePresent, mustBePresentThroughout, replacedAtMs } from './presence.js';
import { hasReceived, mustSelect } from './selection.js';

export type Answer =
  | { readonly kind: 'acknowledgement'; readonly report: AcknowledgementReport }
  | { readonly kind: 'history'; readonly releases: readonly ReleaseInfo[] }
  | { readonly kind: 'publication'; readonly result: ReleaseResult }
  | { readonly kind: 'status'; readonly status: ScopeStatus }
  | { readonly kind: 'subscribers'; readonly list: SubscriberList };

/** What Corral answered, between the question and the answer. */
export type Report = Answer & Interval & { readonly scope: string };

/** A program that is healthy for this long after its start, with the time to notice a failure, has passed the trial of `corral run`. */
const TRIAL_MS = 5000;

export function checkReport(truth: Truth, report: Report): void {
  switch (report.kind) {
    case 'acknowledgement':
      return checkAcknowledgement(truth, report, report.report);
    case 'history':
      return checkHistory(truth, report, report.releases);
    case 'publication':
      return checkPublication(truth, report, report.result);
    case 'status':
      return checkStatus(truth, report, report.status);
    case 'subscribers':
      return checkSubscribers(truth, report, report.list);
  }
}

function checkSubscribers(truth: Truth, asked: Report, list: SubscriberList): void {
  const processes = truth.subscribersOf(asked.scope);
  for (const subscriber of list.subscribers) {
    const { defaultsRelease, failed, instanceId, release } = subscriber;
    const present = processes.filter((each) => isMeant(subscriber, each) && mayStandForName(truth, each, asked));
    if (present.length === 0) throw new Violation('Presence', `${instanceId} is listed, but has ended`);
    const { application } = present[0]!;
    const claims = [truth.release(application, release), truth.release(DEFAULTS, defaultsRelease)];
    const claimed = claims.filter((each) => each !== undefined);
    const isTrue = (process: Process): boolean =>
      mayReport(truth, process, claimed, asked) ||
      (failed !== undefined &&
        isRetracting(
          process,
          [truth.release(application, failed.release), truth.release(DEFAULTS, failed.defaultsRelease)],
          claimed,
          asked,
        ));
    if (release + defaultsRelease > 0 && !present.some(isTrue)) {
      const what = `${instanceId} is listed with ${claimed.map(describeRelease).join(' and ')}, which it does not run`;
      throw new Violation('Applied', what);
    }
    if (failed !== undefined) checkRejection(truth, application, failed, instanceId);
  }
  const missing = processes.find(
    (process) =>
      mustBePresentThroughout(truth, process, asked) && !list.subscribers.some((each) => isMeant(each, process)),
  );
  if (missing !== undefined) {
    throw new Violation('Presence', `${describeProcess(missing)} is present, but not listed`);
  }
  for (const ended of list.ended ?? []) {
    if (processes.some((process) => isMeant(ended, process) && isTrueEnding(truth, process, ended.ending, asked)))
      continue;
    throw new Violation('Ending', `${ended.instanceId} is listed as ${ended.ending}, which is not true`);
  }
}

function isTrueEnding(truth: Truth, process: Process, ending: string, asked: Interval): boolean {
  const hasLeft = process.leavingAtMs < Infinity;
  const lastRun = process.runs.at(-1);
  if (ending === 'left') return hasLeft && !(process.hasGivenUp === true && lastRun?.crashedBy !== undefined);
  // `corral run` reports itself as lost if its program is at fault when it ends.
  const isAtFault =
    process.hasGivenUp === true ||
    lastRun?.crashedBy !== undefined ||
    // It reports a crash as a rejection only when the restored program has passed its trial.
    process.runs.some(({ crashedBy, toMs }) => crashedBy !== undefined && toMs + TRIAL_MS >= process.leavingAtMs) ||
    process.rejections.some(({ atMs }) => atMs + TRIAL_MS >= process.leavingAtMs) ||
    process.illnesses.some(({ toMs }) => toMs >= process.leavingAtMs);
  if (ending === 'lost' && isSupervised(process) && isAtFault && (!hasLeft || forgives('run-ends-as-lost')))
    return true;
  const isUnheard = !isCalm(truth, 'lost-goodbye', { fromMs: process.life.fromMs, toMs: asked.toMs }, process);
  if (ending === 'lost') return isUnheard || (!hasLeft && process.life.toMs < Infinity);
  return (isUnheard || !hasLeft) && replacedAtMs(truth, process) < Infinity;
}

/** Checks that a rejection has a cause. A subscriber may also repeat the objection of another, or that of its predecessor. */
function checkRejection(
  truth: Truth,
  application: string,
  failed: NonNullable<Subscriber['failed']>,
  name: string,
): void {
  const releases = [truth.release(application, failed.release), truth.release(DEFAULTS, failed.defaultsRelease)];
  const sinceMs = Math.max(...releases.map((release) => release?.createdAtMs ?? 0));
  const hasCause =
    releases.some((release) => release !== undefined && isBad(release)) ||
    truth
      .subscribersOf(application)
      .some(
        (process) =>
          process.illnesses.some(({ toMs }) => toMs >= sinceMs) ||
          process.runs.some((run) => run.crashedBy !== undefined) ||
          (process.life.toMs < Infinity && !isCalm(truth, 'lost-goodbye', process.life, process)),
      );
  if (hasCause) return;
  const what = `${name} is said to reject ${failed.release}.${failed.defaultsRelease} without a cause: ${failed.error}`;
  throw new Violation('Rejection', what);
}

function checkAcknowledgement(truth: Truth, asked: Report, report: AcknowledgementReport): void {
  const release = truth.release(asked.scope, report.release)!;
  const violation = (what: string): Error =>
    new Violation('Acknowledgement', `${describeRelease(release)}: ${what}; "${report.summary}"`);
  const processes = truth.subscribersOf(asked.scope);
  const running = processes.filter(
    (process) =>
      mayStandForName(truth, process, asked) &&
      (mayReport(truth, process, [release], asked) || isReturningTo(truth, process, release, asked)),
  );
  const runningCount = new Set(running.map(({ name }) => name)).size;
  if (report.acknowledged > runningCount) throw violation(`${report.acknowledged} are counted, ${runningCount} run it`);
  const hasEndedAbruptly = (process: Process): boolean =>
    isTrueEnding(truth, process, 'lost', asked) || isTrueEnding(truth, process, 'replaced', asked);
  const slandered = report.lost?.find(
    (name) => !processes.some((each) => each.name === name && hasEndedAbruptly(each)),
  );
  if (slandered !== undefined) throw violation(`${slandered} is said to have ended abruptly`);
  if (!report.reached) return;

  const recent = { fromMs: asked.toMs - LATENCY_MS, toMs: asked.toMs };
  if (release.withdrawnAtMs < recent.fromMs && isCalm(truth, 'stale-report', recent))
    throw violation('it was withdrawn');
  const standIns = truth.releases.filter(
    ({ number, scope, withdrawnAtMs }) =>
      scope === release.scope &&
      (number === release.number ||
        (number > release.number && (withdrawnAtMs >= asked.fromMs || !isCalm(truth, 'stale-report', asked)))),
  );
  // During its rollout, a release is meant only for those that the stages select. A member that lags may show an earlier stage.
  const states = truth.statesDuring(
    release.scope,
    isCalm(truth, 'stale-report', asked) ? asked : { fromMs: 0, toMs: asked.toMs },
  );
  const stages = states.filter(({ rollout }) => rollout?.release === release.number);
  const lagging = processes.find(
    (process) =>
      mustBePresentThroughout(truth, process, asked) &&
      stages.every(
        ({ rollout }) =>
          mustSelect(truth, rollout!.stage, process) || hasReceived(process, release, asked.fromMs - LATENCY_MS),
      ) &&
      !standIns.some((each) => mayReport(truth, process, [each], asked) || isReturningTo(truth, process, each, asked)),
  );
  if (lagging !== undefined) throw violation(`it is said to have reached all, but not ${describeProcess(lagging)}`);
}

function checkPublication(truth: Truth, asked: Report, result: ReleaseResult): void {
  const release = truth.release(asked.scope, result.release.release)!;
  // A request that changes nothing makes no release, so it skips no strategy, and names a release that was in force.
  const isNew = result.isUnchanged !== true;
  if (!isNew && truth.statesDuring(asked.scope, asked).every(({ stable }) => stable !== release.number))
    throw new Violation('RequiredStrategy', `${describeRelease(release)} is said to stay, but was not in force`);
  const isSkipped = isNew && truth.stages.length > 0 && !release.isStaged && !release.isEmergency;
  if (!release.isEmergency && isSkipped !== (result.strategySkipped !== undefined)) {
    const what = `${describeRelease(release)} ${isSkipped ? 'skipped' : 'follows'} the strategy, but the answer says otherwise`;
    throw new Violation('RequiredStrategy', what);
  }
  if (result.acknowledgement !== undefined) checkAcknowledgement(truth, asked, result.acknowledgement);
}

function checkStatus(truth: Truth, asked: Report, { lastRollout, release, rollout }: ScopeStatus): void {
  const states = truth.statesDuring(
    asked.scope,
    isCalm(truth, 'stale-report', asked) ? asked : { fromMs: 0, toMs: asked.toMs },
  );
  const isState = states.some(
    (state) =>
      state.stable === release &&
      state.rollout?.release === rollout?.release &&
      state.rollout?.stage === rollout?.stage,
  );
  const isOutcome =
    lastRollout === undefined || truth.release(asked.scope, lastRollout.release)?.outcome?.kind === lastRollout.outcome;
  if (!isState || !isOutcome) throw new Violation('Status', `${asked.scope} was never in this state`);
}

function checkHistory(truth: Truth, asked: Report, releases: readonly ReleaseInfo[]): void {
  for (const { release: number, withdrawn } of releases) {
    const release = truth.release(asked.scope, number)!;
    const mustBeMarked = release.withdrawnAtMs < asked.fromMs && isCalm(truth, 'stale-report', asked);
    if (withdrawn === undefined ? !mustBeMarked : release.withdrawnAtMs <= asked.toMs) continue;
    const what = `the history says of ${describeRelease(release)}: ${withdrawn ?? 'not withdrawn'}`;
    throw new Violation('Withdrawal', what);
  }
}

/** Of a process whose incarnation the simulation does not know, only the name is compared. */
function isMeant(
  { incarnation, instanceId }: Pick<Subscriber, 'incarnation' | 'instanceId'>,
  process: Process,
): boolean {
  return instanceId === process.name && (process.incarnation ?? incarnation) === incarnation;
}

/** Evidence is not inherited: once its successor is known, a process no longer stands for their name. */
function mayStandForName(truth: Truth, process: Process, asked: Interval): boolean {
  const successors = truth.processes.slice(truth.processes.indexOf(process) + 1);
  const isReplaced = successors.some(
    (each) => each.name === process.name && mustBePresentThroughout(truth, each, asked),
  );
  return !isReplaced && mayBePresent(truth, process, asked);
}

/** Whether the last report of the process that Corral can have received may name these releases. */
function mayReport(truth: Truth, process: Process, releases: readonly Release[], asked: Interval): boolean {
  const settledMs = Math.min(asked.fromMs, process.life.toMs) - LATENCY_MS;
  const fromMs = isSupervised(process) && forgives('run-on-trial') ? lastPassedTrialMs(process, settledMs) : settledMs;
  const recent = {
    fromMs: isCalm(truth, 'stale-report', { fromMs, toMs: asked.toMs }, process) ? fromMs : 0,
    toMs: asked.toMs,
  };
  return process.runs.some(
    (run) => overlaps(run, recent) && releases.every((release) => holds(run.config, release, process)),
  );
}

/**
 * While a supervisor stops a program that has failed after its trial, it is listed as rejecting those releases, and with the ones before
 * them. It may have tried a later release in between, and restored the failing program because that release did not start.
 */
function isRetracting(
  process: Process,
  rejected: readonly (Release | undefined)[],
  claimed: readonly Release[],
  asked: Interval,
): boolean {
  const hasAll = ({ config }: Run, releases: readonly (Release | undefined)[]): boolean =>
    releases.every((release) => release === undefined || holds(config, release, process));
  const recent = { fromMs: asked.fromMs - LATENCY_MS, toMs: asked.toMs };
  return (
    isSupervised(process) &&
    process.runs.some((run) => overlaps(run, recent) && hasAll(run, rejected)) &&
    process.runs.some((run, at) => at > 0 && hasAll(run, rejected) && hasAll(process.runs[at - 1]!, claimed)) &&
    forgives('run-retracts')
  );
}

/** A supervisor that is retracting a release is listed with the one before, so it is also counted for that. */
function isReturningTo(truth: Truth, process: Process, release: Release, asked: Interval): boolean {
  const { illnesses, runs } = process;
  const recent = { fromMs: asked.fromMs - LATENCY_MS, toMs: asked.toMs };
  const isCandidate = ({ isStaged, number, outcome, scope, withdrawnAtMs }: Release): boolean =>
    scope === release.scope &&
    number > release.number &&
    isStaged &&
    (outcome === undefined || withdrawnAtMs < Infinity);
  const isFailing = (run: Run): boolean =>
    overlaps(run, recent) &&
    illnesses.some((illness) => overlaps(illness, run) && overlaps(illness, recent)) &&
    truth.releases.some((later) => isCandidate(later) && holds(run.config, later, process));
  return (
    isSupervised(process) &&
    runs.some((run, at) => at > 0 && isFailing(run) && holds(runs[at - 1]!.config, release, process)) &&
    forgives('run-retracts')
  );
}

/** `corral run` reports what it has applied last until a new program has proved healthy, which may take a minute to fail. */
function lastPassedTrialMs({ illnesses, runs }: Process, beforeMs: number): number {
  const passed = runs.findLast(({ fromMs, toMs }) => {
    const trial = { fromMs, toMs: fromMs + TRIAL_MS };
    return trial.toMs <= Math.min(toMs, beforeMs) && !illnesses.some((illness) => overlaps(illness, trial));
  });
  return passed === undefined ? 0 : Math.min(passed.toMs, beforeMs);
}
