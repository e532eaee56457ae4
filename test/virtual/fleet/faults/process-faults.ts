/** What goes wrong with one process, apart from its end. */
import type { Dice } from '../world/dice.js';
import { isOpen } from '../world/interval.js';
import { describeProcess, hidesIllness, isDirect, isRaw } from '../world/process.js';
import type { LiveProcess } from '../world/scheduler.js';
import type { World } from '../world/world.js';

/** A process that is cut off from the ensemble alone still answers probes and calls. */
export async function cutOff(
  world: World,
  { host, process }: LiveProcess,
  from: 'ensemble' | 'everything',
  durationMs: number,
): Promise<void> {
  if (process.cutOffs.some(isOpen) || (from === 'ensemble' && !isDirect(process))) return;
  const interval = world.fromNow();
  process.cutOffs.push(interval);
  world.log(`fault: ${describeProcess(process)} is cut off from ${from} for ${durationMs} ms`);
  world.count('faults');
  world.cluster.cutOff(host, from);
  await world.sleep(durationMs);
  // A host that has vanished meanwhile stays silent.
  if (process.death === undefined || process.death === 'killed') world.cluster.heal(host);
  interval.toMs = world.nowMs;
  if (isOpen(process.life)) world.log(`healed: ${describeProcess(process)}`);
}

/** The program fails its checks for a reason outside of its configuration. A raw subscriber could report that only as a rejection. */
export async function sicken(
  world: World,
  { launched: { program }, process }: LiveProcess,
  durationMs: number,
): Promise<void> {
  const hasStarted = process.subscribes ? isOpen(process.runs.at(-1)) : program?.isListening;
  if (isRaw(process) || hidesIllness(process) || hasStarted !== true) return;
  world.count('faults');
  program!.setAiling('environment', true);
  await world.sleep(durationMs);
  program!.setAiling('environment', false);
}

export function stepClock(world: World, { host, process }: LiveProcess, dice: Dice): void {
  if (world.plan.skewMsMax === 0) return;
  host.wallClockOffsetMs = world.drawSkewMs(dice);
  world.log(`fault: the clock of ${describeProcess(process)} jumps, and is off by ${host.wallClockOffsetMs} ms`);
}
