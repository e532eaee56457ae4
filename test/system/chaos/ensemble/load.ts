/** Clients that write through whatever happens to the ensemble, and remember what they were told. */
import { setTimeout as delay } from 'node:timers/promises';
import { RawClient, type Reply } from '../client/raw-client.js';
import { create, ErrorCode, getData, readData, readSetDataStat, setData, sync } from '../client/requests.js';
import type { AnsweredWrite } from './history.js';

const REGISTERS = 4;
const RECONNECT_MS = 20;
/** Longer than any fault and the election after it: a request that waits longer will never be answered. */
const SILENCE_MS_MAX = 30_000;

/** What all clients together were told. */
export interface Told {
  readonly writes: AnsweredWrite[];
  /** Paths whose creation was acknowledged. */
  readonly created: string[];
  /** When each answer came. */
  readonly answeredAtMs: number[];
  /** Sentences about requests that were not answered though their connection stayed, and about reads that were too old. */
  readonly faults: string[];
}

/**
 * Keeps `clients` clients busy until stopped. Each sends a sync, reads and a write without waiting for answers, and goes to another member when its
 * connection is lost.
 */
export class Load {
  readonly told: Told = { writes: [], created: [], answeredAtMs: [], faults: [] };
  /** The newest acknowledged version of each register. */
  readonly #versions = new Map<string, number>();
  readonly #ports: readonly number[];
  readonly #apachePorts: readonly number[];
  readonly #loops: Promise<void>[];
  #isStopped = false;

  private constructor(ports: readonly number[], clients: number, apachePorts: readonly number[]) {
    this.#ports = ports;
    this.#apachePorts = apachePorts;
    this.#loops = Array.from({ length: clients }, (_, at) => this.#run(at));
  }

  /**
   * Makes the registers and starts the clients. A leader of Apache's answers the syncs of its own clients at once, also when a follower has
   * acknowledged a write that the leader has still to apply. So nothing is expected of a read behind a sync on `apachePorts`.
   */
  static async start(ports: readonly number[], clients: number, apachePorts: readonly number[] = []): Promise<Load> {
    const client = await RawClient.connect({ port: ports[0]! });
    await client.request(create('/load', Buffer.alloc(0)));
    for (let at = 0; at < REGISTERS; at += 1) await client.request(create(`/r${at}`, Buffer.alloc(0)));
    client.destroy();
    return new Load(ports, clients, apachePorts);
  }

  /** Ends the clients, after the answers to what is under way or the loss of their connections. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  async #run(id: number): Promise<void> {
    let sequence = 0;
    for (let turn = id; !this.#isStopped; turn += 1) {
      const port = this.#ports[turn % this.#ports.length]!;
      try {
        const client = await RawClient.connect({ port, sessionTimeoutMs: 10_000, handshakeTimeoutMs: 2_000 });
        try {
          while (!this.#isStopped) {
            sequence += 1;
            await this.#write(client, id, sequence);
          }
        } finally {
          client.destroy();
        }
      } catch {
        await delay(RECONNECT_MS);
      }
    }
  }

  async #write(client: RawClient, id: number, sequence: number): Promise<void> {
    const value = `${id}-${sequence}`;
    const invokedAtMs = performance.now();
    if (sequence % 4 === 0) {
      const path = `/load/${value}`;
      const reply = await this.#inTime(client, client.request(create(path, Buffer.from(value))));
      if (reply.error === ErrorCode.ok) this.told.created.push(path);
      else throw new Error(`create: error ${reply.error}`);
    } else {
      const register = `/r${(id + sequence) % REGISTERS}`;
      const acknowledged = this.#versions.get(register) ?? 0;
      const requests = [
        sync(register),
        getData(register),
        setData(register, Buffer.from(value), -1),
        getData(register),
      ];
      const replies = await this.#inTime(client, Promise.all(requests.map((request) => client.request(request))));
      const failed = replies.find(({ error }) => error !== ErrorCode.ok);
      if (failed !== undefined) throw new Error(`sync, getData and setData: error ${failed.error}`);
      const [, before, written, after] = replies;
      const { version } = readSetDataStat(written!.body);
      this.#versions.set(register, Math.max(version, this.#versions.get(register) ?? 0));
      const isSyncStrict = !this.#apachePorts.includes(client.port);
      if (isSyncStrict)
        this.#expectNewer(`a read behind a sync of ${register} on port ${client.port}`, before!, acknowledged);
      this.#expectNewer(
        `a read behind the write of version ${version} to ${register} on port ${client.port}`,
        after!,
        version,
      );
      this.told.writes.push({ register, value, version, invokedAtMs, answeredAtMs: performance.now() });
    }
    this.told.answeredAtMs.push(performance.now());
  }

  #expectNewer(what: string, reply: Reply, version: number): void {
    const { stat } = readData(reply.body);
    if (stat.version < version) this.told.faults.push(`${what} showed version ${stat.version}, not ${version}`);
  }

  /** Waits for answers. A connection that stays open without them is a fault; the client then goes to another member. */
  async #inTime<T>(client: RawClient, answers: Promise<T>): Promise<T> {
    const timer = setTimeout(() => {
      this.told.faults.push(`the member on port ${client.port} answered nothing for ${SILENCE_MS_MAX} ms`);
      client.destroy();
    }, SILENCE_MS_MAX);
    try {
      return await answers;
    } finally {
      clearTimeout(timer);
    }
  }
}
