import {
  type BalancingPolicy,
  type CircuitLimits,
  clusterTarget,
  type EjectionPolicy,
  endpointsName,
  mixedName,
  type ServiceTraffic,
  type TlsPolicy,
} from '@corral/mesh';
import { anyOf, duration, emptyAny, FROM_THIS_SERVER, given, type Message, type Reader, wrapped } from './messages.js';
import { clientSocket, UNMIGRATED_MARK } from './mutual-tls.js';

const CONNECT_TIMEOUT_MS = 5_000;
/**
 * A request fails if the instance closes an idle HTTP/1 connection just then, so Envoy must close it first. gunicorn waits 2 s, and uvicorn
 * and Node.js wait 5 s. A drain also waits until the application behind a sidecar has no connection.
 */
const IDLE_TIMEOUT_MS = 1_500;
/** The default limit of concurrent requests in Envoy and gRPC. */
const REQUESTS_MAX = 1_024;
const HTTP_OPTIONS = 'envoy.extensions.upstreams.http.v3.HttpProtocolOptions';
const PLAINTEXT: Message = {
  name: 'envoy.transport_sockets.raw_buffer',
  typedConfig: emptyAny('envoy.extensions.transport_sockets.raw_buffer.v3.RawBuffer'),
};

/** The `Cluster` of a service or of one of its versions. Its endpoints come over the same stream. */
export function cluster(name: string, traffic: ServiceTraffic, reader: Reader): Message {
  const { balancing, connectTimeoutMs = CONNECT_TIMEOUT_MS, ejection, limits, tls } = traffic;
  return given({
    name,
    type: 'EDS',
    edsClusterConfig: { edsConfig: FROM_THIS_SERVER, serviceName: endpointsName(name, traffic) },
    connectTimeout: duration(connectTimeoutMs),
    lbPolicy: lbPolicy(balancing, reader),
    // Panic mode is off, so draining and failing instances get no requests, however many they are.
    commonLbConfig: { healthyPanicThreshold: { value: 0 } },
    outlierDetection: ejection && outlierDetection(ejection),
    circuitBreakers: { thresholds: [thresholds(limits)] },
    transportSocket: tls && transportSocket(tls, reader),
    typedExtensionProtocolOptions: reader === 'envoy' ? { [HTTP_OPTIONS]: httpOptions(traffic) } : undefined,
  });
}

/**
 * Works like `cluster`, for an Envoy with an identity. It uses mutual TLS for each endpoint that is not marked as unmigrated, which lets
 * instances migrate one by one.
 */
export function mixedCluster(name: string, traffic: ServiceTraffic, trustDomain: string): Message {
  const unmigrated = traffic.tls === undefined ? PLAINTEXT : transportSocket(traffic.tls, 'envoy');
  return {
    ...cluster(name, traffic, 'envoy'),
    edsClusterConfig: { edsConfig: FROM_THIS_SERVER, serviceName: mixedName(endpointsName(name, traffic)) },
    transportSocket: clientSocket(trustDomain, clusterTarget(name).service, 'envoy'),
    transportSocketMatches: [{ name: 'unmigrated', match: UNMIGRATED_MARK, transportSocket: unmigrated }],
  };
}

/** The mutual TLS variant of a cluster, for proxyless gRPC. `name` is the cluster's `mutualTlsName`. */
export function mutualTlsCluster(name: string, traffic: ServiceTraffic, trustDomain: string): Message {
  return {
    ...cluster(name, { ...traffic, tls: undefined }, 'grpc'),
    transportSocket: clientSocket(trustDomain, clusterTarget(name).service, 'grpc'),
  };
}

/**
 * Builds the circuit breaker. By default every request may be a retry, because Envoy's default of three at a time lets a dead instance fail
 * requests under load.
 */
function thresholds(limits: CircuitLimits = {}): Message {
  return given({
    maxConnections: wrapped(limits.connectionsMax),
    maxPendingRequests: wrapped(limits.pendingRequestsMax),
    maxRequests: wrapped(limits.requestsMax),
    maxRetries: wrapped(limits.retriesMax ?? limits.requestsMax ?? REQUESTS_MAX),
  });
}

/** Chooses the load balancing policy. gRPC uses round robin unless the strategy is consistent hashing. */
function lbPolicy({ strategy }: BalancingPolicy = {}, reader: Reader): string {
  if (strategy === 'consistent-hash') return 'RING_HASH';
  if (reader === 'grpc') return 'ROUND_ROBIN';
  return strategy === 'least-outstanding' ? 'LEAST_REQUEST' : strategy === 'random' ? 'RANDOM' : 'ROUND_ROBIN';
}

function httpOptions({ protocol }: ServiceTraffic): Message {
  // HTTP/2 announces the end of a connection, so no request is lost to it.
  const common = protocol === 'http2' ? {} : { commonHttpProtocolOptions: { idleTimeout: duration(IDLE_TIMEOUT_MS) } };
  const both = { httpProtocolOptions: {}, http2ProtocolOptions: {} };
  if (protocol === undefined) return anyOf(HTTP_OPTIONS, { ...common, useDownstreamProtocolConfig: both });
  const one = protocol === 'http1' ? { httpProtocolOptions: {} } : { http2ProtocolOptions: {} };
  return anyOf(HTTP_OPTIONS, { ...common, explicitHttpConfig: one });
}

/** The defaults are those of the registry's pools. */
function outlierDetection(policy: EjectionPolicy): Message {
  const { consecutiveFailures = 5, errorRate = 0.5, callsMin = 20, windowMs = 10_000 } = policy;
  const { baseMs = 5_000, maxMs = 300_000, shareMax = 0.5 } = policy;
  return {
    consecutive_5xx: { value: consecutiveFailures },
    enforcingConsecutive_5xx: { value: 100 },
    enforcingSuccessRate: { value: 0 },
    failurePercentageThreshold: { value: Math.round(errorRate * 100) },
    enforcingFailurePercentage: { value: 100 },
    failurePercentageMinimumHosts: { value: 2 },
    failurePercentageRequestVolume: { value: callsMin },
    interval: duration(windowMs),
    baseEjectionTime: duration(baseMs),
    maxEjectionTime: duration(Math.max(maxMs, baseMs)),
    maxEjectionPercent: { value: Math.round(shareMax * 100) },
  };
}

const CONTEXT = 'envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext';

/** TLS from a proxy to the instances. Envoy reads files; gRPC asks a certificate provider of its bootstrap file. */
function transportSocket(tls: TlsPolicy, reader: Reader): Message {
  const commonTlsContext = reader === 'envoy' ? fromFiles(tls) : fromProvider(tls);
  return {
    name: 'envoy.transport_sockets.tls',
    typedConfig: anyOf(CONTEXT, given({ sni: tls.serverName, commonTlsContext })),
  };
}

function fromFiles({ caFile, certificateFile, keyFile, names }: TlsPolicy): Message {
  const matchTypedSubjectAltNames = names?.map((exact) => ({ sanType: 'DNS', matcher: { exact } }));
  return given({
    // As a client, Envoy stops at TLS 1.2 by default. gRPC rejects this field.
    tlsParams: { tlsMaximumProtocolVersion: 'TLSv1_3' },
    validationContext:
      caFile === undefined ? undefined : given({ trustedCa: { filename: caFile }, matchTypedSubjectAltNames }),
    tlsCertificates:
      certificateFile === undefined
        ? undefined
        : [{ certificateChain: { filename: certificateFile }, privateKey: { filename: keyFile } }],
  });
}

function fromProvider({ certificateFile, certificateProvider = 'default', names }: TlsPolicy): Message {
  const provider = { instanceName: certificateProvider };
  // gRPC ignores the typed matchers (gRFC A29), and without matchers accepts every certificate of the CA.
  const matchSubjectAltNames = names?.map((exact) => ({ exact }));
  return given({
    validationContext: given({ caCertificateProviderInstance: provider, matchSubjectAltNames }),
    tlsCertificateProviderInstance: certificateFile === undefined ? undefined : provider,
  });
}
