export {
  type AccessDecision,
  type AccessRequest,
  CANONICAL_PATH,
  decideAccess,
  matchesCaller,
  pathMatchers,
} from './security/decide.js';
export { DENY_ALL, securityOf } from './security/fail-closed.js';
export { misplacedSecurity } from './security/misplaced.js';
export {
  type AccessRule,
  ANY_SERVICE,
  forConnections,
  hasRules,
  type InboundPolicy,
  inboundPolicy,
  type MeshSecurity,
  methodsOf,
  type MtlsMode,
  type ServiceSecurity,
} from './security/security.js';
export { checkTargets, type TrafficIssue } from './traffic/check-targets.js';
export * from './traffic/clusters.js';
export { patternsIn, type PlacedPattern } from './traffic/patterns.js';
export { trafficSchema } from './traffic/schema.js';
export { routeTargets } from './traffic/targets.js';
export type * from './traffic/traffic.js';
