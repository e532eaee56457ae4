/** What must hold once the faults have stopped. Each function returns what does not hold yet. */
import { isOpen } from '../../world/interval.js';
import { describeProcess, type Process } from '../../world/process.js';
import { DEFAULTS, describeRelease, holds, type Release } from '../../world/release.js';
import type { Truth } from '../../world/truth.js';
import type { Report } from './reports.js';

/** No rollout runs, and every live process runs the stable releases. */
export function unsettled(truth: Truth): string | undefined {
  const rolling = truth.scopes.find((scope) => truth.stateOf(scope).rollout !== undefined);
  if (rolling !== undefined) return `the rollout in ${rolling} does not end`;
  const behind = live(truth, DEFAULTS).find((process) => {
    const run = process.runs.at(-1);
    const isStable = (scope: string): boolean => holds(run!.config, truth.stableOf(scope), process);
    return !isOpen(run) || ![DEFAULTS, process.application].every(isStable);
  });
  return behind && `${describeProcess(behind)} does not run the stable releases`;
}

export function incomplete(truth: Truth, release: Release): string | undefined {
  const { isStaged, outcome } = release;
  if (isStaged ? outcome?.kind === 'completed' : truth.stages.length === 0) return undefined;
  const end = outcome === undefined ? 'has not completed a rollout' : `was ${outcome.kind}: ${outcome.reason}`;
  return `the good ${describeRelease(release)} ${end}`;
}

/** A report of a settled world equals the truth. */
export function untrue(truth: Truth, report: Report): string | undefined {
  const processes = live(truth, report.scope);
  const compare = (said: string, real: string): string | undefined =>
    said === real ? undefined : `${report.kind} of ${report.scope}: reported ${said}, but true is ${real}`;
  if (report.kind === 'acknowledgement') {
    const { acknowledged, failedCount, laggingCount, lostCount = 0, reached, subscribers } = report.report;
    // `checkReport` judges whether the lost have really ended.
    return compare(
      `${acknowledged} of ${subscribers}, ${failedCount + laggingCount} others, reached ${reached}`,
      `${processes.length} of ${processes.length}, 0 others, reached ${lostCount === 0}`,
    );
  }
  if (report.kind !== 'subscribers') return undefined;
  const said = report.list.subscribers.map(
    ({ defaultsRelease, failed, instanceId, lags, release }) =>
      `${instanceId} on ${release}.${defaultsRelease}${lags ? ' lagging' : ''}${failed ? ` rejecting (${failed.error})` : ''}`,
  );
  const real = processes.map(
    ({ application, name }) => `${name} on ${truth.stateOf(application).stable}.${truth.stateOf(DEFAULTS).stable}`,
  );
  return compare(said.sort().join(', '), real.sort().join(', '));
}

function live(truth: Truth, scope: string): Process[] {
  return truth.subscribersOf(scope).filter(({ life }) => isOpen(life));
}
