/** Collects the counts of the gates `requests` and `auto`, round by round, in the state of the rollout. */
import type { Ack } from '../../records/ack.js';
import type { RequestComparison, RequestCounts, RequestSurvey } from '../../records/counts.js';
import type { SetAsideReport } from '../../records/registered-process.js';
import { type RolloutState, stageOf } from '../../records/rollout-state.js';
import { bucketOf } from '../../records/select.js';
import { type Group, registryIdOf } from '../groups.js';
import { ALL_REQUESTS, countsOf } from '../routes/histogram.js';
import { RouteHistory } from '../routes/route-history.js';
import { selectedOf } from '../seats.js';
import { isRunning } from '../soak-evidence.js';
import { releaseAt, type Trial, trialKey } from '../trials.js';
import { judgeGroup } from './verdict.js';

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
const NO_REQUESTS: RequestCounts = { total: 0, failed: 0 };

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
  readonly #histories = new Map<string, RouteHistory>();
  /** The groups in which an earlier controller was waiting while the canaries lacked a job or a route. */
  readonly #takenOverUnseen = new Set<string>();
  #askedAtMs: number | undefined;
  #addedRound: number | undefined;

  /** Adds the answers to the last round, and begins the next. Returns `undefined` if that is not due yet. */
  next(
    trial: Trial,
    all: readonly Group[],
    nowMs: number,
    setAside: readonly SetAsideReport[] = [],
  ): RequestSurvey | undefined {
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
    // If the last round could not be stored, nobody has been asked anything new.
    const isRepeated = last !== undefined && last.round === this.#addedRound;
    this.#addedRound = last?.round;
    const asked: string[] = [];
    const comparisons = groups.map((group) => {
      const sides = [(one: Ack) => isRunning(trial, one), (one: Ack) => releaseAt(trial.level, one) === state.base];
      const [own = [], peers = []] = sides.map((isWanted) => sampleOf(group, groups.length, state.release, isWanted));
      asked.push(...[...own, ...peers].map(({ instanceId }) => instanceId));
      const known = last?.groups.find((each) => each.group === group.key) ?? emptyComparison(group.key);
      if (isRepeated) return known;
      // The last look needs the whole time, so that begins again for a controller that has taken over.
      const takesOver = !this.#histories.has(group.key) && known.isWaiting === true;
      const lookedAtMs = takesOver ? 0 : (known.observedMs ?? 0);
      if (takesOver && known.unseen !== undefined) this.#takenOverUnseen.add(group.key);
      const history = this.#histories.get(group.key) ?? new RouteHistory();
      this.#histories.set(group.key, history);
      const [canaries = [], others = []] = history.readings.take([own, peers], (key) => key === trialKey(trial), nowMs);
      const period = history.add(periodMs, canaries, others);
      const running = selectedOf(state, group).filter((one) => isRunning(trial, one));
      if (running.length === 0) return known;
      const before = countsOf(history.past().own.get(ALL_REQUESTS));
      const othersSum = added(known.others, countsOf(period?.others.get(ALL_REQUESTS)));
      const counted = {
        ...known,
        canaries: added(known.canaries, countsOf(period?.canaries.get(ALL_REQUESTS))),
        others: othersSum,
        before: othersSum.total === 0 && before.total > 0 ? before : undefined,
        observedMs: lookedAtMs + periodMs,
        isUncounted: running.every(({ details }) => !details || details.abilities?.countsRequests === false),
        countProblem: countProblemOf(running),
      };
      const isSilent = canaries.some((each) => each.state === 'silent');
      const objection = objectionOf(setAside, group, running);
      const inheritsUnseen = this.#takenOverUnseen.has(group.key);
      const judged = judgeGroup(counted, { history, inheritsUnseen, isSilent, lookedAtMs, objection }, state);
      return { ...judged, routes: judged.routes?.slice(0, Math.ceil(SHOWN_ROUTES_MAX / groups.length)) };
    });
    // A group without a canary keeps its comparison, because the canary may only be restarting.
    const absent = (last?.groups ?? []).filter(
      ({ group }) => all.some(({ key }) => key === group) && !groups.some(({ key }) => key === group),
    );
    const round = (state.requests?.round ?? 0) + (last === undefined ? 2 : 1);
    const namedCount = state.canaries?.length ?? 0;
    return { stage: state.stage, groups: [...comparisons, ...absent], round, asked, namedCount, isCumulative: true };
  }
}

function objectionOf(
  reports: readonly SetAsideReport[],
  { members }: Group,
  canaries: readonly Ack[],
): string | undefined {
  const about = (some: readonly Ack[]): SetAsideReport[] =>
    reports.filter(({ id }) => some.some((one) => registryIdOf(one) === id));
  const ofPeers = about([...members.keys()].filter((one) => !canaries.includes(one)));
  const found = about(canaries).find(({ caller }) => !ofPeers.some((each) => each.caller === caller));
  return found && `the caller ${found.caller} has set ${found.id} aside, because ${found.reason}`;
}

/** Returns why one of these subscribers cannot count its requests, if one has said so. */
export const countProblemOf = (subscribers: readonly Ack[]): string | undefined =>
  subscribers.map(({ details }) => details?.abilities?.countProblem).find((each) => typeof each === 'string');

const emptyComparison = (group: string): RequestComparison => ({
  group,
  canaries: NO_REQUESTS,
  others: NO_REQUESTS,
  result: 'unknown',
  evidence: {},
});

const added = (sum: RequestCounts, more: RequestCounts): RequestCounts => ({
  total: sum.total + more.total,
  failed: sum.failed + more.failed,
  refused: (sum.refused ?? 0) + (more.refused ?? 0) || undefined,
});
