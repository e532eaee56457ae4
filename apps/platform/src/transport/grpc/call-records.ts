import { PROBLEMS } from '@corral/api/internal';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { AuditTrail, pathOf } from '../../core/security/audit-trail.js';
import { GrpcCall } from './grpc-call.js';

/** Problems that are the platform's or the ensemble's, not the caller's. */
const SERIOUS: ReadonlySet<string> = new Set(
  Object.entries(PROBLEMS).flatMap(([kind, { status }]) => (status >= 500 ? [kind] : [])),
);

/** What is written down of every gRPC call: a log line, a metric, and an audit event. */
@Injectable()
export class CallRecords {
  constructor(
    private readonly audit: AuditTrail,
    private readonly metrics: PlatformMetrics,
    @Inject(LOG) private readonly log: Logger,
  ) {}

  ended(call: GrpcCall): void {
    const { method, outcome: code, subject } = call;
    const isRead = call.rate !== 'writes';
    this.metrics.grpcCall(method, code);
    if (this.audit.isEnabled) {
      const problem = code === 'OK' || code === 'cancelled' ? undefined : code;
      const path = subject && pathOf(subject);
      this.audit.record({ port: 'grpc', requester: call, operation: method, path, isRead, problem });
    }
    const level = SERIOUS.has(code) ? 'warn' : isRead || code === 'too-many-requests' ? 'debug' : 'info';
    if (!this.log.isLevelEnabled(level)) return;
    const durationMs = Math.round((call.clock.nowMs() - call.startedAtMs) * 10) / 10;
    this.log[level]({ requestId: call.requestId, caller: call.caller.name, method, code, durationMs }, 'call');
  }
}
