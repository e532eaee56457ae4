/**
 * How the gates `requests` and `auto` judge subscribers that report only the sums of their requests, as those over
 * gRPC do. Such a group has *failed* if its canaries do significantly worse than their peers, or lose most of a few requests that their
 * peers would have served.
 */
import { RATIO_MIN, type RequestCounts, REQUESTS_MIN, resultOf, servesFewer, suspicionOf } from './comparison.js';
import type { RequestComparison } from './records.js';
import { ASSUMED, hasOutage, LAST_RATIO_MIN, OBSERVED_MS_MIN, servesNone, withWarmUp } from './verdict.js';

type Counted = Omit<RequestComparison, 'result'>;

/** The gate `auto` watches doubtful canaries for this long. */
const OBSERVED_MS_MAX = 300_000;
/** Canaries that lose most requests fail at the last verdict with the first of these numbers, and at any time with the second. */
const LAST_LOST_MIN = 3;
const LOST_MIN = 10;
const LOST_SHARE_MARGIN = 0.5;
/** Canaries may refuse this much more of their requests, because one caller with a bad token may keep its connection to one replica. */
const REFUSED_SHARE_MARGIN = 0.05;

/** Judges a group whose sums include the last period. `earlier` are the canaries' requests on their previous release. */
export function judgeSums(sums: RequestComparison, earlier: RequestCounts, allowRefusals = false): RequestComparison {
  // A canary that refused as much before the release has other callers than its peers.
  const baselines = [sums.before ?? sums.others, ...(earlier.total >= REQUESTS_MIN ? [earlier] : [])];
  const refusing = allowRefusals
    ? 0
    : Math.min(RATIO_MIN, ...baselines.map((each) => refusalSuspicionOf(sums.canaries, each)));
  const counted = { ...sums, refusing, isWaiting: undefined, objection: undefined, routes: undefined };
  return { ...counted, result: sums.canaries.total + sums.others.total === 0 ? 'idle' : verdictOf(counted, false) };
}

/** Returns what the gate `auto` makes of one group. */
export function autoResultOfSums(comparison: RequestComparison): 'fail' | 'pass' | 'unknown' {
  const isLast = (comparison.observedMs ?? 0) >= (isDoubtful(comparison) ? OBSERVED_MS_MAX : OBSERVED_MS_MIN);
  const verdict = verdictOf(comparison, isLast);
  return verdict === 'unknown' && isLast ? 'pass' : verdict;
}

/** Compares the refusals of the canaries with those of `baseline`, as `suspicionOf` compares failures. */
function refusalSuspicionOf({ refused = 0, total }: RequestCounts, baseline: RequestCounts): number {
  const tolerated = Math.min(
    baseline.total,
    (baseline.refused ?? 0) + Math.round(REFUSED_SHARE_MARGIN * baseline.total),
  );
  return suspicionOf({ total, failed: refused }, { total: baseline.total, failed: tolerated });
}

/** `isLast` says that the gate will not wait for more requests. */
function verdictOf(counted: Counted, isLast: boolean): 'fail' | 'pass' | 'unknown' {
  const { canaries, evidence, observedMs = 0, others, refusing = 0 } = counted;
  const tested = resultOf(evidence);
  const isClear =
    refusing >= RATIO_MIN ||
    lostCount(counted, canaries) >= LOST_MIN ||
    (others.total === 0 && suspicionOfSums(counted) >= RATIO_MIN);
  if (tested === 'fail' || (isClear && observedMs >= OBSERVED_MS_MIN)) return 'fail';
  if (tested === 'pass' && refusing <= 1) return 'pass';
  if (!isLast) return 'unknown';
  // An outage dominates the failures, but the canaries of a bad release still serve fewer of the remaining requests.
  const isWorse = suspicionOfSums(counted) >= LAST_RATIO_MIN || (hasOutage(others) && servesFewer(evidence));
  return isWorse || lostCount(counted, withWarmUp(counted)) >= LAST_LOST_MIN ? 'fail' : 'unknown';
}

/** Whether the counts so far are a reason to wait for more. */
function isDoubtful(counted: Counted): boolean {
  const own = withWarmUp(counted);
  return hasOutage(counted.others) || (own.failed > 0 && servesNone(own)) || suspicionOfSums(counted) > 1;
}

const suspicionOfSums = ({ before, canaries, others, refusing = 0 }: Counted): number =>
  Math.max(refusing, suspicionOf(canaries, before ?? (others.total > 0 ? others : ASSUMED)));

/**
 * Returns how many requests the canaries have lost if their share of them is far above that of their peers, and otherwise 0. Refusals are
 * ordinary, so they count as lost only for suspicious canaries that serve nothing.
 */
function lostCount({ before, others, refusing = 0 }: Counted, own: RequestCounts): number {
  const countsRefusals = refusing > 1 && servesNone(own);
  const lostOf = ({ failed, refused = 0 }: RequestCounts): number => failed + (countsRefusals ? refused : 0);
  const baseline = others.total > 0 ? others : (before ?? ASSUMED);
  return lostOf(own) / own.total - lostOf(baseline) / baseline.total >= LOST_SHARE_MARGIN ? lostOf(own) : 0;
}
