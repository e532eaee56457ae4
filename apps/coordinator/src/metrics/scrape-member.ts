import type { Coordinator } from '../server/coordinator.js';
import { diskSpaceOf } from '../server/files/disk-space.js';
import type { PrometheusMetrics } from './prometheus.js';

const opened = new WeakMap<Coordinator, PrometheusMetrics>();

/** Returns a member's metrics in Prometheus's text format. */
export async function scrapeMember(coordinator: Coordinator): Promise<string> {
  // A server that is never scraped does not pay for prom-client: 30 ms of start and 10 MB.
  const { PrometheusMetrics: Metrics } = await import('./prometheus.js');
  const metrics =
    opened.get(coordinator) ??
    new Metrics(
      () => coordinator.source,
      coordinator.metrics,
      () => diskSpaceOf(coordinator.facts.configuration),
    );
  opened.set(coordinator, metrics);
  return metrics.scrape();
}
