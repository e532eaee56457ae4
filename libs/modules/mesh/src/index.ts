export * from './discovery/proxy-session.js';
export * from './discovery/resource-type.js';
export type { ResourceSource, VersionedResource } from './discovery/subscription.js';
export { cluster, mixedCluster, mutualTlsCluster } from './resources/cluster.js';
export type { Reader } from './resources/reader.js';
export { clusterNames } from './resources/cluster-list.js';
export {
  clusterName,
  type ClusterTarget,
  clusterTarget,
  endpointsName,
  type EndpointsTarget,
  failoverName,
  mixedName,
  mutualTlsName,
} from './resources/cluster-name.js';
export { loadAssignment, type MeshInstance } from './resources/endpoints.js';
export * from './resources/inbound.js';
export {
  type ListenAddress,
  OUTBOUND_LISTENER,
  OUTBOUND_ROUTES,
  type OutboundAddress,
  outboundListener,
  serviceListener,
} from './resources/listener.js';
export type { Message } from './resources/messages.js';
export { calledClusters } from './resources/route.js';
export { outboundRoutes, serviceRoutes } from './resources/route-configuration.js';
export { splitClusters, withServingShares } from './resources/serving-shares.js';
export { upstreamListener, upstreamListenerName } from './resources/tcp.js';
export { type AccessDecision, type AccessRequest, decideAccess, matchesCaller } from './security/decide.js';
export { DENY_ALL, securityOf } from './security/fail-closed.js';
export { misplacedSecurity } from './security/misplaced.js';
export {
  type AccessRule,
  hasRules,
  type InboundPolicy,
  inboundPolicy,
  type MeshSecurity,
  type MtlsMode,
  type ServiceSecurity,
} from './security/security.js';
export { checkTargets, type TrafficIssue } from './traffic/check-targets.js';
export { patternsIn, type PlacedPattern } from './traffic/patterns.js';
export { trafficSchema } from './traffic/schema.js';
export { routeTargets } from './traffic/targets.js';
export type * from './traffic/traffic.js';
