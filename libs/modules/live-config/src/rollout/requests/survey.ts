/** Collects the counts of the gates `requests` and `auto`, round by round, in the state of the rollout. */
import type { Ack } from '../../layout/ack.js';
import { judgeSums } from './summed-verdict.js';
import { type Group, registryIdOf } from '../groups.js';
import type { SetAsideReport } from '../registered-process.js';
import { type NamedAnswer, RouteHistory } from '../routes/route-history.js';
import { selectedOf } from '../seats.js';
import { bucketOf } from '../select.js';
import { isRunning } from '../soak-evidence.js';
import { type RolloutState, stageOf } from '../state.js';
import { releaseAt, type Trial, trialKey } from '../trials.js';
import { NO_EVIDENCE, NO_REQUESTS, type RequestCounts, REQUESTS_MIN, sumOf, withPeriod } from './comparison.js';
import type { CallerObjection, CountAnswer, RequestComparison, RequestSurvey } from './records.js';
import { judgeGroup, type Witnesses } from './verdict.js';

/** This many canaries and this many peers are asked, over all groups. Each answer is a write, so a large fleet is only sampled. */
const ASKED_MAX = 24;
const ASKED_PER_GROUP_MIN = 2;
/** The state shows this many routes, over all groups, because every subscriber reads it in every round. */
const SHOWN_ROUTES_MAX = 20;
/** The period grows with the fleet, because each round wakes every subscriber of the scope. */
const PERIOD_MS_PER_SUBSCRIBER = 10;
const PERIOD_MS_MIN = 2000;
const PERIOD_MS_MAX = 15_000;
const PERIODS_PER_SOAK = 12;
const EARLIER_REQUESTS_MIN = 10;

/**
 * Returns the survey of the current stage. One of an earlier stage is ignored, because it stays in the state until the next one replaces
 * it.
 */
export const surveyOf = ({ requests, stage }: Pick<RolloutState, 'requests' | 'stage'>): RequestSurvey | undefined =>
  requests?.stage === stage ? requests : undefined;

/** Returns the time between two rounds of a survey that lasts for `durationMs`. */
export function periodMsOf(durationMs: number, groups: readonly Group[]): number {
  const subscriberCount = groups.reduce((sum, { members }) => sum + members.size, 0);
  const byDurationMs = Math.min(PERIOD_MS_MAX, durationMs / PERIODS_PER_SOAK);
  return Math.max(PERIOD_MS_MIN, byDurationMs, subscriberCount * PERIOD_MS_PER_SUBSCRIBER);
}

/** Returns the wanted members of one of `groupCount` groups that are asked for their counts. */
export function sampleOf(group: Group, groupCount: number, release: number, isWanted: (one: Ack) => boolean): Ack[] {
  return [...group.members]
    .filter(
      ([one, { duty }]) => (duty === 'serving' || duty === 'ailing') && one.details !== undefined && isWanted(one),
    )
    .map(([one]) => ({ one, bucket: bucketOf(release, one.instanceId) }))
    .sort((a, b) => a.bucket - b.bucket)
    .slice(0, Math.max(ASKED_PER_GROUP_MIN, Math.floor(ASKED_MAX / groupCount)))
    .map(({ one }) => one);
}

/** Takes the rounds of one stage. */
export class StageSurvey {
  /** The instances that callers have set aside, as last reported. */
  setAside: readonly SetAsideReport[] = [];
  readonly #histories = new Map<string, RouteHistory>();
  #askedAtMs: number | undefined;
  #addedRound: number | undefined;

  /** Adds the answers to the last round, and begins the next. Returns `undefined` if that is not due yet. */
  next(trial: Trial, all: readonly Group[], nowMs: number): RequestSurvey | undefined {
    const { state } = trial;
    const usualMs = periodMsOf(stageOf(state).soakMs, all);
    const elapsedMs = nowMs - (this.#askedAtMs ?? -Infinity);
    if (elapsedMs < usualMs) return undefined;
    this.#askedAtMs = nowMs;
    // A longer time means that the controller was held up, or has just taken over.
    const periodMs = Math.round(elapsedMs < 2 * usualMs ? elapsedMs : usualMs);
    const tried = all.filter((group) => selectedOf(state, group).length > 0);
    const groups = tried.some(({ isAffected }) => isAffected) ? tried.filter(({ isAffected }) => isAffected) : tried;
    const last = surveyOf(state);
    // If the last round could not be stored, the histories have its answers already.
    const isRepeated = last !== undefined && last.round === this.#addedRound;
    this.#addedRound = last?.round;
    const asked: string[] = [];
    const comparisons = groups.map((group) => {
      const sides = [(one: Ack) => isRunning(trial, one), (one: Ack) => releaseAt(trial.level, one) === state.base].map(
        (isWanted) => sampleOf(group, groups.length, state.release, isWanted),
      );
      asked.push(...sides.flat().map(({ instanceId }) => instanceId));
      const [canaries = [], others = []] = sides.map((side) => answersOf(side, trialKey(trial), last?.round));
      const known = last?.groups.find((each) => each.group === group.key) ?? emptyComparison(group.key);
      // The last look needs the whole time, so that begins again for a controller that has taken over.
      const lookedAtMs = this.#histories.has(group.key) || known.isWaiting !== true ? (known.observedMs ?? 0) : 0;
      const history = this.#histories.get(group.key) ?? new RouteHistory();
      this.#histories.set(group.key, history);
      if (!isRepeated) history.add(periodMs, canaries, others);
      const running = selectedOf(state, group).filter((one) => isRunning(trial, one));
      if (running.length === 0) return known;
      const isUncounted = running.every(({ details }) => !details || details.abilities?.countsRequests === false);
      const observed = {
        ...known,
        observedMs: lookedAtMs + periodMs,
        isUncounted,
        countProblem: countProblemOf(running),
      };
      const witnesses = { history, lookedAtMs, objection: objectionOf(this.setAside, group, running, state) };
      const judged = withAnswers(observed, canaries, others, witnesses, state);
      return { ...judged, routes: judged.routes?.slice(0, Math.ceil(SHOWN_ROUTES_MAX / groups.length)) };
    });
    // A group without a canary keeps its comparison, because the canary may only be restarting.
    const absent = last?.groups.filter(
      ({ group }) => all.some(({ key }) => key === group) && !groups.some(({ key }) => key === group),
    );
    const round = (state.requests?.round ?? 0) + (last === undefined ? 2 : 1);
    const namedCount = state.canaries?.length ?? 0;
    return { stage: state.stage, groups: [...comparisons, ...(absent ?? [])], round, asked, namedCount };
  }
}

function objectionOf(
  reports: readonly SetAsideReport[],
  { members }: Group,
  canaries: readonly Ack[],
  { startedAtMs }: RolloutState,
): CallerObjection | undefined {
  const about = (some: readonly Ack[]): SetAsideReport[] => {
    const ids = new Set(some.map(registryIdOf));
    return reports.filter(({ id }) => ids.has(id));
  };
  const ofPeers = about([...members.keys()].filter((one) => !canaries.includes(one)));
  const objections = about(canaries).map(({ caller, id, reason, sinceMs }) => ({
    text: `the caller ${caller} has set ${id} aside, because ${reason}`,
    isAboutRelease: sinceMs >= startedAtMs && !ofPeers.some((each) => each.caller === caller),
  }));
  return objections.find(({ isAboutRelease }) => isAboutRelease) ?? objections[0];
}

/** Returns why one of these subscribers cannot count its requests, if one has said so. */
export const countProblemOf = (subscribers: readonly Ack[]): string | undefined =>
  subscribers.map(({ details }) => details?.abilities?.countProblem).find((each) => typeof each === 'string');

export const emptyComparison = (group: string): RequestComparison => ({
  group,
  canaries: NO_REQUESTS,
  others: NO_REQUESTS,
  result: 'unknown',
  evidence: NO_EVIDENCE,
});

const isCounts = (counts: RequestCounts | undefined): counts is RequestCounts =>
  [counts?.total, counts?.failed, counts?.refused ?? 0].every((each) => Number.isSafeInteger(each) && each! >= 0) &&
  counts!.failed + (counts!.refused ?? 0) <= counts!.total;

/** Returns the answers of these subscribers to one round. */
export function answersOf(subscribers: readonly Ack[], key: string, round: number | undefined): NamedAnswer[] {
  return subscribers.flatMap(({ details, instanceId: name }) => {
    const answers: readonly CountAnswer[] = Array.isArray(details?.counts) ? details.counts : [];
    const answer = answers.find((each) => isCounts(each) && each.key === key && each.round === round);
    return answer === undefined ? [] : { ...answer, name };
  });
}

/** Adds the answers of one period to the sums of a group, and judges it. `witnesses.history` must have them already. */
export function withAnswers(
  known: RequestComparison,
  ofCanaries: readonly CountAnswer[],
  ofOthers: readonly CountAnswer[],
  witnesses: Witnesses,
  state: RolloutState,
): RequestComparison {
  if (ofCanaries.length === 0) return known.isWaiting === undefined ? known : judgeGroup(known, witnesses, state);
  const [canaries, others] = [sumOf(ofCanaries), sumOf(ofOthers)];
  const sums = { canaries: sumOf([known.canaries, canaries]), others: sumOf([known.others, others]) };
  const earlier = sumOf(ofCanaries.map(({ before }) => before).filter(isCounts));
  const before = sums.others.total === 0 && earlier.total > 0 ? earlier : undefined;
  // The first counts of peers replace the weaker comparison that was made without them.
  let evidence = known.others.total === 0 ? NO_EVIDENCE : known.evidence;
  if (others.total > 0) evidence = withPeriod(evidence, canaries, others);
  // Without peers, all requests form one period, because the counts from before the release must not be used again in each.
  else if (sums.others.total === 0)
    evidence = withPeriod(evidence, sums.canaries, earlier.total >= REQUESTS_MIN ? earlier : NO_REQUESTS, Infinity);
  const inRow = ofCanaries.map(({ failedInRow }) => (Number.isSafeInteger(failedInRow) ? failedInRow! : 0));
  const failedInRow = inRow.reduce((sum, count) => sum + Math.max(0, count), 0) || undefined;
  const counted = {
    ...known,
    ...sums,
    before,
    evidence,
    failedInRow,
    hadRequests: earlier.total >= EARLIER_REQUESTS_MIN,
  };
  const hasRoutes = [...ofCanaries, ...ofOthers].every(({ routes }) => routes !== undefined);
  return hasRoutes ? judgeGroup(counted, witnesses, state) : judgeSums(counted, earlier, state.allowRefusals);
}
