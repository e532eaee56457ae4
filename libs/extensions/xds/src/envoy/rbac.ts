/** Authorization rules as Envoy's RBAC, which gRPC servers implement too. `decideAccess` must decide alike. */

import {
  type AccessRule,
  ANY_SERVICE,
  CANONICAL_PATH,
  hasRules,
  type InboundPolicy,
  methodsOf,
  pathMatchers,
} from '@corral/mesh';
import { given, type Message } from './messages.js';
import { identityMatcher } from './mutual-tls.js';
import type { Reader } from './reader.js';
import { regexOf } from './route.js';

/** What the conditions of a filter depend on besides the rules. */
export interface RbacContext {
  readonly trustDomain: string;
  readonly reader: Reader;
}

const ANY: Message = { any: true };
const not = (notId: Message): Message => ({ notId });
const every = (ids: readonly Message[]): Message => (ids.length === 0 ? ANY : { andIds: { ids } });
const some = (ids: readonly Message[]): Message => (ids.length === 0 ? not(ANY) : { orIds: { ids } });

/** The fields of an RBAC filter. All rules form one condition, so that audit mode counts each request once. */
export function rbacRules(policy: InboundPolicy, context: RbacContext): Message {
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
