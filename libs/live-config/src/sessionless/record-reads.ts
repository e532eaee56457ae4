import type { Client, Znode } from '@corral/client';
import { nodeName } from '@corral/model';
import { BatchedReads } from '@corral/recipes/internal';
import { type Ack, decodeAck } from '../layout/ack.js';
import { namesakeRecord } from '../layout/paths.js';
import type { HostingParts } from './end-record.js';

/** A path at which the record of a subscriber may be, and what is there. */
export type Located = { readonly path: string } & (
  { readonly znode: Znode; readonly known: Ack } | { readonly znode?: undefined; readonly known?: undefined }
);

/** A member that lags may show a record that has changed since. A `synced` read has everything that was written before it was asked for. */
export type Freshness = 'synced' | 'as-the-member-has-it';

interface WaitingRead {
  readonly path: string;
  readonly freshness: Freshness;
  resolve(znode: Promise<Znode | undefined>): void;
}

/**
 * Reads the records of subscribers. The reads that are asked for while others are under way are sent together afterwards, so a thousand
 * subscribers that arrive from a failed platform cost a few dozen requests. A read that is alone is sent at once.
 */
export class RecordReads {
  readonly #parts: HostingParts;
  readonly #batches: BatchedReads;
  #waiting: WaitingRead[] = [];
  #isReading = false;

  constructor(parts: HostingParts) {
    this.#parts = parts;
    this.#batches = new BatchedReads(parts.client as Client);
  }

  async read(path: string, freshness: Freshness): Promise<Located> {
    const znode = await new Promise<Znode | undefined>((resolve) => {
      this.#waiting.push({ path, freshness, resolve });
      if (!this.#isReading) void this.#readWaiting();
    });
    return znode === undefined ? { path } : { path, znode, known: decodeAck(nodeName(path), znode.data) };
  }

  /** The record of an incarnation. If it has none, this is whatever stands under its name. */
  async locate(path: string, incarnation: string | undefined, freshness: Freshness): Promise<Located> {
    const usual = await this.read(path, freshness);
    if (incarnation === undefined || usual.known?.incarnation === incarnation) return usual;
    const aside = await this.read(namesakeRecord(path, incarnation), 'as-the-member-has-it');
    return aside.known === undefined ? usual : aside;
  }

  async #readWaiting(): Promise<void> {
    const { client, reader } = this.#parts;
    this.#isReading = true;
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting;
      this.#waiting = [];
      // A member answers the requests of a session in order, so the reads need not wait for the answer to the sync.
      const synced = waiting.some(({ freshness }) => freshness === 'synced') ? client.sync(reader.root) : undefined;
      const reads = waiting.map(({ path, resolve }) => {
        const read = Promise.all([this.#batches.get(path), synced]).then(([znode]) => znode);
        resolve(read);
        return read;
      });
      await Promise.allSettled(reads);
    }
    this.#isReading = false;
  }
}
