import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import { type Connection, type Database, readAll } from './databases.js';

const PAUSE_MS = 25;
export const WAIT_MS_MAX = 120_000;

export interface Acknowledgement {
  readonly id: number;
  readonly port: number;
  readonly sentAtMs: number;
  readonly atMs: number;
}

/** Writes to every port all the time, so that a deposed primary gets writes too, and records each acknowledgement. */
export class Writer {
  readonly acknowledged: Acknowledgement[] = [];
  /** By port: how many connections and writes ended in an error. */
  readonly errors = new Map<number, number>();
  /** Ports that get no writes for now. */
  readonly avoided = new Set<number>();
  readonly #database: Database;
  readonly #waitMsMax: number;
  readonly #connections = new Set<Connection>();
  #nextId = 1;
  #isStopped = false;

  constructor(database: Database, ports: readonly number[], waitMsMax = WAIT_MS_MAX) {
    this.#waitMsMax = waitMsMax;
    this.#database = database;
    for (const port of ports) this.add(port);
  }

  add(port: number): void {
    void this.#write(port);
  }

  async #write(port: number): Promise<void> {
    while (!this.#isStopped) {
      const connection = await this.#database.connect(port).catch(() => undefined);
      if (connection !== undefined) {
        this.#connections.add(connection);
        await this.#writeOn(connection, port).catch(() => undefined);
        this.#connections.delete(connection);
        connection.close();
      }
      this.errors.set(port, (this.errors.get(port) ?? 0) + 1);
      await delay(2 * PAUSE_MS);
    }
  }

  async #writeOn(connection: Connection, port: number): Promise<void> {
    while (!this.#isStopped) {
      const [id, sentAtMs] = [this.#nextId++, performance.now()];
      if (!this.avoided.has(port) && (await connection.write(id)))
        this.acknowledged.push({ id, port, sentAtMs, atMs: performance.now() });
      await delay(PAUSE_MS);
    }
  }

  /** Resolves when a write that is sent from now on has been acknowledged at a fitting port. */
  async progress(fits: (port: number) => boolean = () => true): Promise<Acknowledgement> {
    const [from, sinceMs] = [this.acknowledged.length, performance.now()];
    const find = async () =>
      this.acknowledged.slice(from).find(({ port, sentAtMs }) => sentAtMs >= sinceMs && fits(port));
    return (await until('a write is acknowledged', find, (found) => found !== undefined, this.#waitMsMax))!;
  }

  /** The longest time without an acknowledgement that ended after `sinceMs`. */
  longestGapMs(sinceMs: number): number {
    const all = this.acknowledged;
    return all.reduce(
      (most, { atMs }, at) => (at > 0 && atMs > sinceMs ? Math.max(most, atMs - all[at - 1]!.atMs) : most),
      0,
    );
  }

  /** The ids among the first `count` acknowledged writes that this database lacks. */
  async missingAt(port: number, count = this.acknowledged.length): Promise<number[]> {
    return this.missingIn(await readAll(this.#database, port), count);
  }

  missingIn(ids: readonly number[], count: number): number[] {
    const present = new Set(ids);
    return this.acknowledged.slice(0, count).flatMap(({ id }) => (present.has(id) ? [] : id));
  }

  stop(): void {
    this.#isStopped = true;
    for (const connection of this.#connections) connection.close();
  }
}
