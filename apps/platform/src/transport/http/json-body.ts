import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import { unpooled } from '@corral/client/internal';
import { onceForEach } from '@corral/serving';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { promisify } from 'node:util';
import { constants, gzip } from 'node:zlib';
import { checkJsonSize } from '../../core/input/body-size.js';

const JSON_TYPE = /^application\/(?:[a-z0-9.+-]+\+)?json\s*(?:;|$)/i;
const UTF_8 = /;\s*charset\s*=\s*"?utf-?8"?/i;
const LARGE_CHARACTERS = 131_072;

/** Reads bodies as JSON, whatever is in them: that fields exist, and what they are called, is checked where they are put into their class. */
export function readJsonBodies(server: FastifyInstance): void {
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(JSON_TYPE, { parseAs: 'string' }, (request, text: string, done) => {
    const { clock } = request.call;
    request.call.bodyBytes = text.length;
    if (request.call.admission === 'renewals' && text.length <= LARGE_CHARACTERS) request.call.bodyText = text;
    try {
      const body: unknown = text === '' ? undefined : parseJson(text);
      if (takesNoBody(request)) refuseFields(body);
      // Validation takes as long as parsing, so it gets its own turn. The first deferred call still runs in this one.
      if (text.length > LARGE_CHARACTERS) clock.defer(() => clock.defer(() => done(null, body)));
      else done(null, body);
    } catch (error) {
      done(error as ProblemError);
    }
  });
}

/** @throws ProblemError */
export function parseJson(text: string): unknown {
  checkJsonSize(text);
  try {
    return JSON.parse(text);
  } catch (cause) {
    const message = `is not JSON: ${(cause as Error).message}`;
    throw new ProblemError('malformed-request', `the body ${message}`, { errors: [{ field: 'body', message }], cause });
  }
}

/** Removals and single heartbeats have all their options in the query. */
function takesNoBody({ call, method }: FastifyRequest): boolean {
  return method === 'DELETE' || call.route?.endsWith('/heartbeat') === true;
}

/** A `leaseId` or an `expectedRelease` in the body would be ignored, and the request done without its protection. */
function refuseFields(body: unknown): void {
  if (typeof body !== 'object') return;
  for (const name in body)
    throw invalidField(name, 'does not exist in the body; this request takes its options in the query');
}

/** Refuses a body that would not be understood. @throws ProblemError */
export function checkBodyType(headers: Readonly<Record<string, string | string[] | undefined>>): void {
  if (headers['transfer-encoding'] === undefined && Number(headers['content-length'] ?? 0) === 0) return;
  const type = String(headers['content-type'] ?? '');
  const encoding = headers['content-encoding'] ?? 'identity';
  if (!JSON_TYPE.test(type) || (/charset/i.test(type) && !UTF_8.test(type))) {
    throw unsupported('the body must be JSON in UTF-8: Content-Type: application/json');
  }
  if (encoding !== 'identity') throw unsupported('the body must not be compressed: no Content-Encoding');
}

function unsupported(detail: string): ProblemError {
  return new ProblemError('unsupported-media-type', detail, { headers: { Accept: 'application/json' } });
}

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
