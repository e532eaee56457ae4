import { type Api, ProblemError } from '@corral/api';
import { runCommand } from '../corral/command.js';
import { DatabaseAgent, GROUP } from '../corral/database-agent.js';
import type { Servers } from '../corral/servers.js';
import { DatabaseJudge, RECOVERY_MS } from '../judges/databases.js';
import { DatabaseGroup } from '../world/database.js';
import type { Dice } from '../world/dice.js';
import { Violation } from '../world/violation.js';
import type { World } from '../world/world.js';

/** Sets a database group up, and does the planned work on it. */
export class DatabaseAdministrator {
  readonly group: DatabaseGroup;
  readonly judge: DatabaseJudge;
  readonly agents: readonly DatabaseAgent[];
  readonly #servers: Servers;
  readonly #world: World;
  readonly #dice: Dice;
  readonly #failover: Api['failover'];

  constructor(servers: Servers) {
    const { world } = servers;
    this.#servers = servers;
    this.#world = world;
    this.#dice = world.dice.fork();
    this.#failover = servers.newRemoteApi(this.#dice).failover;
    this.group = new DatabaseGroup(world);
    this.judge = new DatabaseJudge(world, this.group);
    this.agents = this.group.servers.map((server) => new DatabaseAgent(servers, this.group, server));
  }

  get primary(): DatabaseAgent | undefined {
    return this.agents.find(({ server }) => server.state === 'primary');
  }

  /** The first server founds the group, and the others copy it. */
  async setUp(): Promise<void> {
    const world = this.#world;
    world.spawn(this.group.keepCommitting(() => this.judge.check()));
    for (const [index, agent] of this.agents.entries()) {
      agent.start();
      // An empty server waits for the standbys that its commits require.
      if (index < this.group.synchronousCount) continue;
      await world.until(() => this.group.primary !== undefined, RECOVERY_MS);
    }
    await this.requireRecovery();
  }

  /** Whether the status says "ready to fail over" now. */
  async isReady(): Promise<boolean> {
    try {
      return (await this.#failover.status({ group: GROUP })).readiness?.state === 'ready';
    } catch (error) {
      if (!(error instanceof ProblemError) || error.kind === 'internal-error') throw error;
      return false;
    }
  }

  /** With nothing broken, the group must commit, and say that it is ready if it has a standby to spare. */
  async requireRecovery(): Promise<void> {
    const world = this.#world;
    const { servers, synchronousCount } = this.group;
    if (!(await world.until(() => this.judge.isSettled, RECOVERY_MS))) {
      const states = servers.map(
        ({ id, isStreaming, state }) =>
          `${id} is ${state}${state === 'standby' && !isStreaming ? ' and does not replicate' : ''}`,
      );
      throw new Violation('Recovery', `nothing is broken, but the group is not whole: ${states.join(', ')}`);
    }
    if (servers.length - 2 < synchronousCount) return;
    for (const sinceMs = world.nowMs; !(await this.isReady()); await world.sleep(2000))
      world.judge(() => this.judge.checkUnready(sinceMs));
  }

  async switchOver(): Promise<void> {
    const world = this.#world;
    const [before, wasSettled] = [this.group.primary, this.judge.isSettled];
    const event = this.group.begin('switchover');
    const code = await runCommand(this.#servers, this.#dice, {
      words: ['failover', 'switch', GROUP],
      isDirect: this.#dice.chance(0.3),
    });
    event.toMs = world.nowMs;
    const isUndisturbed = wasSettled && this.group.events.every((each) => each === event || each.toMs < event.fromMs);
    const hasSwitched = this.group.primary !== undefined && this.group.primary !== before;
    if (!isUndisturbed || (code === 0 && hasSwitched)) return;
    world.onViolation(
      new Violation(
        'Switchover',
        `the command exited with ${code}, and the primary has ${hasSwitched ? '' : 'not '}changed`,
      ),
    );
  }

  /** Restarts one agent after another beside its running database, as an upgrade of Corral does. */
  async upgradeAgents(): Promise<void> {
    const world = this.#world;
    const event = this.group.begin('agent is upgraded');
    const first = this.#dice.between(0, this.agents.length - 1);
    for (const agent of [...this.agents.slice(first), ...this.agents.slice(0, first)]) {
      if (!agent.isRunning) continue;
      world.log(`operator: upgrades the agent of ${agent.server.id}`);
      await agent.leave();
      await world.sleep(this.#dice.between(300, 8000));
      agent.start();
      await world.sleep(this.#dice.between(2000, 4000));
    }
    event.toMs = world.nowMs;
  }

  /**
   * The operator takes a primary that Corral cannot see for dead, and forces a standby. When its commits wait, the operator makes it asynchronous for a
   * while, but never claims that the former primary has stopped.
   */
  async forceFailover(agent: DatabaseAgent): Promise<void> {
    const world = this.#world;
    const event = this.group.begin('failover is forced');
    await runCommand(this.#servers, this.#dice, {
      words: ['failover', 'switch', GROUP, '--force', '--accept-data-loss', '--to', agent.server.id],
      isDirect: this.#dice.chance(0.3),
    });
    for (const synchronousCount of [0, this.group.synchronousCount]) {
      world.log(`operator: sets synchronousCount of ${agent.server.id} to ${synchronousCount}`);
      await agent.stop();
      agent.start(synchronousCount);
      await world.sleep(this.#dice.between(3000, 8000));
    }
    event.toMs = world.nowMs;
  }

  /** Stops and starts one agent with its database. */
  async restartAgent(): Promise<void> {
    const world = this.#world;
    const agent = this.#dice.pick(this.agents);
    const event = this.group.begin('agent restarts');
    world.log(`operator: restarts the agent of ${agent.server.id}`);
    await agent.stop();
    // A stopped agent shuts its PostgreSQL server down.
    agent.server.crash();
    await world.sleep(this.#dice.between(500, 5000));
    agent.start();
    event.toMs = world.nowMs;
  }
}
