import { LINK, type LinkMessageDto } from '@corral/api/internal';
import { Inject, Injectable } from '@nestjs/common';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { bareExchange } from '../../transport/http/bare-exchange.js';
import { ProblemFilter } from '../../transport/http/problem.filter.js';
import { RequestEdge } from '../../transport/http/request-edge.js';
import { UnreadAnswers } from '../../transport/http/unread-answers.js';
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
