/** Calls reach live, ready instances of the right service: the rules that every view must keep. */
import { excusing, forgives, graceMs } from '../world/excuses.js';
import { inSeconds, type Interval, isOpen, merged, overlaps } from '../world/interval.js';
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
/** Corral has noticed the failure of a platform within this time. */
const TAKEOVER_MS = 12_000;
/** A platform that has come back works fully after this time. */
const PLATFORM_START_MS = 9000;
/** With this many ill or dead instances at once, Corral may suspect the network instead. */
const MANY = 3;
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

export function checkSighting(truth: Truth, sighting: Sighting): void {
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
    if (view === 'Consul' && seenFor(firstVerdictAtMs(process)) <= LATENCY_MS) continue;
    const wasCutOffAtUndo = process.machine.evacuations.some(({ liftedAtMs }) =>
      process.cutOffs.some(({ fromMs, toMs }) => fromMs <= liftedAtMs && liftedAtMs <= toMs + RETURN_MS),
    );
    const circumstances = circumstancesOf({ 'undone while cut off': wasCutOffAtUndo });
    throw violation(process, ['LiveInstance', `does not serve ${describeProcess(process)}`, circumstances]);
  }
  for (const entry of entries) {
    const owners = own.filter((each) => isMeant(entry, each));
    const latest = owners.at(-1);
    if (latest === undefined) {
      throw violation(undefined, [
        'RightService',
        `lists ${keyOf(entry)} under ${application}, which never had that address`,
      ]);
    }
    if (entry.health === 'passing' && owners.every(({ fitness }) => fitness.length === 0)) {
      throw violation(latest, [
        'OwnVerdict',
        `says that ${describeProcess(latest)} passes, which has never answered a check`,
      ]);
    }
    const objections = entry.isServing ? owners.map((each) => objectionTo(truth, each, seenFor)) : [undefined];
    if (objections.includes(undefined)) continue;
    const [invariant, why, circumstances] = objections.at(-1)!;
    throw violation(latest, [invariant, `serves ${describeProcess(latest)}, ${why}`, circumstances]);
  }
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

/** Returns the time by which `count` checks in a row have seen a change that happened at `sinceMs`. */
function verdictAtMs(truth: Truth, process: Process, sinceMs: number, count: (check: Check) => number): number {
  const check = checkOf(process)!;
  const checksMs = (count(check) + 1) * (check.intervalMs + check.timeoutMs);
  const returns = truth.platformFaults.flat().map(({ toMs }) => ({ fromMs: toMs, toMs }));
  const moves = isSupervised(process) ? [] : [...takeoversOf(truth), ...returns, ...outagesOf(truth)];
  return lastOfChain(excusing('checks-start-again', moves), sinceMs, checksMs) + checksMs;
}

/** Consul counts a check without a result as critical. */
function firstVerdictAtMs(process: Process): number {
  if (checkOf(process) === undefined || isSupervised(process)) return 0;
  return Math.max(process.registeredAtMs, process.fitness[0]?.fromMs ?? 0);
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
  if (mayRestart && forgives('restarts-in-turn')) return Infinity;
  // A program that is ready for the first time is served at once. After an illness, its check must pass several times.
  const hasRecovered = illnesses.length > 0 && checkOf(process) !== undefined;
  const isolations = truth.outages.filter((each) => each.mayEndSessions === true && each.toMs > life.fromMs);
  const readyAtMs = hasRecovered ? verdictAtMs(truth, process, fit!.fromMs, ({ rise }) => rise) : fit!.fromMs;
  return Math.max(
    registeredAtMs,
    readyAtMs + reportDelayMs(truth, process, { fromMs: fit!.fromMs, toMs: readyAtMs }),
    ...cutOffs.map(({ toMs }) => toMs + graceMs('slow-return', RETURN_MS - LATENCY_MS)),
    ...excusing('session-ends', isolations).map(({ toMs }) => toMs + RETURN_MS - LATENCY_MS),
    ...drainsOf(process).map(({ liftedAtMs }) => liftedAtMs),
  );
}

function reportDelayMs(truth: Truth, process: Process, { fromMs, toMs }: Interval): number {
  const isDelayed =
    process.transport === 'run-remote' &&
    truth.platformFaults.flat().some((each) => overlaps(each, { fromMs, toMs: toMs + LATENCY_MS }));
  return isDelayed ? graceMs('run-reports-late', TAKEOVER_MS) : 0;
}

/** Why the process must get no calls by now. */
function objectionTo(truth: Truth, process: Process, seenFor: SeenFor): Objection | undefined {
  const { fitness, life, revokedAtMs } = process;
  if (revokedAtMs < Infinity && seenFor(lastFaultAfterRevocationMs(truth, revokedAtMs)) > REVOCATION_MS)
    return ['Revocation', `whose token was revoked at ${inSeconds(revokedAtMs)}`];
  const programStartMs = isSupervised(process) ? (process.runs.at(-1)?.fromMs ?? 0) : 0;
  const drains = drainsOf(process).filter(
    (each) => each.askedAtMs >= programStartMs || !process.drains.includes(each) || !forgives('drain-ends-at-restart'),
  );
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
  return isOpen(life) ? objectionToLive(truth, process, seenFor) : objectionToDead(truth, process, seenFor);
}

/** A dead instance has left every view after twice its time to live. */
function objectionToDead(truth: Truth, process: Process, seenFor: SeenFor): Objection | undefined {
  const { application, life, ttlMs } = process;
  const elections = isDirect(process) ? excusing('dead-with-election', electionsOf(truth)) : [];
  const sinceMs = lastOfChain(elections, life.toMs, ttlMs + LATENCY_MS);
  const deadTogether = truth
    .instancesOf(application)
    .filter((each) => Math.abs(each.life.toMs - life.toMs) <= ttlMs + PRESERVATION_MS);
  const preservedMs = deadTogether.length >= MANY ? graceMs('self-preservation', PRESERVATION_MS) : 0;
  if (seenFor(sinceMs) <= 2 * ttlMs + preservedMs) return undefined;
  if (isDyingInSeries(truth, process, seenFor) && forgives('dead-in-series')) return undefined;
  const heir = truth.processes.findLast((each) => keyOf(each) === keyOf(process))!;
  return heir.application === application
    ? ['DeadInstance', `which ended at ${inSeconds(life.toMs)}`]
    : ['RightService', `which ended at ${inSeconds(life.toMs)}, and whose address belongs to ${heir.name}`];
}

/** Whether platforms have failed one after another since the death, with at most a time to live between them and after the last. */
function isDyingInSeries(truth: Truth, process: Process, seenFor: SeenFor): boolean {
  const { life, ttlMs } = process;
  const failures = truth.platformFaults
    .flat()
    .map(({ fromMs }) => ({ fromMs, toMs: noticedAtMs(truth, fromMs) }))
    .filter(({ toMs }) => toMs > life.toMs);
  const endMs = lastOfChain(failures, life.toMs, ttlMs);
  const isSeries = failures.filter(({ toMs }) => toMs <= endMs).length > 1;
  return !isDirect(process) && isSeries && seenFor(endMs) <= ttlMs + LATENCY_MS;
}

function objectionToLive(truth: Truth, process: Process, seenFor: SeenFor): Objection | undefined {
  const { cutOffs, drains, fitness, registeredAtMs } = process;
  if (isOpen(fitness.at(-1)) || checkOf(process) === undefined) return undefined;
  const sinceMs = Math.max(
    registeredAtMs,
    fitness.at(-1)?.toMs ?? 0,
    ...cutOffs.map(({ toMs }) => toMs + graceMs('slow-return', RETURN_MS)),
  );
  let dueAtMs = verdictAtMs(truth, process, sinceMs, ({ fall }) => fall);
  const meanwhile = { fromMs: sinceMs, toMs: dueAtMs };
  const isMeanwhile = (interval: Interval): boolean => overlaps(interval, meanwhile);
  const illCount = truth.processes.filter(({ illnesses }) => illnesses.some(isMeanwhile)).length;
  if (
    !isSupervised(process) &&
    illCount >= MANY &&
    outagesOf(truth).some(isMeanwhile) &&
    forgives('many-failing-checks')
  )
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
      toMs: Math.min(one.toMs, other.toMs) + graceMs('catching-up', PLATFORM_START_MS),
    })),
  );
  return [...outages.filter(({ of }) => of === 'members'), ...together.filter(({ fromMs, toMs }) => fromMs < toMs)];
}

function lastFaultAfterRevocationMs(truth: Truth, revokedAtMs: number): number {
  const crashes = truth.platformCrashesAtMs.map((fromMs) => ({ fromMs, toMs: fromMs + TAKEOVER_MS }));
  const faults = excusing('late-revocation', [...outagesOf(truth), ...takeoversOf(truth), ...crashes]);
  return lastOfChain(faults, revokedAtMs, REVOCATION_MS);
}

/** When the work of a failed platform had not yet moved to the other. */
function takeoversOf(truth: Truth): Interval[] {
  return truth.platformFaults
    .flat()
    .map(({ fromMs, toMs }) => ({ fromMs, toMs: Math.min(toMs, noticedAtMs(truth, fromMs)) }));
}

/** By when Corral has noticed that a platform failed at `failedAtMs`. Each election of a leader starts that time again. */
function noticedAtMs(truth: Truth, failedAtMs: number): number {
  return lastOfChain(electionsOf(truth), failedAtMs, TAKEOVER_MS) + TAKEOVER_MS;
}

const electionsOf = ({ outages }: Truth): Interval[] => outages.filter(({ of }) => of !== 'platforms');

/** The end of the last fault that begins within `gapMs` of the start or of an earlier such fault. */
function lastOfChain(faults: readonly Interval[], startMs: number, gapMs: number): number {
  return faults
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .reduce((lastMs, { fromMs, toMs }) => (fromMs <= lastMs + gapMs ? Math.max(lastMs, toMs) : lastMs), startMs);
}

/** The part of an interval outside of faults and the recoveries from them. */
function sightMs(faults: readonly Interval[], { fromMs, toMs }: Interval): number {
  if (fromMs >= toMs) return 0;
  const recoveries = faults.map((fault) => ({ fromMs: fault.toMs, toMs: fault.toMs + RECOVERY_MS }));
  const blind = merged([...excusing('stale-view', faults), ...excusing('catching-up', recoveries)]);
  return blind.reduce(
    (leftMs, each) => leftMs - Math.max(0, Math.min(each.toMs, toMs) - Math.max(each.fromMs, fromMs)),
    toMs - fromMs,
  );
}
