import type { DatabaseAgent } from '../corral/database-agent.js';
import type { DatabaseAdministrator } from '../operator/database-administrator.js';
import type { DatabaseEvent } from '../world/database.js';
import type { Dice } from '../world/dice.js';
import type { World } from '../world/world.js';
import type { ServerFaults } from './server-faults.js';
import { OneAtATime } from './storm.js';

/** Begins a fault, and returns how to repair it. */
type Break = (agent: DatabaseAgent) => () => void;

interface DatabaseFault {
  readonly kind: DatabaseEvent['kind'];
  readonly how: string;
  readonly begin: Break;
  readonly durationMs: number;
  /** Set if the status has promised to survive the fault, which may then come on top of another. */
  readonly isTrusted?: boolean;
}

/** What goes wrong with database servers and their agents. Each server suffers one fault at a time. */
export class DatabaseFaults {
  readonly #dice: Dice;
  readonly #turns = new OneAtATime();

  constructor(
    private readonly world: World,
    private readonly administrator: DatabaseAdministrator,
    private readonly serverFaults: ServerFaults,
  ) {
    this.#dice = world.dice.fork();
  }

  readonly #cutAgent: Break = ({ host }) => {
    const { cluster } = this.world;
    cluster.cutOff(host);
    return () => cluster.heal(host);
  };

  async any(durationMs: number): Promise<void> {
    const dice = this.#dice;
    const { agents, primary } = this.administrator;
    const standby = dice.pick(agents.filter((each) => each !== primary));
    const fail = (kind: DatabaseEvent['kind'], agent: DatabaseAgent | undefined, how: string, begin: Break) => () =>
      this.#fail(agent, { kind, how, begin, durationMs });
    const crashServer: Break = ({ server }) => (server.crash(), () => undefined);
    const killAgent: Break = (agent) => (agent.kill(), () => agent.start());
    const freezeAgent: Break = ({ host }) => (host.freeze(), () => host.resume());
    await dice.weighted([
      [3, fail('primary dies', primary, 'loses its machine', loseMachine)],
      [1, fail('primary dies', primary, 'crashes', crashServer)],
      [1, fail('agent of the primary fails', primary, 'loses its agent', killAgent)],
      [2, fail('agent of the primary fails', primary, 'has a frozen agent', freezeAgent)],
      [2, () => this.silencePrimaryAgent(durationMs)],
      [3, fail('standby dies', standby, 'loses its machine', loseMachine)],
      [1, fail('standby dies', standby, 'has a frozen agent', freezeAgent)],
      [1, fail('standby dies', standby, 'cannot reach Corral', this.#cutAgent)],
      [2, fail('standby lags', standby, 'cannot reach the primary', setting({ isIsolated: true }))],
      [3, fail('standby lags', standby, 'has a slow disk', setting({ flushEveryTicks: 12 }))],
      [1, fail('busy disk', primary, 'has a busy disk', setting({ flushEveryTicks: 10 }))],
      [2, fail('disk hangs', primary, 'has a hung disk', setting({ isDiskHung: true }))],
      [2, fail('replication is cut', primary, 'cannot be reached by its standbys', setting({ isIsolated: true }))],
      [2, fail('replay is stuck', standby, 'replays nothing', setting({ isReplayStuck: true }))],
      [1, () => this.#stopCorral(durationMs)],
      [1, () => this.#fillStandbys(durationMs)],
      [1, () => this.#asEvent('leader changes', () => this.serverFaults.changeLeader())],
    ])();
  }

  /** The primary keeps running, and only its lease keeps it from accepting writes beside its successor. */
  silencePrimaryAgent(durationMs: number): Promise<void> {
    return this.#fail(this.administrator.primary, {
      kind: 'primary loses Corral',
      how: 'cannot reach Corral',
      begin: this.#cutAgent,
      durationMs,
    });
  }

  /** One standby falls behind. Then the primary dies, and in a rack that loses power another standby dies with it. */
  async failWhileOneLags(durationMs: number): Promise<void> {
    const { agents, group, primary } = this.administrator;
    const standbys = agents.filter((each) => each !== primary);
    // The preferred standby is the one that a wrong decision would promote.
    const [laggard, other] = standbys.sort((a, b) => b.server.priority - a.server.priority);
    const lag = setting({ flushEveryTicks: 1000 });
    const lagging = this.#fail(laggard, {
      kind: 'standby lags',
      how: 'receives nothing',
      begin: lag,
      durationMs: 6000,
    });
    await this.world.sleep(this.#dice.between(1000, 5000));
    const death = { how: 'loses its machine', begin: loseMachine, durationMs };
    await Promise.all([
      lagging,
      this.#fail(primary, { ...death, kind: 'primary dies' }),
      this.#dice.chance(group.synchronousCount > 0 ? 0.6 : 0.2) &&
        this.#fail(other, { ...death, kind: 'standby dies' }),
    ]);
  }

  /** Attacks the argument that a synchronous primary may run without Corral: parts of the group lose Corral or each other, and return in any order. */
  async withoutCorral(durationMs: number): Promise<void> {
    const { agents, group } = this.administrator;
    const canForce = group.synchronousCount > 0 && agents.length === group.synchronousCount + 2;
    await this.#dice.weighted<() => Promise<unknown>>([
      [4, () => this.#split(durationMs)],
      [2, () => this.#stopCorralAndStandby(durationMs)],
      [2, () => Promise.all([this.#stopCorral(durationMs), this.#later(durationMs, () => this.any(durationMs))])],
      [canForce ? 4 : 0, () => this.#forceBehindSplit()],
    ])();
  }

  #stopCorral(durationMs: number): Promise<void> {
    return this.#asEvent('Corral is down', () => this.serverFaults.stopMembers(durationMs));
  }

  /** Acts at a random moment within this time. */
  #later(delayMsMax: number, act: () => unknown): Promise<unknown> {
    return this.world.sleep(this.#dice.between(0, delayMsMax)).then(act);
  }

  /** Each agent and each server is cut off for a time of its own, so the primary's lease, the sessions and the detachments race. */
  async #split(durationMs: number): Promise<void> {
    const { agents, group, primary } = this.administrator;
    const event = group.begin('network splits');
    this.world.count('faults');
    const during = (agent: DatabaseAgent, how: string, begin: Break): Promise<unknown> =>
      this.#later(6000, async () => {
        const repair = begin(agent);
        this.world.log(`fault: ${agent.server.id}, ${agent.server.state}, ${how}`);
        await this.world.sleep(this.#dice.between(Math.floor(durationMs / 2), durationMs));
        repair();
        this.world.log(`healed: ${agent.server.id} no longer ${how}`);
      });
    await Promise.all(
      agents.map((agent) =>
        Promise.all([
          this.#dice.chance(agent === primary ? 0.9 : 0.5) && during(agent, 'misses Corral', this.#cutAgent),
          this.#dice.chance(0.4) && during(agent, 'is split off', setting({ isSplitOff: true })),
        ]),
      ),
    );
    event.toMs = this.world.nowMs;
  }

  /** Stops Corral and one standby. The primary does not need that standby, so it must go on committing. */
  async #stopCorralAndStandby(durationMs: number): Promise<void> {
    const { agents, primary } = this.administrator;
    const standby = this.#dice.pick(agents.filter((each) => each !== primary));
    await this.#asEvent('Corral and a standby are down', async () => {
      const losing = this.#later(durationMs, () => {
        this.world.log(`fault: ${standby.server.id} loses its machine`);
        standby.loseMachine();
      });
      await Promise.all([this.serverFaults.stopMembers(durationMs), losing]);
      await this.#later(durationMs, () => standby.start());
    });
  }

  /** The primary and the standbys that it needs lose Corral and the last standby, which the operator then forces. */
  async #forceBehindSplit(): Promise<void> {
    const { agents, primary } = this.administrator;
    const forced = this.#dice.pick(agents.filter((each) => each !== primary));
    await this.#asEvent('network splits', async () => {
      this.world.log(`fault: all but ${forced.server.id} are split off, and cannot reach Corral`);
      const repairs = agents
        .filter((each) => each !== forced)
        .flatMap((agent) => [this.#cutAgent(agent), setting({ isSplitOff: true })(agent)]);
      await this.world.sleep(this.#dice.between(15_000, 25_000));
      await this.administrator.forceFailover(forced);
      await Promise.all(repairs.map((repair) => this.#later(5000, repair)));
    });
  }

  async #fillStandbys(durationMs: number): Promise<void> {
    const { agents, primary } = this.administrator;
    const standbys = agents.filter((each) => each !== primary);
    await this.#turns.run('full disks', () =>
      this.#asEvent('standbys are full', async () => {
        this.world.log(`fault: the standbys have full disks for ${durationMs} ms`);
        const repairs = standbys.map(setting({ isDiskFull: true }));
        await this.world.sleep(durationMs);
        for (const repair of repairs) repair();
      }),
    );
  }

  /** Kills the primary after the status has said that the group would survive that. */
  killTrustedPrimary(durationMs: number): Promise<void> {
    const { group, judge, primary } = this.administrator;
    const begin: Break = (agent) => {
      judge.expectSurvival(group.events.at(-1)!);
      return loseMachine(agent);
    };
    return this.#fail(primary, {
      kind: 'primary dies',
      how: 'loses its machine after "ready"',
      begin,
      durationMs,
      isTrusted: true,
    });
  }

  async #fail(
    agent: DatabaseAgent | undefined,
    { begin, durationMs, how, isTrusted, kind }: DatabaseFault,
  ): Promise<void> {
    const { world } = this;
    if (agent?.isRunning !== true) return;
    await this.#turns.run(isTrusted ? 'after the status' : agent, async () => {
      const event = this.administrator.group.begin(kind);
      world.log(`fault: ${agent.server.id}, ${agent.server.state}, ${how} for ${durationMs} ms`);
      world.count('faults');
      const repair = begin(agent);
      await world.sleep(durationMs);
      repair();
      event.toMs = world.nowMs;
      world.log(`healed: ${agent.server.id}`);
    });
  }

  async #asEvent(kind: DatabaseEvent['kind'], fault: () => Promise<void>): Promise<void> {
    const event = this.administrator.group.begin(kind);
    await fault();
    event.toMs = this.world.nowMs;
  }
}

const loseMachine: Break = (agent) => {
  agent.loseMachine();
  return () => agent.start();
};

const setting =
  (change: Partial<DatabaseAgent['server']>): Break =>
  ({ server }) => {
    const before = Object.fromEntries(Object.keys(change).map((key) => [key, server[key as keyof typeof server]]));
    Object.assign(server, change);
    return () => void Object.assign(server, before);
  };
