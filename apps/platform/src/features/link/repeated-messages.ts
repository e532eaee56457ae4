import { LINK, type LinkMessageDto } from '@corral/api/internal';
import { Inject, Injectable } from '@nestjs/common';
import type { IncomingHttpHeaders, IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import { ProblemFilter } from '../../transport/http/problem.filter.js';
import { RequestEdge } from '../../transport/http/request-edge.js';
import { UnreadAnswers } from '../../transport/http/unread-answers.js';
import { requestIdOf } from '../../transport/request-id.js';
import { LinkService } from './link.service.js';

const ROUTE = { url: '/v1/link', config: { admission: LINK.operations.exchange.rate } };

/**
 * Serves a message that repeats its process's previous one, without Fastify and Nest. Their objects would wait with each message, and
 * collecting those costs more than the renewals do. The message still passes the edge and is authorized, so a revoked token stops it.
 */
@Injectable()
export class RepeatedMessages {
  @Inject(LinkService) private readonly links!: LinkService;
  @Inject(RequestEdge) private readonly edge!: RequestEdge;
  @Inject(UnreadAnswers) private readonly answers!: UnreadAnswers;
  @Inject(ProblemFilter) private readonly problems!: ProblemFilter;

  /** Returns a listener that gives all other requests to `next`, with their bodies unread. */
  before(next: RequestListener): RequestListener {
    return (raw, response) => {
      if (raw.url !== ROUTE.url || raw.method !== 'POST') return next(raw, response);
      // By then, Node.js has read a body that came with its head. A later one is not waited for, because nobody is authenticated yet.
      queueMicrotask(() => {
        const message = this.#takeRepeated(raw);
        if (message === undefined) next(raw, response);
        else this.#serve(message, raw, response);
      });
    };
  }

  #takeRepeated(raw: IncomingMessage): LinkMessageDto | undefined {
    if (raw.readableLength === 0 || raw.readableLength !== Number(raw.headers['content-length'])) return undefined;
    const body = raw.read() as Buffer;
    const message = this.links.repeatedIn(body.toString());
    if (message === undefined) raw.unshift(body);
    else raw.resume();
    return message;
  }

  #serve(message: LinkMessageDto, raw: IncomingMessage, response: ServerResponse): void {
    if (!this.answers.admits(raw.socket, response)) return;
    const [request, reply] = bareExchange(raw, response, ROUTE);
    const exchange = (): void =>
      void this.links.run(reply.call, 'exchange', message).then(
        (answer) => reply.call.sendResult(answer),
        (error: unknown) => this.problems.answer(error, reply),
      );
    this.edge.handle(request, reply, () => this.edge.awaitTurn(request, reply, exchange));
  }
}

/** Has as much of Fastify's request and reply as the edge, `HttpCall` and `sendProblem` use, so that their rules apply without Fastify. */
function bareExchange(raw: IncomingMessage, response: ServerResponse, routeOptions: object): [HttpRequest, HttpReply] {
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
