import { ProblemError } from '@corral/api';
import { type ArgumentsHost, Catch, type ExceptionFilter, HttpException, Inject } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { notRouted, problemOf } from '../../core/errors/problem-of.js';
import { PLATFORM_VERSION } from '../../core/version.js';
import { WatcherGoneError } from './event-stream.js';
import { type HttpReply, type HttpRequest, pathOf } from './exchange.js';
import { endDeferred, isDeferred } from './preferences.js';
import { RouteTable } from './route-table.js';

/** Turns whatever was thrown into a problem document. */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  constructor(
    @Inject(LOG) private readonly log: Logger,
    private readonly routes: RouteTable,
  ) {}

  catch(error: unknown, host: ArgumentsHost): void {
    this.answer(error, host.switchToHttp().getResponse<HttpReply>());
  }

  answer(error: unknown, reply: HttpReply): void {
    const request = reply.request as HttpRequest;
    if (error instanceof WatcherGoneError) return void reply.raw.destroy();
    const status = error instanceof HttpException ? error.getStatus() : undefined;
    const problem = status === 404 ? this.#notRouted(request) : status === 413 ? tooLarge(request) : problemOf(error);
    if (problem.kind === 'internal-error') {
      this.log.error({ requestId: request.id, err: problem.cause ?? error }, 'a bug failed a request');
    }
    sendProblem(reply, problem);
  }

  /** Nest throws its own 404 when no route fits; another method may fit the same path. */
  #notRouted(request: HttpRequest): ProblemError {
    const path = pathOf(request);
    const methods = this.routes.methodsOf(path);
    if (methods.length === 0) return notRouted(path, this.routes.similarTo(path));
    const allow = methods.join(', ');
    return new ProblemError('method-not-allowed', `${path} takes ${allow}, not ${request.method}`, {
      headers: { Allow: allow },
    });
  }
}

function tooLarge({ routeOptions }: HttpRequest): ProblemError {
  const message = `must have at most ${routeOptions.bodyLimit} bytes`;
  return new ProblemError('too-large', `the body ${message}`, { errors: [{ field: 'body', message }] });
}

/** Answers with a problem document; a reply that has begun can only be cut off. */
export function sendProblem(reply: HttpReply, problem: ProblemError): void {
  reply.request.problem = problem.kind;
  if (isDeferred(reply))
    return endDeferred(reply, problem.status, JSON.stringify(problem.toDocument(reply.request.id)));
  if (reply.raw.headersSent) {
    reply.raw.destroy();
    return;
  }
  void reply
    .code(problem.status)
    .headers(problem.extras.headers ?? {})
    .header('Content-Type', 'application/problem+json; charset=utf-8')
    .header('Cache-Control', 'no-store')
    .header('X-Corral-Version', PLATFORM_VERSION)
    .send(JSON.stringify(problem.toDocument(reply.request.id)));
}
