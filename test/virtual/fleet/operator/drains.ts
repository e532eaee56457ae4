import { runCommand } from '../corral/command.js';
import type { Servers } from '../corral/servers.js';
import { checkFailedCommand } from '../judges/evacuations.js';
import type { Dice } from '../world/dice.js';
import { type Drain, type Process, serviceOf } from '../world/process.js';

export const drainFrom = (askedAtMs: number): Drain => ({
  askedAtMs,
  doneAtMs: Infinity,
  liftAskedAtMs: Infinity,
  liftedAtMs: Infinity,
});

/** Runs `corral service drain`, and resolves with a function that runs `corral service enable`. A failed command may have had its effect. */
export async function drainInstance(servers: Servers, dice: Dice, process: Process): Promise<() => Promise<void>> {
  const { world } = servers;
  const succeeds = async (verb: string): Promise<boolean> => {
    const words = ['service', verb, serviceOf(process.application), process.name];
    const fromMs = world.nowMs;
    const code = await runCommand(servers, dice, { words, isDirect: dice.chance(0.3) });
    if (code !== 0) world.judge(() => checkFailedCommand(world, process, verb, fromMs));
    return code === 0;
  };
  const drain = drainFrom(world.nowMs);
  // The command names an id. If the replica restarts meanwhile, it may reach the next process with that name.
  const noteOnSuccessors = (): void => {
    for (const each of world.truth.processes) {
      const isSuccessor = each.name === process.name && each.life.fromMs >= drain.askedAtMs;
      if (isSuccessor) each.drains.push(drainFrom(drain.askedAtMs));
    }
  };
  process.drains.push(drain);
  if (await succeeds('drain')) drain.doneAtMs = world.nowMs;
  noteOnSuccessors();
  world.count('drains');
  return async () => {
    drain.liftAskedAtMs = world.nowMs;
    if (await succeeds('enable')) drain.liftedAtMs = world.nowMs;
  };
}
