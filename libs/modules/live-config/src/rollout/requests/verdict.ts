/**
 * How the gates `requests` and `auto` judge a group. It has *failed* if the rule of `../routes/route-rule.ts` proves its canaries worse, or
 * if a caller keeps setting one aside. While there is a doubt, or the canaries have yet to get what their peers do, the gate waits for more
 * requests, up to its last look. It never passes a canary that is silent or set aside.
 */
import type { RequestComparison } from '../../records/counts.js';
import type { JudgingOptions } from '../../records/release-watch.js';
import { AUTO, GATE_TIMEOUT_MS_DEFAULT } from '../../records/rollout-spec.js';
import { type RolloutState, stageOf } from '../../records/rollout-state.js';
import { shareOf } from '../routes/chance.js';
import {
  ALL_REQUESTS,
  countOf,
  isSummed,
  JOB_PREFIX,
  OTHER_REQUESTS,
  type RouteHistograms,
  type Window,
} from '../routes/histogram.js';
import { MARGIN, type Symptom } from '../routes/lines.js';
import { compareRoutes } from '../routes/route-comparison.js';
import type { RouteHistory } from '../routes/route-history.js';
import { findWorseRoutes } from '../routes/route-rule.js';

/** A gate passes a group with few requests only after this time, in which some more may come. */
const OBSERVED_MS_MIN = 30_000;
/** Together with the warm-up and the last answers, these times make one minute and three. */
export const [FAILURE_MS, SLOW_MS] = [40_000, 165_000];
/** The last look is taken this long after the soak time. */
const DOUBT_MS_MAX = 240_000;
/** Peers that fail a twentieth of so many requests have an outage, which hides the failures of a release. */
const OUTAGE_REQUESTS_MIN = 50;
/** The counts show that the canaries do no worse only if they have served this many requests. */
const REQUESTS_MIN = 200;
/** The gate waits for a route of which the canaries should have had this many requests. */
const AWAITED_REQUESTS = 3;
const UNSEEN_MAX = 5;

export interface Witnesses {
  readonly history: RouteHistory;
  /** Says that a caller has set a canary aside, and no peer. */
  readonly objection: string | undefined;
  readonly isSilent: boolean;
  /** Whether this controller has taken over from one that waited while the canaries lacked a job or a route. */
  readonly inheritsUnseen: boolean;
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
  const { canaries, observedMs = 0, others } = counted;
  const { history, inheritsUnseen, isSilent, lookedAtMs, objection: caller } = witnesses;
  const { gate, gateTimeoutMs = GATE_TIMEOUT_MS_DEFAULT, soakMs } = stageOf(state);
  const lastMs = soakMs + Math.min(DOUBT_MS_MAX, gateTimeoutMs / 2);
  const isOver = observedMs >= lastMs;
  const [windows, past] = [history.windows([FAILURE_MS, SLOW_MS]), history.past()];
  const symptoms = symptomsOf({ ...state, allowSlower: state.allowSlower === true || gate !== AUTO }).concat('silent');
  const failureMs = Math.min(FAILURE_MS, lastMs / 2);
  const rule = { symptoms, failureMs, slowMs: SLOW_MS, isLast: isOver && lookedAtMs < lastMs };
  const found = findWorseRoutes(windows, past, rule);
  // Without peers, a slow dependency looks like the release, and waiting would not tell them apart. The watch can.
  const [first] = found.filter(({ hasPeers, symptom }) => symptom !== 'slow' || hasPeers);
  const slowAlone = found.find(({ level, symptom }) => symptom === 'slow' && level !== 'suspected');
  const [unseen, isAwaiting] = findUnseen(windows[0]!, past.own);
  const routes = compareRoutes(windows[0]!, past.own, found);
  const judged = { ...counted, routes, unseen: unseen.length > 0 ? unseen : undefined, isWaiting: false };
  if (first?.level === 'proven') return { ...judged, result: 'fail', objection: first.text, symptom: first.symptom };
  if (rule.isLast && caller !== undefined) return { ...judged, result: 'fail', objection: caller };

  // A controller that has taken over must first see for itself what its predecessor has doubted or missed.
  const isEarly = windows[0]!.ms < failureMs;
  const inherited = isEarly && counted.isWaiting === true ? counted.objection : undefined;
  const doubt = first?.text ?? caller ?? inherited;
  // The gate `requests` rolls back a release that does not pass, which a doubt does not justify.
  const objection = gate !== AUTO && isOver ? undefined : (doubt ?? slowAlone?.text);
  const isComplete = !isSilent && (isOver || !(isAwaiting || (isEarly && inheritsUnseen)));
  const hasOutage = others.total >= OUTAGE_REQUESTS_MIN && others.failed >= MARGIN * others.total;
  const isClear = objection === undefined && isComplete && (!hasOutage || isOver);
  if (isClear && losesFew(counted)) return { ...judged, result: 'pass', objection };
  const servesNone = canaries.failed > 0 && canaries.failed + (canaries.refused ?? 0) === canaries.total;
  const hasDoubt = doubt !== undefined || servesNone || hasOutage;
  const isWaiting = !isComplete || (hasDoubt ? !isOver : observedMs < OBSERVED_MS_MIN);
  return { ...judged, result: canaries.total + others.total === 0 ? 'idle' : 'unknown', objection, isWaiting };
}

/** Whether the canaries lose less than a twentieth of the requests that their peers serve, with a margin of three standard errors. */
function losesFew({ canaries, others }: RequestComparison): boolean {
  const sides = [canaries, others].map(({ failed, total }) => ({ bad: failed, all: total }));
  const [own, usual] = sides.map(shareOf) as [number, number];
  const variance = sides.reduce((sum, side) => sum + (shareOf(side) * (1 - shareOf(side))) / (side.all || 1), 0);
  return (
    canaries.total - canaries.failed >= REQUESTS_MIN && own - usual + 3 * Math.sqrt(variance) < MARGIN * (1 - usual)
  );
}

/** Names the jobs and routes that the group runs, but the canaries have not, and says whether one is awaited. A job is awaited also if it ran repeatedly before the release. */
function findUnseen({ canaries, others, replicaRatio }: Window, past: RouteHistograms): [string[], boolean] {
  const isJob = (name: string): boolean => name.startsWith(JOB_PREFIX);
  const isAwaited = (name: string): boolean =>
    isJob(name)
      ? others.has(name) || countOf(past, name) > 1
      : countOf(others, name) * replicaRatio >= AWAITED_REQUESTS;
  const names = [...new Set([...others.keys(), ...past.keys()])]
    .filter((name) => !canaries.has(name) && name !== OTHER_REQUESTS && (isJob(name) || isSummed(name)))
    .sort((a, b) => Number(isAwaited(b)) - Number(isAwaited(a)));
  const named = names.filter((name) => name !== ALL_REQUESTS);
  const unseen = named
    .slice(0, UNSEEN_MAX)
    .map((name) => (isJob(name) ? `the ${name} did not run` : `${name} got no request`));
  if (named.length > UNSEEN_MAX) unseen.push(`and ${named.length - UNSEEN_MAX} more were not seen`);
  return [unseen, names.some(isAwaited)];
}
