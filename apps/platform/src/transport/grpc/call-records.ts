import { PROBLEMS } from '@corral/api/internal';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { logLevelOf } from '../../core/admission/admission-control.js';
import { LOG } from '../../core/core.tokens.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { GrpcCall } from './grpc-call.js';

/** Writes the log line and the metric of every gRPC call. */
@Injectable()
export class CallRecords {
  constructor(
    private readonly metrics: PlatformMetrics,
    @Inject(LOG) private readonly log: Logger,
  ) {}

  ended(call: GrpcCall): void {
    const { method, outcome: code } = call;
    this.metrics.grpcCall(method, code);
    const level = logLevelOf(call, code === 'OK' || code === 'cancelled' ? 200 : PROBLEMS[code].status);
    if (!this.log.isLevelEnabled(level)) return;
    const durationMs = Math.round((call.clock.nowMs() - call.startedAtMs) * 10) / 10;
    this.log[level]({ requestId: call.requestId, caller: call.caller.name, method, code, durationMs }, 'call');
  }
}
