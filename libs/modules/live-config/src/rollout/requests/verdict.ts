/**
 * How the gates `requests` and `auto` judge a group. It has *failed* if the rule of `../routes/route-rule.ts` proves its canaries worse, or
 * if a caller keeps setting one aside. While there is a doubt, or the canaries have yet to get what their peers do, the gate waits for more
 * requests, up to its last look. It never passes a canary that is silent or set aside.
 */
import type { RequestComparison } from '../../records/counts.js';
import type { JudgingOptions } from '../../records/release-watch.js';
import { AUTO, GATE_TIMEOUT_MS_DEFAULT } from '../../records/rollout-spec.js';
import { type RolloutState, stageOf } from '../../records/rollout-state.js';
import { type Sample, shareOf } from '../routes/chance.js';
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
import { type Finding, findWorseRoutes } from '../routes/route-rule.js';

/** A gate passes a group with few requests only after this time, in which some more may come. */
const OBSERVED_MS_MIN = 30_000;
/** Together with the warm-up and the last answers, these times make one minute and three. */
export const FAILURE_MS = 40_000;
export const SLOW_MS = 165_000;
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

/** What is known about a group at one look. */
interface Evidence {
  readonly counted: RequestComparison;
  /** The row that speaks most against the canaries. */
  readonly worst: Finding | undefined;
  /** Says that a caller has set a canary aside, and no peer. */
  readonly ejection: string | undefined;
  /** What may speak against the canaries, and is worth waiting for. */
  readonly doubt: string | undefined;
  /** What is reported as speaking against the canaries. It keeps the group from passing. */
  readonly objection: string | undefined;
  readonly isSilent: boolean;
  /** Whether the canaries have yet to run a job or a route that their peers do. */
  readonly lacksRow: boolean;
  /** Whether the time for doubts is over, and whether this is the first look since. */
  readonly isOver: boolean;
  readonly isLastLook: boolean;
}

/** `open` means neither failed nor passed. The gate `auto` passes such a group, and `requests` leaves it undecided. */
type Verdict = 'wait' | 'pass' | 'open' | { readonly objection: string; readonly symptom?: Symptom };

/** A row that is proven worse fails the release at once. */
function failProvenHarm({ worst }: Evidence): Verdict | undefined {
  return worst?.level === 'proven' ? { objection: worst.text, symptom: worst.symptom } : undefined;
}

/** A canary that its callers avoid gets too few requests to prove anything, so their word counts at the last look. */
function failEjectedCanary({ ejection, isLastLook }: Evidence): Verdict | undefined {
  return isLastLook && ejection !== undefined ? { objection: ejection } : undefined;
}

/** A silent canary may be frozen, so it never passes. */
function waitForSilentCanary({ isSilent }: Evidence): Verdict | undefined {
  return isSilent ? 'wait' : undefined;
}

/** More requests will prove a doubt or end it. */
function waitForDoubt({ doubt, isOver }: Evidence): Verdict | undefined {
  return doubt !== undefined && !isOver ? 'wait' : undefined;
}

/** Peers that fail too would hide the failures of the release. */
function waitForOutageOfPeers({ counted: { others }, isOver }: Evidence): Verdict | undefined {
  const hasOutage = others.total >= OUTAGE_REQUESTS_MIN && others.failed >= MARGIN * others.total;
  return hasOutage && !isOver ? 'wait' : undefined;
}

/** The release may break just the job or the route that the canaries have not run. */
function waitForUnseenRows({ isOver, lacksRow }: Evidence): Verdict | undefined {
  return lacksRow && !isOver ? 'wait' : undefined;
}

/** Only many served requests show that the canaries do no worse. */
function passWithoutObjection({ counted, objection }: Evidence): Verdict | undefined {
  return objection === undefined && losesFew(counted) ? 'pass' : undefined;
}

/** A few requests prove nothing, but if one has failed and none was served, the next ones may. */
function waitForFirstServedRequest({ counted: { canaries }, isOver }: Evidence): Verdict | undefined {
  const servesNone = canaries.failed > 0 && canaries.failed + (canaries.refused ?? 0) === canaries.total;
  return servesNone && !isOver ? 'wait' : undefined;
}

/** A quiet group gets some time for more requests. */
function waitForQuietGroup({ counted: { observedMs = 0 }, isOver }: Evidence): Verdict | undefined {
  return observedMs < OBSERVED_MS_MIN && !isOver ? 'wait' : undefined;
}

/** The first rule that applies decides. If none does, the verdict is `open`. */
const RULES = [
  failProvenHarm,
  failEjectedCanary,
  waitForSilentCanary,
  waitForDoubt,
  waitForOutageOfPeers,
  waitForUnseenRows,
  passWithoutObjection,
  waitForFirstServedRequest,
  waitForQuietGroup,
];

/** Judges a group whose sums include the last period. */
export function judgeGroup(counted: RequestComparison, witnesses: Witnesses, state: RolloutState): RequestComparison {
  const { evidence, ...shown } = gatherEvidence(counted, witnesses, state);
  const verdict = RULES.map((rule) => rule(evidence)).find((each) => each !== undefined) ?? 'open';
  const judged = { ...counted, ...shown, isWaiting: verdict === 'wait' };
  if (typeof verdict === 'object') return { ...judged, result: 'fail', ...verdict };
  const isIdle = counted.canaries.total + counted.others.total === 0;
  const undecided = isIdle ? 'idle' : 'unknown';
  return { ...judged, result: verdict === 'pass' ? 'pass' : undecided, objection: evidence.objection };
}

/** Returns the evidence for the rules, and the figures for people. */
function gatherEvidence(
  counted: RequestComparison,
  { history, inheritsUnseen, isSilent, lookedAtMs, objection: ejection }: Witnesses,
  state: RolloutState,
): Pick<RequestComparison, 'routes' | 'unseen'> & { readonly evidence: Evidence } {
  const { gate, gateTimeoutMs = GATE_TIMEOUT_MS_DEFAULT, soakMs } = stageOf(state);
  const lastLookMs = soakMs + Math.min(DOUBT_MS_MAX, gateTimeoutMs / 2);
  const isOver = (counted.observedMs ?? 0) >= lastLookMs;
  const isLastLook = isOver && lookedAtMs < lastLookMs;

  const windows = history.windows([FAILURE_MS, SLOW_MS]);
  const whole = windows[0]!;
  const past = history.past();
  // Only the gate `auto` compares durations.
  const allowSlower = state.allowSlower === true || gate !== AUTO;
  const symptoms = symptomsOf({ ...state, allowSlower }).concat('silent');
  const failureMs = Math.min(FAILURE_MS, lastLookMs / 2);
  const findings = findWorseRoutes(windows, past, { symptoms, failureMs, slowMs: SLOW_MS, isLast: isLastLook });
  // Without peers, a slow dependency looks like the release, and waiting would not tell them apart. The watch can.
  const worst = findings.find(({ hasPeers, symptom }) => symptom !== 'slow' || hasPeers);
  const slowness = findings.find(({ level, symptom }) => symptom === 'slow' && level !== 'suspected');

  // A controller that has taken over must first see for itself what its predecessor has doubted or missed.
  const isEarly = whole.ms < failureMs;
  const inheritedDoubt = isEarly && counted.isWaiting === true ? counted.objection : undefined;
  const doubt = worst?.text ?? ejection ?? inheritedDoubt;
  // The gate `requests` rolls back a release that does not pass, which a doubt does not justify.
  const dropsDoubts = gate !== AUTO && isOver;
  const objection = dropsDoubts ? undefined : (doubt ?? slowness?.text);
  const { isAwaiting, unseen } = findUnseen(whole, past.own);
  const lacksRow = isAwaiting || (isEarly && inheritsUnseen);
  return {
    evidence: { counted, worst, ejection, doubt, objection, isSilent, lacksRow, isOver, isLastLook },
    routes: compareRoutes(whole, past.own, findings),
    unseen: unseen.length > 0 ? unseen : undefined,
  };
}

/** Whether the canaries lose less than a twentieth of the requests that their peers serve, with a margin of three standard errors. */
function losesFew({ canaries, others }: RequestComparison): boolean {
  const own = { bad: canaries.failed, all: canaries.total };
  const usual = { bad: others.failed, all: others.total };
  const varianceOf = (side: Sample): number => (shareOf(side) * (1 - shareOf(side))) / (side.all || 1);
  const standardError = Math.sqrt(varianceOf(own) + varianceOf(usual));
  const hasServedEnough = canaries.total - canaries.failed >= REQUESTS_MIN;
  return hasServedEnough && shareOf(own) - shareOf(usual) + 3 * standardError < MARGIN * (1 - shareOf(usual));
}

/** Names the jobs and routes that the group runs, but the canaries have not, and says whether one is awaited. A job is awaited also if it ran repeatedly before the release. */
function findUnseen(
  { canaries, others, replicaRatio }: Window,
  past: RouteHistograms,
): { readonly unseen: string[]; readonly isAwaiting: boolean } {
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
  return { unseen, isAwaiting: names.some(isAwaited) };
}
