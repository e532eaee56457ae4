import { ProblemError } from '@corral/api';
import {
  anyGrant,
  type Feature,
  FromCommas,
  MetadataParameter,
  NameField,
  type Nothing,
  type Operation,
  PORT_NAME,
  TagsParameter,
  TextsField,
  theService,
} from '@corral/api/internal';
import { formatHost } from '@corral/primitives';
import { matchesFilter, type ServiceInstance } from '@corral/registry';
import { isHttpsPort, limits, namedPort } from '@corral/registry/internal';
import { mayDo } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { ServiceHistories } from '../../features/registry/history/service-histories.js';

const SERVICES_MAX = 100;

/** Which instances Prometheus scrapes. */
class TargetsQuery {
  @FromCommas()
  @TextsField({
    description: 'Only these services, separated by commas. Default: all that the caller may read',
    optional: true,
    max: SERVICES_MAX,
    lengthMax: limits.textLengthMax,
  })
  readonly services?: readonly string[];

  @NameField(
    { description: 'Scrape the port of this name, and only instances that have it', optional: true },
    PORT_NAME,
  )
  readonly portName?: string;

  @TagsParameter()
  readonly tags?: readonly string[];

  @MetadataParameter()
  readonly metadata?: Readonly<Record<string, string>>;
}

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

/** One element of the response that Prometheus expects from an `http_sd_configs` URL. */
export interface TargetGroup {
  readonly targets: readonly string[];
  /** The labels for relabeling, which are named `__meta_corral_*`. */
  readonly labels: Readonly<Record<string, string>>;
}

/** Labels with this prefix exist only during relabeling, so an instance cannot set `job` or the URL that is scraped. */
const PREFIX = '__meta_corral_';

/** Returns the target of an instance, or `undefined` if it lacks the named port, or has no port at all. */
export function targetGroupOf(instance: ServiceInstance, portName?: string): TargetGroup | undefined {
  const { address, health, id, metadata, port, ports = {}, service, sslPort, status, tags, version, zone } = instance;
  const scraped = portName === undefined ? (port ?? sslPort) : namedPort(instance, portName);
  if (scraped === undefined) return undefined;
  const facts = {
    service,
    id,
    address,
    port,
    ssl_port: sslPort,
    status,
    health,
    zone,
    version,
    // With a comma at both ends, `.*,primary,.*` matches a tag in any position.
    tags: tags && `,${tags.join(',')},`,
    ...Object.fromEntries(Object.entries(ports).map(([name, each]) => [`port_${name.replaceAll('-', '_')}`, each])),
    ...Object.fromEntries(
      Object.entries(metadata).map(([key, text]) => [`metadata_${key.replaceAll(/\W/g, '_')}`, text]),
    ),
  };
  const isTls = portName === undefined ? port === undefined : isHttpsPort(instance, portName);
  const labels: Record<string, string> = isTls ? { __scheme__: 'https' } : {};
  for (const [name, value] of Object.entries(facts)) if (value !== undefined) labels[PREFIX + name] = String(value);
  return { targets: [formatHost({ host: address, port: scraped })], labels };
}
