/**
 * Planned work fails no call, and neither does an outage of Corral. The operator never takes the last instance away by hand, so a call may
 * fail only if its instance has died or fallen ill, or if a known limit applies.
 */
import type { Call } from '../world/caller.js';
import { forgives } from '../world/excuses.js';
import { type Interval, isOpen, overlaps } from '../world/interval.js';
import type { CallerPlan, Plan } from '../world/plan.js';
import { describeProcess, isDirect, isSupervised, type Process } from '../world/process.js';
import type { Truth } from '../world/truth.js';
import { type Circumstance, circumstancesOf, Violation } from '../world/violation.js';
import { keyOf } from '../world/world.js';
import { circumstancesOfProgram } from './circumstances.js';

/** After a fault of the servers, every caller has caught up within this time. */
const SERVER_RECOVERY_MS = 20_000;
/** A process that has died or fallen ill is out of every view within this time, and one that has recovered is back. */
const PROCESS_RECOVERY_MS = 50_000;
/** A machine that is switched on has replaced the registrations of its dead processes within this time. */
const RESTART_MS = 12_000;
/** Every caller that opens new connections has stopped using a drained instance within this time. */
const DRAIN_MS = 8000;
/** `corral run` registers a program within this time after it is ready. */
const REGISTRATION_MS = 1500;

const ROUTES: Readonly<Record<CallerPlan['route'], readonly Circumstance[]>> = {
  pool: ['through a pool'],
  DNS: ['through DNS'],
  list: ['through a list'],
  nginx: ['through a proxy', 'through nginx'],
  Envoy: ['through a proxy', 'through Envoy'],
  'Envoy with TCP': ['through a proxy', 'through Envoy', 'kept connection'],
};

const FAILURES: Readonly<Record<Call['answer'], readonly Circumstance[]>> = {
  cut: ['call was cut'],
  refused: ['nothing listened'],
  unreachable: ['nothing listened'],
  'not ready': ['not ready'],
  'no instance': ['no instance'],
  ill: [],
  ok: [],
};

export function checkFailedCall(truth: Truth, plan: Plan, call: Call): void {
  const { answer, caller, process } = call;
  const all = truth.instancesOf(caller.application);
  const usable = all.filter(({ version }) => (caller.version ?? version) === version);
  // A call that finds a process still starting may be meant for a killed one at the same endpoint.
  const wasMeant = (each: Process): boolean =>
    each === process || (answer === 'not ready' && each.death === 'killed' && keyOf(each) === keyOf(process!));
  // A balancer that has been refused has tried the other instances too.
  const involved = process === undefined || answer === 'refused' ? usable : all.filter(wasMeant);
  // Calls do not belong on a drained instance, so its troubles excuse none.
  const isDrained = ({ drains }: Process): boolean =>
    drains.some(({ doneAtMs, liftAskedAtMs }) => doneAtMs + DRAIN_MS < call.fromMs && call.toMs < liftAskedAtMs);
  const explains = (each: Process): boolean =>
    wasTroubled(each, call) &&
    (!isDrained(each) || answer !== 'ill' || (caller.route === 'Envoy with TCP' && forgives('kept-connection')));
  // The troubles of one instance do not explain why a caller knows none, while another has been serving all the time.
  const lately = { fromMs: call.fromMs - DRAIN_MS, toMs: call.toMs };
  const hasLostSteadyOne = answer === 'no instance' && usable.some((each) => hasServedThroughout(each, lately));
  if (!hasLostSteadyOne && involved.some(explains)) return;
  // The operator has put the machine back before it worked, and Corral cannot know that until the registration has expired.
  const isUndoneEarly = process?.machine.evacuations.every(({ liftAskedAtMs }) => liftAskedAtMs <= call.toMs);
  const downtime = process?.machine.downtimes.at(-1);
  if (isUndoneEarly === true && downtime !== undefined && downtime.toMs + RESTART_MS >= call.fromMs) return;

  const live = usable.filter(({ life }) => isOpen(life));
  const isAboutToRegister = (each: Process): boolean =>
    isSupervised(each) && call.fromMs < (each.fitness[0]?.fromMs ?? -Infinity) + REGISTRATION_MS;
  const successors = live.filter(({ leavingAtMs }) => leavingAtMs === Infinity);
  const isReturning = ({ cutOffs, ttlMs }: Process): boolean =>
    cutOffs.some(
      ({ fromMs, toMs }) => toMs - fromMs >= ttlMs / 2 && toMs <= call.fromMs && call.fromMs < toMs + RESTART_MS,
    );
  // A slow return excuses only an operator who has not asked Corral before taking the other instances away.
  const wasCorralAsked =
    truth.approvedStops.some((each) => overlaps(each, call)) ||
    usable.some(({ machine }) =>
      machine.evacuations.some(({ askedAtMs, liftedAtMs }) => overlaps({ fromMs: askedAtMs, toMs: liftedAtMs }, call)),
    );
  const isAbsent = (each: Process): boolean =>
    (isAboutToRegister(each) && forgives('run-registers-late')) ||
    (!wasCorralAsked && isReturning(each) && forgives('slow-return'));
  if (answer === 'no instance' && successors.length > 0 && successors.every(isAbsent)) return;
  const faults = serverFaultsAround(truth, call);
  if (faults.length > 0 && isExcusedByServers(truth, call, usable, faults)) return;

  const subjects = process === undefined ? live : [process];
  const isEvacuated = ({ machine }: Process): boolean =>
    machine.evacuations.some(({ askedAtMs, liftedAtMs }) =>
      overlaps({ fromMs: askedAtMs, toMs: liftedAtMs + SERVER_RECOVERY_MS }, call),
    );
  const isSwitchedOff = process?.machine.downtimes.some((each) => overlaps(each, call));
  throw new Violation(
    faults.length > 0 ? 'CallsSurviveOutage' : 'NoFailedCall',
    `a call through ${caller.route} ${process === undefined ? '' : `to ${describeProcess(process)} `}failed: ${answer}`,
    [
      ...ROUTES[caller.route],
      ...FAILURES[answer],
      ...new Set(subjects.flatMap(circumstancesOfProgram)),
      ...circumstancesOf({
        filtered: caller.version !== undefined,
        'switched off': isSwitchedOff,
        'stopped gracefully':
          process !== undefined && !isSwitchedOff && !isOpen(process.fitness.at(-1)) && process.fitness.length > 0,
        'host was being evacuated': (process === undefined ? usable : subjects).some(isEvacuated),
        'another stop was approved': truth.approvedStops.some((each) => overlaps(each, call)),
        'wall clocks differ': plan.skewMsMax > 0,
      }),
    ],
  );
}

const isRecent = ({ fromMs, toMs }: Interval, call: Call): boolean =>
  overlaps({ fromMs, toMs: toMs + SERVER_RECOVERY_MS }, call);

/** A pool needs no platform to learn that an instance with a session stops. */
function serverFaultsAround({ outages, platformFaults }: Truth, call: Call): Interval[] {
  const { caller, process } = call;
  const needsNoPlatform = caller.route === 'pool' && process !== undefined && isDirect(process);
  const faults = needsNoPlatform
    ? outages.filter(({ of }) => of !== 'platforms')
    : [...outages, ...platformFaults.flat()];
  return faults.filter((each) => isRecent(each, call));
}

/** A fault of the servers may keep a change from a caller. It may not take away an instance that the caller had before. */
function isExcusedByServers(
  truth: Truth,
  call: Call,
  usable: readonly Process[],
  faults: readonly Interval[],
): boolean {
  const { caller, process } = call;
  if (process !== undefined) return false;
  // A change just before the fault may not have reached the caller either.
  const unheard = { fromMs: Math.min(...faults.map(({ fromMs }) => fromMs)) - DRAIN_MS, toMs: call.toMs };
  const steady = usable.filter((each) => hasServedThroughout(each, unheard));
  if (steady.length === 0) return false;
  const hasNoPlatform = truth.platformFaults.every((own) => own.some((each) => isRecent(each, call)));
  return caller.route === 'DNS' && hasNoPlatform && forgives('dns-needs-platform');
}

/** Whether the instance was ready, reachable and in service for the whole time. */
function hasServedThroughout(process: Process, during: Interval): boolean {
  const { cutOffs, drains, fitness, leavingAtMs, machine } = process;
  const absences = [
    ...[...drains, ...machine.evacuations].map(({ askedAtMs, liftedAtMs }) => ({
      fromMs: askedAtMs,
      toMs: liftedAtMs,
    })),
    ...cutOffs.map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs + PROCESS_RECOVERY_MS })),
  ];
  return (
    fitness.some(({ fromMs, toMs }) => fromMs <= during.fromMs && toMs > during.toMs) &&
    leavingAtMs > during.toMs &&
    !absences.some((each) => overlaps(each, during)) &&
    !wasTroubled(process, during)
  );
}

/** Whether a fault has lately killed the process, made it ill, or cut it off while its machine was in service. */
function wasTroubled({ cutOffs, death, illnesses, life, machine }: Process, call: Interval): boolean {
  const troubles = [
    ...illnesses.map(({ fromMs, toMs }) => ({ fromMs: Math.min(fromMs, call.toMs), toMs })),
    ...cutOffs.filter((each) => !machine.downtimes.some(({ fromMs }) => fromMs === each.fromMs)),
    ...(death === 'killed' || death === 'vanished' ? [{ fromMs: life.toMs, toMs: life.toMs }] : []),
  ];
  return troubles.some(({ fromMs, toMs }) => overlaps({ fromMs, toMs: toMs + PROCESS_RECOVERY_MS }, call));
}
