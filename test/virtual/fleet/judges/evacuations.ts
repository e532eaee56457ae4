/** An evacuation leaves Corral working, and is not refused when it is plainly safe. `calls.ts` judges what it does to callers. */
import { excusing, forgives } from '../world/excuses.js';
import { isOpen } from '../world/interval.js';
import { type Drain, isSupervised, type Machine, type Process } from '../world/process.js';
import { circumstancesOf, Violation } from '../world/violation.js';
import type { World } from '../world/world.js';

/** An instance that has been fit for this long is known as healthy, whatever its check. */
const SETTLED_MS = 25_000;

/** Runs when a machine with a member has been switched off. */
export function checkQuorum({ machines, plan }: World): void {
  const down = machines.filter(({ downtimes }) => isOpen(downtimes.at(-1)));
  if (down.length < 2) return;
  throw new Violation(
    'QuorumSurvives',
    `${down.map(({ name }) => name).join(' and ')} were switched off with Corral's consent, and each runs one of the three members`,
    circumstancesOf({ 'member under another name': plan.members === 'by another name' }),
  );
}

/** Runs when `corral evacuate` has not exited with 0. */
export function checkRefusal({ machines, nowMs, plan, truth }: World, machine: Machine, evacuation: Drain): void {
  const sinceMs = evacuation.askedAtMs - SETTLED_MS;
  const hasOtherWork = [
    ...machines
      .flatMap(({ evacuations }) => evacuations)
      .filter((each) => each !== evacuation)
      .map(({ liftedAtMs }) => liftedAtMs),
    ...truth.approvedStops.map(({ toMs }) => toMs),
  ].some((endMs) => endMs > sinceMs);
  // With faults, a database or a caller that needs one version, the refusal may be right, and the judge cannot tell.
  const isPlainFleet =
    plan.faultIntervalMs === Infinity &&
    plan.database === undefined &&
    plan.callers.every(({ version }) => version === undefined);
  const settled = truth.processes.filter(({ drains, fitness }) => {
    const fit = fitness.at(-1);
    return drains.length === 0 && fit !== undefined && fit.fromMs < sinceMs && fit.toMs > nowMs;
  });
  const isHere = settled.map((each) => each.machine === machine);
  if (hasOtherWork || !isPlainFleet || !isHere.includes(true) || !isHere.includes(false)) return;
  if (plan.callers.some(({ route }) => route === 'Envoy with TCP') && forgives('kept-connection')) return;
  throw new Violation(
    'EvacuationGetsThrough',
    `${machine.name} was not evacuated, although other machines have healthy instances`,
  );
}

/** Runs when `corral service drain` or `enable` has failed. That needs a fault, or an instance that was not there to be changed. */
export function checkFailedCommand({ truth }: World, process: Process, verb: string, fromMs: number): void {
  const faults = [...excusing('command-fails', [...truth.outages, ...truth.platformFaults.flat()]), ...process.cutOffs];
  const mayRestart = isSupervised(process) && process.subscribes && forgives('restarts-in-turn');
  const isSteady = isOpen(process.life) && process.leavingAtMs === Infinity && !mayRestart;
  const wasRegistered = Math.max(process.registeredAtMs, process.fitness[0]?.fromMs ?? Infinity) + SETTLED_MS < fromMs;
  if (!isSteady || !wasRegistered || faults.some(({ toMs }) => toMs + SETTLED_MS > fromMs)) return;
  throw new Violation('CommandWorks', `corral service ${verb} has failed for ${process.name}`);
}
