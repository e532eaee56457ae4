import { ProblemError } from '@corral/api';
import { anyGrant, type Feature, type Nothing, type Operation, theService } from '@corral/api/internal';
import { matchesFilter } from '@corral/registry';
import { mayDo } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { ServiceHistories } from '../../features/registry/history/service-histories.js';
import { type TargetGroup, targetGroupOf } from './target-group.js';
import { TargetsQuery } from './targets.query.js';

export interface PrometheusOperations {
  readonly scrape: Operation<Nothing, string>;
  readonly scrapeMember: Operation<Nothing, string>;
  /** Lists the scrape targets. Its URL is the one to give to Prometheus's `http_sd_configs`. */
  readonly targets: Operation<TargetsQuery, readonly TargetGroup[]>;
}

export const PROMETHEUS: Feature<PrometheusOperations> = {
  name: 'prometheus',
  tag: 'registry',
  operations: {
    scrape: {
      id: 'getMetrics',
      summary: 'Prometheus metrics',
      role: 'reader',
      on: anyGrant,
      rate: 'reads',
    },
    scrapeMember: {
      id: 'getMemberMetrics',
      summary: 'Prometheus metrics of the member in the same process',
      role: 'reader',
      on: anyGrant,
      rate: 'reads',
    },
    targets: {
      id: 'listPrometheusTargets',
      summary: "List instances for Prometheus's HTTP service discovery",
      http: 'GET /v1/prometheus/targets',
      input: TargetsQuery,
      role: 'reader',
      on: ({ services }) => services?.map((service) => theService({ service })) ?? anyGrant(),
    },
  },
};

/**
 * Serves metrics and Prometheus's HTTP service discovery. Both are answered from memory, so they also work while the ensemble is
 * unreachable.
 */
@Injectable()
export class PrometheusService extends ApiService<PrometheusOperations> {
  protected readonly operations: Served<PrometheusOperations> = {
    scrape: (_nothing, { call: { caller } }) =>
      this.metrics.scrape((service) => mayDo(caller, 'reader', theService({ service }))),
    scrapeMember: () => {
      if (this.config.scrapeMember !== undefined) return this.config.scrapeMember();
      throw new ProblemError('not-found', "this platform runs without a member; scrape the members' admin ports");
    },
    // Failing and draining instances are included, because their `up` is what alerts need.
    targets: async (query, { call: { caller } }) => {
      // Prometheus keeps its targets after an error, but would drop those that a partial list lacks.
      await this.ensemble.within(this.services.loaded());
      return [...this.services.instances()]
        .filter(
          (instance) => query.services?.includes(instance.service) ?? mayDo(caller, 'reader', theService(instance)),
        )
        .filter((instance) => matchesFilter(instance, query))
        .flatMap((instance) => targetGroupOf(instance, query.portName) ?? []);
    },
  };

  constructor(
    ensemble: Ensemble,
    private readonly services: ServiceHistories,
    private readonly metrics: PlatformMetrics,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {
    super(PROMETHEUS, ensemble);
  }
}
