import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { AuditTrail } from '../../core/security/audit-trail.js';
import { type HttpReply, type HttpRequest, pathOf } from './exchange.js';

const NO_ROUTE = 'none';

/** What is written down of every request: a log line, a metric, and an audit event. */
@Injectable()
export class RequestRecords {
  constructor(
    private readonly audit: AuditTrail,
    private readonly metrics: PlatformMetrics,
    @Inject(LOG) private readonly log: Logger,
  ) {}

  ended(request: HttpRequest, reply: HttpReply, isRead: boolean, durationMs: number): void {
    const { metrics, log } = this;
    const status = reply.raw.statusCode;
    const route = request.call.route ?? NO_ROUTE;
    metrics.httpRequest(request.method, route, status, durationMs);
    if (this.audit.isEnabled) {
      this.audit.record({
        port: 'http',
        requester: request.call,
        operation: `${request.method} ${route}`,
        path: pathOf(request),
        isRead,
        problem: request.problem,
      });
    }
    const level = status >= 500 ? 'warn' : isRead || status === 429 ? 'debug' : 'info';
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

/** The pattern of the path; `none` when there is nothing at it. */
export function routeOf({ routeOptions: { url } }: HttpRequest): string {
  return url ?? NO_ROUTE;
}
