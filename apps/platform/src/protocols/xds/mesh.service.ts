import { type Feature, type Operation, theNamespace } from '@corral/api/internal';
import { SessionlessSubscribers } from '@corral/serving';
import { HostClock } from '@corral/timing';
import {
  type DiscoveryMessage,
  MeshGroups,
  MeshReleases,
  MeshServices,
  type Proxy,
  type ProxyConnection,
  ProxyServer,
  type ProxyServerDependencies,
  SecretSources,
  useProtoOptions,
} from '@corral/xds';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { ConfigFeeds } from '../../features/config/subscriptions/config-feeds.js';
import { AwaitedServices } from '../../features/registry/awaited-services.js';
import { PlatformCallers } from '../../features/registry/callers/platform-callers.js';
import { PROTO_OPTIONS } from '../../transport/grpc/proto-files.js';

/** Longer errors of proxies are cut in the log. */
const ERROR_LENGTH_MAX = 200;
/** A proxy in a loop must not fill the log. */
const WARNING_INTERVAL_MS = 10_000;

/** Tells operators of proxies that send too many messages. */
@Injectable()
export class DelayedProxies {
  #messageCount = 0;
  #warnsAgainAtMs = -Infinity;

  constructor(
    @Inject(LOG) private readonly log: Logger,
    private readonly clock: HostClock,
    metrics: PlatformMetrics,
  ) {
    const help = 'Messages that had to wait because their proxies send too many.';
    metrics.counter('proxy_messages_delayed_total', help, () => this.#messageCount);
  }

  /** A message of the proxy has to wait. */
  delayed({ id, namespace }: Proxy, { errorDetail }: DiscoveryMessage): void {
    this.#messageCount += 1;
    const nowMs = this.clock.nowMs();
    if (nowMs < this.#warnsAgainAtMs) return;
    this.#warnsAgainAtMs = nowMs + WARNING_INTERVAL_MS;
    const reason = errorDetail ? 'it rejects resources in a loop' : 'it asks too often';
    const error = errorDetail?.message.slice(0, ERROR_LENGTH_MAX);
    this.log.warn({ proxy: id, namespace, error }, `slowed down proxy: ${reason}`);
  }
}

export interface XdsOperations {
  readonly follow: Operation<{ readonly proxy: Proxy; readonly connection: ProxyConnection }, void>;
}

export const XDS: Feature<XdsOperations> = {
  name: 'xds',
  operations: {
    follow: {
      id: 'followMesh',
      summary: 'Serve a proxy until it ends its stream',
      role: 'reader',
      on: ({ proxy }) => theNamespace(proxy),
      viewersMayNot: 'subscribe',
      rate: 'reads',
    },
  },
};

/** Authorizes a proxy's stream, and gives `ProxyServer` what it needs of this platform. */
@Injectable()
export class MeshService extends ApiService<XdsOperations> implements ProxyServerDependencies {
  @Inject(ConfigFeeds) readonly feeds!: ConfigFeeds;
  @Inject(SessionlessSubscribers) readonly hosted!: SessionlessSubscribers;
  @Inject(MeshServices) readonly services!: MeshServices;
  @Inject(MeshGroups) readonly groups!: MeshGroups;
  @Inject(MeshReleases) readonly releases!: MeshReleases;
  @Inject(SecretSources) readonly secrets!: SecretSources;
  @Inject(PlatformCallers) readonly callers!: PlatformCallers;
  @Inject(AwaitedServices) readonly awaited!: AwaitedServices;
  @Inject(DelayedProxies) readonly delays!: DelayedProxies;
  readonly problemOf = problemOf;
  readonly #server: ProxyServer = new ProxyServer(this);

  protected readonly operations: Served<XdsOperations> = {
    follow: ({ connection, proxy }, { call }) => this.#server.follow(call, proxy, connection),
  };

  constructor(override readonly ensemble: Ensemble) {
    super(XDS, ensemble);
    useProtoOptions(PROTO_OPTIONS);
  }
}
