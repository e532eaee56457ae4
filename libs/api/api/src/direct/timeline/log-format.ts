/** The znodes of the event log: a head, and segments of batches. A batch is what the recorder wrote in one transaction. */
import { decodeRecord } from '@corral/primitives';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { TimelineEvent } from '../../contract/events/event.js';

const UNPACKED_BYTES_MAX = 64 * 2 ** 20;

export interface LogHead {
  /** Ids are consecutive from 1, so a missing one is a gap. */
  readonly lastId: number;
  /** The log describes all transactions up to this one. */
  readonly throughZxid: number;
  readonly atMs: number;
}

export type EventBatch = readonly TimelineEvent[];

export interface Segment {
  readonly name: string;
  readonly firstId: number;
  readonly createdAtMs: number;
}

/** `undefined` before the first write, and if it is damaged. */
export function decodeLogHead(data: Buffer): LogHead | undefined {
  const head = decodeRecord<LogHead>(data.toString('utf8'));
  return head && [head.lastId, head.throughZxid, head.atMs].every(Number.isFinite) ? head : undefined;
}

export function newSegment(firstId: number, createdAtMs: number): Segment {
  return { name: `${String(firstId).padStart(12, '0')}-${createdAtMs}`, firstId, createdAtMs };
}

/** The oldest first. Foreign names are ignored. */
export function segmentsOf(names: readonly string[]): Segment[] {
  return names.toSorted().flatMap((name) => {
    const match = /^(\d{12})-(\d+)$/u.exec(name);
    return match === null ? [] : [{ name, firstId: Number(match[1]), createdAtMs: Number(match[2]) }];
  });
}

/** One line of JSON as a gzip member. Members can be concatenated, so appending compresses nothing twice. */
export function packList(list: readonly unknown[]): Buffer {
  return gzipSync(`${JSON.stringify(list)}\n`, { level: 3 });
}

/** None if the data is damaged. */
export function unpackLists<Item>(data: Buffer): Item[][] {
  try {
    const lines = gunzipSync(data, { maxOutputLength: UNPACKED_BYTES_MAX }).toString('utf8').trimEnd().split('\n');
    return lines.map((line) => JSON.parse(line) as Item[]).filter((list) => Array.isArray(list));
  } catch {
    return [];
  }
}
