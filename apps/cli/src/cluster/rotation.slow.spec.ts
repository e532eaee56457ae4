import { expect, it } from '@jest/globals';
import { nextAuthority } from './authority.js';
import type { ClusterRecord, DirectClient } from './cluster.js';
import { withNewAuthority, withoutEarlierAuthority } from './rotation.js';

const clientNamed = (name: string, caGeneration?: number): DirectClient => ({ name, caGeneration }) as DirectClient;

it('finishes a rotation only when every direct client is renewed or withdrawn', async () => {
  const clients = ['orders', 'billing'].map((name) => clientNamed(name, 1));
  const record: ClusterRecord = { names: [], authority: await nextAuthority(), invitations: [], lastId: 3, clients };
  expect(() => withoutEarlierAuthority(record)).toThrow('still has its first CA');

  const begun = await withNewAuthority(record);
  expect(() => withoutEarlierAuthority(begun)).toThrow('orders, billing would be cut off');

  const halfway = { ...begun, clients: [clientNamed('orders', 2), begun.clients[1]!] };
  expect(() => withoutEarlierAuthority(halfway)).toThrow('because billing would be cut off');

  const repeated = await withNewAuthority({ ...begun, clients: [clientNamed('orders', 2)] });
  expect(withoutEarlierAuthority(repeated).authority).toMatchObject({ generation: 2, earlierCerts: [] });
});

it('waits for the clients of a rotation that 0.6.0 began, whose record does not say which CA they have', async () => {
  const authority = await nextAuthority(await nextAuthority());
  const record: ClusterRecord = { names: [], authority, invitations: [], lastId: 3, clients: [clientNamed('orders')] };
  expect(() => withoutEarlierAuthority(record)).toThrow('orders would be cut off');
});
