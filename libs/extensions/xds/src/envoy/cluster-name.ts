import type { ServiceTraffic } from '@corral/mesh';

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
