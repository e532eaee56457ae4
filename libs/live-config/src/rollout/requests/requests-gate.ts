import type { GateAnswer } from '../gate-watch.js';
import type { RolloutState } from '../state.js';
import { AUTO } from '../spec.js';
import { RATIO_MIN, ratioOf, type RequestCounts, suspicionOf } from './comparison.js';
import type { RequestComparison } from './records.js';
import { OBSERVED_MS_MIN, surveyOf } from './survey.js';

/** The gate `auto` watches suspicious canaries for this long. It then decides once, so a smaller likelihood ratio is enough to fail. */
const OBSERVED_MS_MAX = 300_000;
const LAST_RATIO_MIN = 50;
const BUSY_REQUESTS_MIN = 50;
/** Peers that fail this share of their requests have an outage, which hides the failures of a release. */
const OUTAGE_SHARE = 0.05;

/** Both gates fail if canaries answer worse than their peers. `requests` passes only on enough requests, and `auto` on those that there are. */
export function judgeRequests(state: RolloutState, gate: string): GateAnswer {
  const survey = surveyOf(state);
  const groups = survey?.groups ?? [];
  const having = (wanted: string): RequestComparison | undefined =>
    groups.find((each) => (gate === AUTO ? bestGuessOf(each) : each.result) === wanted);
  const [worse, open] = [having('fail'), having('unknown')];
  const remedy = (worse?.refusing ?? 0) > 1 ? '; if the refusals are intended, pass --allow-refusals' : '';
  if (worse !== undefined) return { failure: `gate ${gate} failed (${comparisonInWords(worse)}${remedy})` };
  if (open === undefined && having('pass') && survey?.namedCount === (state.canaries?.length ?? 0)) return 'pass';
  const named = open ?? groups[0];
  return { result: 'unknown', seen: named === undefined ? 'no canary runs the release' : comparisonInWords(named) };
}

function bestGuessOf(comparison: RequestComparison): string {
  const { before, canaries, hadRequests, observedMs = 0, others, refusing = 0, result } = comparison;
  if (result === 'fail' || result === 'pass') return result;
  // With nothing to compare, it takes far more failures than any working service has.
  const assumed = { total: 100, failed: 20 };
  const ratio = Math.max(refusing, suspicionOf(canaries, before ?? (others.total > 0 ? others : assumed)));
  // Metrics do not show requests that hang, and callers avoid a canary that has failed during its warm-up.
  const isSilenced = hadRequests === true && canaries.total === 0 && others.total >= BUSY_REQUESTS_MIN;
  const isHidden = others.total >= BUSY_REQUESTS_MIN && others.failed >= OUTAGE_SHARE * others.total;
  const isOpen = isSilenced || isHidden || (ratio > 1 && (others.total > 0 || ratio < RATIO_MIN));
  if (observedMs < (isOpen ? OBSERVED_MS_MAX : OBSERVED_MS_MIN)) return 'unknown';
  // An outage dominates the sums, but not the periods before and after it.
  const ofPeriods = isHidden ? ratioOf(comparison.evidence.logRatios) : 0;
  return isSilenced || Math.max(ratio, ofPeriods) >= LAST_RATIO_MIN ? 'fail' : 'pass';
}

/** Describes both sides of a comparison, or says why there is none. */
export function comparisonInWords(comparison: Omit<RequestComparison, 'evidence'>): string {
  const { before, canaries, group, isUncounted, others, result } = comparison;
  if (isUncounted === true && canaries.total === 0) return `${group} does not count its requests`;
  if (result === 'idle') return `${group} has no traffic`;
  if (canaries.total === 0) return `the canaries of ${group} have reported no requests, the others ${others.total}`;
  const peers =
    before === undefined ? `the others ${shareInWords(others)}` : `before the release ${shareInWords(before)}`;
  const compared = others.total === 0 && before === undefined ? 'with no others to compare' : peers;
  return `the canaries of ${group} failed ${shareInWords(canaries)}, ${compared}`;
}

function shareInWords({ failed, refused = 0, total }: RequestCounts): string {
  const share = (count: number): string => `${((100 * count) / total).toFixed(1)} %`;
  return `${share(failed)}${refused === 0 ? '' : ` and refused ${share(refused)}`} of ${total} requests`;
}
