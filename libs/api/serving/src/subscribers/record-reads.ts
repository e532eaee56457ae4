import type { Client, Znode } from '@corral/client';
import { type Ack, decodeAck, namesakeRecord } from '@corral/live-config/internal';
import { nodeName } from '@corral/model';
import { type Freshness, JoinedReads } from '../config/joined-reads.js';
import type { HostingParts } from './end-record.js';

/** A path at which the record of a subscriber may be, and what is there. */
export type Located = { readonly path: string } & (
  { readonly znode: Znode; readonly known: Ack } | { readonly znode?: undefined; readonly known?: undefined }
);

/** Reads the records of subscribers. */
export class RecordReads {
  readonly #reads: JoinedReads;

  constructor({ client }: HostingParts) {
    this.#reads = new JoinedReads(client as Client);
  }

  async read(path: string, freshness: Freshness): Promise<Located> {
    const znode = await this.#reads.get(path, freshness);
    return znode === undefined ? { path } : { path, znode, known: decodeAck(nodeName(path), znode.data) };
  }

  /** Finds the record of an incarnation. If the incarnation has none, this returns whatever is stored under the subscriber's name. */
  async locate(path: string, incarnation: string | undefined, freshness: Freshness): Promise<Located> {
    const usual = await this.read(path, freshness);
    if (incarnation === undefined || usual.known?.incarnation === incarnation) return usual;
    const aside = await this.read(namesakeRecord(path, incarnation), 'as-the-member-has-it');
    return aside.known === undefined ? usual : aside;
  }
}
