import { expect, it } from '@jest/globals';
import type { InstanceSpec } from '@corral/registry';
import { encodeInstance, healthRecordIn, newInstance, subjectOf, withRecord } from '@corral/registry/internal';
import { withdrawInstances } from './withdraw-instances.js';

const STATE = '/tenant/corral/registry';
const PLACE = { id: 'a', address: '127.0.0.2', port: 80 };

const znode = (path: string, text = '') =>
  ({ path, data: Buffer.from(text), ownership: { kind: 'persistent' }, version: 3 }) as const;

/** Restores a static instance with this health record, and returns its health as callers see it. */
function restoredHealth(checks: Partial<InstanceSpec>, record: object): string {
  const instance = {
    ...newInstance({ service: 'web', ...PLACE, ...checks }, () => 'a', 1),
    serviceType: 'PERMANENT',
  } as const;
  const stored = znode(`${STATE}/records/web/health/a`, JSON.stringify({ ...record, subject: subjectOf(instance) }));
  const { rewrites } = withdrawInstances([stored, znode('/tenant/services/web/a', encodeInstance(instance))]);
  return withRecord(instance, healthRecordIn(Buffer.from(rewrites[0]?.data ?? stored.data))).health;
}

it('ends the leases of instances, and lists their services for the platforms', () => {
  const leased = newInstance({ service: 'pricing', ...PLACE }, () => 'a', 1, { leaseId: 'l1', ttlMs: 15_000 });
  const gone = [
    znode(`${STATE}/leases/l1`),
    znode(`${STATE}/records/pricing/vanished/b`),
    znode('/tenant/services/pricing/a', encodeInstance(leased)),
  ];
  const kept = [znode(STATE), znode(`${STATE}/leases`), znode('/tenant/corral/leases/lock'), znode('/shop/leases/17')];
  const { removals, rewrites } = withdrawInstances([...kept, ...gone]);
  expect(removals).toEqual(gone.map(({ path }) => path));
  expect(rewrites.map(({ data, path }) => [path, JSON.parse(String(data)) as unknown])).toMatchObject([
    [STATE, { awaitedServices: ['pricing'] }],
  ]);
});

it('lets the checks of a static instance fail until they pass again, and keeps one without checks', () => {
  const reported = { health: 'passing', checks: [{ name: 'beat', health: 'passing', heardBy: ['p1'] }] };
  expect(restoredHealth({ checks: [{ name: 'beat', kind: 'ttl' }] }, reported)).toBe('failing');
  expect(restoredHealth({ check: { kind: 'tcp' } }, { health: 'passing' })).toBe('failing');
  expect(restoredHealth({}, { health: 'passing' })).toBe('passing');
});

it('changes nothing in a tree without instances', () => {
  expect(withdrawInstances([znode('/'), znode(STATE)])).toEqual({ removals: [], rewrites: [] });
});
