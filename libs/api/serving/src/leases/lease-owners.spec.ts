import { describe, expect, it } from '@jest/globals';
import { LeaseOwners } from './lease-owners.js';

const platformWith = (...listed: string[]) => new LeaseOwners({ names: new Set(), listed: new Set(listed) });

describe('a lease at a platform that has seen no revocation', () => {
  it('is an orphan if its token has left the file', () => {
    const lease = platformWith('old', 'new').ownershipOf('old');
    expect(platformWith('old', 'new').isOrphan(lease)).toBe(false);
    expect(platformWith('new').isOrphan(lease)).toBe(true);
  });

  it('is no orphan if its owner is the subject of an OpenID provider, which no file lists', () => {
    expect(platformWith('new').isOrphan(platformWith('new').ownershipOf('4f1c9a2e'))).toBe(false);
  });
});
