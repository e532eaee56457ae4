import { type ChannelListener, Client, type ClientOptions, type Transport } from '@corral/client';
import type { MemberOptions } from '@corral/member';
import { OpCode } from '@corral/model';
import { silentLogger, ZXID_ZERO } from '@corral/primitives';
import { RecordWriter, writeConnectRequest } from '@corral/wire';
import { GuessablePasswords } from '@corral/member/testing';
import { LoneMember } from './lone-member.js';
import { MemoryConnection, type Post, type ServerTraits } from './memory-connection.js';
import { seeded } from './seeded.js';
import { TEST_TICK_MS, type TestServers } from './test-servers.js';
import { TestHost, type TestHostOptions } from './test-host.js';
import { ThreeMembers } from './three-members.js';
import { VirtualTimers } from './virtual-timers.js';

/** An ensemble that never settles is a bug; this fails the test instead of blocking it. */
const STEPS_MAX = 1_000_000;
/** How often, and how long each time, a result is waited for that needs more than the ensemble: 30 s in all. */
const WORKER_WAITS_MAX = 6_000;
const WORKER_WAIT_MS = 5;

/** How one host reaches the ensemble. */
interface Path {
  state: 'open' | 'cut' | 'silent';
  readonly connections: Set<MemoryConnection>;
}

/** How an ensemble differs from one of three members of today. */
export interface TestEnsembleOptions extends Partial<ServerTraits> {
  /** With three members, clients are connected to followers, and the first client's follower lags behind the others. */
  readonly memberCount?: 1 | 3;
  /** The machines that three members report, in the order of their ids. By default they report none, as Apache ZooKeeper does. */
  readonly memberHosts?: readonly MemberOptions['host'][] | undefined;
  /** Of the random numbers of all hosts. Default: 1. */
  readonly seed?: number;
}

/**
 * Real members on storage in memory, behind connections in memory, in a time that passes when the test says so. Its clients are
 * the production client.
 *
 * Nothing happens by itself. After a call of a client, `await ensemble.settle()` lets everything happen that is due now; waiting for the
 * client's promise needs that too, unless `automatic` is on. `await ensemble.pass(5000)` moves time, and all that it brings with it.
 */
export class TestEnsemble {
  readonly timers = new VirtualTimers();
  readonly #servers: TestServers;
  readonly #traits: ServerTraits;
  /** How many requests of each type have arrived. */
  readonly #arrived = new Map<OpCode, number>();
  readonly #paths = new Map<TestHost, Path>();
  readonly #hosts = new Map<Client, TestHost>();
  readonly #random: () => number;
  #posted: (() => void)[] = [];
  #nextPort = 40_001;
  #nextAttempt = 0;
  #nextTickMs: number;
  /** The drive that runs by itself. */
  #drive: NodeJS.Immediate | undefined;
  /** Whether `pass` is moving time: it lets each event have its consequences by itself. */
  #isPassing = false;

  /** `member`: what differs from members that grant any session timeout. */
  constructor(
    member: Partial<MemberOptions> = {},
    { memberCount = 3, memberHosts, seed = 1, ...traits }: TestEnsembleOptions = {},
  ) {
    this.#random = seeded(seed);
    this.#traits = {
      lacking: traits.lacking ?? new Set(),
      isMute: traits.isMute ?? false,
      rejected: traits.rejected ?? new Map(),
      onRequest: (type) => {
        this.#arrived.set(type, (this.#arrived.get(type) ?? 0) + 1);
        traits.onRequest?.(type);
      },
      sessionTimeoutMsMax: traits.sessionTimeoutMsMax ?? (() => Infinity),
    };
    this.#servers =
      memberCount === 1 ? new LoneMember(this.timers, member) : new ThreeMembers(this.timers, member, memberHosts);
    this.#nextTickMs = this.timers.nowMs() + TEST_TICK_MS;
  }

  /** A host with its own clocks and its own path to the members. Every fault that takes a client takes a host too. */
  host(options: TestHostOptions = {}): TestHost {
    const path: Path = { state: 'open', connections: new Set() };
    const transport = this.#transport(path, () => host.openDelayLine());
    const host: TestHost = new TestHost({ timers: this.timers, random: this.#random, transport }, options);
    this.#paths.set(host, path);
    return host;
  }

  /** A client on the ensemble, by default on a new host. It has begun to connect, and gets further when the ensemble settles. */
  client(options: Partial<ClientOptions> = {}, host: TestHost = this.host()): Client {
    const client = new Client({
      connect: 'test-ensemble:2181',
      transport: host.transport,
      timers: host.clock,
      random: host.random,
      logger: silentLogger,
      ...options,
    }).start();
    this.#hosts.set(client, host);
    return client;
  }

  /** A client that is connected. */
  async connect(options: Partial<ClientOptions> = {}): Promise<Client> {
    const client = this.client(options);
    await this.settle();
    return client;
  }

  #transport(path: Path, openDelayLine: () => Post | undefined): Transport {
    return {
      connect: ({ host }, listener) => {
        const post = openDelayLine() ?? ((deliver) => this.post(deliver));
        const connection = this.#connection(listener, post);
        connection.isSilent = path.state === 'silent';
        path.connections.add(connection);
        post(() => {
          if (path.state === 'cut') connection.sever('connection refused');
          else this.#servers.accept(connection, this.#nextAttempt++, host);
        });
        return connection;
      },
    };
  }

  #connection(listener: ChannelListener, post: Post = (deliver) => this.post(deliver)): MemoryConnection {
    return new MemoryConnection(listener, this.#nextPort++, post, this.#traits);
  }

  /** Breaks the client's connection, with all that is on its way, and refuses its next ones until `heal`. */
  cut(client: Client | TestHost): void {
    const path = this.#pathOf(client);
    path.state = 'cut';
    for (const connection of path.connections) {
      connection.isSilent = true;
      connection.sever();
    }
    path.connections.clear();
  }

  /** Drops the bytes of the client's connection in both directions until `heal`. Neither side gets an event. */
  silence(client: Client | TestHost): void {
    const path = this.#pathOf(client);
    path.state = 'silent';
    for (const connection of path.connections) connection.isSilent = true;
  }

  /** Ends `cut` or `silence`. What was lost stays lost. */
  heal(client: Client | TestHost): void {
    const path = this.#pathOf(client);
    path.state = 'open';
    for (const connection of path.connections) connection.isSilent = false;
  }

  /** Breaks the client's connection; it may connect again at once. */
  drop(client: Client | TestHost): void {
    this.cut(client);
    this.heal(client);
  }

  /** Stops the client's process, as SIGSTOP does, until `resume`. The servers go on. */
  suspend(client: Client | TestHost): void {
    this.#hostOf(client).freeze();
  }

  /** The client's process goes on: first with the timers that are due, then with what has arrived. */
  resume(client: Client | TestHost): void {
    this.#hostOf(client).resume();
  }

  /** Ends the client's process, as SIGKILL does: its connections break, and its sessions last until they expire. */
  crash(client: Client | TestHost): void {
    this.#hostOf(client).halt();
    this.cut(client);
  }

  /** Cuts the follower that the client is connected to off from the other members, until `rejoin`. It still answers what it can answer alone. Without a connection, nothing happens. */
  isolateFollowerOf(client: Client | TestHost): void {
    const connection = [...this.#pathOf(client).connections].find(({ isClosed }) => !isClosed);
    if (connection !== undefined) this.#servers.isolate(connection);
  }

  /** Ends `isolateFollowerOf`. */
  rejoin(): void {
    this.#servers.isolate(undefined);
  }

  #hostOf(client: Client | TestHost): TestHost {
    const host = client instanceof TestHost ? client : this.#hosts.get(client);
    if (host === undefined || !this.#paths.has(host)) throw new Error('this client is not on this ensemble');
    return host;
  }

  #pathOf(client: Client | TestHost): Path {
    return this.#paths.get(this.#hostOf(client))!;
  }

  /** Runs a delivery of a simulated network in the next step, in order with the traffic of the ensemble. */
  post(deliver: () => void): void {
    this.#posted.push(deliver);
  }

  /** Ends the client's session on the server, as if its time were up. The client learns it when things settle. */
  expire(client: Client): void {
    const { sessionId, sessionTimeoutMs } = client;
    const writer = new RecordWriter();
    const handshake = writer.beginFrame();
    writeConnectRequest(writer, {
      protocolVersion: 0,
      lastZxidSeen: ZXID_ZERO,
      timeoutMs: sessionTimeoutMs,
      sessionId,
      password: new GuessablePasswords().issue(sessionId),
      readOnly: false,
    });
    writer.endFrame(handshake);
    const goodbye = writer.beginFrame();
    writer.writeInt(1);
    writer.writeInt(OpCode.closeSession);
    writer.endFrame(goodbye);
    const listener = { onOpened() {}, onBytes() {}, onDrained() {}, onClosed() {} };
    const connection = this.#connection(listener);
    this.#posted.push(() => {
      this.#servers.accept(connection, this.#nextAttempt++);
    });
    connection.write(Buffer.from(writer.buffer.subarray(0, writer.length)));
  }

  /** All servers end. What they acknowledged is kept. */
  stop(): void {
    this.#servers.stop(false);
  }

  /**
   * Starts all servers that were stopped. If all run, the leader ends and comes back behind a new one: every client loses its connection.
   * `empty`: all servers end, and start with nothing of what they had.
   */
  restart({ empty = false }: { readonly empty?: boolean } = {}): void {
    if (empty) this.#servers.stop(true);
    if (this.#servers.statuses.length > 0) this.#servers.restart();
    else this.#servers.start();
  }

  /** The committed data of a znode, read from the leader's memory. Without a leader there is none. Requires three members. */
  peek(path: string): Uint8Array | undefined {
    return this.#threeMembers('peek').peek(path);
  }

  /** Starts or ends the process of the member 1, 2 or 3. An election that this causes takes virtual time. Requires three members. */
  setMemberRunning(serverId: number, isRunning: boolean): void {
    this.#threeMembers('setMemberRunning').setRunning(serverId, isRunning);
  }

  #threeMembers(method: string): ThreeMembers {
    if (!(this.#servers instanceof ThreeMembers)) throw new Error(`${method} requires an ensemble of three members`);
    return this.#servers;
  }

  /** How many watches the servers keep for all clients together. */
  get watchCount(): number {
    return this.#servers.statuses.reduce((count, source) => count + source.status().watchCount, 0);
  }

  /** Lets everything happen that is due now, until nothing more does. */
  async settle(): Promise<void> {
    for (let quietTurns = 0, steps = 0; quietTurns < 2; steps += 1) {
      if (steps > STEPS_MAX) throw new Error('the ensemble never settles: something keeps itself busy');
      quietTurns = (await this.#turn()) ? 0 : quietTurns + 1;
    }
  }

  /** Lets so many turns of the event loop happen: requests and answers may still be on their way then. */
  async turns(count: number): Promise<void> {
    for (let turn = 0; turn < count; turn += 1) await this.#turn();
  }

  /** A step, and a turn of the real loop for the promises. */
  async #turn(): Promise<boolean> {
    const happened = this.step();
    await new Promise((resolve) => setImmediate(resolve));
    return happened;
  }

  /** Does everything that waits now, for a driver of its own. Says whether there was anything. */
  step(): boolean {
    const deliveries = this.#posted;
    this.#posted = [];
    for (const deliver of deliveries) deliver();
    const between = this.#servers.step();
    const deferred = this.timers.runDeferred();
    const due = this.timers.runDue();
    return deliveries.length > 0 || between || deferred || due;
  }

  /** Goes on until a request of this type has arrived at the server, and not a step further: its answer is still on the way. */
  untilRequest(type: OpCode): void {
    for (let steps = 0; steps < STEPS_MAX; steps += 1) {
      const before = this.#arrived.get(type) ?? 0;
      this.step();
      if ((this.#arrived.get(type) ?? 0) > before) return;
    }
    throw new Error(`no request of type ${type} arrives`);
  }

  /** Moves time, from one event to the next, and lets each have its consequences. */
  async pass(durationMs: number): Promise<void> {
    const untilMs = this.timers.nowMs() + durationMs;
    this.#isPassing = true;
    try {
      await this.settle();
      while (this.timers.nowMs() < untilMs) {
        this.advance(untilMs);
        if (this.step()) await this.settle();
      }
    } finally {
      this.#isPassing = false;
    }
  }

  /** Moves time to the next timer or tick, but not past `untilMs`. The next `step` runs what is due. */
  advance(untilMs = Infinity): void {
    this.timers.moveTo(Math.min(untilMs, this.#nextTickMs, this.timers.nextDueMs));
    if (this.timers.nowMs() >= this.#nextTickMs) {
      this.#nextTickMs += TEST_TICK_MS;
      this.#servers.tick();
    }
  }

  /** All processes stand still for so long; then their due timers run, each once, before anything that has arrived is read. */
  stall(durationMs: number): void {
    this.timers.moveTo(this.timers.nowMs() + durationMs);
    this.timers.runDue();
  }

  /** Settles and gives what the promise gives: for a call that needs nothing but the answer of the server. */
  async result<T>(promise: Promise<T>): Promise<T> {
    let isPending = true;
    const end = (): void => void (isPending = false);
    // It may reject while the ensemble settles; the caller gets the rejection.
    promise.then(end, end);
    await this.settle();
    // The client may wait for a worker thread, and sends its next request after that.
    for (let waits = 0; isPending && waits < WORKER_WAITS_MAX; waits += 1) {
      await new Promise((resolve) => setTimeout(resolve, WORKER_WAIT_MS));
      if (!this.#isPassing) await this.settle();
    }
    return promise;
  }

  /** From now on settles by itself, turn by turn of the real loop; time still moves by `pass` only. `stopAutomatic` ends it. */
  automatic(): void {
    const run = (): void => {
      this.step();
      this.#drive = setImmediate(run);
    };
    this.#drive ??= setImmediate(run);
  }

  stopAutomatic(): void {
    clearImmediate(this.#drive);
    this.#drive = undefined;
  }
}
