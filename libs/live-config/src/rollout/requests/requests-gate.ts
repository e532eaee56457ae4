import type { GateAnswer } from '../gate-watch.js';
import type { RolloutState } from '../state.js';
import type { RequestCounts } from './comparison.js';
import type { RequestComparison } from './records.js';
import { surveyOf } from './survey.js';

export const REQUESTS = 'requests';

/** Passes when the canaries of each group with traffic have served enough requests, and fail no more often than their peers. */
export function requestsGate({ state }: { readonly state: RolloutState }): Promise<GateAnswer> {
  const survey = surveyOf(state);
  const groups = survey?.groups ?? [];
  const worse = groups.find(({ result }) => result === 'fail');
  if (worse !== undefined) return Promise.resolve({ failure: `gate ${REQUESTS} failed (${comparisonInWords(worse)})` });
  const open = groups.find(({ result }) => result === 'unknown');
  const isComplete = open === undefined && survey?.namedCount === (state.canaries?.length ?? 0);
  if (isComplete && groups.some(({ result }) => result === 'pass')) return Promise.resolve('pass');
  const named = open ?? groups[0];
  return Promise.resolve({
    result: 'unknown',
    seen: named === undefined ? 'no canary runs the release' : comparisonInWords(named),
  });
}

/** Describes both sides of a comparison, or says why there is none. */
export function comparisonInWords({
  before,
  canaries,
  group,
  others,
  result,
}: Omit<RequestComparison, 'evidence'>): string {
  if (result === 'idle') return `${group} has no traffic`;
  if (canaries.total === 0) return `the canaries of ${group} have reported no requests`;
  const peers =
    before === undefined ? `the others ${shareInWords(others)}` : `before the release ${shareInWords(before)}`;
  const compared = others.total === 0 && before === undefined ? 'with no others to compare' : peers;
  return `the canaries of ${group} failed ${shareInWords(canaries)}, ${compared}`;
}

const shareInWords = ({ failed, total }: RequestCounts): string =>
  `${((100 * failed) / total).toFixed(1)} % of ${total} requests`;
