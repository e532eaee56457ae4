import type { RequestComparison, RequestCounts } from '../../records/counts.js';
import { AUTO } from '../../records/rollout-spec.js';
import type { RolloutState } from '../../records/rollout-state.js';
import type { GateAnswer } from '../gate-watch.js';
import { UNKNOWN_PATHS } from '../routes/histogram.js';
import { surveyOf } from './survey.js';

const REMEDIES: Partial<Record<string, string>> = {
  slow: '; if the slowdown is intended, pass --allow-slower',
  refused: '; if the refusals are intended, pass --allow-refusals',
};

/** Both gates fail with a group that has failed. A group with few requests passes `auto`, and leaves `requests` undecided. */
export function judgeRequests(state: RolloutState, gate: string): GateAnswer {
  const survey = surveyOf(state);
  const groups = survey?.groups ?? [];
  const having = (wanted: string): RequestComparison | undefined =>
    groups.find((each) => (gate === AUTO ? autoResultOf(each) : each.result) === wanted);
  const [worse, open] = [having('fail'), having('unknown')];
  if (worse !== undefined)
    return { failure: `gate ${gate} failed (${comparisonInWords(worse)}${REMEDIES[worse.symptom ?? ''] ?? ''})` };
  if (open === undefined && having('pass') && survey?.namedCount === (state.canaries?.length ?? 0)) return 'pass';
  const named = open ?? groups[0];
  return { result: 'unknown', seen: named === undefined ? 'no canary runs the release' : comparisonInWords(named) };
}

/** Returns what the gate `auto` makes of one group. */
export const autoResultOf = ({ isWaiting, result }: RequestComparison): 'fail' | 'pass' | 'unknown' =>
  result === 'fail' ? 'fail' : isWaiting === false ? 'pass' : 'unknown';

/** Describes what speaks against the canaries, both sides of a comparison or why there is none, and what the canaries have not shown. */
export function comparisonInWords(comparison: RequestComparison): string {
  const { objection, result, unseen } = comparison;
  const missing = result === 'fail' ? undefined : unseen?.join(', ');
  return [objection, sumsInWords(comparison), missing].filter(Boolean).join('; ');
}

function sumsInWords(comparison: RequestComparison): string {
  const { before, canaries, countProblem, group, isUncounted, others, result } = comparison;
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
