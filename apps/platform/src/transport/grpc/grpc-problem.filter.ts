import { PROBLEMS } from '@corral/api/internal';
import { Metadata, status } from '@grpc/grpc-js';
import { type ArgumentsHost, Catch, Inject, type RpcExceptionFilter } from '@nestjs/common';
import type { Logger } from 'pino';
import { Observable, throwError } from 'rxjs';
import { LOG } from '../../core/core.tokens.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { GrpcCall } from './grpc-call.js';
import { StreamBrokenError } from './stream-aborts.js';

/** Turns whatever was thrown into a status, with the problem document of HTTP in its metadata. */
@Catch()
export class GrpcProblemFilter implements RpcExceptionFilter {
  constructor(@Inject(LOG) private readonly log: Logger) {}

  catch(error: unknown, host: ArgumentsHost): Observable<never> {
    const call = host.switchToRpc().getContext<GrpcCall>();
    if (error instanceof StreamBrokenError) {
      call.outcome = 'cancelled';
      return throwError(() => ({ code: status.CANCELLED, details: 'the caller is gone' }));
    }
    const { method, requestId } = call;
    const problem = problemOf(error);
    call.outcome = problem.kind;
    if (problem.kind === 'internal-error') {
      this.log.error({ requestId, method, err: problem.cause ?? error }, 'a bug failed a call');
    }
    const metadata = new Metadata();
    metadata.set('corral-problem-bin', Buffer.from(JSON.stringify(problem.toDocument(requestId))));
    metadata.set('x-request-id', requestId);
    const retryAfter = problem.extras.headers?.['Retry-After'];
    if (retryAfter !== undefined) {
      metadata.set('retry-after', retryAfter);
      // What gRPC's own retry policies wait for.
      metadata.set('grpc-retry-pushback-ms', String(Number(retryAfter) * 1000));
    }
    return throwError(() => ({ code: PROBLEMS[problem.kind].grpc, details: problem.detail, metadata }));
  }
}
