import type { CallOptions, Client, Znode } from '@corral/client';
import { checkOneOf, checkOptionNames, withinTimeout } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import { randomBytes } from 'node:crypto';
import { checkPlace } from '../check-path.js';
import { ForeignZnodeError } from '../contenders/contender.js';
import { type FindWrite, readLatest, updateZnode } from '../update-znode.js';

const LONG_SIZE_BYTES = 8;
const INT_SIZE_BYTES = 4;

/** How many bytes the recipes of Curator's write, big-endian. */
const LAYOUTS = { 'atomic-long': LONG_SIZE_BYTES, 'shared-count': INT_SIZE_BYTES } as const;
const INT_MAX = 0x7fff_ffff;

/** Behind the number is a mark for each of the last writes. By it, a client recognizes its write when the reply was lost. */
const MARK_SIZE_BYTES = 8;
const MARKS_MAX = 16;

export interface CounterOptions {
  /**
   * The layout of a counter that Java processes also change with Curator: `atomic-long` (`DistributedAtomicLong`) or `shared-count`
   * (`SharedCount`, 32 bits). All processes must use the same layout. With a layout, a change whose reply was lost can fail with
   * `ConnectionLossError`, because Curator's data has no room for the marks by which a client recognizes its own write.
   */
  readonly layout?: keyof typeof LAYOUTS;
}

const COUNTER_OPTIONS: OptionNames<CounterOptions> = { layout: true };

/**
 * A whole number that several processes change, 0 at first. No change is lost or applied twice, also when the connection drops.
 *
 * ```ts
 * const invoices = new Counter(client, '/counters/invoices');
 * const number = await invoices.add();
 * ```
 *
 * Limits: writers contend. After a lost reply and 16 other changes, it throws `ConnectionLossError`.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { Counter } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * console.log(await new Counter(client, '/counters/logins').add());
 * ```
 */
export class Counter {
  readonly path: string;
  readonly #client: Client;
  readonly #sizeBytes: number;
  readonly #max: number;
  readonly #marksMax: number;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: CounterOptions = {}) {
    const { layout } = checkOptionNames(options, COUNTER_OPTIONS);
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#sizeBytes = layout === undefined ? LONG_SIZE_BYTES : LAYOUTS[layout];
    this.#marksMax = layout === undefined ? MARKS_MAX : 0;
    this.#max = layout === 'shared-count' ? INT_MAX : Number.MAX_SAFE_INTEGER;
    if (this.#sizeBytes === undefined) checkOneOf('layout', layout, Object.keys(LAYOUTS));
  }

  /**
   * Returns the current number, including all changes that were acknowledged to any process.
   * @throws ForeignZnodeError, CallTimeoutError, the signal's reason
   */
  get(call: CallOptions = {}): Promise<number> {
    return withinTimeout(this.#client.lifetime, `get ${this.path}`, call, async (limited) =>
      this.#decode(await readLatest(this.#client, this.path, limited)),
    );
  }

  /** Adds 1 or another whole number, and resolves with the sum. @throws what `update` does */
  async add(delta = 1, call?: CallOptions): Promise<number> {
    this.#check(delta);
    return this.update((value) => value + delta, call);
  }

  /** @throws what `update` does */
  async set(value: number, call?: CallOptions): Promise<void> {
    await this.update(() => value, call);
  }

  /**
   * Replaces the number with the result of `change`, and resolves with that result. `change` is called again if another process was faster.
   * @throws RangeError if the result is not a whole number or is too large; ForeignZnodeError, CallTimeoutError, the signal's reason;
   * ConnectionLossError and SessionExpiredError if the outcome is unknown, which takes many changes by other processes while the connection
   * was lost
   */
  update(change: (value: number) => number, call: CallOptions = {}): Promise<number> {
    return withinTimeout(this.#client.lifetime, `update ${this.path}`, call, async (limited) => {
      let value = 0;
      const toChange = (znode: Znode | undefined): { data: Buffer; find: FindWrite } => {
        value = this.#check(change(this.#decode(znode)));
        const mark = randomBytes(MARK_SIZE_BYTES);
        const marks = [mark, ...this.#marks(znode?.data)].slice(0, this.#marksMax);
        const written = Buffer.concat([this.#encode(value), ...marks]);
        const find: FindWrite = (data, writeCount) => {
          const found = this.#marks(data);
          if (found.some((other) => other.equals(mark))) return true;
          // This write's mark is missing. The write was rejected if the marks account for every write since, or if the only write
          // since has stored other data. Otherwise its mark may have been displaced, so the outcome is unknown.
          return writeCount <= found.length || (writeCount === 1 && !data.equals(written)) ? false : undefined;
        };
        return { data: written, find };
      };
      await updateZnode(this.#client, this.path, toChange, limited);
      return value;
    });
  }

  /** Yields the current number, and then the newest after each change, across reconnects and sessions. Quick changes may be coalesced. */
  async *watch(call?: Pick<CallOptions, 'signal'>): AsyncIterable<number> {
    let known: number | undefined;
    for await (const znode of this.#client.watchData(this.path, call)) {
      const value = this.#decode(znode);
      if (value !== known) yield (known = value);
    }
  }

  #check(value: number): number {
    if (Number.isInteger(value) && Math.abs(value) <= this.#max) return value;
    throw new RangeError(`${this.path} takes whole numbers from -${this.#max} to ${this.#max}, not ${String(value)}`);
  }

  #encode(value: number): Buffer {
    const data = Buffer.alloc(this.#sizeBytes);
    if (this.#sizeBytes === INT_SIZE_BYTES) data.writeInt32BE(value);
    else data.writeBigInt64BE(BigInt(value));
    return data;
  }

  #decode(znode: Znode | undefined): number {
    const data = znode?.data;
    if (data === undefined || data.length === 0) return 0;
    if (data.length % MARK_SIZE_BYTES !== this.#sizeBytes % MARK_SIZE_BYTES) {
      throw new ForeignZnodeError(this.path, `it has ${data.length} bytes, which is not a counter of this layout`);
    }
    return this.#check(this.#sizeBytes === INT_SIZE_BYTES ? data.readInt32BE() : Number(data.readBigInt64BE()));
  }

  /** The newest first. */
  #marks(data: Buffer | undefined): Buffer[] {
    const marks: Buffer[] = [];
    for (let at = this.#sizeBytes; at < (data?.length ?? 0); at += MARK_SIZE_BYTES) {
      marks.push(data!.subarray(at, at + MARK_SIZE_BYTES));
    }
    return marks;
  }
}
