import { describe, expect, it } from '@jest/globals';
import { explainAccess, explanationLines, unprotectedOf } from '../commands/mesh/check.js';

describe('corral mesh check', () => {
  const lines = (unprotectedInstances: readonly string[] | undefined): string =>
    explanationLines({
      ...explainAccess({ mtls: 'strict' }, { caller: undefined, service: 'pricing' }),
      scope: 'default/mesh',
      release: 1,
      rolloutRelease: undefined,
      error: undefined,
      unprotectedInstances,
    }).join('\n');

  it('finds the instances that register a port other than meshPort', () => {
    const instances: Parameters<typeof unprotectedOf>[0] = [
      { id: 'sidecar', port: 15_006, metadata: { meshPort: '15006', meshAppPort: '8080' } },
      { id: 'plain', port: 8080, metadata: {} },
      { id: 'both', port: 8080, metadata: { meshPort: '15006' } },
      { id: 'tls', port: 15_006, sslPort: 8443, metadata: { meshPort: '15006' } },
    ];
    expect(unprotectedOf(instances)).toEqual(['plain', 'both', 'tls']);
  });

  it('says where a denial may not be enforced', () => {
    expect(lines(['a', 'b', 'c', 'd'])).toMatch(/^denied: .*\nwarning: .*: a, b, c and 1 more$/s);
    expect(lines(undefined)).toContain('cannot read the instances of pricing');
    expect(lines([])).not.toMatch(/warning|note/);
  });
});
