/**
 * The rule of the gates `requests` and `auto`. A group has *failed* if one of three witnesses shows that its canaries do worse: a route
 * (`../routes/route-rule.ts`), the sums of all requests, which find a few failures or refusals everywhere (`comparison.ts`,
 * `../routes/summed-refusals.ts`), or a caller that keeps setting a canary aside.
 * It has *passed* if enough requests show that the canaries do no worse, and no witness objects. Otherwise it is
 * *unproven*, because silence is no evidence. While a witness has a doubt, the gate waits for more requests, up to its last look.
 */
import { ALL_REQUESTS, countFrom, FAILED, type RouteHistograms } from '../routes/histogram.js';
import type { Past, RouteHistory, Span } from '../routes/route-history.js';
import { compareRoutes } from '../routes/route-comparison.js';
import { byWeight, findWorseRoutes, type Symptom } from '../routes/route-rule.js';
import { findMoreRefusals } from '../routes/summed-refusals.js';
import { AUTO, GATE_TIMEOUT_MS_DEFAULT } from '../spec.js';
import { type RolloutState, stageOf } from '../state.js';
import type { JudgingOptions } from '../watch/release-watch.js';
import {
  NO_EVIDENCE,
  RATIO_MIN,
  ratioOf,
  type RequestCounts,
  REQUESTS_MIN,
  resultOf,
  servesFewer,
  suspicionOf,
  withPeriod,
} from './comparison.js';
import type { CallerObjection, RequestComparison } from './records.js';

/** A gate passes an unproven group only after this time, in which a few requests may come. */
export const OBSERVED_MS_MIN = 30_000;
/** The last look is taken only once, so a smaller likelihood ratio is enough for it. */
export const LAST_RATIO_MIN = 50;
/** With nothing to compare, it takes far more failures than any working service has. */
export const ASSUMED: RequestCounts = { total: 100, failed: 20 };
/** Together with the warm-up and the last answers, these times make one minute and three. */
export const [FAILURE_MS, SLOW_MS] = [40_000, 165_000];
/** The last look is taken this long after the soak time. */
const DOUBT_MS_MAX = 240_000;
/** Peers that fail this share of so many requests have an outage, which hides the failures of a release. */
const OUTAGE_SHARE = 0.05;
const OUTAGE_REQUESTS_MIN = 50;
const BURST_PERIODS_MAX = 5;
/** At the last look, the periods without the worst burst need only this likelihood ratio. */
const LAST_REST_RATIO_MIN = 5;

export interface Witnesses {
  readonly history: RouteHistory;
  readonly objection: CallerObjection | undefined;
  /** The value of `observedMs` at the look before this one. */
  readonly lookedAtMs: number;
}

/** Returns the symptoms that count against a release. */
export function symptomsOf({ allowRefusals, allowSlower }: JudgingOptions): Symptom[] {
  const symptoms = ['failed', 'hung', allowRefusals !== true && 'refused', allowSlower !== true && 'slow'] as const;
  return symptoms.filter((symptom) => symptom !== false);
}

/** Judges a group whose sums include the last period. */
export function judgeGroup(counted: RequestComparison, witnesses: Witnesses, state: RolloutState): RequestComparison {
  const { canaries, evidence, observedMs = 0, others } = counted;
  const { history, lookedAtMs, objection: caller } = witnesses;
  const { gate, gateTimeoutMs = GATE_TIMEOUT_MS_DEFAULT, soakMs } = stageOf(state);
  const lastMs = soakMs + Math.min(DOUBT_MS_MAX, gateTimeoutMs / 2);
  const [isOver, failureMs] = [observedMs >= lastMs, Math.min(FAILURE_MS, soakMs)];
  const isLast = isOver && lookedAtMs < lastMs;
  const [windows, past] = [history.windows([FAILURE_MS, SLOW_MS]), history.past()];
  const symptoms = symptomsOf({ ...state, allowSlower: state.allowSlower === true || gate !== AUTO });
  const rule = { symptoms, failureMs: FAILURE_MS, slowMs: SLOW_MS, isLast };
  const found = [...findWorseRoutes(windows, past.own, rule), ...findMoreRefusals(windows, past, rule)].sort(byWeight);
  // Without peers, a slow dependency looks like the release, and waiting would not tell them apart.
  const findings = found.filter(({ hasPeers, symptom }) => symptom !== 'slow' || hasPeers);
  const slowAlone = found.find((each) => !findings.includes(each) && each.level !== 'suspected');
  const judged = { ...counted, routes: compareRoutes(windows[0]!, past.own, found), isWaiting: false };

  const [first] = findings;
  // Canaries that have not served a single request on the release are in no burst, so they need half the time.
  const isDue = history.ms >= (counted.failedInRow === undefined ? failureMs : failureMs / 2);
  const isLosing = isDue && failsSums(counted, history.periods, past, isLast);
  const isShunned = isLast && caller?.isAboutRelease === true;
  if (isLosing || first?.level === 'proven') {
    // Every outcome names the sums anyway.
    const isNews =
      first !== undefined &&
      first.level !== 'suspected' &&
      (first.route !== ALL_REQUESTS || first.symptom !== 'failed');
    const symptom = isLosing ? undefined : first?.symptom;
    return { ...judged, result: 'fail', objection: isNews ? first.text : undefined, symptom };
  }
  if (isShunned) return { ...judged, result: 'fail', objection: caller.text };

  // A controller that has taken over must first see for itself what its predecessor has doubted.
  const inherited = history.ms < failureMs && counted.isWaiting === true ? counted.objection : undefined;
  const doubt = first?.text ?? (caller?.isAboutRelease === true ? caller.text : inherited);
  // The gate `requests` rolls an unproven release back, which a doubt does not justify.
  const objection =
    gate !== AUTO && isOver ? undefined : (doubt ?? slowAlone?.text ?? (gate === AUTO ? caller?.text : undefined));
  if (objection === undefined && resultOf(evidence) === 'pass') return { ...judged, result: 'pass', objection };
  const hasDoubt = doubt !== undefined || (resultOf(evidence) !== 'pass' && hasDoubtfulSums(counted));
  const isWaiting = hasDoubt ? !isOver : observedMs < OBSERVED_MS_MIN;
  return { ...judged, result: canaries.total + others.total === 0 ? 'idle' : 'unknown', objection, isWaiting };
}

/** Whether the canaries fail more of all requests than their peers, not only in one burst, and did not do so before the release. */
function failsSums(counted: RequestComparison, periods: readonly Span[], past: Past, isLast: boolean): boolean {
  const { canaries, evidence, others } = counted;
  // An outage dominates the failures, but the canaries of a bad release still serve fewer of the remaining requests.
  const losesInOutage = isLast && hasOutage(others) && servesFewer(evidence);
  const ratioMin = isLast ? LAST_RATIO_MIN : others.total === 0 ? RATIO_MIN : Infinity;
  if (resultOf(evidence) !== 'fail' && suspicionOfSums(counted) < ratioMin && !losesInOutage) return false;
  // A past with an outage would excuse any release, and one without a failure shows no fault of the host, however short it is.
  const before = sumsOf(past.own);
  const hasPast = before.total >= REQUESTS_MIN && before.failed > 0 && !hasOutage(sumsOf(past.others));
  if (hasPast && suspicionOf(withWarmUp(counted), before) < LAST_RATIO_MIN) return false;
  if (servesNone(canaries)) return true;
  const alone = before.total > 0 ? before : ASSUMED;
  const rest = withoutWorstBurst(periods).reduce(
    (sum, period) => withPeriod(sum, sumsOf(period.canaries), others.total > 0 ? sumsOf(period.others) : alone),
    NO_EVIDENCE,
  );
  if (losesInOutage && rest.expected - rest.succeeded > (evidence.expected - evidence.succeeded) / 2) return true;
  return ratioOf(rest.logRatios) >= (isLast ? LAST_REST_RATIO_MIN : LAST_RATIO_MIN);
}

/** Leaves out the consecutive periods in which the canaries have lost most requests. They are a third of all, or `BURST_PERIODS_MAX`. */
function withoutWorstBurst(periods: readonly Span[]): Span[] {
  const length = Math.min(BURST_PERIODS_MAX, Math.round(periods.length / 3));
  const losses = periods.map(
    ({ canaries, others }) => sumsOf(canaries).failed - sumsOf(canaries).total * shareOf(sumsOf(others)),
  );
  const bursts = losses.map((_, start) => losses.slice(start, start + length).reduce((sum, each) => sum + each, 0));
  return periods.toSpliced(bursts.indexOf(Math.max(...bursts)), length);
}

function sumsOf(routes: RouteHistograms): RequestCounts {
  const all = routes.get(ALL_REQUESTS);
  return { total: countFrom(all), failed: all?.[FAILED] ?? 0 };
}

const shareOf = ({ failed, total }: RequestCounts): number => failed / (total || 1);

function suspicionOfSums(counted: RequestComparison): number {
  const [own, baseline] = [withWarmUp(counted), counted.before ?? counted.others];
  // One or two requests of the others prove nothing, but speak for the assumption if they were served.
  return Math.max(suspicionOf(own, baseline), baseline.failed === 0 ? suspicionOf(own, ASSUMED) : 0);
}

function hasDoubtfulSums(counted: RequestComparison): boolean {
  const own = withWarmUp(counted);
  return hasOutage(counted.others) || (own.failed > 0 && servesNone(own)) || suspicionOfSums(counted) > 1;
}

/** Failures during the warm-up are forgiven by the first success. Without one they count, because callers avoid a canary that fails. */
export function withWarmUp({
  canaries,
  failedInRow = 0,
}: Pick<RequestComparison, 'canaries' | 'failedInRow'>): RequestCounts {
  const early = servesNone(canaries) ? Math.max(0, failedInRow - canaries.failed) : 0;
  return { ...canaries, total: canaries.total + early, failed: canaries.failed + early };
}

export const servesNone = ({ failed, refused = 0, total }: RequestCounts): boolean => failed + refused === total;

export const hasOutage = ({ failed, total }: RequestCounts): boolean =>
  total >= OUTAGE_REQUESTS_MIN && failed >= OUTAGE_SHARE * total;
