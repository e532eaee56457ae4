import { expect, it } from '@jest/globals';
import { nextAuthority } from './authority.js';
import type { ClusterRecord, DirectClient } from './cluster.js';
import { withNewAuthority, withoutEarlierAuthority } from './rotation.js';

const clientNamed = (name: string): DirectClient => ({ name }) as DirectClient;

it('finishes a rotation only when every direct client is renewed or withdrawn', async () => {
  const clients = ['orders', 'billing'].map(clientNamed);
  const record: ClusterRecord = { names: [], authority: await nextAuthority(), invitations: [], lastId: 3, clients };
  expect(() => withoutEarlierAuthority(record)).toThrow('still has its first CA');

  const begun = await withNewAuthority(record);
  expect(() => withoutEarlierAuthority(begun)).toThrow('orders, billing would be cut off');

  const halfway = { ...begun, clients: [clientNamed('orders'), begun.clients[1]!] };
  expect(() => withoutEarlierAuthority(halfway)).toThrow('because billing would be cut off');

  const repeated = await withNewAuthority({ ...begun, clients: [clientNamed('orders')] });
  expect(withoutEarlierAuthority(repeated).authority).toMatchObject({ generation: 2, earlierCerts: [] });
});
