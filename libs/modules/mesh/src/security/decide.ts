import { escaped } from '../traffic/targets.js';
import {
  type AccessRule,
  ANY_SERVICE,
  forConnections,
  type InboundPolicy,
  inboundPolicy,
  type MeshSecurity,
  methodsOf,
} from './security.js';

/** A request, or a TCP connection. */
export interface AccessRequest {
  /** The calling service, or `undefined` for a caller without an identity. */
  readonly caller: string | undefined;
  readonly service: string;
  /** The method and the path, which may include a query. They are absent for a TCP connection. */
  readonly http?: { readonly method: string; readonly path: string } | undefined;
}

/** What the proxies of the called service do with a request. */
export interface AccessDecision {
  /** An `audited` request is allowed, but counted as one that the rules would deny. */
  readonly verdict: 'allowed' | 'audited' | 'denied';
  readonly reason: string;
  /** JSON pointer to the rule that decided, if one did. */
  readonly rule?: string;
}

/** Decides as Envoy's filters do, and says why. */
export function decideAccess(security: MeshSecurity | undefined, request: AccessRequest): AccessDecision {
  const { caller, http, service } = request;
  const policy = inboundPolicy(security, service);
  if (caller === undefined && policy.mtls === 'strict') {
    return { verdict: 'denied', reason: `${service} requires mutual TLS` };
  }
  const path = http?.path.replace(/\?.*/s, '');
  const decision = byRules(http === undefined ? forConnections(policy) : policy, {
    ...request,
    http: http && { method: http.method, path: path! },
  });
  return decision.verdict === 'denied' && policy.audit ? { ...decision, verdict: 'audited' } : decision;
}

function byRules({ allow, deny }: InboundPolicy, request: AccessRequest): AccessDecision {
  const { caller, http, service } = request;
  const pointer = `/meshSecurity/services/${escaped(service)}`;
  const pathNote = (rules: readonly AccessRule[]): string =>
    http !== undefined && !isCanonical(http.path) && rules.some(({ paths }) => paths !== undefined)
      ? '; the path is not canonical, so it could stand for any path'
      : '';
  const denying = deny.findIndex((rule) => matches(rule, 'deny', request));
  if (denying >= 0) {
    const callerNote = caller === undefined ? '; a caller without an identity could be any service' : '';
    const reason = `a deny rule matches${callerNote}${pathNote([deny[denying]!])}`;
    return { verdict: 'denied', reason, rule: `${pointer}/deny/${denying}` };
  }
  if (allow === undefined)
    return { verdict: 'allowed', reason: `${service} has no allow list, and no deny rule matches` };
  const allowing = allow.findIndex((rule) => matches(rule, 'allow', request));
  if (allowing >= 0)
    return { verdict: 'allowed', reason: 'an allow rule matches', rule: `${pointer}/allow/${allowing}` };
  if (allow.length === 0) return { verdict: 'denied', reason: `${service} denies by default, and has no allow rule` };
  return { verdict: 'denied', reason: `no allow rule of ${service} matches${pathNote(allow)}` };
}

function matches(rule: AccessRule, action: 'allow' | 'deny', { caller, http }: AccessRequest): boolean {
  const { paths } = rule;
  if (!matchesCaller(rule, action, caller)) return false;
  if (http === undefined) return true;
  if (methodsOf(rule, action)?.includes(http.method) === false) return false;
  if (paths === undefined) return true;
  if (!isCanonical(http.path)) return action === 'deny';
  return paths.flatMap((path) => pathMatchers(path, action)).some((matcher) => matchesPath(matcher, http.path));
}

/** Whether a rule is about this caller, whatever it requests. */
export function matchesCaller(rule: AccessRule, action: 'allow' | 'deny', caller: string | undefined): boolean {
  const { from = [], plaintext = false } = rule;
  return caller === undefined ? action === 'deny' || plaintext : from.includes(caller) || from.includes(ANY_SERVICE);
}

// How rules match paths. Proxies forward paths unchanged, so rules must hold however a server normalizes them.

/** Escapes of characters that cannot be part of a rule and that separate nothing: not `%2F`, `%2E`, `%5C`, `%3B`, `%25` or a letter. */
const HARMLESS_ESCAPE = '%(2[0-46-9a-cA-C]|3[aAc-fC-F]|40|5[bBdDeE]|60|7[b-dB-D]|[89a-fA-F][0-9a-fA-F])';
const CHARACTER = `([A-Za-z0-9_~!$&'()*+,=:@-]|${HARMLESS_ESCAPE})`;

/**
 * The paths that all servers read alike: without dot segments, empty segments, backslashes, parameters or needless escapes. Any other path
 * matches the paths of every `deny` rule and of no `allow` rule. Valid in both RE2 and JavaScript.
 */
export const CANONICAL_PATH = `(/\\.*${CHARACTER}(${CHARACTER}|\\.)*)*/?`;

const CANONICAL = new RegExp(`^${CANONICAL_PATH}$`);

function isCanonical(path: string): boolean {
  return CANONICAL.test(path);
}

/** Envoy's `StringMatcher`, as far as paths need it. */
type PathMatcher = ({ readonly exact: string } | { readonly prefix: string }) & { readonly ignoreCase?: true };

/** Many servers ignore case and a trailing slash, so a denied path is denied in those spellings too. */
export function pathMatchers(path: string, action: 'allow' | 'deny'): readonly PathMatcher[] {
  const isPrefix = path.endsWith('*');
  const text = isPrefix ? path.slice(0, -1) : path;
  if (action === 'allow') return [isPrefix ? { prefix: text } : { exact: text }];
  const bare = text.replace(/\/$/, '');
  const matchers: PathMatcher[] = [isPrefix ? { prefix: text } : { exact: `${bare}/` }, { exact: bare }];
  return matchers.map((matcher) => ({ ...matcher, ignoreCase: true }));
}

function matchesPath(matcher: PathMatcher, path: string): boolean {
  const folded = (text: string): string => (matcher.ignoreCase === true ? text.toLowerCase() : text);
  return 'exact' in matcher ? folded(path) === folded(matcher.exact) : folded(path).startsWith(folded(matcher.prefix));
}
