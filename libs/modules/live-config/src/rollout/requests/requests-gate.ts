import { autoResultOfSums } from './summed-verdict.js';
import type { GateAnswer } from '../gate-watch.js';
import { UNKNOWN_PATHS } from '../routes/histogram.js';
import type { RolloutState } from '../state.js';
import { AUTO } from '../spec.js';
import type { RequestCounts } from './comparison.js';
import type { RequestComparison } from './records.js';
import { surveyOf } from './survey.js';
import { withWarmUp } from './verdict.js';

/** Both gates fail with a group that has failed. An unproven group passes `auto`, and leaves `requests` undecided. */
export function judgeRequests(state: RolloutState, gate: string): GateAnswer {
  const survey = surveyOf(state);
  const groups = survey?.groups ?? [];
  const having = (wanted: string): RequestComparison | undefined =>
    groups.find((each) => (gate === AUTO ? autoResultOf(each) : each.result) === wanted);
  const [worse, open] = [having('fail'), having('unknown')];
  if (worse !== undefined) return { failure: `gate ${gate} failed (${comparisonInWords(worse)}${remedyFor(worse)})` };
  if (open === undefined && having('pass') && survey?.namedCount === (state.canaries?.length ?? 0)) return 'pass';
  const named = open ?? groups[0];
  return { result: 'unknown', seen: named === undefined ? 'no canary runs the release' : comparisonInWords(named) };
}

/** Returns what the gate `auto` makes of one group. */
export function autoResultOf(comparison: RequestComparison): 'fail' | 'pass' | 'unknown' {
  if (comparison.isWaiting === undefined) return autoResultOfSums(comparison);
  return comparison.result === 'fail' ? 'fail' : comparison.isWaiting ? 'unknown' : 'pass';
}

function remedyFor({ refusing = 0, symptom }: RequestComparison): string {
  if (symptom === 'slow') return '; if the slowdown is intended, pass --allow-slower';
  return symptom === 'refused' || refusing > 1 ? '; if the refusals are intended, pass --allow-refusals' : '';
}

/** Describes what speaks against the canaries and both sides of a comparison, or says why there is none. */
export const comparisonInWords = (comparison: Omit<RequestComparison, 'evidence'>): string =>
  `${comparison.objection === undefined ? '' : `${comparison.objection}; `}${sumsInWords(comparison)}`;

function sumsInWords(comparison: Omit<RequestComparison, 'evidence'>): string {
  const { before, countProblem, group, isUncounted, others, result } = comparison;
  const canaries = withWarmUp(comparison);
  const why = countProblem === undefined ? '' : `: ${countProblem}`;
  if (isUncounted === true && canaries.total === 0) return `${group} does not count its requests${why}`;
  if (result === 'idle' && canaries.total === 0) return `${group} has no traffic`;
  const which = comparison.routes?.some(({ canaries: own, route }) => route === UNKNOWN_PATHS && own.total > 0)
    ? ' that found a route'
    : '';
  if (canaries.total === 0)
    return `the canaries of ${group} have reported no requests${which}, the others ${others.total}`;
  const peers =
    before === undefined ? `the others ${shareInWords(others)}` : `before the release ${shareInWords(before)}`;
  const compared = others.total === 0 && before === undefined ? 'with no others to compare' : peers;
  return `the canaries of ${group} failed ${shareInWords(canaries)}, ${compared}${why}`;
}

function shareInWords({ failed, refused = 0, total }: RequestCounts): string {
  const share = (count: number): string => `${((100 * count) / total).toFixed(1)} %`;
  return `${share(failed)}${refused === 0 ? '' : ` and refused ${share(refused)}`} of ${total} requests`;
}
