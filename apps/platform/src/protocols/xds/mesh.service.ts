import { type Feature, type Operation, theNamespace } from '@corral/api/internal';
import { SessionlessSubscribers } from '@corral/serving';
import {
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
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { ConfigFeeds } from '../../features/config/subscriptions/config-feeds.js';
import { PlatformCallers } from '../../features/registry/callers/platform-callers.js';
import { PROTO_OPTIONS } from '../../transport/grpc/proto-files.js';
import { DelayedProxies } from './delayed-proxies.js';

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
