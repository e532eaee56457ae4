/** Database servers that replicate a log as PostgreSQL does, and an application that commits to whichever accepts writes. */
import { type Interval, isOpen } from './interval.js';
import type { Machine } from './process.js';
import type { World } from './world.js';

export const COMMIT_EVERY_MS = 200;

/** Something that was done to the group, or has happened to it. */
export interface DatabaseEvent extends Interval {
  readonly kind:
    | 'agent of the primary fails'
    | 'agent is upgraded'
    | 'agent restarts'
    | 'busy disk'
    | 'Corral and a standby are down'
    | 'Corral is down'
    | 'disk hangs'
    | 'failover is forced'
    | 'leader changes'
    | 'network splits'
    | 'primary dies'
    | 'primary loses Corral'
    | 'replay is stuck'
    | 'replication is cut'
    | 'standby dies'
    | 'standby lags'
    | 'standbys are full'
    | 'switchover';
}

/** One server. Its log survives a crash, because it acknowledges only what it has flushed. */
export class DatabaseServer {
  /** The writes that the server has flushed, each with a number of its own. */
  log: number[] = [];
  /** How many of them a standby has replayed. It can tell its position, or be promoted, only when it has replayed all. */
  replayedCount = 0;
  /** The timeline of the last write that it has, or that its promotion began. */
  timeline = 0;
  /** Where each earlier timeline ended. */
  history: { readonly timeline: number; readonly offset: bigint }[] = [];
  state: 'down' | 'primary' | 'standby' = 'down';
  /** Whether it was a primary that shut down cleanly, and has done nothing since. */
  isCleanlyStopped = false;
  upstream: DatabaseServer | undefined;
  /** Its `synchronous_standby_names`. */
  standbys: { readonly synchronousCount: number; readonly acknowledging: readonly string[] } = {
    synchronousCount: 0,
    acknowledging: [],
  };
  /** When the server has last sent its primary a status message. */
  repliedAtMs = 0;
  /** A server with a hung disk still answers queries from memory, but flushes nothing. */
  isDiskHung = false;
  /** A standby with a full disk loses its connection with each write that it receives. */
  isDiskFull = false;
  /** A busy disk flushes only once in this many ticks. */
  flushEveryTicks = 1;
  isReplayStuck = false;
  /** Set while no other server can reach this one, nor it them. */
  isIsolated = false;
  /** Set for the servers on one side of a split network. They reach only each other. */
  isSplitOff = false;

  constructor(
    readonly id: string,
    readonly machine: Machine | undefined,
    /** The higher one is preferred among servers with the same data. */
    readonly priority: number,
  ) {}

  /** Whether the server receives the log of a running primary. */
  get isStreaming(): boolean {
    const { upstream } = this;
    return (
      this.state === 'standby' &&
      !this.isDiskFull &&
      upstream?.state === 'primary' &&
      this.reaches(upstream) &&
      this.isPrefixOf(upstream)
    );
  }

  reaches(other: DatabaseServer): boolean {
    return !this.isIsolated && !other.isIsolated && this.isSplitOff === other.isSplitOff && other.state !== 'down';
  }

  /** Writes are numbered uniquely, so two logs that agree in one place agree before it too. */
  isPrefixOf(other: DatabaseServer): boolean {
    return this.log.at(-1) === other.log[this.log.length - 1];
  }

  receiveFrom(primary: DatabaseServer): void {
    if (this.isDiskHung) return;
    this.log.push(...primary.log.slice(this.log.length));
    this.timeline = primary.timeline;
    this.history = primary.history;
  }

  /** Ends the server at once. */
  crash(): void {
    this.state = 'down';
    this.upstream = undefined;
    this.isReplayStuck = false;
  }
}

export interface Commit {
  readonly write: number;
  readonly server: DatabaseServer;
  readonly timeline: number;
  readonly atMs: number;
}

export class DatabaseGroup {
  readonly servers: readonly DatabaseServer[];
  readonly synchronousCount: number;
  /** The writes whose commits were acknowledged to the application, in that order. */
  readonly commits: Commit[] = [];
  readonly events: DatabaseEvent[] = [];
  /** Each server that began to accept writes, in that order. */
  readonly promotions: { readonly server: DatabaseServer; readonly atMs: number }[] = [];
  readonly #world: World;
  /** The commits that wait for standbys on each primary, with their places in its log. */
  readonly #waiting = new Map<DatabaseServer, { readonly write: number; readonly index: number }[]>();
  #writeCount = 0;

  constructor(world: World) {
    const { serverCount, synchronousCount } = world.plan.database!;
    this.#world = world;
    this.synchronousCount = synchronousCount;
    this.servers = Array.from(
      { length: serverCount },
      (_, at) => new DatabaseServer(`db-${at + 1}`, world.machines[at], world.dice.between(0, 9)),
    );
  }

  get primary(): DatabaseServer | undefined {
    return this.servers.find(({ state }) => state === 'primary');
  }

  /** Whether one server is the primary, all others replicate from it, and nothing ails the group. */
  get isWhole(): boolean {
    const standbyCount = this.servers.filter(({ isStreaming }) => isStreaming).length;
    return standbyCount === this.servers.length - 1 && !this.events.some(isOpen);
  }

  begin(kind: DatabaseEvent['kind']): DatabaseEvent {
    const event = { ...this.#world.fromNow(), kind };
    this.events.push(event);
    return event;
  }

  promote(server: DatabaseServer, timeline: number): void {
    if (timeline !== server.timeline && server.timeline > 0) {
      server.history = [...server.history, { timeline: server.timeline, offset: BigInt(server.log.length) }];
    }
    Object.assign(server, { timeline, state: 'primary', upstream: undefined, isCleanlyStopped: false });
    this.#waiting.set(server, []);
    this.promotions.push({ server, atMs: this.#world.nowMs });
    this.#world.log(`  ${server.id} accepts writes on timeline ${timeline}`);
  }

  /** Calls `afterTick` after each round of writes and replication. */
  async keepCommitting(afterTick: () => void): Promise<never> {
    const world = this.#world;
    for (let tick = 0; ; tick += 1) {
      await world.sleep(COMMIT_EVERY_MS - (world.nowMs % COMMIT_EVERY_MS));
      const flushing = this.servers.filter((server) => !server.isDiskHung && tick % server.flushEveryTicks === 0);
      for (const server of flushing) if (server.state === 'primary') this.#write(server);
      for (const server of flushing) if (server.isStreaming) server.receiveFrom(server.upstream!);
      for (const server of this.servers) {
        if (server.isStreaming && flushing.includes(server)) server.repliedAtMs = world.nowMs;
        if (!server.isReplayStuck) server.replayedCount = server.log.length;
        if (server.state === 'primary') this.#acknowledge(server);
      }
      afterTick();
    }
  }

  /** The standbys that a commit on this primary can count on. */
  acknowledgingOf(primary: DatabaseServer): DatabaseServer[] {
    return this.servers.filter(
      ({ id, isStreaming, upstream }) =>
        isStreaming && upstream === primary && primary.standbys.acknowledging.includes(id),
    );
  }

  #write(primary: DatabaseServer): void {
    const write = ++this.#writeCount;
    this.#waiting.get(primary)!.push({ write, index: primary.log.push(write) - 1 });
  }

  #acknowledge(primary: DatabaseServer): void {
    const waiting = this.#waiting.get(primary)!;
    const standbys = this.acknowledgingOf(primary);
    const isSafe = (index: number): boolean =>
      standbys.filter(({ log }) => log.length > index).length >= primary.standbys.synchronousCount;
    while (waiting.length > 0 && isSafe(waiting[0]!.index)) {
      const { write } = waiting.shift()!;
      this.commits.push({ write, server: primary, timeline: primary.timeline, atMs: this.#world.nowMs });
      this.#world.count('commits');
    }
  }
}
