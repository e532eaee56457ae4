/** Answers a claim: which run it gets, if any, and what the record is afterwards. Pure. */
import { missedRun, withSchedule } from './declare-schedule.js';
import { isPaused, type JobSituation, lastEndedMs, nextDueOf, openRunOf, SAME_FIRING_MS, waitingRunOf } from './due.js';
import type { ClaimRefusal, JobCall, JobClaim } from './job-claim.js';
import { type JobRecord, type JobRun, withRun } from './job-record.js';

/** A run that lies further than this ahead of both clocks was recorded by a wrong one. */
const CLOCK_SKEW_MS_MAX = 60_000;
/** A smaller difference between the clocks may be the delay of a request, and cannot double a run. */
const CLOCK_NOISE_MS = 5000;
/** Until the runs show the period, calls that are further apart than this are separate firings. */
const LATE_MS_MAX = 30_000;
/** Two pauses between runs show the period if they differ by at most this share. */
const JITTER_SHARE = 0.1;
/** A call lets a run that an operator has asked for go first for this long. After that, no replica is there to take it. */
const REQUEST_FIRST_MS = 15_000;
/** A period that is taken at most this late keeps its time, so that an interval does not drift. */
const PUNCTUAL_MS = 10_000;

export interface ClaimSituation extends JobSituation {
  /** The time by the servers' clock. */
  readonly nowMs: number;
  readonly isHostEvacuated: boolean;
}

export interface ClaimDecision {
  /** This is the situation's own record if nothing has to be written. */
  readonly record: JobRecord;
  readonly answer: ClaimRefusal | JobRun;
}

export function decideClaim(situation: ClaimSituation, claim: JobClaim): ClaimDecision {
  const { isLocked, nowMs } = situation;
  let record = withoutFutureRuns(situation.record, Math.max(nowMs, claim.nowMs) + CLOCK_SKEW_MS_MAX);
  record = withSchedule(record, claim, nowMs);
  const open = openRunOf(record);
  // A stopped run is never repeated, even if its process has died before it could say so.
  if (open?.stoppedBy !== undefined && !isLocked)
    record = withRun(record, { ...open, state: 'abandoned', endedAtMs: nowMs });
  const current = { ...situation, record };
  return claim.call === undefined ? takeWhatWaits(current, claim) : answerCall(current, claim, claim.call);
}

/** Whether a replica on an evacuated host must leave the run to others. A call that the application waits for always runs. */
export function mayLeaveToOthers({ call }: JobClaim): boolean {
  return call?.hasSchedule !== false && call?.isScheduled !== false;
}

function withoutFutureRuns(record: JobRecord, latestMs: number): JobRecord {
  if (lastEndedMs(record) <= latestMs) return record;
  return { ...record, lastRunMs: 0, runs: record.runs.filter(({ dueAtMs }) => dueAtMs <= latestMs) };
}

function answerCall(situation: ClaimSituation, claim: JobClaim, call: JobCall): ClaimDecision {
  const { isLocked, nowMs, record } = situation;
  if (call.hasSchedule !== false && isPaused(record, nowMs)) return { record, answer: 'paused' };
  const dueAtMs = dueTimeOf(situation, claim, call);
  const gapMs = gapMsOf(call, record.runs);
  const open = openRunOf(record);
  const isOwnRun = open?.claimId === claim.id;
  const isOpenFiring = open !== undefined && open.requestedBy === undefined && dueAtMs < open.dueAtMs + gapMs;
  if (isOwnRun || isOpenFiring) {
    if (!isLocked) return continueRun(situation, claim, open);
    // A caller waits for the outcome. A timer need not, because its replica is told if the run has to be repeated.
    const isToldLater = call.isScheduled === true && claim.schedule?.isRunnable === true && !isOwnRun;
    return { record, answer: isToldLater ? 'duplicate' : 'wait' };
  }
  if (dueAtMs < lastEndedMs(record) + gapMs) return { record, answer: 'duplicate' };
  const isRequestFirst = open?.requestedBy !== undefined && nowMs - open.dueAtMs < REQUEST_FIRST_MS;
  if (isLocked || isRequestFirst) return { record, answer: 'wait' };
  return beginRun(situation, claim, dueAtMs);
}

function dueTimeOf({ nowMs, record }: ClaimSituation, claim: JobClaim, call: JobCall): number {
  // The due time identifies a run, so each call of a job without a schedule gets a later one than the last.
  if (call.hasSchedule === false)
    return Math.max(claim.nowMs, record.lastRunMs + 1, (record.runs[0]?.dueAtMs ?? 0) + 1);
  if (call.intervalMs === undefined) return call.firedAtMs;
  // The timers of an interval know no time of day, so the replicas can compare their firings only by the servers' clock.
  const offsetMs = nowMs - claim.nowMs;
  return call.firedAtMs + (Math.abs(offsetMs) > CLOCK_NOISE_MS ? offsetMs : 0) - (claim.yieldMs ?? 0);
}

/** Returns how long after the due time of a run a call still belongs to that run. */
function gapMsOf({ hasSchedule, intervalMs, sinceLastCallMs = 0 }: JobCall, runs: readonly JobRun[]): number {
  if (hasSchedule === false) return -Infinity;
  // Each replica starts its interval at its own start, so their firings never coincide. The margin allows for timer jitter.
  if (intervalMs !== undefined) return intervalMs - Math.min(SAME_FIRING_MS, intervalMs / 10);
  const firings = runs.filter(({ requestedBy }) => requestedBy === undefined);
  const [newestMs = 0, olderMs] = firings.slice(1, 3).map((older, index) => firings[index]!.dueAtMs - older.dueAtMs);
  const isEven = olderMs !== undefined && Math.abs(newestMs - olderMs) <= JITTER_SHARE * olderMs;
  return Math.max(SAME_FIRING_MS, Math.min(sinceLastCallMs, isEven ? newestMs : 2 * LATE_MS_MAX) / 2);
}

/** Answers a claim without a call. An open run comes first, and then the firing that no timer has fired. */
function takeWhatWaits(situation: ClaimSituation, claim: JobClaim): ClaimDecision {
  const { isLocked, record } = situation;
  const nothing: ClaimDecision = { record, answer: 'duplicate' };
  if (isLocked || claim.schedule?.isRunnable !== true) return nothing;
  const waiting = waitingRunOf(situation, situation.nowMs);
  if (waiting !== undefined) return continueRun(situation, claim, waiting);
  const nextMs = nextDueOf(record);
  if (nextMs === undefined) return nothing;
  if (claim.schedule.kind === 'cron') return takeMissedFiring(situation, claim, nextMs) ?? nothing;
  if (claim.schedule.kind === 'interval') return takePassedPeriod(situation, claim, nextMs) ?? nothing;
  return nothing;
}

/** Only the newest of the missed firings runs, with its own time. */
function takeMissedFiring(situation: ClaimSituation, claim: JobClaim, firstMs: number): ClaimDecision | undefined {
  const { record } = situation;
  const { lastMs, nextMs } = claim.cronTimes ?? {};
  if (lastMs === undefined || lastMs < firstMs) return undefined;
  const passed = { ...record.schedule!, nextDueAtMs: nextMs };
  if (!passed.catchesUp) {
    const schedule = { ...passed, missedSinceMs: passed.missedSinceMs ?? firstMs };
    return { record: { ...record, schedule }, answer: 'duplicate' };
  }
  if (claim.nowMs - lastMs <= claim.ageMsMax) return beginRun(situation, claim, lastMs);
  const error = `no replica was running at its time, and it is older than ageMsMax (${claim.ageMsMax})`;
  const run = { ...missedRun(lastMs, error, situation.nowMs), missedSinceMs: firstMs < lastMs ? firstMs : undefined };
  return { record: withRun({ ...record, schedule: passed }, run), answer: 'duplicate' };
}

function takePassedPeriod(situation: ClaimSituation, claim: JobClaim, nextMs: number): ClaimDecision | undefined {
  const lateMs = situation.nowMs - (claim.yieldMs ?? 0) - nextMs;
  if (lateMs < 0) return undefined;
  const isPunctual = lateMs < Math.min(PUNCTUAL_MS, claim.schedule!.intervalMs!);
  return beginRun(situation, claim, isPunctual ? nextMs : nextMs + lateMs);
}

/** Says why an open run without a lock must not be touched by this claim yet. */
function reasonToLeave({ isHostEvacuated }: ClaimSituation, claim: JobClaim, open: JobRun): ClaimRefusal | undefined {
  if (isHostEvacuated && mayLeaveToOthers(claim)) return 'off';
  const mayStillReport = open.state === 'running' && open.claimId !== claim.id;
  return mayStillReport && claim.hasAwaitedReport !== true ? 'unreported' : undefined;
}

/** Gives an open run its next attempt, or abandons it. */
function continueRun(situation: ClaimSituation, claim: JobClaim, open: JobRun): ClaimDecision {
  const { record } = situation;
  const refusal = reasonToLeave(situation, claim, open);
  if (refusal !== undefined) return { record, answer: refusal };
  const abandon = (error: string): ClaimDecision => ({
    record: withRun(record, abandoned(open, error, situation.nowMs)),
    answer: 'duplicate',
  });
  const hasServerTime = open.requestedBy !== undefined || (claim.call ?? claim.schedule)?.intervalMs !== undefined;
  const ageMs = (hasServerTime ? situation.nowMs : claim.nowMs) - open.dueAtMs;
  if (ageMs > claim.ageMsMax) return abandon(`it was interrupted, and is older than ageMsMax (${claim.ageMsMax})`);
  const hasCrashed = open.state === 'running' && open.claimId !== claim.id;
  const attempt = open.attempt + (hasCrashed ? 1 : 0);
  if (attempt > claim.attemptsMax)
    return abandon(
      `its process died or lost the lock in ${open.attempt} attempts; if it blocks its thread, set silenceMsMax`,
    );
  return grant(record, attemptOf(claim, open.dueAtMs, attempt));
}

/** Opens the run of a new firing. That ends an earlier run which is still open. */
function beginRun(situation: ClaimSituation, claim: JobClaim, dueAtMs: number): ClaimDecision {
  let { record } = situation;
  const open = openRunOf(record);
  if (open !== undefined) {
    const refusal = reasonToLeave(situation, claim, open);
    if (refusal !== undefined) return { record, answer: refusal };
    const error = 'it was interrupted, and the next firing has taken its place';
    record = withRun(record, abandoned(open, error, situation.nowMs));
  }
  const run = attemptOf(claim, dueAtMs, 1);
  if (record.schedule?.kind !== 'cron' || claim.cronTimes === undefined) return grant(record, run);
  const firstMs = record.schedule.missedSinceMs ?? nextDueOf(record) ?? dueAtMs;
  const schedule = { ...record.schedule, nextDueAtMs: claim.cronTimes.nextMs, missedSinceMs: undefined };
  return grant({ ...record, schedule }, { ...run, missedSinceMs: firstMs < dueAtMs ? firstMs : undefined });
}

function attemptOf({ call, host, id, nowMs, process }: JobClaim, dueAtMs: number, attempt: number): JobRun {
  const hasArguments = call?.hasArguments === true ? true : undefined;
  return { dueAtMs, state: 'running', attempt, process, host, beganAtMs: nowMs, hasArguments, claimId: id };
}

const grant = (record: JobRecord, run: JobRun): ClaimDecision => ({ record: withRun(record, run), answer: run });

function abandoned(run: JobRun, error: string, nowMs: number): JobRun {
  return { ...run, state: 'abandoned', endedAtMs: nowMs, error, claimId: undefined };
}
