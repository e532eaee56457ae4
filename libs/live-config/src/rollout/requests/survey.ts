/** Collects the counts of the gate `requests`, round by round, in the state of the rollout. */
import type { Ack } from '../../layout/ack.js';
import { selectedOf } from '../canaries.js';
import type { Group } from '../groups.js';
import { bucketOf } from '../select.js';
import { isRunning } from '../soak-evidence.js';
import { type RolloutState, stageOf } from '../state.js';
import { releaseAt, type Trial, trialKey } from '../trials.js';
import {
  NO_EVIDENCE,
  NO_REQUESTS,
  type RequestCounts,
  REQUESTS_MIN,
  resultOf,
  sumOf,
  withPeriod,
} from './comparison.js';
import type { CountAnswer, RequestComparison, RequestSurvey } from './records.js';

/** This many canaries and this many peers are asked, over all groups. Each answer is a write, so a large fleet is only sampled. */
const ASKED_MAX = 24;
const ASKED_PER_GROUP_MIN = 2;
/** The period grows with the fleet, because each round wakes every subscriber of the scope. */
const PERIOD_MS_PER_SUBSCRIBER = 10;
const PERIOD_MS_MIN = 2000;
const PERIOD_MS_MAX = 15_000;
const PERIODS_PER_SOAK = 12;
/**
 * Larger counts are scaled down to this, because the work of a comparison grows with the failures, and subscribers can report any count.
 */
const PERIOD_REQUESTS_MAX = 100_000;

/**
 * Returns the survey of the current stage. One of an earlier stage is ignored, because it stays in the state until the next one replaces
 * it.
 */
export const surveyOf = ({ requests, stage }: Pick<RolloutState, 'requests' | 'stage'>): RequestSurvey | undefined =>
  requests?.stage === stage ? requests : undefined;

export function periodMsOf(state: RolloutState, groups: readonly Group[]): number {
  const subscriberCount = groups.reduce((sum, { members }) => sum + members.size, 0);
  const bySoakMs = Math.min(PERIOD_MS_MAX, stageOf(state).soakMs / PERIODS_PER_SOAK);
  return Math.max(PERIOD_MS_MIN, bySoakMs, subscriberCount * PERIOD_MS_PER_SUBSCRIBER);
}

/** Adds the answers to the last round, and begins the next. */
export function nextSurvey(trial: Trial, all: readonly Group[]): RequestSurvey {
  const { state } = trial;
  const tried = all.filter((group) => selectedOf(state, group).length > 0);
  const groups = tried.some(({ isAffected }) => isAffected) ? tried.filter(({ isAffected }) => isAffected) : tried;
  const last = surveyOf(state);
  const countMax = Math.max(ASKED_PER_GROUP_MIN, Math.floor(ASKED_MAX / groups.length));
  const asked: string[] = [];
  const comparisons = groups.map((group) => {
    const serving = [...group.members].flatMap(([one, { duty }]) =>
      duty === 'serving' || duty === 'ailing' ? [one] : [],
    );
    const sample = (isWanted: (one: Ack) => boolean): Ack[] =>
      serving
        .filter((one) => one.details !== undefined && isWanted(one))
        .map((one) => ({ one, bucket: bucketOf(state.release, one.instanceId) }))
        .sort((a, b) => a.bucket - b.bucket)
        .slice(0, countMax)
        .map(({ one }) => one);
    const sides = [sample((one) => isRunning(trial, one)), sample((one) => releaseAt(trial.level, one) === state.base)];
    asked.push(...sides.flat().map(({ instanceId }) => instanceId));
    const [canaries, others] = sides.map((side) => side.flatMap((one) => answerOf(trial, one, last?.round)));
    return withAnswers(
      last?.groups.find((each) => each.group === group.key) ?? emptyComparison(group.key),
      canaries!,
      others!,
    );
  });
  // A group without a canary keeps its comparison, because the canary may only be restarting.
  const absent = last?.groups.filter(
    ({ group }) => all.some(({ key }) => key === group) && !groups.some(({ key }) => key === group),
  );
  const round = (state.requests?.round ?? 0) + (last === undefined ? 2 : 1);
  return {
    stage: state.stage,
    groups: [...comparisons, ...(absent ?? [])],
    round,
    asked,
    namedCount: state.canaries?.length ?? 0,
  };
}

const emptyComparison = (group: string): RequestComparison => ({
  group,
  canaries: NO_REQUESTS,
  others: NO_REQUESTS,
  result: 'unknown',
  evidence: NO_EVIDENCE,
});

const isCounts = (counts: RequestCounts | undefined): counts is RequestCounts =>
  Number.isSafeInteger(counts?.total) &&
  Number.isSafeInteger(counts!.failed) &&
  counts!.failed >= 0 &&
  counts!.failed <= counts!.total;

function answerOf(trial: Trial, { details }: Ack, round: number | undefined): CountAnswer[] {
  const answers: readonly CountAnswer[] = Array.isArray(details?.counts) ? details.counts : [];
  return answers.filter((each) => isCounts(each) && each.key === trialKey(trial) && each.round === round).slice(0, 1);
}

/** Scales the counts down to `totalMax`, and keeps the share of failures. */
function scaledTo(totalMax: number, counts: RequestCounts): RequestCounts {
  return counts.total <= totalMax
    ? counts
    : { total: totalMax, failed: Math.round((counts.failed * totalMax) / counts.total) };
}

function withAnswers(
  known: RequestComparison,
  ofCanaries: readonly CountAnswer[],
  ofOthers: readonly CountAnswer[],
): RequestComparison {
  if (ofCanaries.length === 0) return known;
  const [canaries, others] = [sumOf(ofCanaries), sumOf(ofOthers)];
  const sums = { canaries: sumOf([known.canaries, canaries]), others: sumOf([known.others, others]) };
  const earlier = sumOf(ofCanaries.map(({ before }) => before).filter(isCounts));
  const before = sums.others.total === 0 && earlier.total >= REQUESTS_MIN ? earlier : undefined;
  // The first counts of peers replace the weaker comparison that was made without them.
  let evidence = known.others.total === 0 ? NO_EVIDENCE : known.evidence;
  if (others.total > 0)
    evidence = withPeriod(evidence, scaledTo(PERIOD_REQUESTS_MAX, canaries), scaledTo(PERIOD_REQUESTS_MAX, others));
  // Without peers, all requests of the canaries form one period, because their counts from before the release must not be used again in
  // each period.
  else if (sums.others.total === 0)
    evidence = withPeriod(
      evidence,
      scaledTo(PERIOD_REQUESTS_MAX, sums.canaries),
      scaledTo(PERIOD_REQUESTS_MAX, before ?? NO_REQUESTS),
      Infinity,
    );
  const result = sums.canaries.total + sums.others.total === 0 ? 'idle' : resultOf(evidence);
  return { group: known.group, ...sums, ...(before && { before }), result, evidence };
}
