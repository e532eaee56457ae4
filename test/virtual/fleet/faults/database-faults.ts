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

  async any(durationMs: number): Promise<void> {
    const dice = this.#dice;
    const { cluster } = this.world;
    const { agents, primary } = this.administrator;
    const standby = dice.pick(agents.filter((each) => each !== primary));
    const fail = (kind: DatabaseEvent['kind'], agent: DatabaseAgent | undefined, how: string, begin: Break) => () =>
      this.#fail(agent, { kind, how, begin, durationMs });
    const crashServer: Break = ({ server }) => (server.crash(), () => undefined);
    const killAgent: Break = (agent) => (agent.kill(), () => agent.start());
    const freezeAgent: Break = ({ host }) => (host.freeze(), () => host.resume());
    const cutAgent: Break = ({ host }) => (cluster.cutOff(host), () => cluster.heal(host));
    await dice.weighted([
      [3, fail('primary dies', primary, 'loses its machine', loseMachine)],
      [1, fail('primary dies', primary, 'crashes', crashServer)],
      [1, fail('agent of the primary fails', primary, 'loses its agent', killAgent)],
      [2, fail('agent of the primary fails', primary, 'has a frozen agent', freezeAgent)],
      [2, () => this.silencePrimaryAgent(durationMs)],
      [3, fail('standby dies', standby, 'loses its machine', loseMachine)],
      [1, fail('standby dies', standby, 'has a frozen agent', freezeAgent)],
      [1, fail('standby dies', standby, 'cannot reach Corral', cutAgent)],
      [2, fail('standby lags', standby, 'cannot reach the primary', setting({ isIsolated: true }))],
      [3, fail('standby lags', standby, 'has a slow disk', setting({ flushEveryTicks: 12 }))],
      [1, fail('busy disk', primary, 'has a busy disk', setting({ flushEveryTicks: 10 }))],
      [2, fail('disk hangs', primary, 'has a hung disk', setting({ isDiskHung: true }))],
      [2, fail('replication is cut', primary, 'cannot be reached by its standbys', setting({ isIsolated: true }))],
      [2, fail('replay is stuck', standby, 'replays nothing', setting({ isReplayStuck: true }))],
      [1, () => this.#failCorral('Corral is down', () => this.serverFaults.stopMembers(durationMs))],
      [1, () => this.#failCorral('leader changes', () => this.serverFaults.changeLeader())],
    ])();
  }

  /** The primary keeps running, and only its lease keeps it from accepting writes beside its successor. */
  silencePrimaryAgent(durationMs: number): Promise<void> {
    const { cluster } = this.world;
    const begin: Break = ({ host }) => (cluster.cutOff(host), () => cluster.heal(host));
    return this.#fail(this.administrator.primary, {
      kind: 'primary loses Corral',
      how: 'cannot reach Corral',
      begin,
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

  /** The status has said that the group would survive this. */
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

  async #failCorral(kind: DatabaseEvent['kind'], fault: () => Promise<void>): Promise<void> {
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
