import { calledClusters, clusterName, clusterTarget, failoverName } from '@corral/mesh';
import type { MeshGroup } from '../endpoints/mesh-groups.js';
import { prefersMutualTls } from '../endpoints/mesh-instances.js';
import { type MeshServices, noEndpoints } from '../endpoints/mesh-services.js';
import type { VisibleServices } from '../endpoints/visible-services.js';
import { APPLICATION_CLUSTER, applicationEndpoints, grpcServerAddress, INBOUND_ROUTES } from '../envoy/inbound.js';
import { OUTBOUND_ROUTES } from '../envoy/listener.js';
import { splitClusters } from '../envoy/serving-shares.js';
import { upstreamListener, upstreamListenerName } from '../envoy/tcp.js';
import { GrpcRoutes } from '../resources/grpc-routes.js';
import type { MeshRelease } from '../resources/mesh-release.js';
import { EncodedResource } from '../resources/resource-encoder.js';
import type { ProxyRequest } from '../sessions/proxy-session.js';
import type { ResourceType } from '../sessions/resource-type.js';
import type { ResourceSource } from '../sessions/subscription.js';
import { NO_SECRETS, type ProxySecrets } from './proxy-secrets.js';
import type { Proxy, Upstream } from './proxy.js';

/** What one proxy can get: by its release, its zone, its identity, and the services that it may read. */
export class ProxyResources implements ResourceSource<EncodedResource> {
  release: MeshRelease;
  secrets: ProxySecrets = NO_SECRETS;
  /** The failover groups of its upstreams, by name. */
  readonly groups = new Map<string, MeshGroup>();
  /** Whether a change of instances can change its routes: those of gRPC choose the transport. */
  hasRoutesByInstances = false;
  readonly #proxy: Proxy;
  readonly #services: MeshServices;
  readonly #visible: VisibleServices;
  /** `undefined` for a proxy without an identity. */
  readonly #trustDomain: string | undefined;

  constructor(
    proxy: Proxy,
    release: MeshRelease,
    services: MeshServices,
    visible: VisibleServices,
    trustDomain?: string,
  ) {
    this.#proxy = proxy;
    this.release = release;
    this.#services = services;
    this.#visible = visible;
    this.#trustDomain = proxy.hasIdentity ? trustDomain : undefined;
  }

  all(type: ResourceType): readonly EncodedResource[] {
    if (type === 'cluster') return this.#clusters();
    return type === 'listener' ? this.#listeners() : [];
  }

  get(type: ResourceType, name: string): EncodedResource | undefined {
    if (type === 'secret') return this.secrets.get(name);
    if (type === 'endpoints') return this.#endpoints(name);
    if (type === 'routes' && name === OUTBOUND_ROUTES)
      return this.release.outboundRoutes(this.#visible.names, [...this.release.splitClusters].filter(this.isUnserved));
    const { release } = this;
    const trustDomain = this.#trustDomain;
    if (type === 'routes' && name === INBOUND_ROUTES) {
      return trustDomain === undefined ? undefined : release.inboundRoutes(this.#proxy.service, trustDomain);
    }
    const served = type === 'listener' ? grpcServerAddress(name) : undefined;
    if (served !== undefined) {
      return trustDomain === undefined ? undefined : release.grpcServer(name, served, this.#proxy.service, trustDomain);
    }
    const { mutualTls, service } = clusterTarget(name);
    if (!this.#visible.has(service)) return undefined;
    if (trustDomain === undefined && mutualTls !== undefined) return undefined;
    if (type === 'routes') {
      const unserved = splitClusters(name, release.trafficTo(name)).filter(this.isUnserved);
      return release.grpcRoutes(name, trustDomain === undefined ? [] : this.#secured(name), unserved);
    }
    return trustDomain !== undefined && type === 'cluster' && mutualTls === 'required'
      ? release.mutualTlsCluster(name, trustDomain)
      : release.forGrpc(type, name);
  }

  /** Whether a cluster has no serving instance. A proxy learns that only of the services that it may read. */
  readonly isUnserved = (cluster: string): boolean =>
    this.#visible.has(clusterTarget(cluster).service) && this.#services.isUnserved(cluster);

  warming(routes: EncodedResource, clusters: readonly string[]): EncodedResource {
    return routes instanceof GrpcRoutes ? routes.withWarming(clusters) : routes;
  }

  /** The clusters whose instances must be known before the request is answered. */
  clustersFor({ names, subscribe, type }: ProxyRequest): readonly string[] {
    const asked = names ?? subscribe ?? [];
    if (type === 'endpoints') return asked;
    if (type !== 'routes') return [];
    const clustersOf = this.#trustDomain === undefined ? splitClusters : calledClusters;
    return asked.flatMap((service) => clustersOf(service, this.release.trafficTo(service)));
  }

  get configNamespace(): string {
    return this.#proxy.configNamespace;
  }

  #clusters(): readonly EncodedResource[] {
    const shared = this.release.clusters(this.#visible.names, this.#trustDomain);
    const own = [...this.groups.keys()].map((group) =>
      this.release.envoyCluster(failoverName(group), this.#trustDomain),
    );
    if (this.#proxy.inbound !== undefined) own.push(this.release.applicationCluster());
    return own.length === 0 ? shared : [...shared, ...own];
  }

  #listeners(): readonly EncodedResource[] {
    const { inbound, listen, service, upstreams } = this.#proxy;
    const listeners = [this.release.outboundListener(listen), ...upstreams.map((each) => this.#upstream(each))];
    if (inbound === undefined || this.#trustDomain === undefined) return listeners;
    return [...listeners, this.release.inboundListener(inbound, service, this.#trustDomain)];
  }

  #upstream({ kind, name, port }: Upstream): EncodedResource {
    const listen = { address: this.#proxy.listen.address, port };
    const message =
      kind === 'failover'
        ? upstreamListener(listen, failoverName(name), this.groups.get(name)?.term)
        : upstreamListener(listen, clusterName({ service: name }));
    return new EncodedResource('listener', upstreamListenerName(listen), message);
  }

  #endpoints(name: string): EncodedResource {
    const { configNamespace, inbound, zone } = this.#proxy;
    if (name === APPLICATION_CLUSTER && inbound !== undefined) {
      return new EncodedResource('endpoints', name, applicationEndpoints(inbound));
    }
    const { isFailover, mutualTls, service } = clusterTarget(name);
    const isStrict = mutualTls !== undefined && this.release.policyOf(service).mtls === 'strict';
    if (isFailover === true) {
      // Until the sidecars are known, the active would be called in plaintext.
      const instances = this.#services.instancesOf(service);
      return (instances && this.groups.get(service)?.endpoints(name, instances, isStrict)) ?? noEndpoints(name);
    }
    return this.#visible.has(service)
      ? this.#services.endpoints(name, this.release.trafficTo(service), zone, { configNamespace, isStrict })
      : noEndpoints(name);
  }

  /** Those clusters of a service's routes that gRPC is to call with mutual TLS. */
  #secured(called: string): readonly string[] {
    this.hasRoutesByInstances = true;
    return calledClusters(called, this.release.trafficTo(called)).filter((cluster) => {
      const { service } = clusterTarget(cluster);
      if (!this.#visible.has(service)) return false;
      const reach = this.#services.reach(cluster, this.release.trafficTo(service));
      return prefersMutualTls(reach, this.release.policyOf(service));
    });
  }
}
