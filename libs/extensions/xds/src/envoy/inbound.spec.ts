import { inboundPolicy, type ServiceSecurity } from '@corral/mesh';
import { describe, expect, it } from '@jest/globals';
import { inboundListener } from './inbound.js';

interface Matcher {
  readonly exact?: string;
  readonly prefix?: string;
  readonly safeRegex?: { readonly regex: string };
}

const NAMES = ['b', 'bill', 'billing', 'billing2', 'bill.v-2', 'billXv-2', 'Billing', 'shop'];

function matchersIn(value: unknown): Matcher[] {
  if (typeof value !== 'object' || value === null) return [];
  return 'sanType' in value && 'matcher' in value
    ? [value.matcher as Matcher]
    : Object.values(value).flatMap(matchersIn);
}

/** Those of `NAMES` that complete the handshake with the sidecar of a TCP service, and so can read a greeting. */
function greeted(db: ServiceSecurity, trustDomain = 'a.b'): string[] {
  const application = { address: '127.0.0.1', port: 5432 };
  const inbound = { ...application, port: 15_006, application, protocol: 'tcp' } as const;
  const matchers = matchersIn(inboundListener(inbound, inboundPolicy({ services: { db } }, 'db'), 'a.b'));
  return NAMES.filter((name) => {
    const id = `spiffe://${trustDomain}/service/${name}`;
    return matchers.some(({ exact, prefix, safeRegex }) => {
      if (safeRegex !== undefined) return new RegExp(`^(?:${safeRegex.regex})$`).test(id);
      return prefix === undefined ? id === exact : id.startsWith(prefix);
    });
  });
}

describe('the handshake of a TCP sidecar', () => {
  const deny = [{ from: ['billing', 'b'] }, { from: ['bill.v-2'] }];

  it.each([[undefined], [[{ from: ['*'] }]]])('rejects exactly the denied callers when allow is %j', (allow) => {
    expect(greeted({ allow, deny })).toEqual(['bill', 'billing2', 'billXv-2', 'Billing', 'shop']);
  });

  it('rejects another trust domain', () => {
    expect(greeted({ deny }, 'aXb')).toEqual([]);
  });

  it('accepts denied callers in audit mode', () => {
    expect(greeted({ deny, audit: true })).toEqual(NAMES);
  });
});

describe('the listener of an HTTP sidecar', () => {
  const application = { address: '127.0.0.1', port: 8080 };
  const inbound = { ...application, port: 15_006, application, protocol: 'http' } as const;
  const listenerOf = (web: ServiceSecurity): object =>
    inboundListener(inbound, inboundPolicy({ services: { web } }, 'web'), 'corral');
  const deny = [{ from: ['shop'], paths: ['/a'] }];

  it('changes with the rules that it enforces, which ends open streams', () => {
    const policies = [{}, { deny }, { allow: deny }, { allow: [] }, { deny: [{ from: ['shop'] }] }];
    expect(new Set(policies.map((policy) => JSON.stringify(listenerOf(policy)))).size).toBe(policies.length);
  });

  it('stays the same in audit mode, and when keys are reordered', () => {
    expect(listenerOf({ deny, audit: true })).toEqual(listenerOf({}));
    expect(listenerOf({ deny: [{ paths: ['/a'], from: ['shop'] }] })).toEqual(listenerOf({ deny }));
  });
});
