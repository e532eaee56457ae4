/** From the claims of a verified token to a caller. */
import type { Caller } from '@corral/serving';
import type { JWTPayload } from 'jose';
import type { Issuer } from './token-file-issuers.js';

/** Where Keycloak, Entra and others put a name for people, the most specific first. */
const NAME_CLAIMS = ['preferred_username', 'upn', 'email'];
const READABLE = /^[^\p{C}]{1,128}$/u;

/** `isQualified`: subjects are unique only within their provider, so those of further providers carry it in their name. */
export function callerOf(claims: JWTPayload, issuer: Issuer, isQualified: boolean): Caller {
  const subject = claims.sub ?? '';
  const groups = [claimAt(claims, issuer.groupsClaim)].flat().filter((group) => typeof group === 'string');
  const names = [...NAME_CLAIMS.map((claim) => claims[claim]), subject];
  return {
    name: isQualified ? `${issuer.issuer}#${subject}` : subject,
    displayName: names.find((name): name is string => typeof name === 'string' && READABLE.test(name)),
    grants: [...(issuer.subjects?.get(subject) ?? []), ...groups.flatMap((group) => issuer.groups.get(group) ?? [])],
  };
}

/** Names of claims may contain dots themselves, as `https://example.net/groups` and `kubernetes.io` do. */
export function claimAt(value: unknown, path: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  const claims = value as Record<string, unknown>;
  if (Object.hasOwn(claims, path)) return claims[path];
  const name = Object.keys(claims).find((key) => path.startsWith(`${key}.`));
  return name === undefined ? undefined : claimAt(claims[name], path.slice(name.length + 1));
}
