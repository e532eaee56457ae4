import type { TimelineEvent } from '@corral/api';
import {
  decodeLogHead,
  EVENT_PATHS,
  type LogHead,
  newSegment,
  packList,
  segmentsOf,
  unpackLists,
} from '@corral/api/internal';
import { type Client, type MultiOperation, ops } from '@corral/client';
import { undefinedIfMissing } from '@corral/client/internal';
import { ELECTIONS_UNSEEN_MAX, encodeRecord, epochOf, newerRecordError, type Zxid } from '@corral/primitives';
import { inBatches } from '@corral/timing';
import type { InboxFact } from '../sources/journal-sources.js';
import { Checkpoint, type FactWrite, type FencedCall } from './checkpoint.js';

/** Segments are small, because appending to one rewrites all of it. */
const SEGMENT_BYTES = 16_384;
/**
 * Segments expire as a whole, so each covers at most one hundredth of the retention time. An event outlives the retention by no more than
 * that.
 */
const SEGMENTS_PER_RETENTION = 100;
/** A batch must stay below the 1 MiB limit of a request. */
const BATCH_BYTES_MAX = 800_000;

export interface Retention {
  readonly ageMs: number;
  readonly sizeBytes: number;
  /** Nothing expires unless the members confirm this host's clock. */
  readonly isClockConfirmed: () => Promise<boolean>;
}

/** A change with its events. They are stored together or not at all. */
export interface Entry {
  readonly zxid: number;
  readonly write?: FactWrite;
  readonly events: readonly { readonly zxid: number; readonly event: Omit<TimelineEvent, 'id'> }[];
}

interface StoredSegment {
  readonly path: string;
  readonly createdAtMs: number;
  changedAtMs: number;
  sizeBytes: number;
}

/** Appends to the event log under the recorder's fence. After any error it must be discarded, because the outcome may be unknown. */
export class LogWriter {
  readonly checkpoint: Checkpoint;
  /** The head of the log. Its `atMs` is 0 in a new log. */
  head: LogHead = { lastId: 0, throughZxid: 0, atMs: 0 };
  #headVersion = 0;
  /** The last write that `open` has found. It is kept until `skipLostIds` has checked it. */
  #lastWrite: LastWrite | undefined;
  #segments: StoredSegment[] = [];
  /** The data of the last segment, if it ends with the last event. */
  #tail: Buffer | undefined;

  constructor(
    private readonly client: Client,
    private readonly retention: Retention,
    private readonly call: FencedCall,
  ) {
    this.checkpoint = new Checkpoint(client, call);
  }

  /** Loads the state of the log. @throws NewerRecordError if a later release has written the log, which is then left to that release */
  async open(): Promise<void> {
    const { client } = this;
    const { log } = EVENT_PATHS;
    const call = { signal: this.call.signal };
    await client.sync(log, call);
    const { data, stat } = await client.get(log, call);
    const newer = newerRecordError(log, data.toString('utf8'));
    if (newer !== undefined) throw newer;
    const segments = segmentsOf(await client.children(log, call));
    this.#segments = await inBatches(segments, async ({ createdAtMs, name }) => {
      const found = await client.exists(`${log}/${name}`, call);
      return {
        path: `${log}/${name}`,
        createdAtMs,
        changedAtMs: found?.mtimeMs ?? 0,
        sizeBytes: found?.dataLength ?? 0,
      };
    });
    const last = this.#segments.at(-1);
    const tail = last && (await client.get(last.path, call)).data;
    const tailId = tail && unpackLists<TimelineEvent>(tail).at(-1)?.at(-1)?.id;
    await this.checkpoint.load();
    const head = decodeLogHead(data) ?? {
      lastId: tailId ?? segments.at(-1)?.firstId ?? 0,
      throughZxid: this.checkpoint.writtenZxid,
      atMs: last?.changedAtMs ?? 0,
    };
    // A log that was copied from another ensemble names the zxids of that ensemble, which mean nothing here.
    this.head =
      head.throughZxid <= Math.max(stat.mzxid, this.checkpoint.writtenZxid) ? head : { ...head, throughZxid: 0 };
    this.#headVersion = stat.version;
    this.#lastWrite = { zxid: stat.mzxid, atMs: stat.mtimeMs };
    this.#tail = tailId === head.lastId ? tail : undefined;
  }

  /**
   * After a restore, skips the ids that the lost history may have used, which readers see as a gap. Call it before the first `append`.
   * @returns whether any ids were skipped
   */
  skipLostIds(presentZxid: number): boolean {
    const count = this.#lastWrite === undefined ? 0 : idsToSkip(this.#lastWrite, presentZxid, this.#nowMs);
    this.#lastWrite = undefined;
    if (count === 0) return false;
    this.head = { ...this.head, lastId: this.head.lastId + count };
    this.#tail = undefined;
    return true;
  }

  /** Writes entries, which must be in commit order. They are written as one batch if they fit, and split otherwise. */
  async append(entries: readonly Entry[], throughZxid: number): Promise<void> {
    const atMs = this.#nowMs;
    const { lastId } = this.head;
    const events = entries
      .flatMap((entry) => entry.events)
      .filter(({ event }) => event.atMs > atMs - this.retention.ageMs)
      .sort((a, b) => a.zxid - b.zxid)
      .map(({ event }, index) => Object.assign({ id: lastId + 1 + index }, event));
    const writes = entries.flatMap(({ write }) => (write === undefined ? [] : [write]));
    const [batch, changes] = [packList(events), packList(writes)];
    if (batch.length + changes.length > BATCH_BYTES_MAX && entries.length > 1) {
      const half = Math.ceil(entries.length / 2);
      await this.append(entries.slice(0, half), entries[half - 1]!.zxid);
      return this.append(entries.slice(half), throughZxid);
    }
    const head = { lastId: lastId + events.length, throughZxid: Math.max(throughZxid, this.head.throughZxid), atMs };
    const operations = [
      ops.set(EVENT_PATHS.log, encodeRecord(head), this.#headVersion),
      ...(events.length === 0 ? [] : [this.#appending(batch, atMs)]),
      ...(writes.length === 0 ? [] : [this.checkpoint.adding(changes)]),
    ];
    await this.client.multi(operations, this.call);
    this.head = head;
    this.#headVersion += 1;
  }

  /** Deletes the oldest segments that exceed the age limit or the size limit. The size limit never deletes the newest segment. */
  async trim(): Promise<void> {
    const segments = this.#segments;
    let excessBytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, -this.retention.sizeBytes);
    for (let [oldest] = segments; oldest !== undefined; [oldest] = segments) {
      const isExcess = excessBytes > 0 && segments.length > 1;
      if (!isExcess && !(this.#isOld(oldest.changedAtMs) && (await this.retention.isClockConfirmed()))) return;
      await this.client.delete(oldest.path, this.call).catch(undefinedIfMissing);
      excessBytes -= oldest.sizeBytes;
      segments.shift();
    }
  }

  /** Deletes the inbox entries whose events were recorded and have expired, which frees their keys. */
  async trimInbox(): Promise<void> {
    const prefix = `${EVENT_PATHS.inbox}/`;
    for (const path of this.checkpoint.paths()) {
      const isOld = path.startsWith(prefix) && this.#isOld(this.checkpoint.get<InboxFact>(path)!.atMs);
      if (isOld && (await this.retention.isClockConfirmed()))
        await this.client.delete(path, this.call).catch(undefinedIfMissing);
    }
  }

  get #nowMs(): number {
    return Math.floor(this.client.lifetime.host.clock.wallClockMs());
  }

  #isOld(atMs: number): boolean {
    return atMs < this.#nowMs - this.retention.ageMs;
  }

  #appending(batch: Buffer, atMs: number): MultiOperation {
    const last = this.#segments.at(-1);
    const isYoung = last !== undefined && atMs - last.createdAtMs < this.retention.ageMs / SEGMENTS_PER_RETENTION;
    if (isYoung && this.#tail !== undefined && this.#tail.length + batch.length <= SEGMENT_BYTES) {
      this.#tail = Buffer.concat([this.#tail, batch]);
      last.changedAtMs = atMs;
      last.sizeBytes = this.#tail.length;
      return ops.set(last.path, this.#tail);
    }
    const path = `${EVENT_PATHS.log}/${newSegment(this.head.lastId + 1, atMs).name}`;
    this.#segments.push({ path, createdAtMs: atMs, changedAtMs: atMs, sizeBytes: batch.length });
    this.#tail = batch;
    return ops.create(path, batch);
  }
}

// After a restore, readers hold cursors of events that no longer exist, so the ids of those events must never be used again.

/** At least this many ids are skipped, which is more than a burst of events right after the backup can have used. */
const SKIPPED_IDS_MIN = 1_000_000;

/** The last write of the log's head. */
interface LastWrite {
  readonly zxid: number;
  readonly atMs: number;
}

/**
 * Returns how many ids the log must skip, which is 0 unless the ensemble was restored or recovered since the last write. Both continue in
 * an epoch that elections do not reach.
 *
 * The lost history cannot be looked up, so it is assumed to have had an event in every millisecond. That also puts the ids after a second
 * restore of the same backup beyond those after the first.
 */
export function idsToSkip(last: LastWrite, presentZxid: number, nowMs: number): number {
  if (epochOf(presentZxid as Zxid) - epochOf(last.zxid as Zxid) < ELECTIONS_UNSEEN_MAX) return 0;
  return SKIPPED_IDS_MIN + Math.max(0, Math.ceil(nowMs - last.atMs));
}
