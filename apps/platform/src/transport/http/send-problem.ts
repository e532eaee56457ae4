import type { ProblemError } from '@corral/api';
import { PLATFORM_VERSION } from '../../core/version.js';
import type { HttpReply } from './exchange.js';
import { endDeferred, isDeferred } from './preferences.js';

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
