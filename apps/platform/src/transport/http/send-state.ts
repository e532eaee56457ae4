import { unpooled } from '@corral/client/internal';
import { onceForEach } from '@corral/serving';
import type { FeedEvent } from '../../core/feeds/feed.js';
import type { JsonPieces } from '../../core/operations/call.js';
import { compressedBody, isCompressed } from './compressed-body.js';
import type { HttpReply } from './exchange.js';
import { endInSlices, isShared } from './sliced-sink.js';
import { COUNTED_BYTES_MIN } from './unread-answers.js';

/** A state, serialized as the body of a response. */
export interface StateAnswer {
  readonly revision: string;
  /** The JSON. A `Buffer` is shared by all callers that get the same answer, while a string is encoded for each. */
  readonly body: Buffer | string;
}

const JSON_TYPE = 'application/json; charset=utf-8';
const STATE_HEADERS = Object.entries({
  'Content-Type': JSON_TYPE,
  'Cache-Control': 'no-store',
  Vary: 'Accept-Encoding',
}).flat();

/** Returns the answer for an event, which is encoded only once. */
export const answerOf = onceForEach(({ revision, text }: FeedEvent): StateAnswer => ({
  revision,
  body: unpooled(Buffer.from(text)),
}));

/**
 * Answers with a state that is serialized already. While the ensemble is unreachable, the last known state is served and marked as stale.
 * The response bypasses Fastify, whose hooks have nothing to do here, because a thousand long polls may end at once.
 */
export function sendState(reply: HttpReply, { revision, body }: StateAnswer, isCurrent: boolean): void {
  const headers = ['X-Request-Id', reply.request.id, 'X-Corral-Index', revision].concat(STATE_HEADERS);
  if (!isCurrent) headers.push('X-Corral-Stale', 'true');
  reply.hijack();
  if (!isCompressed(body, reply.request.headers['accept-encoding'])) return end(reply, headers, body);
  headers.push('Content-Encoding', 'gzip');
  compressedBody(body).then(
    (bytes) => end(reply, headers, bytes),
    () => reply.raw.destroy(),
  );
}

/**
 * Answers with JSON. A short body goes past Fastify, whose hooks have nothing to do for it and would take a tenth of a heartbeat's time.
 * `hasHeaders` says that the reply has headers of its own, which only Fastify sends.
 */
export function sendJson(reply: HttpReply, json: Buffer | string, hasHeaders: boolean): void {
  if (hasHeaders || json.length >= COUNTED_BYTES_MIN) void reply.type(JSON_TYPE).send(json);
  else end(reply.hijack(), ['X-Request-Id', reply.request.id, 'Content-Type', JSON_TYPE], json);
}

export function sendPieces(reply: HttpReply, { onSent, pieces }: JsonPieces): void {
  const { call, raw, request } = reply.hijack();
  if (raw.destroyed) return onSent();
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  raw.once('close', onSent);
  raw.writeHead(raw.statusCode, { 'X-Request-Id': request.id, 'Content-Type': JSON_TYPE, 'Content-Length': length });
  endInSlices(raw, call.socket, call.unread, pieces);
}

function end({ call, raw }: HttpReply, headers: string[], body: Buffer | string): void {
  headers.push('Content-Length', String(Buffer.byteLength(body)));
  raw.writeHead(raw.statusCode, headers);
  if (isShared(body)) endInSlices(raw, call.socket, call.unread, [body]);
  else raw.end(body);
}
