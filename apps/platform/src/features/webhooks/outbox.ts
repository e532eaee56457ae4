import { type EventLog, type EventQuery, isOfKind } from '@corral/api/internal';
import { type Client, type Fence, type MultiOperation, ops } from '@corral/client';
import { decodeRecord, encodeRecord, newerRecordError } from '@corral/primitives';
import { createHash } from 'node:crypto';
import type { EventSource, SourceEvent } from './event-sources.js';

/** One request to the receiver. Retries send the same id and body. */
export interface Message {
  readonly id: string;
  readonly body: string;
  readonly queuedAtMs: number;
}

/** A transaction queues at most this many events, because it is limited to 1 MiB. */
const BATCH_SIZE = 10;
/** Events of the timeline are smaller, so more of them fit into a transaction. */
const TIMELINE_BATCH_SIZE = 50;
const PERSISTENT = { mode: 'persistent', parents: 'persistent' } as const;

/**
 * Stores the undelivered events of one webhook, and remembers for each source which events have been queued. Only the holder of the fence
 * writes.
 */
export class Outbox {
  readonly #client: Client;
  readonly #home: string;
  readonly #nowMs: () => number;
  readonly #call: { readonly fence: Fence; readonly signal: AbortSignal };
  readonly #read: { readonly signal: AbortSignal };

  constructor(
    client: Client,
    home: string,
    { fence, signal }: { readonly fence: Fence; readonly signal: AbortSignal },
    private readonly onQueued: () => void,
  ) {
    this.#client = client;
    this.#home = home;
    this.#nowMs = client.lifetime.host.clock.wallClockMs;
    this.#call = { fence, signal };
    this.#read = { signal };
  }

  /**
   * Creates the outbox's znodes, and returns whether the webhook is new. For a new webhook, the existing events are marked as seen instead
   * of being sent.
   */
  async open(): Promise<boolean> {
    for (const name of ['seen', 'outbox'])
      await this.#client.ensurePath(`${this.#home}/${name}`, { ...PERSISTENT, ...this.#read });
    await this.#client.sync(this.#home, this.#read);
    return (await this.#client.get(`${this.#home}/seen`, this.#read)).data.length === 0;
  }

  /** Records that the webhook has started. From then on, every event of a new source is sent. */
  async markStarted(): Promise<void> {
    await this.#client.set(`${this.#home}/seen`, encodeRecord({ sinceMs: this.#nowMs() }), this.#call);
  }

  /** Queues the wanted events that are new, each in one transaction with the note that it was seen. */
  async collect(source: EventSource, isWanted: (event: SourceEvent) => boolean): Promise<void> {
    const path = `${this.#home}/seen/${source.name}`;
    const [events, znode] = await Promise.all([source.events(), this.#client.getOrUndefined(path, this.#read)]);
    const seen = new Set(znode && parse<{ keys: string[] }>(znode.data)?.keys);
    const fresh = events.filter(({ key }) => !seen.has(key));
    if (znode === undefined && fresh.length > 0) await this.#restoreSeen();
    for (let from = 0; from < fresh.length; from += BATCH_SIZE) {
      const batch = fresh.slice(from, from + BATCH_SIZE);
      for (const { key } of batch) seen.add(key);
      const data = encodeRecord({ keys: events.map(({ key }) => key).filter((key) => seen.has(key)) });
      const queued = batch.filter(isWanted).map((event) => this.#queueing(messageOf(source, event, this.#nowMs())));
      await this.#client.multi(
        [znode === undefined && from === 0 ? ops.create(path, data) : ops.set(path, data), ...queued],
        this.#call,
      );
      if (queued.length > 0) this.onQueued();
    }
  }

  /** Queues one page of the timeline, in one transaction with its cursor. The first call only notes where to begin. @returns whether there is more */
  async collectTimeline(log: EventLog, filter: EventQuery): Promise<boolean> {
    const path = `${this.#home}/cursor`;
    const znode = await this.#client.getOrUndefined(path, this.#read);
    const cursor = znode && parse<{ cursor: number }>(znode.data)?.cursor;
    if (znode === undefined || typeof cursor !== 'number') {
      const data = encodeRecord({ cursor: await log.lastId(this.#read) });
      await this.#client.multi([znode === undefined ? ops.create(path, data) : ops.set(path, data)], this.#call);
      return false;
    }
    // A new timeline begins with events about what existed before it. Those are older than the cursor's znode, and are not sent.
    const sinceMs = znode.stat.ctimeMs;
    const page = await log.page({ ...filter, cursor, sinceMs, limit: TIMELINE_BATCH_SIZE }, this.#read);
    if (page.cursor === cursor) return false;
    const queued = page.events
      .filter(({ kind }) => filter.kinds?.some((wanted) => isOfKind(kind, wanted)))
      .map((data) => {
        const event = { key: String(data.id), type: data.kind, atMs: data.atMs, data };
        return this.#queueing(messageOf({ name: 'timeline' }, event, this.#nowMs()));
      });
    await this.#client.multi([ops.set(path, encodeRecord({ cursor: page.cursor })), ...queued], this.#call);
    if (queued.length > 0) this.onQueued();
    return page.hasMore;
  }

  #queueing(message: Message): MultiOperation {
    return ops.create(`${this.#home}/outbox/event-`, encodeRecord(message), { mode: 'persistent-sequential' });
  }

  /** Recreates a deleted `seen` znode, without which nothing could be queued. Its loss repeats events, which receivers deduplicate. */
  async #restoreSeen(): Promise<void> {
    if ((await this.#client.exists(`${this.#home}/seen`, this.#read)) !== undefined) return;
    await this.open();
    await this.markStarted();
  }

  /** Returns the names of the queued messages, oldest first. */
  async names(): Promise<string[]> {
    return (await this.#client.children(`${this.#home}/outbox`, this.#read)).sort();
  }

  /**
   * Reads a message, or returns `undefined` if it is gone or damaged. @throws NewerRecordError if a later release has written the message,
   * which is then left to that release
   */
  async read(name: string): Promise<Message | undefined> {
    const znode = await this.#client.getOrUndefined(`${this.#home}/outbox/${name}`, this.#read);
    const newer = znode && newerRecordError(name, znode.data.toString('utf8'));
    if (newer !== undefined) throw newer;
    const message = znode && parse<Message>(znode.data);
    return typeof message?.body === 'string' ? (message as Message) : undefined;
  }

  /** Whether the receiver at this URL has said that it is gone for good. */
  async isGone(url: string): Promise<boolean> {
    const znode = await this.#client.getOrUndefined(`${this.#home}/gone`, this.#read);
    return znode !== undefined && parse<{ urlHash: string }>(znode.data)?.urlHash === hashOf(url);
  }

  /** Only the hash is stored, because the URL may contain a token. */
  async markGone(url: string): Promise<void> {
    const [path, data] = [`${this.#home}/gone`, encodeRecord({ urlHash: hashOf(url) })];
    const isNew = (await this.#client.exists(path, this.#read)) === undefined;
    await this.#client.multi([isNew ? ops.create(path, data) : ops.set(path, data)], this.#call);
  }

  async remove(name: string): Promise<void> {
    await this.#client.delete(`${this.#home}/outbox/${name}`, this.#call);
  }
}

function messageOf(
  { name }: Pick<EventSource, 'name'>,
  { key, type, atMs, data }: SourceEvent,
  queuedAtMs: number,
): Message {
  const body = JSON.stringify({ type, timestamp: new Date(atMs).toISOString(), data });
  const id = `msg_${hashOf(`${name} ${key} ${body}`)}`;
  return { id, body, queuedAtMs };
}

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 32);

const parse = <T extends object>(data: Buffer): Partial<T> | undefined => decodeRecord<T>(data.toString('utf8'));
