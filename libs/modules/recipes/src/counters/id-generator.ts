import { type CallOptions, type Client, FencedError, NodeExistsError } from '@corral/client';
import { checkFunction, checkOptionNames, checkWhole, withinTimeout } from '@corral/client/internal';
import { childPath } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import { unlessAborted } from '@corral/timing';
import { randomInt } from 'node:crypto';
import { checkPlace } from '../check-path.js';
import { foreignAncestor, ForeignZnodeError } from '../contenders/contender.js';
import type { Grant } from '../grant/grant.js';
import { Mutex } from '../locks/mutex.js';
import { isSessionTrouble, untilAnswered } from '../session-trouble.js';
import { readLatest } from '../update-znode.js';

/** An id is a positive 64-bit number: 41 bits of milliseconds since 2020, 10 of the worker number, 12 that count within a millisecond. */
const EPOCH_MS = Date.UTC(2020, 0, 1);
const WORKER_BITS = 10;
const SEQUENCE_BITS = 12;
const WORKER_COUNT = 1 << WORKER_BITS;
const SEQUENCE_COUNT = 1 << SEQUENCE_BITS;

/** A worker reserves its time so far ahead: one write covers all ids until then. */
const RESERVATION_MS = 10_000;

export interface IdGeneratorOptions {
  /** The wall clock, in milliseconds since 1970; `Date.now` by default. */
  readonly clock?: () => number;
  /** The worker number to try first, from 0 to 1023; a random one by default. */
  readonly preferredWorker?: number;
}

const OPTIONS: OptionNames<IdGeneratorOptions> = { clock: true, preferredWorker: true };

/** The part of an id space that this process has alone: a worker number, up to a time that is written down. */
interface Lease {
  readonly grant: Grant;
  readonly worker: number;
  readonly path: string;
  reservedUntilMs: number;
}

/**
 * Makes 64-bit ids that are unique among all processes and roughly ordered by time, without asking the servers for each. Every process
 * leases a worker number. It stores in advance up to which time it uses that number, so that a clock that goes back cannot repeat an id.
 *
 * Limits: 1,024 processes; years 2020 to 2089.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { IdGenerator } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const ids = new IdGenerator(client, '/ids/orders');
 * console.log(await ids.next());
 * await ids.close();
 * ```
 */
export class IdGenerator implements AsyncDisposable {
  readonly path: string;
  readonly #client: Client;
  readonly #clock: () => number;
  readonly #preferredWorker: number;
  #lease: Lease | undefined;
  #renewing: Promise<void> | undefined;
  /** The time and the count of the last id. Time does not go back, whatever the clock does. */
  #lastMs = 0;
  #sequence = 0;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: IdGeneratorOptions = {}) {
    const { clock = Date.now, preferredWorker = randomInt(WORKER_COUNT) } = checkOptionNames(options, OPTIONS);
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#clock = checkFunction('clock', clock);
    this.#preferredWorker = checkWhole('preferredWorker', preferredWorker, 0, WORKER_COUNT - 1);
  }

  /**
   * Returns a new id. It waits for the servers only once in 10 s, and after the session was lost.
   * @throws CallTimeoutError, the signal's reason, ClientClosedError
   */
  next(call: CallOptions = {}): Promise<bigint> {
    return withinTimeout(this.#client.lifetime, `make an id of ${this.path}`, call, async ({ signal }) => {
      for (;;) {
        const id = this.#make();
        if (id !== undefined) return id;
        this.#renewing ??= this.#renew().finally(() => (this.#renewing = undefined));
        await unlessAborted(this.#renewing, signal);
      }
    });
  }

  /** Gives the worker number back. A later `next` leases another. */
  async close(): Promise<void> {
    await this.#renewing?.catch(() => undefined);
    await this.#lease?.grant.release();
    this.#lease = undefined;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Nothing if a worker number or time has to be reserved first. */
  #make(): bigint | undefined {
    const lease = this.#lease;
    if (lease?.grant.isHeld !== true) return undefined;
    const nowMs = Math.max(this.#lastMs, this.#clock() - EPOCH_MS);
    const isNew = nowMs > this.#lastMs;
    // When the count is used up, the time of the ids runs ahead of the clock.
    const isFull = !isNew && this.#sequence + 1 === SEQUENCE_COUNT;
    const timeMs = isFull ? nowMs + 1 : nowMs;
    if (timeMs >= lease.reservedUntilMs) return undefined;
    this.#sequence = isNew || isFull ? 0 : this.#sequence + 1;
    this.#lastMs = timeMs;
    const time = BigInt(timeMs) << BigInt(WORKER_BITS + SEQUENCE_BITS);
    return time | BigInt((lease.worker << SEQUENCE_BITS) | this.#sequence);
  }

  /** Reserves more time for the worker number, or leases another number. */
  async #renew(): Promise<void> {
    if (this.#lease?.grant.isHeld !== true) this.#lease = await this.#acquire();
    const { grant, path } = this.#lease;
    const reservedUntilMs = Math.max(this.#lastMs, this.#clock() - EPOCH_MS) + RESERVATION_MS;
    try {
      await this.#client.set(path, String(reservedUntilMs), { fence: grant.fence });
      this.#lease.reservedUntilMs = reservedUntilMs;
    } catch (error) {
      if (error instanceof FencedError) await grant.release();
      // Otherwise the time may be reserved or not: it is reserved again.
      else if (!isSessionTrouble(error)) throw error;
    }
  }

  /** Leases a worker number that is free. */
  async #acquire(): Promise<Lease> {
    for (let offset = 0; offset < WORKER_COUNT; offset += 1) {
      const worker = (this.#preferredWorker + offset) % WORKER_COUNT;
      const path = childPath(this.path, String(worker));
      // Not a container: it has to outlive the process, with the time that is used up.
      await untilAnswered(() => this.#client.create(path, '0', { createParents: true })).catch(unlessExists);
      const grant = await new Mutex(this.#client, path).tryAcquire();
      if (grant === undefined) continue;
      this.#lastMs = Math.max(this.#lastMs, await this.#readReservation(path));
      return { grant, worker, path, reservedUntilMs: 0 };
    }
    throw new Error(`all ${WORKER_COUNT} worker numbers of ${this.path} are leased: more processes need another path`);
  }

  async #readReservation(path: string): Promise<number> {
    const text = (await readLatest(this.#client, path))?.data.toString() ?? '0';
    if (/^\d{1,15}$/.test(text)) return Number(text);
    throw new ForeignZnodeError(path, 'its data is not a time in milliseconds');
  }
}

function unlessExists(error: unknown): void {
  if (!(error instanceof NodeExistsError)) throw foreignAncestor(error);
}
