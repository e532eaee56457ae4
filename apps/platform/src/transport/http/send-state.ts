import { unpooled } from '@corral/client/internal';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { onceForEach } from '../../core/feeds/once-for-each.js';
import { compressedBody, isCompressed } from './compressed-body.js';
import type { HttpReply } from './exchange.js';
import { COUNTED_BYTES_MIN } from './unread-answers.js';

/** A state as an answer. */
export interface StateAnswer {
  readonly revision: string;
  /** JSON. Bytes are shared by all callers that get the same answer; a text is encoded for each. */
  readonly body: Buffer | string;
}

const JSON_TYPE = 'application/json; charset=utf-8';
const STATE_HEADERS = Object.entries({
  'Content-Type': JSON_TYPE,
  'Cache-Control': 'no-store',
  Vary: 'Accept-Encoding',
}).flat();

/** An event as an answer, encoded once. */
export const answerOf = onceForEach(({ revision, text }: FeedEvent): StateAnswer => ({
  revision,
  body: unpooled(Buffer.from(text)),
}));

/**
 * Answers with a state that is serialized already. What was last known is served while the ensemble is away, and said so. A thousand long
 * polls end at once, so Fastify, whose hooks have nothing to do here, has no part in it.
 */
export function sendState(reply: HttpReply, { revision, body }: StateAnswer, isCurrent: boolean): void {
  const headers = ['X-Request-Id', reply.request.id, 'X-Corral-Index', revision].concat(STATE_HEADERS);
  if (!isCurrent) headers.push('X-Corral-Stale', 'true');
  reply.hijack();
  if (!isCompressed(body, reply.request.headers['accept-encoding'])) return end(reply, headers, body);
  headers.push('Content-Encoding', 'gzip');
  void compressedBody(body).then((bytes) => end(reply, headers, bytes));
}

/**
 * Answers with JSON. A short body goes past Fastify, whose hooks have nothing to do for it and would take a tenth of a heartbeat's time.
 * `hasHeaders` says that the reply has headers of its own, which only Fastify sends.
 */
export function sendJson(reply: HttpReply, json: Buffer | string, hasHeaders: boolean): void {
  if (hasHeaders || json.length >= COUNTED_BYTES_MIN) void reply.type(JSON_TYPE).send(json);
  else end(reply.hijack(), ['X-Request-Id', reply.request.id, 'Content-Type', JSON_TYPE], json);
}

function end({ raw }: HttpReply, headers: string[], body: Buffer | string): void {
  headers.push('Content-Length', String(Buffer.byteLength(body)));
  raw.writeHead(raw.statusCode, headers);
  raw.end(body);
}
