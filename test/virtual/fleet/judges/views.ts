/** Calls reach live, ready instances of the right service: the rules that every view must keep. */
import { inSeconds, type Interval, isOpen, overlaps } from '../world/interval.js';
import {
  type Check,
  describeProcess,
  type Drain,
  type Endpoint,
  isDirect,
  isSupervised,
  type Process,
  REPORTED_CHECK,
} from '../world/process.js';
import type { Truth } from '../world/truth.js';
import { type Circumstance, circumstancesOf, Violation } from '../world/violation.js';
import { keyOf } from '../world/world.js';
import { circumstancesOfProgram } from './circumstances.js';

export const VIEWS = ['library', 'HTTP', 'SSE', 'gRPC', 'DNS', 'xDS', 'Prometheus', 'Consul'] as const;
export type View = (typeof VIEWS)[number];

/** An instance in a view. Some views have no more than the endpoints of those that serve. */
export interface Entry extends Endpoint {
  readonly isServing: boolean;
  readonly incarnation?: string | undefined;
  readonly health?: string | undefined;
}

/** What one view showed of one service, between the question and the answer. */
export interface Sighting extends Interval {
  readonly view: View;
  /** The index of the platform; absent for the library. */
  readonly platform: number | undefined;
  readonly application: string;
  readonly entries: readonly Entry[];
}

/** Without faults, a change reaches every view within this time. */
const LATENCY_MS = 2000;
/** After a fault, clients have reconnected and caught up within this time. */
const RECOVERY_MS = 8000;
/** An instance that was cut off has registered again and passed its checks within this time. */
const RETURN_MS = 30_000;
/** The session of a failed platform has expired within this time. */
const TAKEOVER_MS = 12_000;
/** The session of a platform survives a fault that is shorter than this. */
const SESSION_LOSS_MS_MIN = 6000;
/** A platform that has come back works fully after this time. */
const PLATFORM_START_MS = 9000;
/** A platform suspects its own network only if at least this many of its probes fail. */
const SELF_DOUBT_FAILURES = 3;
const REVOCATION_MS = 30_000;
/** When three instances vanish within this time, self-preservation lists the first ones again until they are found dead. */
const PRESERVATION_MS = 10_000;
/** A supervisor may drain its instance for a release this long after the release, because the replicas restart in turn. */
const RESTARTS_MS = 120_000;
/** The timing that the manual states for a check without one. */
const DEFAULT_CHECK: Check = { intervalMs: 10_000, timeoutMs: 2000, fall: 3, rise: 2 };

type Objection = readonly [invariant: string, why: string, circumstances?: Circumstance[]];

/** For how long since a time the view could follow changes. */
type SeenFor = (sinceMs: number) => number;

/** Yields every violation, so that a known failure of one instance hides none of another. */
export function* violationsIn(truth: Truth, sighting: Sighting): Iterable<Violation> {
  const { application, entries, platform, view } = sighting;
  const where = platform === undefined ? `the ${view}` : `${view} of platform ${platform + 1}`;
  const violation = (process: Process | undefined, [invariant, what, circumstances = []]: Objection): Violation =>
    new Violation(invariant, `${where} ${what}`, [
      ...circumstances,
      ...(process === undefined ? [] : circumstancesOfProgram(process)),
    ]);
  const blind = [...outagesOf(truth), ...(platform === undefined ? [] : truth.platformFaults[platform]!)];
  const seenFor: SeenFor = (sinceMs) => sightMs(blind, { fromMs: sinceMs, toMs: sighting.fromMs });
  const own = truth.instancesOf(application);

  for (const process of own) {
    if (entries.some((entry) => entry.isServing && keyOf(entry) === keyOf(process))) continue;
    if (seenFor(mustServeFromMs(truth, process, sighting.toMs)) <= LATENCY_MS) continue;
    if (view === 'Consul' && seenFor(firstVerdictAtMs(truth, process)) <= LATENCY_MS) continue;
    if (mayBeUnseenBetweenSessions(truth, process, sighting)) continue;
    const wasCutOffAtUndo = process.machine.evacuations.some(({ liftedAtMs }) =>
      process.cutOffs.some(({ fromMs, toMs }) => fromMs <= liftedAtMs && liftedAtMs <= toMs + RETURN_MS),
    );
    const circumstances = circumstancesOf({ 'undone while cut off': wasCutOffAtUndo });
    yield violation(process, ['LiveInstance', `does not serve ${describeProcess(process)}`, circumstances]);
  }
  for (const entry of entries) {
    const owners = own.filter((each) => isMeant(entry, each));
    const latest = owners.at(-1);
    if (latest === undefined) {
      yield violation(undefined, [
        'RightService',
        `lists ${keyOf(entry)} under ${application}, which never had that address`,
      ]);
      continue;
    }
    if (entry.health === 'passing' && owners.every(({ fitness }) => fitness.length === 0)) {
      yield violation(latest, [
        'OwnVerdict',
        `says that ${describeProcess(latest)} passes, which has never answered a check`,
      ]);
    }
    const objections = entry.isServing ? owners.map((each) => objectionTo(truth, each, seenFor)) : [undefined];
    if (objections.includes(undefined)) continue;
    const [invariant, why, circumstances] = objections.at(-1)!;
    yield violation(latest, [invariant, `serves ${describeProcess(latest)}, ${why}`, circumstances]);
  }
}

/**
 * After a long outage of the members, a process closes its old session before it registers in a new one. A view that has seen the instance
 * keeps it meanwhile, but the first list of a platform that has just started is read from the ensemble, which does not have it. The judge
 * cannot tell which list is the first, so it allows the time of a recovery.
 */
function mayBeUnseenBetweenSessions(truth: Truth, process: Process, { fromMs, platform }: Sighting): boolean {
  if (platform === undefined || !isDirect(process)) return false;
  const long = truth.outages.filter((each) => each.of === 'members' && each.toMs - each.fromMs >= process.ttlMs / 2);
  return long.some((outage) =>
    truth.platformStartsAtMs[platform]!.some(
      (startMs) =>
        startMs > outage.fromMs &&
        startMs < outage.toMs + RECOVERY_MS &&
        fromMs < Math.max(startMs, outage.toMs) + RECOVERY_MS,
    ),
  );
}

function isMeant(entry: Entry, process: Process): boolean {
  const { incarnation = entry.incarnation } = process;
  return keyOf(entry) === keyOf(process) && (entry.incarnation ?? incarnation) === incarnation;
}

/** Who checks the process, and how. A process without a check is served whatever its state. */
function checkOf(process: Process): Check | undefined {
  if (isSupervised(process)) return { intervalMs: process.ownCheckMs, timeoutMs: 0, fall: 3, rise: 2 };
  // One report decides, and a lost one is covered by the next.
  if (process.check === 'reported') return { intervalMs: REPORTED_CHECK.everyMs, timeoutMs: 0, fall: 1, rise: 1 };
  return process.check === 'default' ? DEFAULT_CHECK : process.check;
}

/**
 * Returns the time by which `count` checks in a row have seen a change that happened at `sinceMs`. The count starts again whenever the
 * checks move to another platform.
 */
function verdictAtMs(truth: Truth, process: Process, sinceMs: number, count: (check: Check) => number): number {
  const check = checkOf(process)!;
  const checksMs = (count(check) + 1) * (check.intervalMs + check.timeoutMs);
  const returns = truth.platformFaults.flat().map(({ toMs }) => ({ fromMs: toMs, toMs }));
  const moves = isSupervised(process) ? [] : [...takeoversOf(truth), ...returns, ...outagesOf(truth)];
  return lastOfChain(moves, sinceMs, checksMs) + checksMs;
}

/** Consul counts a check without a result as critical, and the checks of a failed platform wait until its session has expired. */
function firstVerdictAtMs(truth: Truth, process: Process): number {
  if (checkOf(process) === undefined || isSupervised(process)) return 0;
  const readyAtMs = Math.max(process.registeredAtMs, process.fitness[0]?.fromMs ?? 0);
  return lastOfChain([...takeoversOf(truth), ...orphanedSessionsOf(truth)], readyAtMs, LATENCY_MS);
}

const drainsOf = (process: Process): Drain[] => [...process.drains, ...process.machine.evacuations];

/** Since when every view must serve the process. It is infinite if there is any excuse now. */
function mustServeFromMs(truth: Truth, process: Process, nowMs: number): number {
  const { cutOffs, fitness, illnesses, leavingAtMs, life, registeredAtMs, revokedAtMs } = process;
  const fit = fitness.at(-1);
  if (!isOpen(fit) || Math.min(leavingAtMs, revokedAtMs) <= nowMs) return Infinity;
  const mayRestart =
    isSupervised(process) &&
    process.subscribes &&
    truth.releases.some(
      ({ createdAtMs, number, stages }) => number > 1 && (stages.at(-1)?.toMs ?? createdAtMs) > nowMs - RESTARTS_MS,
    );
  if (mayRestart) return Infinity;
  // A program that is ready for the first time is served at once. After an illness, its check must pass several times.
  const hasRecovered = illnesses.length > 0 && checkOf(process) !== undefined;
  const absences = [
    ...cutOffs,
    ...truth.outages.filter((each) => each.mayEndSessions === true && each.toMs > life.fromMs),
  ];
  const readyAtMs = hasRecovered ? verdictAtMs(truth, process, fit!.fromMs, ({ rise }) => rise) : fit!.fromMs;
  return Math.max(
    registeredAtMs,
    readyAtMs + reportDelayMs(truth, process, { fromMs: fit!.fromMs, toMs: readyAtMs }),
    ...absences.map(({ toMs }) => toMs + RETURN_MS - LATENCY_MS),
    ...drainsOf(process).map(({ liftedAtMs }) => liftedAtMs),
  );
}

/** A supervisor reports its verdict through a platform, and tries the other only after its request to a failed one has timed out. */
function reportDelayMs(truth: Truth, process: Process, { fromMs, toMs }: Interval): number {
  const isDelayed =
    process.transport === 'run-remote' &&
    truth.platformFaults.flat().some((each) => overlaps(each, { fromMs, toMs: toMs + LATENCY_MS }));
  return isDelayed ? TAKEOVER_MS : 0;
}

/** Why the process must get no calls by now. */
function objectionTo(truth: Truth, process: Process, seenFor: SeenFor): Objection | undefined {
  const { application, fitness, life, revokedAtMs, ttlMs } = process;
  const revokedForMs = seenFor(lastTakeoverMs(truth, revokedAtMs));
  if (revokedForMs > REVOCATION_MS) return ['Revocation', `whose token was revoked at ${inSeconds(revokedAtMs)}`];
  // A drain ends with the program for which it was ordered, and a supervisor may start another.
  const programStartMs = isSupervised(process) ? (process.runs.at(-1)?.fromMs ?? 0) : 0;
  const drains = drainsOf(process).filter((each) => each.askedAtMs >= programStartMs || !process.drains.includes(each));
  const drain = drains.find(
    ({ doneAtMs, liftAskedAtMs }) => liftAskedAtMs === Infinity && seenFor(doneAtMs) > LATENCY_MS,
  );
  if (drain !== undefined) {
    const circumstances = circumstancesOf({
      'host was being evacuated': process.machine.evacuations.includes(drain),
      'recovered while drained': fitness.length > 1 && fitness.at(-1)!.fromMs > drain.askedAtMs,
    });
    return ['Drain', `which was drained at ${inSeconds(drain.doneAtMs)}`, circumstances];
  }
  if (isOpen(life)) return objectionToLive(truth, process, seenFor);
  // ZooKeeper's protocol gives every session its whole timeout again under a new leader. A lease has no such excuse.
  const sinceMs = isDirect(process) ? lastRenewalMs(truth, process) : life.toMs;
  const deadTogether = truth
    .instancesOf(application)
    .filter((each) => Math.abs(each.life.toMs - life.toMs) <= ttlMs + PRESERVATION_MS);
  // The heartbeats that a failed platform has confirmed are unknown until its session has expired, and a short time to live leaves no room for that.
  const waitsMs = truth.platformFaults
    .flat()
    .filter((each) => !isDirect(process) && overlaps(each, { fromMs: life.toMs, toMs: life.toMs + ttlMs }))
    .map(({ fromMs, toMs }) => {
      const untilMs = Math.min(toMs, sessionExpiryMs(truth, fromMs));
      return Math.max(TAKEOVER_MS, seenFor(Math.max(fromMs, life.toMs)) - seenFor(untilMs));
    });
  const takeoverMs = Math.max(0, ...waitsMs.map((waitMs) => waitMs - ttlMs / 2));
  const lateMs = seenFor(sinceMs) - 2 * ttlMs - takeoverMs - (deadTogether.length >= 3 ? PRESERVATION_MS : 0);
  const seriesEndMs = endOfFailureSeriesMs(truth, process);
  if (lateMs <= 0 || (seriesEndMs > 0 && seenFor(seriesEndMs) <= ttlMs + LATENCY_MS)) return undefined;
  const heir = truth.processes.findLast((each) => keyOf(each) === keyOf(process))!;
  return heir.application === application
    ? ['DeadInstance', `which ended at ${inSeconds(life.toMs)}`]
    : ['RightService', `which ended at ${inSeconds(life.toMs)}, and whose address belongs to ${heir.name}`];
}

function objectionToLive(truth: Truth, process: Process, seenFor: SeenFor): Objection | undefined {
  const { cutOffs, drains, fitness, registeredAtMs } = process;
  if (isOpen(fitness.at(-1)) || checkOf(process) === undefined) return undefined;
  const sinceMs = Math.max(registeredAtMs, fitness.at(-1)?.toMs ?? 0, ...cutOffs.map(({ toMs }) => toMs + RETURN_MS));
  let dueAtMs = verdictAtMs(truth, process, sinceMs, ({ fall }) => fall);
  // Each platform whose probes mostly fail passes the verdicts on. When the last one has, they return, and the count starts again. After
  // an outage the platforms return in turn, so that takes one more round of probes for each of them.
  const meanwhile = { fromMs: sinceMs, toMs: dueAtMs };
  const isMeanwhile = (interval: Interval): boolean => overlaps(interval, meanwhile);
  const illCount = truth.processes.filter(({ illnesses }) => illnesses.some(isMeanwhile)).length;
  if (!isSupervised(process) && illCount >= SELF_DOUBT_FAILURES && outagesOf(truth).some(isMeanwhile))
    dueAtMs = verdictAtMs(truth, process, sinceMs, ({ fall }) => fall + truth.platformFaults.length);
  if (seenFor(dueAtMs + reportDelayMs(truth, process, meanwhile)) <= LATENCY_MS) return undefined;
  const circumstances = circumstancesOf({
    'enabled by an operator': drains.some((each) => each.liftedAtMs > sinceMs && each.liftAskedAtMs < Infinity),
  });
  return ['FailingInstance', `whose check has failed since ${inSeconds(sinceMs)}`, circumstances];
}

/** When no view could follow changes: the ensemble had no quorum, or neither platform worked. */
function outagesOf({ outages, platformFaults: [first, second] }: Truth): Interval[] {
  const together = first!.flatMap((one) =>
    second!.map((other) => ({
      fromMs: Math.max(one.fromMs, other.fromMs),
      toMs: Math.min(one.toMs, other.toMs) + PLATFORM_START_MS,
    })),
  );
  return [...outages.filter(({ of }) => of === 'members'), ...together.filter(({ fromMs, toMs }) => fromMs < toMs)];
}

/**
 * Renewals are not stored, so after the loss of a platform the others must again allow for one with a rotated token. They learn of a crash
 * only when its session expires, even if the platform has restarted before that.
 */
function lastTakeoverMs(truth: Truth, revokedAtMs: number): number {
  const crashes = truth.platformCrashesAtMs.map((fromMs) => ({ fromMs, toMs: fromMs + TAKEOVER_MS }));
  return lastOfChain([...outagesOf(truth), ...takeoversOf(truth), ...crashes], revokedAtMs, REVOCATION_MS);
}

/**
 * When the last platform was gone, if several failed in a row around the death of a process with a lease. Otherwise it returns 0. The first
 * failure starts the lease's time again, and the roll call that would settle it comes after half of that time. A roll call waits for every
 * platform with a session, so none is settled while further failures overlap, and the lease's time begins again at their end.
 */
function endOfFailureSeriesMs(truth: Truth, process: Process): number {
  const { life, ttlMs } = process;
  // A platform that is frozen or cut off for a short time keeps its session, so it does not leave.
  const hasLeft = ({ fromMs, toMs }: Interval): boolean =>
    toMs - fromMs >= SESSION_LOSS_MS_MIN || truth.platformStartsAtMs.flat().includes(toMs);
  const others = takeoversOf(truth).filter((each) => hasLeft(each) && !truth.platformCrashesAtMs.includes(each.fromMs));
  const [first, second, ...later] = [...orphanedSessionsOf(truth), ...others]
    .filter(({ toMs }) => toMs > life.toMs)
    .toSorted((a, b) => a.fromMs - b.fromMs);
  if (isDirect(process) || first === undefined || first.fromMs > life.toMs + ttlMs) return 0;
  if (second === undefined || second.fromMs > first.toMs + ttlMs / 2 + LATENCY_MS) return 0;
  const endMs = lastOfChain(later, Math.max(first.toMs, second.toMs), 0);
  return endMs > first.toMs ? endMs : 0;
}

/** When the work of a failed platform had not yet moved to the other. */
function takeoversOf(truth: Truth): Interval[] {
  return truth.platformFaults
    .flat()
    .map(({ fromMs, toMs }) => ({ fromMs, toMs: Math.min(toMs, sessionExpiryMs(truth, fromMs)) }));
}

/** When the session of a crashed platform was still alive. It keeps its share of the checks, even if the platform has restarted. */
function orphanedSessionsOf(truth: Truth): Interval[] {
  return truth.platformCrashesAtMs.map((fromMs) => ({ fromMs, toMs: sessionExpiryMs(truth, fromMs) }));
}

/** By when the session of a platform that failed at `failedAtMs` has expired. It gets its whole timeout again under each new leader. */
function sessionExpiryMs({ outages }: Truth, failedAtMs: number): number {
  const elections = outages.filter(({ of }) => of !== 'platforms');
  return lastOfChain(elections, failedAtMs, TAKEOVER_MS) + TAKEOVER_MS;
}

function lastRenewalMs({ outages }: Truth, { life, ttlMs }: Process): number {
  return lastOfChain(
    outages.filter(({ of }) => of !== 'platforms'),
    life.toMs,
    ttlMs + LATENCY_MS,
  );
}

/** The end of the last fault that begins within `gapMs` of the start or of an earlier such fault. */
function lastOfChain(faults: readonly Interval[], startMs: number, gapMs: number): number {
  return faults
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .reduce((lastMs, { fromMs, toMs }) => (fromMs <= lastMs + gapMs ? Math.max(lastMs, toMs) : lastMs), startMs);
}

/** The part of an interval outside of faults and the recoveries from them. */
function sightMs(faults: readonly Interval[], { fromMs, toMs }: Interval): number {
  if (fromMs >= toMs) return 0;
  let totalMs = 0;
  let cursorMs = fromMs;
  for (const fault of faults.toSorted((a, b) => a.fromMs - b.fromMs)) {
    totalMs += Math.max(0, Math.min(fault.fromMs, toMs) - cursorMs);
    cursorMs = Math.max(cursorMs, fault.toMs + RECOVERY_MS);
  }
  return totalMs + Math.max(0, toMs - cursorMs);
}
