import { EVENT_PATHS, packList, unpackLists } from '@corral/api/internal';
import { type CallOptions, type Client, type Fence, type MultiOperation, ops } from '@corral/client';
import { inBatches } from '@corral/timing';
import type { Facts } from '../sources/source.js';

/** Without a fact, the path is removed. */
export type FactWrite = readonly [path: string, fact?: string];

export type FencedCall = Pick<CallOptions, 'signal'> & { readonly fence: Fence };

/** Uncompressed, so that a part fits into a znode whatever it holds. */
const PART_BYTES_MAX = 600_000;
const CHANGE_PARTS_MIN = 64;
const FACTS_PER_CHANGE_PART = 50;
const DELETIONS_MAX = 500;

/**
 * The facts that the log has described. Each batch of events stores its changes in the same transaction, so a new recorder neither repeats
 * nor omits an event. Parts are applied in order, and writing a fact again is harmless, so a compaction may be interrupted anywhere.
 */
export class Checkpoint implements Facts {
  readonly facts = new Map<string, string>();
  /** The transaction that wrote the last part, as of `load`. */
  writtenZxid = 0;
  readonly #client: Client;
  readonly #call: FencedCall;
  #parts: string[] = [];

  constructor(client: Client, call: FencedCall) {
    this.#client = client;
    this.#call = call;
  }

  async load(): Promise<void> {
    const call = { signal: this.#call.signal };
    const names = await this.#client.children(EVENT_PATHS.checkpoint, call);
    this.#parts = names.filter((name) => /^\d{12}$/u.test(name)).sort();
    const znodes = await inBatches(this.#parts, (name) => this.#client.get(pathOf(name), call));
    this.writtenZxid = znodes.at(-1)?.stat.czxid ?? 0;
    for (const { data } of znodes) for (const write of unpackLists<FactWrite>(data).flat()) this.apply(write);
  }

  get<Fact>(path: string): Fact | undefined {
    const fact = this.facts.get(path);
    return fact === undefined ? undefined : (JSON.parse(fact) as Fact);
  }

  paths(): Iterable<string> {
    return this.facts.keys();
  }

  apply([path, fact]: FactWrite): void {
    if (fact === undefined) this.facts.delete(path);
    else this.facts.set(path, fact);
  }

  /** The operation that stores packed writes. If it fails, this checkpoint must be discarded. */
  adding(packed: Buffer): MultiOperation {
    const name = String(Number(this.#parts.at(-1) ?? 0) + 1).padStart(12, '0');
    this.#parts.push(name);
    return ops.create(pathOf(name), packed);
  }

  /** Replaces the parts with the present facts. The more facts there are, the less often. */
  async compactIfDue(): Promise<void> {
    if (this.#parts.length < CHANGE_PARTS_MIN + this.facts.size / FACTS_PER_CHANGE_PART) return;
    const old = [...this.#parts];
    const parts: FactWrite[][] = [];
    let roomBytes = 0;
    for (const write of this.facts) {
      const sizeBytes = Buffer.byteLength(write[0] + write[1]);
      if (sizeBytes > roomBytes) {
        parts.push([]);
        roomBytes = PART_BYTES_MAX;
      }
      parts.at(-1)!.push(write);
      roomBytes -= sizeBytes;
    }
    for (const part of parts) await this.#client.multi([this.adding(packList(part))], this.#call);
    this.#parts.splice(0, old.length);
    while (old.length > 0) {
      const deletions = old.splice(0, DELETIONS_MAX).map((name) => ops.delete(pathOf(name)));
      await this.#client.multi(deletions, this.#call);
    }
  }
}

const pathOf = (name: string): string => `${EVENT_PATHS.checkpoint}/${name}`;
