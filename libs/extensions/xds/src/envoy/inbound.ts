/** The resources with which a service accepts calls: through its sidecar, or as a proxyless gRPC server. */

import {
  type AccessRule,
  ANY_SERVICE,
  CANONICAL_PATH,
  forConnections,
  hasRules,
  type InboundPolicy,
  methodsOf,
  pathMatchers,
} from '@corral/mesh';
import { cluster } from './cluster.js';
import { loadAssignment } from './endpoints.js';
import { connectionManagerFilter, type ListenAddress, ROUTER, socketAddress, TRANSPARENT } from './listener.js';
import { anyOf, duration, emptyAny, FROM_THIS_SERVER, given, type Message, type Reader } from './messages.js';
import { grpcServerSocket, identityMatcher, sidecarSocket } from './mutual-tls.js';
import { regexOf } from './route.js';
import { tcpProxyFilter } from './tcp.js';

/** Where a sidecar accepts calls, and where it forwards them. */
export interface Inbound extends ListenAddress {
  readonly application: ListenAddress;
  readonly protocol: 'http' | 'tcp';
}

/** These names begin with a slash, so that they cannot collide with the name of a service. */
export const INBOUND_LISTENER = '/inbound';
export const INBOUND_ROUTES = '/inbound/routes';
export const APPLICATION_CLUSTER = '/inbound/application';

const HTTP_RBAC = 'envoy.filters.http.rbac';
const NETWORK_RBAC = 'envoy.filters.network.rbac';
const HTTP_RBAC_TYPES = 'envoy.extensions.filters.http.rbac.v3';
const TLS_INSPECTOR = 'envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector';
/** A TCP caller that stays silent for this long is taken for a plaintext caller that waits for the server's greeting. */
const SILENCE_MS = 3_000;
/** The sidecar sets no limits towards its application, because callers have their own circuit breakers. */
const UNLIMITED = 4_294_967_295;

/**
 * The `Listener` of a sidecar. A change of the mTLS mode leaves the filter chain for mutual TLS unchanged, so its connections stay open.
 */
export function inboundListener(inbound: Inbound, policy: InboundPolicy, trustDomain: string): Message {
  const isTcp = inbound.protocol === 'tcp';
  const { filters, acceptsPlaintext, transportSocket } = (isTcp ? forTcp : forHttp)(policy, trustDomain);
  const suffix = isTcp ? '' : enforcedRules(policy);
  const mutualTls = { name: `mtls${suffix}`, filterChainMatch: { transportProtocol: 'tls' }, filters, transportSocket };
  return {
    name: INBOUND_LISTENER,
    address: socketAddress(inbound),
    // Otherwise the sidecar of another service could bind the same port, and get some of the calls.
    enableReusePort: { value: false },
    listenerFilters: [{ name: 'envoy.filters.listener.tls_inspector', typedConfig: emptyAny(TLS_INSPECTOR) }],
    ...(isTcp && { listenerFiltersTimeout: duration(SILENCE_MS), continueOnListenerFiltersTimeout: true }),
    filterChains:
      policy.mtls === 'permissive' && acceptsPlaintext
        ? [mutualTls, { name: `plaintext${suffix}`, filters }]
        : [mutualTls],
  };
}

/**
 * Returns the suffix that puts the enforced rules into the name of a filter chain. Envoy checks a WebSocket or a stream only when it opens,
 * and ends it only with its filter chain, so a change of the rules must replace the chain. The name depends on nothing else, so a sidecar
 * that moves to another platform keeps its connections.
 */
function enforcedRules(policy: InboundPolicy): string {
  if (policy.audit || !hasRules(policy)) return '';
  const fieldsOf = ({ from, methods, paths, plaintext }: AccessRule): unknown => [from, methods, paths, plaintext];
  return ` ${JSON.stringify([policy.allow?.map(fieldsOf), policy.deny.map(fieldsOf)])}`;
}

interface Chains {
  readonly filters: readonly Message[];
  readonly transportSocket: Message;
  readonly acceptsPlaintext: boolean;
}

/**
 * Builds the filters for HTTP. The rules are in the routes, because routes apply to open connections at once, whereas a replaced chain
 * keeps serving while it drains.
 */
function forHttp(_policy: InboundPolicy, trustDomain: string): Chains {
  const denyAll = anyOf(`${HTTP_RBAC_TYPES}.RBAC`, { rules: { action: 'ALLOW' } });
  const filter = connectionManagerFilter({
    statPrefix: 'inbound',
    rds: { configSource: FROM_THIS_SERVER, routeConfigName: INBOUND_ROUTES },
    httpFilters: [{ name: HTTP_RBAC, typedConfig: denyAll }, ROUTER],
    accessLog: [auditLog(HTTP_RBAC, ' method=%REQ(:METHOD)% path=%PATH(NQ)%')],
    // The application learns the caller from x-forwarded-client-cert, which a caller cannot forge.
    forwardClientCertDetails: 'SANITIZE_SET',
    setCurrentClientCertDetails: { uri: true },
    ...TRANSPARENT,
  });
  const transportSocket = sidecarSocket([identityMatcher(trustDomain)], ['h2', 'http/1.1']);
  return { filters: [filter], transportSocket, acceptsPlaintext: true };
}

/**
 * Builds the filters for TCP. Envoy's RBAC filter decides only at the caller's first byte, so the handshake applies the rules too.
 * Otherwise a server's greeting could reach a denied caller.
 */
function forTcp(policy: InboundPolicy, trustDomain: string): Chains {
  const rules = forConnections({ ...policy, mtls: 'permissive' });
  const rbac = { statPrefix: 'inbound', ...rbacRules(rules, { trustDomain, reader: 'envoy' }) };
  const filters = [
    { name: NETWORK_RBAC, typedConfig: anyOf('envoy.extensions.filters.network.rbac.v3.RBAC', rbac) },
    tcpProxyFilter('inbound', APPLICATION_CLUSTER, { accessLog: [auditLog(NETWORK_RBAC, '')] }),
  ];
  const { allow = [{ from: [ANY_SERVICE], plaintext: true }], deny = [] } = rules.audit ? {} : rules;
  const denied = deny.flatMap(({ from = [] }) => from);
  const allowed = allow.flatMap(({ from = [] }) => from).filter((caller) => !denied.includes(caller));
  const callers = denied.includes(ANY_SERVICE) ? [] : [...new Set(allowed)];
  const peers = callers.map((caller) =>
    caller === ANY_SERVICE ? otherIdentitiesMatcher(trustDomain, denied) : identityMatcher(trustDomain, caller),
  );
  return {
    filters,
    // Without a matcher, Envoy accepts every certificate. So if no caller is allowed, the matcher has an empty name, which no service has.
    transportSocket: sidecarSocket(peers.length > 0 ? peers : [identityMatcher(trustDomain, '')], []),
    acceptsPlaintext: deny.length === 0 && allow.some(({ plaintext }) => plaintext),
  };
}

/** The `RouteConfiguration` of a sidecar's inbound listener, with the rules of its service. */
export function inboundRoutes(policy: InboundPolicy, trustDomain: string): Message {
  const rbac = rbacRules(policy, { trustDomain, reader: 'envoy' });
  const route = {
    match: { prefix: '/' },
    route: {
      cluster: APPLICATION_CLUSTER,
      timeout: duration(0),
      // The application may close an idle connection just as Envoy reuses it.
      retryPolicy: { retryOn: 'reset-before-request', numRetries: { value: 2 } },
    },
    typedPerFilterConfig: { [HTTP_RBAC]: anyOf(`${HTTP_RBAC_TYPES}.RBACPerRoute`, { rbac }) },
  };
  return { name: INBOUND_ROUTES, virtualHosts: [{ name: 'inbound', domains: ['*'], routes: [route] }] };
}

/** The `Cluster` of the application behind a sidecar. */
export function applicationCluster(): Message {
  const limits = { connectionsMax: UNLIMITED, pendingRequestsMax: UNLIMITED, requestsMax: UNLIMITED };
  return cluster(APPLICATION_CLUSTER, { limits }, 'envoy');
}

/** The `ClusterLoadAssignment` of the application behind a sidecar. */
export function applicationEndpoints({ application }: Inbound): Message {
  const instance = { ...application, zone: '', version: undefined, weight: 1, health: 'healthy' } as const;
  return loadAssignment(APPLICATION_CLUSTER, [instance], { balancing: undefined, ownZone: '' });
}

const GRPC_SERVER = /^grpc\/server\?xds\.resource\.listening_address=(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/;

/** The address that a gRPC server names when it asks for its listener; `undefined` for the names of other listeners. */
export function grpcServerAddress(name: string): ListenAddress | undefined {
  const [, bracketed, plain, port] = GRPC_SERVER.exec(name) ?? [];
  const address = bracketed ?? plain;
  return address === undefined ? undefined : { address, port: Number(port) };
}

/**
 * The `Listener` of a proxyless gRPC server. It has the authorization filter even without rules: a server that lacks the filter must not start,
 * or it would later reject the first rule and stay open.
 */
export function grpcServerListener(
  name: string,
  address: ListenAddress,
  policy: InboundPolicy,
  trustDomain: string,
): Message {
  const rbac = anyOf(`${HTTP_RBAC_TYPES}.RBAC`, rbacRules(policy, { trustDomain, reader: 'grpc' }));
  const routes = [{ match: { prefix: '' }, nonForwardingAction: {} }];
  const filter = connectionManagerFilter({
    statPrefix: 'inbound',
    routeConfig: { name: INBOUND_ROUTES, virtualHosts: [{ name: 'inbound', domains: ['*'], routes }] },
    httpFilters: [{ name: HTTP_RBAC, typedConfig: rbac }, ROUTER],
  });
  return {
    name,
    address: socketAddress(address),
    filterChains: [{ name: 'mtls', filters: [filter], transportSocket: grpcServerSocket() }],
  };
}

/** An `AccessLog` with a line on standard error for each call that the RBAC filter of this name would deny in audit mode. */
function auditLog(filter: string, details: string): Message {
  const line = `%START_TIME% audit: would deny caller=%DOWNSTREAM_PEER_URI_SAN% address=%DOWNSTREAM_DIRECT_REMOTE_ADDRESS%${details}\n`;
  const matcher = { filter, path: [{ key: 'shadow_engine_result' }], value: { stringMatch: { exact: 'denied' } } };
  return {
    name: 'envoy.access_loggers.stderr',
    filter: { metadataFilter: { matcher, matchIfKeyNotFound: { value: false } } },
    typedConfig: anyOf('envoy.extensions.access_loggers.stream.v3.StderrAccessLog', {
      logFormat: { textFormatSource: { inlineString: line } },
    }),
  };
}

/** Keeps the pattern far below RE2's memory limit, at which Envoy would reject the listener and keep the previous rules. */
const NAMES_LENGTH_MAX = 10_000;

const literal = (text: string): string => text.replaceAll(/[.-]/g, '\\$&');

/** A `StringMatcher` for the SPIFFE ids of all services but these. If there are too many for a pattern, it matches those too. */
function otherIdentitiesMatcher(trustDomain: string, services: readonly string[]): Message {
  const names = [...new Set(services)].sort();
  if (names.length === 0 || names.join('').length > NAMES_LENGTH_MAX) return identityMatcher(trustDomain);
  return { safeRegex: regexOf(`spiffe://${literal(trustDomain)}/service/${anyBut(names)}`, 'envoy') };
}

/** RE2 has no lookahead, so the pattern follows the names character by character, and matches wherever a text departs from them. */
function anyBut(names: readonly string[]): string {
  const initials = [...new Set(names.flatMap((name) => name[0] ?? []))];
  if (initials.length === 0) return '.+';
  const branches = initials.map((initial) => {
    const rests = names.filter((name) => name.startsWith(initial)).map((name) => name.slice(1));
    return literal(initial) + anyBut(rests);
  });
  return `(?:[^${literal(initials.join(''))}].*|${branches.join('|')}${names.includes('') ? '' : '|'})`;
}

// Authorization rules as Envoy's RBAC, which gRPC servers implement too. `decideAccess` must decide alike.

/** What the conditions of a filter depend on besides the rules. */
interface RbacContext {
  readonly trustDomain: string;
  readonly reader: Reader;
}

const ANY: Message = { any: true };
const not = (notId: Message): Message => ({ notId });
const every = (ids: readonly Message[]): Message => (ids.length === 0 ? ANY : { andIds: { ids } });
const some = (ids: readonly Message[]): Message => (ids.length === 0 ? not(ANY) : { orIds: { ids } });

/** The fields of an RBAC filter. All rules form one condition, so that audit mode counts each request once. */
function rbacRules(policy: InboundPolicy, context: RbacContext): Message {
  const byRules = hasRules(policy) ? [permitted(policy, context)] : [];
  // Plaintext connections outlive the switch to strict mode, and a gRPC server may have a plaintext port.
  const byMode = policy.mtls === 'strict' ? [identified(context)] : [];
  return given({
    rules: allowing(every(policy.audit ? byMode : [...byMode, ...byRules])),
    shadowRules: policy.audit && context.reader === 'envoy' ? allowing(every(byRules)) : undefined,
  });
}

function allowing(principal: Message): Message {
  return { action: 'ALLOW', policies: { corral: { permissions: [ANY], principals: [principal] } } };
}

function permitted({ allow, deny }: InboundPolicy, context: RbacContext): Message {
  return every([
    ...deny.map((rule) => not(matching(rule, 'deny', context))),
    ...(allow === undefined ? [] : [some(allow.map((rule) => matching(rule, 'allow', context)))]),
  ]);
}

function matching(rule: AccessRule, action: 'allow' | 'deny', context: RbacContext): Message {
  const { from = [], paths, plaintext = false } = rule;
  const methods = methodsOf(rule, action);
  const callers = from.map((caller) => identified(context, caller === ANY_SERVICE ? undefined : caller));
  const conditions = [some(action === 'deny' || plaintext ? [...callers, not(identified(context))] : callers)];
  if (methods !== undefined) {
    conditions.push(some(methods.map((exact) => ({ header: { name: ':method', stringMatch: { exact } } }))));
  }
  if (paths !== undefined) {
    const named = some(paths.flatMap((path) => pathMatchers(path, action)).map((path) => ({ urlPath: { path } })));
    const canonical = { urlPath: { path: { safeRegex: regexOf(CANONICAL_PATH, context.reader) } } };
    conditions.push(action === 'allow' ? every([named, canonical]) : some([named, not(canonical)]));
  }
  return every(conditions);
}

function identified({ trustDomain }: RbacContext, service?: string): Message {
  return { authenticated: { principalName: identityMatcher(trustDomain, service) } };
}
