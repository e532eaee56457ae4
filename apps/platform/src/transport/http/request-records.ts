import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { logLevelOf } from '../../core/admission/admission-control.js';
import { LOG } from '../../core/core.tokens.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { HttpReply, HttpRequest } from './exchange.js';
import { NO_ROUTE } from './http-call.js';

/** Writes the log line and the metric of every request. */
@Injectable()
export class RequestRecords {
  constructor(
    private readonly metrics: PlatformMetrics,
    @Inject(LOG) private readonly log: Logger,
  ) {}

  ended(request: HttpRequest, reply: HttpReply, durationMs: number): void {
    const { metrics, log } = this;
    const status = reply.raw.statusCode;
    const route = request.call.route ?? NO_ROUTE;
    metrics.httpRequest(request.method, route, status, durationMs);
    const level = logLevelOf(request.call, status);
    if (!log.isLevelEnabled(level)) return;
    log[level](
      {
        requestId: request.id,
        caller: request.call.caller.name,
        method: request.method,
        url: request.url,
        status,
        durationMs: Math.round(durationMs * 10) / 10,
        // The caller closed the connection before the reply was complete, as watchers do.
        ...(reply.raw.writableFinished ? {} : { cut: true }),
      },
      'request',
    );
  }
}

/** Returns the pattern of the request's route, or `none` if no route matches. */
export function routeOf({ routeOptions: { url } }: HttpRequest): string {
  return url ?? NO_ROUTE;
}
