import type { Message } from './messages.js';
import { identityMatcher } from './mutual-tls.js';
import { regexOf } from './route.js';

/** Keeps the pattern far below RE2's memory limit, at which Envoy would reject the listener and keep the previous rules. */
const NAMES_LENGTH_MAX = 10_000;

const literal = (text: string): string => text.replaceAll(/[.-]/g, '\\$&');

/** A `StringMatcher` for the SPIFFE ids of all services but these. If there are too many for a pattern, it matches those too. */
export function otherIdentitiesMatcher(trustDomain: string, services: readonly string[]): Message {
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
