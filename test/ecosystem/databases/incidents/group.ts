import type { Condition, Duty, Upstream } from '@corral/failover';
import { afterEach, beforeEach } from '@jest/globals';
import { existsSync, rmSync } from 'node:fs';
import { returnPorts, takeFreePorts } from '../../../harness/free-ports.js';
import type { Requirement } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';
import { makeHome, makeHostDirectory, PORTS } from '../harness/host.js';
import { BIN, Server, type Setup } from './server.js';

/** This limit only ends a step that hangs. */
const STEP_MS_MAX = 30_000;
/** The agent waits the same time before it rejoins a standby. */
const REJOIN_AFTER_MS = 10_000;

export const needsPostgres: Requirement = () => (existsSync(`${BIN}/postgres`) ? undefined : `${BIN} is missing`);

export const inTime = (): AbortSignal => AbortSignal.timeout(STEP_MS_MAX);

/** Calls the steps of PostgreSQL drivers in the order that agents do, without an ensemble. Each test of the enclosing block starts with no server. */
export class Group {
  home = '';
  primary!: Server;
  #servers: Server[] = [];
  #standbys: Server[] = [];
  #timeline = 0;
  #notes: string | undefined;
  #writeCount = 0;

  constructor() {
    beforeEach(() => {
      this.home = makeHome();
      [this.#servers, this.#standbys, this.#timeline, this.#writeCount] = [[], [], 0, 0];
    });

    afterEach(async () => {
      for (const server of this.#servers) await server.close();
      returnPorts(this.#servers.map(({ port }) => port));
      if (process.env['CORRAL_KEEP_DATABASES'] !== '1') rmSync(this.home, { recursive: true, maxRetries: 5 });
    });
  }

  get upstream(): Upstream {
    return { id: this.primary.id, address: this.primary.address, timeline: this.#timeline, isKnown: true };
  }

  /** The ids of all acknowledged writes. */
  get written(): number[] {
    return Array.from({ length: this.#writeCount }, (_, index) => index + 1);
  }

  /** A server without data, whose agent has not started. */
  async add(id: string, setup: Setup = {}): Promise<Server> {
    const [port = 0] = await takeFreePorts(PORTS, 1);
    const server = new Server(id, makeHostDirectory(this.home, id), port, setup);
    this.#servers.push(server);
    return server;
  }

  /** The primary `a` and its synchronous standby `b`, with one write. */
  async startPair(setup: Setup = {}): Promise<[Server, Server]> {
    const [a, b] = [await this.add('a', setup), await this.add('b', setup)];
    await this.found(a);
    await this.join(b);
    await this.write();
    return [a, b];
  }

  /** Creates the database. */
  async found(server: Server): Promise<void> {
    await server.driver.check();
    await this.promote(server);
    await server.sql('set synchronous_commit = local', 'create table writes (id int primary key)');
  }

  async join(server: Server): Promise<void> {
    await server.driver.check();
    await this.follow(server);
  }

  async promote(server: Server): Promise<void> {
    const { driver } = server;
    await driver.demote({ isGraceful: false }, inTime());
    const holdings = await driver.detach(inTime());
    const known = typeof holdings === 'object' ? (holdings.timelineMax ?? 0) : 0;
    const timeline = Math.max(this.#timeline, known) + 1;
    const standbys = { synchronousCount: 1, acknowledging: [] };
    await driver.promote({ timeline, standbys }, inTime());
    await driver.setStandbys(standbys, inTime());
    this.#timeline = (await driver.inspect('primary', inTime())).position!.timeline;
    [this.primary, this.#standbys, this.#notes] = [server, [], undefined];
  }

  /** Resolves when the server streams, and the primary counts its acknowledgements. An agent rejoins a standby that receives nothing. */
  async follow(server: Server): Promise<void> {
    const { driver } = server;
    let rejoinAtMs = 0;
    const step = async (): Promise<boolean> => {
      await this.maintain(this.primary);
      if (performance.now() >= rejoinAtMs) {
        await driver.demote({ isGraceful: false }, inTime());
        await driver.rejoin(this.upstream, inTime());
        await driver.follow(this.upstream, inTime());
        rejoinAtMs = performance.now() + REJOIN_AFTER_MS;
      }
      await this.maintain(server);
      return (await driver.inspect('standby', inTime())).isStreaming !== false;
    };
    await until(`${server.id} streams from ${this.primary.id}`, step, Boolean, STEP_MS_MAX);
    this.#standbys = [...new Set([...this.#standbys, server])];
    const acknowledging = this.#standbys.map(({ id }) => id);
    await this.primary.driver.setStandbys({ synchronousCount: 1, acknowledging }, inTime());
  }

  /** The primary's host dies, and the server takes over. */
  async failOverTo(server: Server): Promise<void> {
    await this.primary.crash();
    await this.promote(server);
  }

  async maintain(server: Server): Promise<Condition> {
    const peers = this.#servers
      .filter((each) => each !== server)
      .map((each) => {
        const isServing = each === this.primary || this.#standbys.includes(each);
        return { id: each.id, address: each.address, isServing, isReady: isServing };
      });
    const duty: Duty =
      server === this.primary ? { role: 'primary', peers } : { role: 'standby', peers, activeNotes: this.#notes };
    const condition = await server.driver
      .maintain(duty, inTime())
      .catch((error: unknown): Condition => ({ unready: `failed to examine its database: ${String(error)}` }));
    if (server === this.primary) this.#notes = condition.notes;
    return condition;
  }

  /** Maintains the server until its condition fits. */
  async untilCondition(
    server: Server,
    what: string,
    fits: (condition: Condition) => Promise<boolean> | boolean,
  ): Promise<Condition> {
    const look = async () => {
      if (server !== this.primary) await this.maintain(this.primary);
      const condition = await this.maintain(server);
      return { condition, isMet: await fits(condition) };
    };
    return (await until(what, look, ({ isMet }) => isMet, STEP_MS_MAX)).condition;
  }

  /** Resolves when a standby has the write. */
  async write(): Promise<void> {
    const client = await this.primary.session('-c default_transaction_read_only=off');
    const late = setTimeout(() => client.connection.stream.destroy(new Error('the commit is blocked')), STEP_MS_MAX);
    await client.query(`insert into writes values (${this.#writeCount + 1})`).finally(() => clearTimeout(late));
    this.#writeCount += 1;
    await client.end();
  }

  /** The ids that a server has, once it has replayed as many as were acknowledged. */
  writesOn(server: Server): Promise<unknown[]> {
    const read = () => server.sql('select id from writes order by id');
    return until(`${server.id} has the writes`, read, (ids) => ids.length >= this.#writeCount, STEP_MS_MAX);
  }
}
