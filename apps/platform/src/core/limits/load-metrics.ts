import { Injectable } from '@nestjs/common';
import { PlatformMetrics } from '../metrics/platform-metrics.js';
import { OpenConnections } from './open-connections.js';
import { Overload } from './overload.js';
import { RequestQueue } from './request-queue.js';

/** Publishes how loaded the platform is. */
@Injectable()
export class LoadMetrics {
  constructor(metrics: PlatformMetrics, connections: OpenConnections, queue: RequestQueue, overload: Overload) {
    metrics.gauge('connections_open', 'HTTP and gRPC connections of callers.', () => connections.count);
    metrics.gauge('requests_queued', 'Requests that wait because the platform is busy.', () => queue.size);
    metrics.counter(
      'requests_shed_total',
      'Requests that were rejected because the platform was overloaded.',
      () => overload.rejectedCount,
    );
  }
}
