/** The exit code of `--wait` is true: with 0, 95 % of the subscribers run the release, and a good release gets 0. */
import type { Interval } from '../../world/interval.js';
import { describeProcess, type Process } from '../../world/process.js';
import { type Content, describeRelease, holds } from '../../world/release.js';
import type { Truth } from '../../world/truth.js';
import { Violation } from '../../world/violation.js';
import { isCalm, LATENCY_MS } from './presence.js';

const SHARE = 0.95;
/** `corral run` has reported the crash of its program within this time. */
const REPORT_MS = 1000;

/** One `corral config set --wait`, from its start to its exit. */
export interface Wait extends Interval {
  readonly scope: string;
  readonly content: Content;
  readonly exitCode: number;
}

export function checkWait(truth: Truth, wait: Wait): void {
  const { content, exitCode, scope } = wait;
  const release = truth.releases.find((each) => each.content === content);
  const subscribers = truth.subscribersOf(scope).filter(({ life }) => life.toMs >= wait.fromMs);
  // The world knows what Corral should say only of processes that ran before, and that nothing but the release has disturbed.
  const witnesses = subscribers.filter(
    (each) =>
      (each.runs[0]?.fromMs ?? Infinity) < wait.fromMs - LATENCY_MS &&
      each.death === undefined &&
      (each.leavingAtMs === Infinity || each.hasGivenUp === true) &&
      isCalm(truth, exitCode === 0 ? 'stale-report' : 'command-fails', wait, each),
  );
  if (exitCode !== 0) {
    const isPlain = content.flaw === undefined && witnesses.length === subscribers.length;
    if (!isPlain || witnesses.length === 0) return;
    if (release === undefined) throw new Violation('WaitSucceeds', `the good ${content.id} was not published`);
    // `Completion` judges whether a good release may be withdrawn.
    if (release.withdrawnAtMs < Infinity) return;
    if (truth.releases.some((each) => each.scope === scope && each.number > release.number)) return;
    if (witnesses.some(({ illnesses }) => illnesses.some(({ toMs }) => toMs >= wait.fromMs))) return;
    throw new Violation('WaitSucceeds', `the wait for the good ${describeRelease(release)} exited with ${exitCode}`);
  }
  if (release === undefined)
    throw new Violation('WaitIsTrue', `the wait for ${content.id} exited with 0, without a release`);
  if (release.withdrawnAtMs < wait.toMs - LATENCY_MS && isCalm(truth, 'stale-report', wait)) {
    throw new Violation('WaitIsTrue', `the wait exited with 0, although ${describeRelease(release)} was withdrawn`);
  }
  const standIns = truth.releases.filter((each) => each.scope === scope && each.number >= release.number);
  const hasDied = (each: Process): boolean =>
    each.runs.some(({ crashedBy, toMs }) => crashedBy === content && toMs < wait.toMs - REPORT_MS);
  const hasApplied = (each: Process): boolean =>
    each.runs.some(({ config, toMs }) => toMs > wait.fromMs && standIns.some((one) => holds(config, one, each)));
  const failures = witnesses.filter((each) => !hasApplied(each) || (hasDied(each) && standIns.length === 1));
  if (failures.length <= (1 - SHARE) * subscribers.length) return;
  throw new Violation(
    'WaitIsTrue',
    `the wait for ${describeRelease(release)} exited with 0, but ${failures.map(describeProcess).join(', ')} did not run it`,
  );
}
