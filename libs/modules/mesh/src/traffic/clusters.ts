/** Which clusters of instances a policy leads to, and their names. */
import { routeTargets } from './targets.js';
import type { MirrorPolicy, RoutePolicy, ServiceTraffic, TrafficConfig } from './traffic.js';

/** A service, or the instances of one of its versions. */
export interface ClusterTarget {
  readonly service: string;
  readonly version?: string | undefined;
  /** If this is set, the instances are called at their port of this name. */
  readonly portName?: string | undefined;
}

/** What the name of endpoints stands for. */
export interface EndpointsTarget extends ClusterTarget {
  /** Whether the endpoints are the instances' TLS ports. */
  readonly isTls: boolean;
  /**
   * This is set for callers with an identity. With `preferred`, they use mutual TLS to the instances that accept it. With `required`, they
   * call only those instances.
   */
  readonly mutualTls?: 'preferred' | 'required';
  /** Whether the only endpoint is the active of the failover group that is named like the service. */
  readonly isFailover?: true;
}

/** No name of a service has a slash. */
const TLS_PREFIX = '/tls/';
const MIXED_PREFIX = '/mixed/';
const MUTUAL_TLS_PREFIX = '/mtls/';
const PORT_PREFIX = '/port/';
const FAILOVER_PREFIX = '/failover/';

/** Envoy's bootstrap file has a static cluster of this name for the platforms, which would hide a service's cluster. */
const PLATFORM_CLUSTER = 'corral';
const ESCAPED_CLUSTER = `/service/${PLATFORM_CLUSTER}`;

/** The name of a cluster: `pricing`, `pricing/v2` for one version, or `/port/grpc/pricing` for a named port. */
export function clusterName({ portName, service, version }: ClusterTarget): string {
  if (portName !== undefined) return `${PORT_PREFIX}${portName}/${clusterName({ service, version })}`;
  if (version !== undefined) return `${service}/${version}`;
  return service === PLATFORM_CLUSTER ? ESCAPED_CLUSTER : service;
}

/**
 * The name of a cluster's endpoints. Endpoints for TLS have a different name, so that a proxy that rejects the new cluster, or is not ready
 * with it yet, keeps calling the old ports without TLS.
 */
export function endpointsName(cluster: string, { tls }: ServiceTraffic): string {
  return tls === undefined ? cluster : TLS_PREFIX + cluster;
}

/** The name of the same endpoints for an Envoy with an identity, which chooses the transport for each instance. */
export function mixedName(endpoints: string): string {
  return MIXED_PREFIX + endpoints;
}

/** The name of a cluster's variant for mutual TLS, and of its endpoints. gRPC has one transport for a whole cluster. */
export function mutualTlsName(cluster: string): string {
  return MUTUAL_TLS_PREFIX + cluster;
}

/** The name of the cluster that leads to the active of a failover group. */
export function failoverName(group: string): string {
  return FAILOVER_PREFIX + group;
}

/** Parses the name of a cluster, or of endpoints, into what it stands for. */
export function clusterTarget(name: string): EndpointsTarget {
  if (name.startsWith(MIXED_PREFIX)) return { ...plainTarget(name.slice(MIXED_PREFIX.length)), mutualTls: 'preferred' };
  if (name.startsWith(MUTUAL_TLS_PREFIX)) {
    return { ...plainTarget(name.slice(MUTUAL_TLS_PREFIX.length)), mutualTls: 'required' };
  }
  return plainTarget(name);
}

function plainTarget(name: string): EndpointsTarget {
  const isTls = name.startsWith(TLS_PREFIX);
  const cluster = isTls ? name.slice(TLS_PREFIX.length) : name;
  if (cluster.startsWith(FAILOVER_PREFIX))
    return { service: cluster.slice(FAILOVER_PREFIX.length), isTls, isFailover: true };
  if (!cluster.startsWith(PORT_PREFIX)) return serviceTarget(cluster, isTls);
  const [portName, ...rest] = cluster.slice(PORT_PREFIX.length).split('/');
  return { ...serviceTarget(rest.join('/'), isTls), portName };
}

function serviceTarget(cluster: string, isTls: boolean): EndpointsTarget {
  if (cluster === ESCAPED_CLUSTER) return { service: PLATFORM_CLUSTER, isTls };
  const slash = cluster.indexOf('/');
  if (slash < 0) return { service: cluster, isTls };
  return { service: cluster.slice(0, slash), version: cluster.slice(slash + 1), isTls };
}

/** Returns the policy of each route with what it inherits, and then that of all other requests. */
export function policiesOf(traffic: ServiceTraffic): readonly RoutePolicy[] {
  return [...(traffic.routes ?? []).map((route) => inherited(route, traffic)), traffic];
}

/** Returns the clusters that the routes of a service lead to. */
export function calledClusters(service: string, traffic: ServiceTraffic): readonly string[] {
  const shares = policiesOf(traffic).flatMap((policy) => sharesOf(service, policy));
  return [...new Set(shares.map(({ name }) => name))];
}

/** The clusters of named ports that these routes or their mirrors lead to. */
function portClusters(service: string, traffic: ServiceTraffic): readonly string[] {
  return policiesOf(traffic)
    .filter(({ portName }) => portName !== undefined)
    .flatMap((policy) => [
      ...sharesOf(service, policy).map(({ name }) => name),
      ...(policy.mirror === undefined ? [] : [mirrorCluster(policy.mirror, service, policy.portName)]),
    ]);
}

/** What a route does not say, the service says. A route that names another service does not take over the versions or the port of this one. */
export function inherited(route: RoutePolicy, traffic: ServiceTraffic): RoutePolicy {
  const { service, versions, timeoutMs, retries, mirror, fault } = traffic;
  const hasTarget = route.service !== undefined || route.versions !== undefined;
  const portName = route.service === undefined ? traffic.portName : undefined;
  const taken = { portName, timeoutMs, retries, mirror, fault, ...(hasTarget ? {} : { service, versions }) };
  return { ...Object.fromEntries(Object.entries(taken).filter(([, value]) => value !== undefined)), ...route };
}

/** The clusters that get the requests, each with its weight. */
export function sharesOf(
  called: string,
  { portName, service = called, versions = {} }: RoutePolicy,
): readonly { name: string; weight: number }[] {
  const shares = Object.entries(versions).filter(([, weight]) => weight > 0);
  if (shares.length === 0) return [{ name: clusterName({ service, portName }), weight: 1 }];
  return shares.map(([version, weight]) => ({ name: clusterName({ service, version, portName }), weight }));
}

/** A copy speaks the protocol of its original, so it goes to the port of the same name. */
export function mirrorCluster(
  { service, version }: MirrorPolicy,
  called: string,
  portName: string | undefined,
): string {
  return clusterName({ service: service ?? called, version, portName });
}

/** The names of the clusters that an Envoy needs: each service, and each version and named port that documents lead to. */
export function clusterNames(services: readonly string[], config: TrafficConfig): readonly string[] {
  const known = new Set(services);
  const versions = routeTargets(config).filter(({ service }) => known.has(service));
  const ports = Object.entries(config.services ?? {})
    .flatMap(([service, traffic]) => portClusters(service, traffic))
    .filter((name) => known.has(clusterTarget(name).service));
  return [
    ...new Set([...[...services.map((service) => ({ service })), ...versions].map(clusterName), ...ports]),
  ].sort();
}
