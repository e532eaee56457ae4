/**
 * Bounds on what Corral can know. Between "must be present" and "may be present" either answer is right: a process is known only some
 * time after its start, and its loss only after its time to live.
 */
import type { KnownLimit } from '../../known-limits.js';
import { excusing, forgives } from '../../world/excuses.js';
import { type Interval, merged, overlaps } from '../../world/interval.js';
import { isDirect, isSupervised, type Process } from '../../world/process.js';
import type { Truth } from '../../world/truth.js';

/** Without faults, a change reaches Corral or a process within this time. */
export const LATENCY_MS = 3000;
/** After a fault, clients have reconnected and repeated their reports within this time. */
const RECOVERY_MS = 8000;
/** A disturbance, with its recovery, that a process must outlast. Sessions last 10 s from the last heartbeat, and leases 30 s. */
const TOLERATED_MS = { direct: 6000, hosted: 28_000 };
/** A process that has gone is lost after at most this time without faults. */
const LOST_AFTER_MS = { direct: 13_000, hosted: 45_000 };
/** The default of `corral run --min-healthy`. */
const MIN_HEALTHY_MS = 1000;

const withRecovery = (faults: readonly Interval[]): Interval[] =>
  merged(faults.map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs + RECOVERY_MS })));

export const areServersRecovering = ({ outages }: Truth, nowMs: number): boolean =>
  withRecovery(outages).some(({ toMs }) => toMs >= nowMs);

/**
 * When faults may have kept a process from the servers, ordered and disjoint. A cut link is a fact of the world, but a fault of the servers
 * counts only through `limit`.
 */
export function disturbances(truth: Truth, limit: KnownLimit, process: Process): Interval[] {
  const outages = truth.outages.filter(({ of }) => of !== 'platforms' || !isDirect(process));
  return withRecovery([...excusing(limit, outages), ...process.cutOffs]);
}

/** Whether no fault has touched the link of this process. */
export const isConnected = ({ cutOffs }: Process, interval: Interval): boolean =>
  !withRecovery(cutOffs).some((each) => overlaps(each, interval));

/** Whether no fault has touched the link of this process, or the servers. A fault of the servers counts only through `limit`. */
export function isCalm(truth: Truth, limit: KnownLimit, interval: Interval, process?: Process): boolean {
  const isTouchedBy = (faults: readonly Interval[]): boolean =>
    withRecovery(faults).some((each) => overlaps(each, interval));
  return !isTouchedBy(process?.cutOffs ?? []) && !(isTouchedBy(truth.outages) && forgives(limit));
}

/**
 * Whether Corral must count the process as present. That holds if it has had a calm moment to become known, and has since neither left,
 * been replaced, nor been silent for its time to live.
 */
export function mustBePresent(truth: Truth, process: Process, atMs: number): boolean {
  const startMs = reportsFromMs(process);
  if (startMs === undefined || mayLeaveFromMs(process) <= atMs || replacedAtMs(truth, process) <= atMs) return false;
  const toleratedMs = TOLERATED_MS[isDirect(process) ? 'direct' : 'hosted'];
  let isKnown = false;
  let calmFromMs = startMs;
  for (const { fromMs, toMs } of merged([
    ...disturbances(truth, 'absent-subscriber', process),
    { fromMs: process.life.toMs, toMs: Infinity },
  ])) {
    if (fromMs > atMs) break;
    isKnown ||= fromMs - calmFromMs >= LATENCY_MS;
    isKnown &&= Math.min(toMs, atMs) - fromMs <= toleratedMs;
    calmFromMs = Math.max(calmFromMs, toMs);
  }
  return isKnown || atMs - calmFromMs >= LATENCY_MS;
}

/**
 * A supervisor may say goodbye after its program has crashed. The world learns that from the supervisor's exit, so it misses the goodbye of one
 * that is killed between the two.
 */
function mayLeaveFromMs(process: Process): number {
  const { death, leavingAtMs, life, runs } = process;
  const run = runs.at(-1);
  if (!isSupervised(process) || death === undefined || run?.crashedBy === undefined) return leavingAtMs;
  const isKilledAfterCrash = run.toMs < life.toMs && life.toMs <= run.toMs + LATENCY_MS;
  return isKilledAfterCrash ? Math.min(leavingAtMs, run.toMs + 1) : leavingAtMs;
}

/** `corral run` first reports when its program has stayed healthy for a second, so an illness before that puts the report off. */
function reportsFromMs(process: Process): number | undefined {
  const { fitness, illnesses, ownCheckMs, runs } = process;
  const [run, illness] = [runs[0], illnesses[0]];
  if (!isSupervised(process) || run === undefined || illness === undefined) return run?.fromMs;
  const hasCrashedBeforeIllness = run.crashedBy !== undefined && run.toMs < illness.fromMs;
  if (hasCrashedBeforeIllness) return run.fromMs;
  // A program that falls ill while it warms up is first fit after that illness.
  const fit = fitness.find(({ fromMs }) => fromMs < illness.toMs);
  const hasPassed = (fit?.toMs ?? 0) > run.fromMs + ownCheckMs + MIN_HEALTHY_MS;
  return hasPassed || !forgives('run-on-trial') ? run.fromMs : illness.toMs;
}

export function mustBePresentThroughout(truth: Truth, process: Process, { fromMs, toMs }: Interval): boolean {
  const gapEnds = disturbances(truth, 'absent-subscriber', process).map((each) => each.toMs);
  const moments = [fromMs, toMs, ...gapEnds.filter((atMs) => atMs > fromMs && atMs < toMs)];
  return moments.every((atMs) => mustBePresent(truth, process, atMs));
}

/**
 * Whether Corral may count the process as present. That holds if it has started, and Corral has not had the calm time to learn of its end.
 */
export function mayBePresent(truth: Truth, process: Process, { fromMs, toMs }: Interval): boolean {
  const { leavingAtMs, life } = process;
  if (life.fromMs > toMs) return false;
  const hasLeft = leavingAtMs < Infinity && isCalm(truth, 'lost-goodbye', { fromMs: leavingAtMs, toMs }, process);
  if (hasLeft) return fromMs < life.toMs + LATENCY_MS;
  const silence = { fromMs: fromMs - LOST_AFTER_MS[isDirect(process) ? 'direct' : 'hosted'], toMs };
  return life.toMs > silence.fromMs || !isCalm(truth, 'stale-report', silence, process);
}

/** When the next process with its name started. */
export function replacedAtMs(truth: Truth, process: Process): number {
  const later = truth.processes.slice(truth.processes.indexOf(process) + 1);
  return later.find(({ name }) => name === process.name)?.life.fromMs ?? Infinity;
}
