import { parentPath } from '@corral/model';
import { Registry, type ServiceInstance } from '@corral/registry';
import { AllServices } from '@corral/serving';
import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { PlatformCallers } from '../registry/callers/platform-callers.js';
import { FleetService } from './overview/fleet.service.js';
import { UnservedServices } from './unserved-services.js';

/**
 * Counts the instances of all services, as consumers see them. Removals minus deregistrations is the number of instances whose session or
 * lease has expired, so two counters give that number without remembering any instance.
 */
@Injectable()
export class FleetMetrics implements OnApplicationBootstrap, OnApplicationShutdown {
  @Inject(FleetService) private readonly fleet!: FleetService;
  readonly #stop = new AbortController();
  #services: AllServices | undefined;
  #unserved: UnservedServices | undefined;
  #troubled: readonly string[] = [];
  #removedCount = 0;
  #deregisteredCount = 0;

  constructor(
    private readonly registry: Registry,
    private readonly ensemble: Ensemble,
    @Inject(LOG) private readonly log: Logger,
    metrics: PlatformMetrics,
    private readonly callers: PlatformCallers,
  ) {
    metrics.gauge('instances', 'Listed instances of all services.', () => this.#count(() => true));
    metrics.gauge('instances_preserved', 'Instances that have vanished, and that self-preservation keeps listed.', () =>
      this.#count(({ preserved }) => preserved === true),
    );
    metrics.gauge(
      'services_unserved',
      'Services that have callers and no serving instance.',
      () => this.#unserved?.count() ?? 0,
    );
    metrics.serviceGauge(
      'service_unserved',
      '1 for each such service that the token may see.',
      () => this.#unserved?.names ?? [],
    );
    metrics.gauge('services_troubled', 'Services that the console lists as a problem.', async () => {
      const found = ensemble.isConnected ? await this.fleet.conditions().catch(() => undefined) : undefined;
      if (found) this.#troubled = found.filter(({ state }) => state !== 'idle').map(({ service }) => service);
      return this.#troubled.length;
    });
    metrics.serviceGauge('service_troubled', '1 for each such service that the token may see.', () => this.#troubled);
    metrics.counter(
      'instances_removed_total',
      'Instances that are no longer listed, for any reason.',
      () => this.#removedCount,
    );
    metrics.counter('instances_deregistered_total', 'Instances that have deregistered.', () => this.#deregisteredCount);
  }

  onApplicationBootstrap(): void {
    const logger = libraryLogger(this.log, 'registry');
    this.#services = new AllServices(this.registry, logger, (_view, change) => {
      this.#removedCount += change?.removed.length ?? 0;
    });
    this.#unserved = new UnservedServices({
      client: this.ensemble.client,
      layout: this.registry.layout,
      services: this.#services,
      ownEdges: () => this.callers.edges(),
      logger,
    });
    this.#countDepartures().catch((error: unknown) => {
      if (this.#stop.signal.aborted) return;
      logger('warn', 'failed to watch departures; metrics count deregistrations as expiries', { cause: String(error) });
    });
  }

  onApplicationShutdown(): void {
    this.#stop.abort();
    this.#services?.close();
  }

  async #countDepartures(): Promise<void> {
    const root = parentPath(this.registry.layout.departures('any'));
    for await (const event of this.ensemble.client.watchEvents(root, { recursive: true, signal: this.#stop.signal })) {
      // Only the znodes of instances count, which are one level below the znodes of services.
      if (event.type === 'created' && event.path.includes('/', root.length + 1)) this.#deregisteredCount += 1;
    }
  }

  #count(matches: (instance: ServiceInstance) => boolean): number {
    return (this.#services?.views ?? []).reduce((sum, { instances }) => sum + instances.filter(matches).length, 0);
  }
}
