import { type CommandOutcome, runCommand, runCommandForOutcome } from '../corral/command.js';
import type { Servers } from '../corral/servers.js';
import { checkQuorum, checkRefusal } from '../judges/evacuations.js';
import type { Dice } from '../world/dice.js';
import { isOpen } from '../world/interval.js';
import { ADMIN } from '../world/plan.js';
import type { Machine } from '../world/process.js';
import type { LiveProcess, Scheduler } from '../world/scheduler.js';
import type { World } from '../world/world.js';
import type { DatabaseAdministrator } from './database-administrator.js';
import { drainFrom } from './drains.js';

/** Takes machines out of service. It believes exit code 0 by acting on it: the machine goes down at once. */
export class Evacuator {
  readonly #world: World;
  readonly #dice: Dice;

  constructor(
    private readonly servers: Servers,
    private readonly scheduler: Scheduler,
    private readonly administrator: DatabaseAdministrator | undefined,
  ) {
    this.#world = servers.world;
    this.#dice = servers.world.dice.fork();
  }

  /** Evacuates a machine, works on it, and puts it back. */
  async maintain(machine: Machine): Promise<void> {
    const dice = this.#dice;
    const world = this.#world;
    const evacuation = drainFrom(world.nowMs);
    const event = this.administrator?.group.begin('switchover');
    const run = (...flags: string[]): Promise<CommandOutcome> =>
      runCommandForOutcome(this.servers, dice, {
        words: ['evacuate', machine.name, ...flags],
        isDirect: dice.chance(0.3),
        token: ADMIN,
      });
    const undo = async (): Promise<void> => {
      evacuation.liftAskedAtMs = world.nowMs;
      // The command fails if nothing was evacuated, and during an outage. Only the second is worth another try.
      const isDone = async (): Promise<boolean> => {
        const { code, complaint } = await run('--undo');
        return code === 0 || (evacuation.doneAtMs === Infinity && complaint?.includes('is not evacuated') === true);
      };
      for (let tries = 0; tries < 10 && !(await isDone()); tries += 1) await world.sleep(5000);
      evacuation.liftedAtMs = world.nowMs;
    };
    machine.evacuations.push(evacuation);
    if ((await run('--timeout', '40s')).code === 0) {
      evacuation.doneAtMs = world.nowMs;
      world.count('evacuations');
      const downMs = dice.between(8000, 25_000);
      const isUnplugged = machine.memberId === undefined && this.administrator === undefined && dice.chance(0.4);
      const downtime = isUnplugged ? this.#unplug(machine, downMs) : this.#switchOff(machine, downMs);
      await Promise.all([downtime, world.sleep(downMs + dice.pick([-1000, 6000, 12_000])).then(undo)]);
    } else {
      world.count('refused evacuations');
      world.judge(() => checkRefusal(world, machine, evacuation));
      await undo();
    }
    if (event !== undefined) event.toMs = world.nowMs;
  }

  /** Asks `may-stop`, as a script does before a restart, and stops the process some seconds after a yes. */
  async restartIfAllowed(live: LiveProcess): Promise<void> {
    const world = this.#world;
    if ((await runCommand(this.servers, this.#dice, { words: ['may-stop', live.process.name], isDirect: true })) !== 0)
      return;
    const approval = world.fromNow();
    world.truth.approvedStops.push(approval);
    await world.sleep(this.#dice.between(0, 8000));
    if (this.scheduler.live.includes(live)) live.stop(5000);
    await live.ended;
    await world.until(() => this.scheduler.isReady(live.replica), 40_000);
    // A resolver remembers for some seconds that there was no instance.
    await world.sleep(7000);
    approval.toMs = world.nowMs;
  }

  async #switchOff(machine: Machine, downMs: number): Promise<void> {
    const world = this.#world;
    const { memberId } = machine;
    const downtime = world.fromNow();
    machine.downtimes.push(downtime);
    world.log(`operator: switches ${machine.name} off for ${downMs} ms`);
    for (const live of this.#processesOn(machine)) live.kill(0, 'switched off');
    const agent = this.administrator?.agents.find(({ server }) => server.machine === machine);
    agent?.loseMachine();
    if (memberId !== undefined) {
      world.cluster.ensemble.setMemberRunning(memberId, false);
      world.judge(() => checkQuorum(world));
    }
    await world.sleep(downMs);
    world.log(`operator: switches ${machine.name} on`);
    downtime.toMs = world.nowMs;
    if (memberId !== undefined) world.cluster.ensemble.setMemberRunning(memberId, true);
    agent?.start();
  }

  /** Work on the network: the processes keep running, and reach nothing. */
  async #unplug(machine: Machine, downMs: number): Promise<void> {
    const world = this.#world;
    const downtime = world.fromNow();
    const processes = this.#processesOn(machine);
    machine.downtimes.push(downtime);
    world.log(`operator: unplugs ${machine.name} for ${downMs} ms`);
    for (const { host, process } of processes) {
      process.cutOffs.push(downtime);
      world.cluster.cutOff(host);
    }
    await world.sleep(downMs);
    world.log(`operator: plugs ${machine.name} in`);
    downtime.toMs = world.nowMs;
    for (const { host } of processes) world.cluster.heal(host);
  }

  #processesOn(machine: Machine): LiveProcess[] {
    return this.scheduler.started.filter(({ process }) => process.machine === machine && isOpen(process.life));
  }
}
