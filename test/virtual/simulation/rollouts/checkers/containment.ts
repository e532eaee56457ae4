/** Who gets a release, and when a release may skip the required strategy. */
import { InvariantViolationError } from '../../checkers/invariant-violation.js';
import {
  contentIn,
  DEFAULTS,
  describeProcess,
  describeRelease,
  type Process,
  type Release,
  type Run,
  type Truth,
} from '../truth/truth.js';
import { isCalm, LATENCY_MS, mustBePresent, mustBePresentThroughout } from './presence.js';

/** A process runs only what was stable, or what a stage has selected it for. Without faults, it does not start on a withdrawn release. */
export function checkRun(truth: Truth, process: Process, run: Run): void {
  for (const scope of [DEFAULTS, process.application]) {
    const content = contentIn(run.config, scope);
    const given = truth.states
      .get(scope)!
      .flatMap((state) => [state.stable, state.releaseFor(process)])
      .map((number) => truth.release(scope, number)!)
      .filter((release) => release.content === content);
    if (given.length === 0) {
      const what = `${describeProcess(process)} runs ${content.id}, but no stage has selected it`;
      throw new InvariantViolationError('Selection', what);
    }
    const start = { fromMs: process.life.fromMs - LATENCY_MS, toMs: run.fromMs };
    if (given.every(({ withdrawnAtMs }) => withdrawnAtMs < start.fromMs) && isCalm(truth, start, process)) {
      const what = `${describeProcess(process)} runs ${describeRelease(given.at(-1)!)}, which was withdrawn before its start`;
      throw new InvariantViolationError('Withdrawal', what);
    }
  }
}

/** Only an emergency rollback, or a scope without a present process, skips the strategy. Neither restores a withdrawn release unasked. */
export function checkRelease(truth: Truth, release: Release): void {
  const { createdAtMs, isEmergency, isStaged, requestedAtMs, rollbackOf, scope } = release;
  if (isEmergency) {
    const restored = truth.release(scope, rollbackOf!)!;
    if (restored.withdrawnAtMs === Infinity) return;
    const what = `an emergency rollback has restored ${describeRelease(restored)}, which was withdrawn`;
    throw new InvariantViolationError('Withdrawal', what);
  }
  const call = { fromMs: requestedAtMs, toMs: createdAtMs };
  const present = truth.processesOf(scope).find((process) => mustBePresentThroughout(truth, process, call));
  if (isStaged || present === undefined) return;
  const what = `${describeRelease(release)} skipped the strategy, although ${describeProcess(present)} is present`;
  throw new InvariantViolationError('RequiredStrategy', what);
}

/** A release that has crashed a known canary gets no further one in that application, unless that canary was restored and then stopped. */
export function checkWidening(truth: Truth, release: Release, process: Process): void {
  const { content, createdAtMs, scope } = release;
  const victim = truth.processesOf(process.application).find((each) =>
    each.runs.some((run) => {
      const hasCrashed =
        run.crashedBy === content && run.fromMs >= createdAtMs && contentIn(run.config, scope) === content;
      const isKnown =
        mustBePresent(truth, each, run.toMs) && isCalm(truth, { ...run, toMs: run.toMs + LATENCY_MS }, each);
      const hasLeft = each.leavingAtMs < Infinity && each.hasGivenUp !== true;
      return hasCrashed && isKnown && !hasLeft && each !== process;
    }),
  );
  if (victim === undefined) return;
  const what = `${describeRelease(release)} has crashed ${describeProcess(victim)}, and is now given to ${describeProcess(process)}`;
  throw new InvariantViolationError('Successor', what);
}
