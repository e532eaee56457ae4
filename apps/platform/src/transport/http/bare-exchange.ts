import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { requestIdOf } from '../request-id.js';
import type { HttpReply, HttpRequest } from './exchange.js';

/** Has as much of Fastify's request and reply as the edge, `HttpCall` and `sendProblem` use, so that their rules apply without Fastify. */
export function bareExchange(
  raw: IncomingMessage,
  response: ServerResponse,
  routeOptions: object,
): [HttpRequest, HttpReply] {
  const request = new BareRequest(raw, routeOptions);
  return [request as unknown as HttpRequest, new BareReply(response, request) as unknown as HttpReply];
}

class BareRequest {
  readonly id: string;
  readonly headers: IncomingHttpHeaders;
  readonly method: string | undefined;
  readonly url: string | undefined;
  readonly socket: Socket;

  constructor(
    readonly raw: IncomingMessage,
    readonly routeOptions: object,
  ) {
    ({ headers: this.headers, method: this.method, socket: this.socket, url: this.url } = raw);
    this.id = requestIdOf(this.headers['x-request-id']);
  }

  get ip(): string | undefined {
    return this.socket.remoteAddress;
  }
}

class BareReply {
  readonly #headers: Record<string, string> = {};

  constructor(
    readonly raw: ServerResponse,
    readonly request: BareRequest,
  ) {}

  hijack(): this {
    return this;
  }

  code(status: number): this {
    this.raw.statusCode = status;
    return this;
  }

  header(name: string, value: string): this {
    this.#headers[name] = value;
    return this;
  }

  headers(all: Readonly<Record<string, string>>): this {
    Object.assign(this.#headers, all);
    return this;
  }

  type(type: string): this {
    return this.header('Content-Type', type);
  }

  send(body: Buffer | string): void {
    this.header('Content-Length', String(Buffer.byteLength(body)));
    this.raw.writeHead(this.raw.statusCode, this.#headers).end(body);
  }
}
