/** The real failover agent beside a simulated database server. */
import { type Driver, runFailoverAgent, type Watchdog } from '@corral/agent';
import { pause } from '@corral/client/internal';
import type { TestHost } from '@corral/client/testing';
import type { Lifecycle, Waiting } from '@corral/failover';
import type { DatabaseGroup, DatabaseServer } from '../world/database.js';
import type { Dice } from '../world/dice.js';
import type { World } from '../world/world.js';
import type { Servers } from './servers.js';

export const GROUP = 'shop-db';
const STEP_MS = 100;

type TimelineMark = ReturnType<NonNullable<Lifecycle['memory']>['read']>;

/** The agent of one server, across its restarts. It has the default settings of `corral failover run`. */
export class DatabaseAgent {
  readonly server: DatabaseServer;
  /** The host of the current run. */
  host!: TestHost;
  readonly #servers: Servers;
  readonly #group: DatabaseGroup;
  readonly #dice: Dice;
  /** The agent's state file. */
  #mark: TimelineMark;
  #watchdog!: Watchdog;
  #stop: (() => Promise<void>) | undefined;
  #log = '';

  constructor(servers: Servers, group: DatabaseGroup, server: DatabaseServer) {
    this.#servers = servers;
    this.#group = group;
    this.server = server;
    this.#dice = servers.world.dice.fork();
    servers.logs.push(() => `== agent of ${server.id}\n${this.#log}`);
  }

  get isRunning(): boolean {
    return this.#stop !== undefined;
  }

  start(): void {
    const { world } = this.#servers;
    const { server } = this;
    if (this.isRunning) return;
    const host = (this.host = world.newHost(this.#dice));
    const client = world.cluster.client({}, host);
    const stopping = new AbortController();
    const memory = { read: () => this.#mark, write: (mark: TimelineMark) => void (this.#mark = mark) };
    const watchdog = (this.#watchdog = watchdogOf(world, server));
    const ended = runFailoverAgent(client, {
      group: GROUP,
      driver: { ...driverOf(this.#group, server, host), memory },
      candidate: {
        id: server.id,
        priority: server.priority,
        address: `${server.machine?.address ?? '127.0.2.9'}:5432`,
        host: server.machine?.name,
      },
      replication: { synchronousCount: this.#group.synchronousCount },
      startWatchdog: () => watchdog,
      logger: (level, message, fields) => {
        this.#log += `${world.nowMs} ${level} ${message} ${JSON.stringify(fields)}\n`;
      },
      signal: stopping.signal,
    });
    world.spawn(ended);
    this.#stop = async () => {
      stopping.abort();
      await Promise.race([ended.then(() => client.close()), world.sleep(90_000)]);
      this.kill();
    };
  }

  /** Handles SIGTERM. systemd kills an agent that takes too long. */
  async stop(): Promise<void> {
    await this.#stop?.();
  }

  /** Ends the agent's process. Its watchdog notices that at once. */
  kill(): void {
    this.#stop = undefined;
    this.#servers.world.cluster.crash(this.host);
    this.#watchdog.close();
  }

  /** The machine loses power. */
  loseMachine(): void {
    this.server.crash();
    this.kill();
  }
}

/** A process of its own, which keeps running while the agent is frozen. */
function watchdogOf(world: World, server: DatabaseServer): Watchdog {
  const { clock } = world.cluster;
  let timer: unknown;
  const disarm = (): void => {
    clock.clearTimeout(timer);
    timer = undefined;
  };
  const close = (): void => {
    if (timer !== undefined && server.state === 'primary') {
      world.log(`  the watchdog stops ${server.id}`);
      server.crash();
    }
    disarm();
  };
  const arm = (remainingMs: number): void => {
    disarm();
    timer = clock.setTimeout(close, Math.floor(remainingMs));
  };
  return { arm, close, disarm };
}

/** What the wait events of the server's processes would show. The application always has a commit under way. */
function waitingIn(group: DatabaseGroup, server: DatabaseServer): Waiting {
  const storage = server.isDiskHung || server.flushEveryTicks > 1 ? BigInt(server.log.length) : undefined;
  if (server.state !== 'primary')
    return { storage, replay: server.replayedCount < server.log.length ? BigInt(server.replayedCount) : undefined };
  const received = group
    .acknowledgingOf(server)
    .map(({ log }) => log.length)
    .sort((a, b) => b - a);
  const acknowledged = BigInt(received[server.standbys.synchronousCount - 1] ?? 0);
  return { storage, standbys: group.isAwaitingStandbys(server) ? acknowledged : undefined };
}

/**
 * Does to the simulated server what the PostgreSQL driver does to a real one, and reports what that driver reports. It must not know
 * more than a query could tell, or the simulation would pass where production fails.
 */
function driverOf(group: DatabaseGroup, server: DatabaseServer, host: TestHost): Driver {
  const position = () => ({ timeline: server.timeline, offset: BigInt(server.log.length) });
  const serverOf = (id: string): DatabaseServer => group.servers.find((each) => each.id === id)!;
  /** Every step takes time, and one that writes waits for the disk. */
  const waitFor = async (isDone: () => boolean, signal: AbortSignal): Promise<void> => {
    do await pause(host.clock, STEP_MS, signal);
    while (!isDone());
  };
  const startAsStandby = async (signal: AbortSignal): Promise<void> => {
    await waitFor(() => !server.isDiskHung, signal);
    if (server.state === 'down') server.state = 'standby';
    server.upstream = undefined;
  };
  const requireUp = (): void => {
    if (server.state === 'down') throw new Error('the database is down');
  };
  const replay = (signal: AbortSignal): Promise<void> =>
    waitFor(() => server.replayedCount >= server.log.length || server.state === 'down', signal).then(requireUp);
  return {
    emergencyStop: { program: 'pg_ctl', args: [] },
    commitsRequireStandbys: true,
    check: () => Promise.resolve(),
    origin: async () => (server.timeline === 0 ? 'empty' : server.isCleanlyStopped ? 'primary' : 'standby'),
    promote: async ({ standbys, timeline }, signal) => {
      await startAsStandby(signal);
      await replay(signal);
      server.standbys = standbys;
      group.promote(server, timeline);
    },
    demote: async ({ isGraceful }, signal) => {
      if (server.state !== 'primary') return;
      if (isGraceful) await waitFor(() => !server.isDiskHung, signal);
      if (server.state !== 'primary') return;
      for (const each of group.servers)
        if (isGraceful && each.isStreaming && each.upstream === server) each.receiveFrom(server);
      server.crash();
      server.isCleanlyStopped = isGraceful;
    },
    detach: async (signal, onReceived) => {
      const wasRunning = server.state === 'standby';
      await startAsStandby(signal);
      if (wasRunning) onReceived?.(position().offset);
      await replay(signal);
      if (server.timeline === 0) return 'unknown';
      return { ...position(), history: server.history, canResume: server.isCleanlyStopped };
    },
    rejoin: async ({ id, isKnown }, signal) => {
      await startAsStandby(signal);
      const primary = serverOf(id);
      if (!server.reaches(primary)) throw new Error(`${id} is unreachable`);
      server.isCleanlyStopped = false;
      if (server.isPrefixOf(primary)) return;
      if (!isKnown) throw new Error(`it has data that ${id} lacks`);
      server.log = [];
      server.receiveFrom(primary);
    },
    follow: async ({ id }, signal) => {
      await startAsStandby(signal);
      server.upstream = serverOf(id);
    },
    setStandbys: async (standbys, signal) => {
      await waitFor(() => !server.isDiskHung, signal);
      requireUp();
      server.standbys = standbys;
    },
    inspect: async (role) => {
      if (server.state !== role) throw new Error(`the database is no ${role}`);
      const { history, isStreaming, timeline } = server;
      // A standby whose disk hangs stops replying, because its receiver waits for that disk.
      const replies = group
        .acknowledgingOf(server)
        .map(({ id, isDiskHung }): [string, string] => [id, isDiskHung ? 'hung' : String(host.clock.nowMs())]);
      return {
        position: timeline === 0 ? undefined : position(),
        isStreaming,
        history,
        waiting: waitingIn(group, server),
        standbyReplies: Object.fromEntries(replies),
      };
    },
    maintain: async ({ role }) =>
      role === 'primary' ? { acknowledgingCount: group.acknowledgingOf(server).length } : {},
  };
}
