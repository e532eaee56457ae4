/** The real failover agent beside a simulated database server. */
import { type Driver, runFailoverAgent, type Watchdog } from '@corral/agent';
import type { TestHost } from '@corral/client/testing';
import type { Inspection, Lifecycle } from '@corral/failover';
import { pause } from '@corral/timing';
import type { DatabaseGroup, DatabaseServer } from '../world/database.js';
import type { Dice } from '../world/dice.js';
import type { World } from '../world/world.js';
import type { Servers } from './servers.js';

export const GROUP = 'shop-db';
const FROZEN_REPLAY_MS = 5000;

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
  /** The watchdog that the previous run has left beside a running primary. */
  readonly #leftBehind: { disarm?: () => void } = {};
  #stop: ((signal: 'SIGTERM' | 'SIGUSR2') => Promise<void>) | undefined;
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

  start(synchronousCount = this.#group.synchronousCount): void {
    const { world } = this.#servers;
    const { server } = this;
    if (this.isRunning) return;
    const host = (this.host = world.newHost(this.#dice));
    const client = world.cluster.client({}, host);
    const signals = { SIGTERM: new AbortController(), SIGUSR2: new AbortController() };
    let isLetGo = false;
    const letGo = async (): Promise<void> => void (isLetGo = true);
    const memory = { read: () => this.#mark, write: (mark: TimelineMark) => void (this.#mark = mark) };
    const watchdog = (this.#watchdog = watchdogOf(world, server, this.#leftBehind));
    const ended = runFailoverAgent(client, {
      group: GROUP,
      driver: { ...driverOf(this.#group, server, host, this.#dice.pick([20, 20, 200])), memory, letGo },
      candidate: {
        id: server.id,
        priority: server.priority,
        address: `${server.machine?.address ?? '127.0.2.9'}:5432`,
        host: server.machine?.name,
      },
      replication: { synchronousCount },
      startWatchdog: () => watchdog,
      logger: (level, message, fields) => {
        this.#log += `${world.nowMs} ${level} ${message} ${JSON.stringify(fields)}\n`;
      },
      signal: signals.SIGTERM.signal,
      restartSignal: signals.SIGUSR2.signal,
    });
    world.spawn(ended);
    this.#stop = async (signal) => {
      signals[signal].abort();
      await Promise.race([ended.then(() => client.close()), world.sleep(90_000)]);
      // A fault may have ended this run, and started another.
      if (this.host !== host) return;
      if (signal === 'SIGUSR2' && !isLetGo) server.crash();
      this.kill();
    };
  }

  /** Handles SIGTERM. systemd kills an agent that takes too long. */
  async stop(): Promise<void> {
    await this.#stop?.('SIGTERM');
  }

  /** Handles SIGUSR2. An agent that cannot leave its database running shuts it down. */
  async leave(): Promise<void> {
    await this.#stop?.('SIGUSR2');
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
    this.#leftBehind.disarm?.();
    this.kill();
  }
}

/** A process of its own, which keeps running while the agent is frozen. */
function watchdogOf(world: World, server: DatabaseServer, leftBehind: { disarm?: () => void }): Watchdog {
  const { clock } = world.cluster;
  let timer: unknown;
  let outlives = false;
  const disarm = (): void => {
    clock.clearTimeout(timer);
    timer = undefined;
  };
  const stopPrimary = (): void => {
    if (timer !== undefined && server.state === 'primary') {
      world.log(`  the watchdog stops ${server.id}`);
      server.crash();
    }
    disarm();
  };
  const arm = (remainingMs: number): void => {
    disarm();
    timer = clock.setTimeout(stopPrimary, Math.floor(remainingMs));
  };
  const outlive = (remainingMs: number): void => {
    arm(remainingMs);
    outlives = true;
    leftBehind.disarm = disarm;
  };
  return {
    arm,
    close: () => (outlives ? undefined : stopPrimary()),
    disarm,
    outlive,
    relieve: () => leftBehind.disarm?.(),
  };
}

/**
 * Does to the simulated server what the PostgreSQL driver does to a real one, and reports what that driver reports. It must not know
 * more than a query could tell, or the simulation would pass where production fails.
 */
function driverOf(group: DatabaseGroup, server: DatabaseServer, host: TestHost, stepMs: number): Driver {
  const position = () => ({ timeline: server.timeline, offset: BigInt(server.log.length) });
  const serverOf = (id: string): DatabaseServer => group.servers.find((each) => each.id === id)!;
  /** Every step takes at least `stepMs`, and one that writes waits for the disk. */
  const waitFor = async (isDone: () => boolean, signal: AbortSignal): Promise<void> => {
    do await pause(host.clock, stepMs, signal);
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
    adopt: async () => (server.state === 'primary' ? { ...position(), history: server.history } : undefined),
    promote: async ({ isResumed, standbys, timeline }, signal) => {
      if (isResumed === true && server.state === 'primary') return;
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
      if (wasRunning && server.timeline > 0) onReceived?.(position().offset);
      // The driver restarts a server whose replay does not move.
      const restart = host.clock.setTimeout(() => (server.isReplayStuck = false), FROZEN_REPLAY_MS);
      signal.addEventListener('abort', () => host.clock.clearTimeout(restart));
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
      return { position: timeline === 0 ? undefined : position(), isStreaming, history, ...progressOf(group, server) };
    },
    maintain: async ({ role }) =>
      role === 'primary' ? { acknowledgingCount: group.acknowledgingOf(server).length } : {},
  };
}

/** What `pg_stat_activity` and `pg_stat_replication` show. The application always has a commit waiting. */
function progressOf(
  group: DatabaseGroup,
  server: DatabaseServer,
): Pick<Inspection, 'standbyReplies' | 'storageProblem' | 'waiting'> {
  const { flushEveryTicks, isDiskHung, log, replayedCount, standbys } = server;
  const storage = isDiskHung || flushEveryTicks > 1 ? BigInt(log.length) : undefined;
  if (server.state === 'standby') {
    return {
      storageProblem: server.isDiskFull ? 'its disk is full' : undefined,
      waiting: { storage, replay: replayedCount < log.length ? BigInt(replayedCount) : undefined },
    };
  }
  const senders = group.acknowledgingOf(server);
  const received = senders.map((each) => each.log.length).sort((a, b) => b - a);
  const acknowledged = standbys.synchronousCount === 0 ? log.length : (received[standbys.synchronousCount - 1] ?? 0);
  return {
    waiting: { storage, standbys: acknowledged < log.length ? BigInt(acknowledged) : undefined },
    standbyReplies: Object.fromEntries(senders.map(({ id, repliedAtMs }) => [id, String(repliedAtMs)])),
  };
}
