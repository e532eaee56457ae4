import { unpooled } from '@corral/client/internal';
import { onceForEach } from '@corral/serving';
import { promisify } from 'node:util';
import { constants, gzip } from 'node:zlib';

/** A shorter answer takes three packets at most, and each caller would spend more on inflating it than on receiving it. */
const COMPRESSED_BYTES_MIN = 4_096;

/** `gzip`, unless its weight is 0 (RFC 9110, section 12.5.3). */
const ACCEPTS_GZIP = /(?:^|[\s,])gzip(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i;

/** Says whether an answer goes out compressed to a caller with this `Accept-Encoding`. */
export function isCompressed(body: Buffer | string, accepted: string | undefined): body is Buffer {
  return (
    accepted !== undefined &&
    typeof body !== 'string' &&
    body.length >= COMPRESSED_BYTES_MIN &&
    ACCEPTS_GZIP.test(accepted)
  );
}

const compress = promisify(gzip);

/** Bytes that many callers get are compressed once for all of them, off the event loop. */
export const compressedBody = onceForEach((body: Buffer) =>
  compress(body, { level: constants.Z_BEST_SPEED }).then(unpooled),
);
