import {
  type FaultPolicy,
  type HeaderMatch,
  inherited,
  mirrorCluster,
  type MirrorPolicy,
  mutualTlsName,
  type RetryPolicy,
  type RouteMatch,
  type RoutePolicy,
  type ServiceTraffic,
  sharesOf,
} from '@corral/mesh';
import { anyOf, duration, emptyAny, fraction, given, type Message, type Reader } from './messages.js';

/** The name of the filter that adds faults, in listeners and in routes. */
export const FAULT_FILTER = 'envoy.filters.http.fault';

/** Nothing has reached the service when one of these happens, so any request may be sent again. */
const UNSENT: RetryPolicy = { retriesMax: 2, on: ['connect-failure', 'refused-stream', 'reset-before-request'] };
const PREVIOUS_HOSTS = 'envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate';
const OTHER_HOST_ATTEMPTS = 3;
/**
 * After two attempts in the preferred zone or region, the next goes elsewhere. Envoy would otherwise stay with dead instances there for as
 * long as they are registered.
 */
const NEXT_PRIORITY: Message = {
  name: 'envoy.retry_priorities.previous_priorities',
  typedConfig: anyOf('envoy.extensions.retry.priority.previous_priorities.v3.PreviousPrioritiesConfig', {
    updateFrequency: 2,
  }),
};

/**
 * By default Envoy rejects all routes if one pattern compiles to more than 100 instructions, as `[a-z_-]{1,32}` does. The release check bounds
 * the cost instead. Unlike Envoy's runtime setting, this field also reaches proxies whose bootstrap file lacks that setting.
 */
const ANY_PROGRAM_SIZE: Message = { maxProgramSize: { value: 1_000_000 } };

/** The routes to a service: those of its documents in their order, then one for all other requests. `secured` clusters are called by their variant for mutual TLS. */
export function routesOf(
  service: string,
  traffic: ServiceTraffic,
  reader: Reader,
  secured: readonly string[] = [],
): readonly Message[] {
  const { balancing, routes = [] } = traffic;
  const of = { service, reader, secured, hashHeader: balancing?.hashHeader };
  return [
    ...routes.map((route) => routeOf(pathAndHeaders(route.match, reader), inherited(route, traffic), of)),
    routeOf({ prefix: '/' }, traffic, of),
  ];
}

/** What all routes to a service have in common. */
interface RouteOwner {
  readonly service: string;
  readonly reader: Reader;
  readonly secured: readonly string[];
  readonly hashHeader: string | undefined;
}

function routeOf(match: Message, policy: RoutePolicy, { service, reader, secured, hashHeader }: RouteOwner): Message {
  const { fault, mirror, timeoutMs } = policy;
  return given({
    match,
    route: given({
      ...destination(service, policy, secured),
      // Envoy would end a stream after 15 s.
      timeout: reader === 'envoy' ? duration(timeoutMs ?? 0) : undefined,
      maxStreamDuration:
        reader === 'grpc' && timeoutMs !== undefined ? { maxStreamDuration: duration(timeoutMs) } : undefined,
      retryPolicy: retryPolicy(policy.retries, reader),
      requestMirrorPolicies:
        mirror && reader === 'envoy' ? [mirrorPolicy(mirror, service, policy.portName)] : undefined,
      hashPolicy: hashHeader === undefined ? undefined : [{ header: { headerName: hashHeader } }],
    }),
    typedPerFilterConfig: fault && { [FAULT_FILTER]: faultConfig(fault) },
  });
}

function destination(service: string, policy: RoutePolicy, secured: readonly string[]): Message {
  const shares = sharesOf(service, policy).map(({ name, weight }) => ({
    name: secured.includes(name) ? mutualTlsName(name) : name,
    weight,
  }));
  if (shares.length === 1) return { cluster: shares[0]!.name };
  return { weightedClusters: { clusters: shares.map(({ name, weight }) => ({ name, weight: { value: weight } })) } };
}

function pathAndHeaders({ headers = {}, path, pathPattern, pathPrefix = '/' }: RouteMatch, reader: Reader): Message {
  const byPath =
    path !== undefined
      ? { path }
      : pathPattern !== undefined
        ? { safeRegex: regexOf(pathPattern, reader) }
        : { prefix: pathPrefix };
  return {
    ...byPath,
    headers: Object.entries(headers).map(([name, match]) => ({ name, ...headerMatch(match, reader) })),
  };
}

/** A `RegexMatcher`. */
export function regexOf(regex: string, reader: Reader): Message {
  return reader === 'envoy' ? { regex, googleRe2: ANY_PROGRAM_SIZE } : { regex };
}

function headerMatch(match: HeaderMatch, reader: Reader): Message {
  if (typeof match === 'string') return { stringMatch: { exact: match } };
  if ('present' in match) return { presentMatch: match.present };
  if ('pattern' in match) return { stringMatch: { safeRegex: regexOf(match.pattern, reader) } };
  return { stringMatch: match };
}

/** gRPC sends again by itself what no server has seen. */
function retryPolicy(policy: RetryPolicy | undefined, reader: Reader): Message | undefined {
  if (policy === undefined) return reader === 'envoy' ? retryPolicy(UNSENT, reader) : undefined;
  const { attemptTimeoutMs, on, retriesMax } = policy;
  if (retriesMax === 0) return undefined;
  return given({
    retryOn: [...new Set(reader === 'envoy' ? [...on, ...UNSENT.on] : on)].join(','),
    numRetries: { value: retriesMax },
    perTryTimeout: attemptTimeoutMs === undefined ? undefined : duration(attemptTimeoutMs),
    retryHostPredicate:
      reader === 'envoy'
        ? [{ name: 'envoy.retry_host_predicates.previous_hosts', typedConfig: emptyAny(PREVIOUS_HOSTS) }]
        : undefined,
    retryPriority: reader === 'envoy' ? NEXT_PRIORITY : undefined,
    hostSelectionRetryMaxAttempts: reader === 'envoy' ? OTHER_HOST_ATTEMPTS : undefined,
  });
}

function mirrorPolicy(mirror: MirrorPolicy, called: string, portName: string | undefined): Message {
  return {
    cluster: mirrorCluster(mirror, called, portName),
    runtimeFraction: { defaultValue: fraction(mirror.percent ?? 100) },
  };
}

function faultConfig({ abortPercent = 100, abortStatus, delayMs, delayPercent = 100 }: FaultPolicy): Message {
  return anyOf(
    'envoy.extensions.filters.http.fault.v3.HTTPFault',
    given({
      delay: delayMs === undefined ? undefined : { fixedDelay: duration(delayMs), percentage: fraction(delayPercent) },
      abort: abortStatus === undefined ? undefined : { httpStatus: abortStatus, percentage: fraction(abortPercent) },
    }),
  );
}
