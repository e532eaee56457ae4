import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { UnreadBytes } from '../../core/limits/unread-bytes.js';
import type { HttpReply, HttpRequest } from './exchange.js';

/** Requests of one connection that may be under way. HTTP/1.1 answers them in order, so hardly any client sends one before it has the last answer. */
export const PIPELINED_MAX = 4;

/** The number of connections bounds what shorter answers take. */
export const COUNTED_BYTES_MIN = 1_024;

/** Closes connections that ask for more than they read. */
export class UnreadAnswers {
  readonly #unread: UnreadBytes;
  readonly #underWay = new WeakMap<Socket, number>();

  constructor(unread: UnreadBytes) {
    this.#unread = unread;
  }

  /** A hook of Fastify's, for when a request has come. One too many is not answered. */
  readonly onRequest = ({ raw: { socket } }: HttpRequest, { raw }: HttpReply, next: () => void): void => {
    if (this.admits(socket, raw)) next();
  };

  /** Counts a request until its response closes. `false`: the connection is closed. */
  admits(socket: Socket, raw: ServerResponse): boolean {
    const count = (this.#underWay.get(socket) ?? 0) + 1;
    if (count > PIPELINED_MAX) socket.destroy();
    if (socket.destroyed) return false;
    this.#underWay.set(socket, count);
    raw.on('close', () => this.#underWay.set(socket, (this.#underWay.get(socket) ?? 1) - 1));
    return true;
  }

  /** A hook of Fastify's, for when an answer is about to be written. Bytes are shared by all callers that get the same answer. */
  readonly onSend = (
    { raw: { socket } }: HttpRequest,
    { raw }: HttpReply,
    payload: unknown,
    next: (error: null, payload: unknown) => void,
  ): void => {
    if (typeof payload === 'string' && payload.length >= COUNTED_BYTES_MIN) {
      this.#unread.written(socket, payload.length);
      raw.on('close', () => this.#unread.read(socket, payload.length));
    }
    next(null, payload);
  };
}
