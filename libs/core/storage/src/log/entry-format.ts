/**
 * ZooKeeper's log file, as bytes:
 *
 *     header   int32 "ZKLG", int32 version 2, int64 database id 0
 *     entry    int64 Adler-32 of the payload, int32 length, payload, byte "B"
 *     padding  zeros up to the end of the file
 *
 * A payload begins with the transaction's header: int64 session, int32 cxid, int64 zxid, int64 time, int32 type. The log reads
 * nothing else of it.
 */

import { readLong, type Zxid } from '@corral/primitives';

export const LOG_MAGIC = 0x5a4b_4c47;
export const LOG_VERSION = 2;
export const FILE_HEADER_BYTES = 16;

/** Checksum and length, in front of the payload. */
export const ENTRY_HEADER_BYTES = 12;
/** The bytes of an entry beside its payload. */
export const ENTRY_FRAME_BYTES = ENTRY_HEADER_BYTES + 1;
export const ENTRY_END = 0x42;

const PAYLOAD_ZXID = 12;
const PAYLOAD_TIME = 20;
/** The shortest payload: a transaction header. */
export const PAYLOAD_BYTES_MIN = 32;
/** A greater length is damage; `jute.maxbuffer` is far below it. */
export const PAYLOAD_BYTES_MAX = 256 * 1024 * 1024;

/** The first bytes of every log file. */
export function encodeFileHeader(): Buffer {
  const header = Buffer.alloc(FILE_HEADER_BYTES);
  header.writeInt32BE(LOG_MAGIC, 0);
  header.writeInt32BE(LOG_VERSION, 4);
  return header;
}

/** The zxid that a payload carries in its transaction header. */
export function zxidOfPayload(bytes: Buffer, payloadAt: number): Zxid {
  return readLong(bytes, payloadAt + PAYLOAD_ZXID) as Zxid;
}

/** When the leader proposed the transaction, in ms since 1970. */
export function timeOfPayload(bytes: Buffer): number {
  return readLong(bytes, PAYLOAD_TIME);
}

/** `log.1a2b` for the segment whose first entry has that zxid. */
export function segmentFileName(firstZxid: Zxid): string {
  return `log.${firstZxid.toString(16)}`;
}

/** The zxid in the name of a segment; undefined for other names. */
export function zxidOfFileName(name: string): Zxid | undefined {
  const match = /^log\.([0-9a-f]{1,14})$/.exec(name);
  if (match === null) return undefined;
  const zxid = Number.parseInt(match[1]!, 16);
  return Number.isSafeInteger(zxid) ? (zxid as Zxid) : undefined;
}

/**
 * Adler-32, the checksum of ZooKeeper's log and snapshots, over `bytes[start, end)`.
 *
 * Written out eight bytes at a time because node:zlib does not export it: 1.6 bytes per nanosecond for a 200-byte entry, 1.9 for
 * long ones. The remainder is taken every 3,840 bytes, before the second sum outgrows 31 bits.
 */
export function adler32(bytes: Uint8Array, start: number, end: number, seed = 1): number {
  let low = seed & 0xffff;
  let high = seed >>> 16;
  let at = start;
  while (at < end) {
    const stop = end - at > ROUND_BYTES ? at + ROUND_BYTES : end;
    const eights = at + ((stop - at) & ~7);
    for (; at < eights; at += 8) {
      low = (low + bytes[at]!) | 0;
      high = (high + low) | 0;
      low = (low + bytes[at + 1]!) | 0;
      high = (high + low) | 0;
      low = (low + bytes[at + 2]!) | 0;
      high = (high + low) | 0;
      low = (low + bytes[at + 3]!) | 0;
      high = (high + low) | 0;
      low = (low + bytes[at + 4]!) | 0;
      high = (high + low) | 0;
      low = (low + bytes[at + 5]!) | 0;
      high = (high + low) | 0;
      low = (low + bytes[at + 6]!) | 0;
      high = (high + low) | 0;
      low = (low + bytes[at + 7]!) | 0;
      high = (high + low) | 0;
    }
    for (; at < stop; at++) {
      low = (low + bytes[at]!) | 0;
      high = (high + low) | 0;
    }
    low %= MODULUS;
    high = (high >>> 0) % MODULUS;
  }
  return ((high << 16) | low) >>> 0;
}

const MODULUS = 65_521;
/** With sums below the modulus, n bytes add at most n * MODULUS + 255 * n * (n + 1) / 2, which stays below 2^32 for this n. */
const ROUND_BYTES = 3_840;
