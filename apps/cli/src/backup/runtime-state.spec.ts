import { expect, it } from '@jest/globals';
import { treatmentOf } from './restore-znodes.js';

const PATHS = new Set(['/work/g/definition', '/work/g/orders', '/primaries/db/candidates']);

it.each([
  ['/corral/leases/abc', 'skip'],
  ['/tenant/corral/registry/records/web/vanished/a', 'skip'],
  ['/locks/job/_c_1-fence-42-lock-0000000007', 'skip'],
  ['/work/g/orders/w1', 'skip'],
  ['/work/g/assignment/0', 'if-missing'],
  ['/failover/db/record', 'if-missing'],
  ['/primaries/db/record', 'if-missing'],
  ['/corral/leases', 'restore'],
  ['/work/g/definition', 'restore'],
  ['/shop/orders/17', 'restore'],
  ['/shop/record', 'restore'],
])('treats %s as %s', (path, treatment) => {
  const znode = { path, data: null, acl: [], ownership: { kind: 'persistent' }, version: 0, createCount: 0 } as const;
  expect(treatmentOf(znode, { has: (other) => PATHS.has(other) })).toBe(treatment);
});
