import {
  calledClusters,
  clusterName,
  clusterNames,
  type ClusterTarget,
  clusterTarget,
  endpointsName,
  inboundPolicy,
  type InboundPolicy,
  mixedName,
  type ServiceTraffic,
  type TrafficConfig,
} from '@corral/mesh';
import { cluster, mixedCluster, mutualTlsCluster } from '../envoy/cluster.js';
import {
  APPLICATION_CLUSTER,
  applicationCluster,
  grpcServerListener,
  type Inbound,
  INBOUND_LISTENER,
  INBOUND_ROUTES,
  inboundListener,
  inboundRoutes,
} from '../envoy/inbound.js';
import {
  type ListenAddress,
  OUTBOUND_LISTENER,
  OUTBOUND_ROUTES,
  type OutboundAddress,
  outboundListener,
  serviceListener,
} from '../envoy/listener.js';
import type { Reader } from '../envoy/messages.js';
import { outboundRoutes } from '../envoy/route-configuration.js';
import { splitClusters, withServingShares } from '../envoy/serving-shares.js';
import { GrpcRoutes } from './grpc-routes.js';
import { EncodedResource } from './resource-encoder.js';

/** The cache of resources is limited, because proxies may ask for any version of a service, whether it exists or not. */
const RESOURCES_MAX = 20_000;

/** Builds the xDS resources that follow from the documents of one release. Each is built once for all proxies on that release. */
export class MeshRelease {
  /** Says which release of the documents this is. */
  readonly revision: string;
  /** The clusters that divide the requests of a route with another, so that the routes depend on their instances. */
  readonly splitClusters: ReadonlySet<string>;
  readonly #traffic: TrafficConfig;
  /** The cached resources that do not depend on the list of services, oldest first. */
  readonly #byName = new Map<string, EncodedResource>();
  /** The cached resources that depend on which services exist, keyed by the list of their names. */
  readonly #clusters = new WeakMap<readonly string[], Map<string | undefined, readonly EncodedResource[]>>();
  readonly #routes = new WeakMap<readonly string[], { readonly key: string; readonly routes: EncodedResource }>();

  /** The targets that the policies of all services route to. */
  #targets: readonly ClusterTarget[] | undefined;

  constructor(revision: string, traffic: TrafficConfig) {
    this.revision = revision;
    this.#traffic = traffic;
    this.splitClusters = new Set(
      Object.entries(traffic.services ?? {}).flatMap(([called, own]) => splitClusters(called, own)),
    );
  }

  /** Returns the traffic policy that the documents give a service. */
  trafficTo(service: string): ServiceTraffic {
    return this.#traffic.services?.[service] ?? {};
  }

  /** The versions and ports of a service that get requests, by its own policy or by that of a service which is routed to it. */
  targetsIn(service: string): readonly ClusterTarget[] {
    this.#targets ??= Object.entries(this.#traffic.services ?? {})
      .flatMap(([called, traffic]) => calledClusters(called, traffic))
      .map(clusterTarget);
    const named = this.#targets.filter((target) => target.service === service);
    return this.#traffic.services?.[service] === undefined ? [{ service }, ...named] : named;
  }

  /** Who may call a service. */
  policyOf(service: string): InboundPolicy {
    return inboundPolicy(this.#traffic.meshSecurity, service);
  }

  /** Returns all clusters for an Envoy. An Envoy that has an identity passes its trust domain. */
  clusters(services: readonly string[], trustDomain?: string): readonly EncodedResource[] {
    const variants = this.#clusters.get(services) ?? new Map<string | undefined, readonly EncodedResource[]>();
    const known =
      variants.get(trustDomain) ??
      clusterNames(services, this.#traffic).map((name) => this.envoyCluster(name, trustDomain));
    this.#clusters.set(services, variants.set(trustDomain, known));
    return known;
  }

  envoyCluster(name: string, trustDomain: string | undefined): EncodedResource {
    if (trustDomain === undefined) return this.#cached(`cluster ${name}`, () => this.#cluster(name, 'envoy'));
    return this.#cached(`mixed cluster ${name}`, () => {
      const traffic = this.trafficTo(clusterTarget(name).service);
      const endpoints = mixedName(endpointsName(name, traffic));
      return new EncodedResource('cluster', name, mixedCluster(name, traffic, trustDomain), endpoints);
    });
  }

  /** The routes to all services, for an Envoy. The `unserved` clusters give up their shares. */
  outboundRoutes(services: readonly string[], unserved: readonly string[] = []): EncodedResource {
    const key = JSON.stringify(unserved);
    const known = this.#routes.get(services);
    if (known?.key === key) return known.routes;
    const message = outboundRoutes(services, withServingShares(this.#traffic, unserved));
    const routes = new EncodedResource('routes', OUTBOUND_ROUTES, message);
    this.#routes.set(services, { key, routes });
    return routes;
  }

  /** Returns the cluster of these endpoints if it is one of `splitClusters`. */
  splitClusterOf(endpoints: string): string | undefined {
    if (this.splitClusters.size === 0) return undefined;
    const name = clusterName(clusterTarget(endpoints));
    return this.splitClusters.has(name) ? name : undefined;
  }

  /** Returns the listener on which an Envoy accepts outbound requests. */
  outboundListener(listen: OutboundAddress): EncodedResource {
    return this.#cached(`listener ${listen.address} ${listen.port} ${listen.isExclusive === true}`, () => {
      return new EncodedResource('listener', OUTBOUND_LISTENER, outboundListener(listen));
    });
  }

  inboundListener(inbound: Inbound, service: string, trustDomain: string): EncodedResource {
    return this.#cached(`inbound ${JSON.stringify([inbound.address, inbound.port, inbound.protocol, service])}`, () => {
      const message = inboundListener(inbound, this.policyOf(service), trustDomain);
      return new EncodedResource('listener', INBOUND_LISTENER, message);
    });
  }

  inboundRoutes(service: string, trustDomain: string): EncodedResource {
    return this.#cached(`rules of ${service}`, () => {
      return new EncodedResource('routes', INBOUND_ROUTES, inboundRoutes(this.policyOf(service), trustDomain));
    });
  }

  applicationCluster(): EncodedResource {
    return this.#cached('application', () => new EncodedResource('cluster', APPLICATION_CLUSTER, applicationCluster()));
  }

  /** The listener of a proxyless gRPC server. */
  grpcServer(name: string, address: ListenAddress, service: string, trustDomain: string): EncodedResource {
    return this.#cached(`server ${JSON.stringify([name, service])}`, () => {
      return new EncodedResource(
        'listener',
        name,
        grpcServerListener(name, address, this.policyOf(service), trustDomain),
      );
    });
  }

  /** The routes of proxyless gRPC, which calls the `secured` clusters with mutual TLS. The `unserved` clusters give up their shares. */
  grpcRoutes(service: string, secured: readonly string[], unserved: readonly string[] = []): EncodedResource {
    return this.#cached(
      `secured ${JSON.stringify([service, secured, unserved])}`,
      () =>
        new GrpcRoutes(
          service,
          withServingShares({ services: { [service]: this.trafficTo(service) } }, unserved),
          [],
          secured,
        ),
    );
  }

  mutualTlsCluster(name: string, trustDomain: string): EncodedResource {
    return this.#cached(`mutual TLS ${name}`, () => {
      const traffic = this.trafficTo(clusterTarget(name).service);
      return new EncodedResource('cluster', name, mutualTlsCluster(name, traffic, trustDomain));
    });
  }

  /** A resource for proxyless gRPC. */
  forGrpc(type: 'cluster' | 'listener', name: string): EncodedResource {
    const builders = {
      cluster: () => this.#cluster(name, 'grpc'),
      listener: () => new EncodedResource(type, name, serviceListener(name)),
    };
    return this.#cached(`${type} of ${name}`, builders[type]);
  }

  #cluster(name: string, reader: Reader): EncodedResource {
    const traffic = this.trafficTo(clusterTarget(name).service);
    return new EncodedResource('cluster', name, cluster(name, traffic, reader), endpointsName(name, traffic));
  }

  #cached(key: string, make: () => EncodedResource): EncodedResource {
    const known = this.#byName.get(key) ?? make();
    this.#byName.set(key, known);
    const [oldest] = this.#byName.keys();
    if (oldest !== undefined && this.#byName.size > RESOURCES_MAX) this.#byName.delete(oldest);
    return known;
  }
}
