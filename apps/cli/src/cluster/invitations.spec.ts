import { expect, it } from '@jest/globals';
import type { Authority, Cluster, DirectClient } from './cluster.js';
import { invite, nextId, outdatedClients } from './invitations.js';

const members = ['a', 'b', 'c'].map((host, at) => ({ id: at + 1, host }));
const record = { names: [], authority: {} as Authority, invitations: [], lastId: 7, clients: [] };
const cluster: Cluster = { secret: '', record, members, isFounded: true };
const invited = { ...cluster, record: invite(cluster, 'd', 'c') };

it('gives a new host an id that no removed host has, and the same one when it is invited again', () => {
  expect(invited.record.invitations).toEqual([{ id: 8, host: 'd', replaces: 3 }]);
  expect(invite(invited, 'd', 'c')).toEqual(invited.record);
  expect(nextId({ ...cluster, record: { ...record, lastId: 255 } })).toBe(4);
});

it('changes nothing for a replacement that is complete, or for a host that is reinstalled', () => {
  expect([invite(cluster, 'c', 'gone'), invite(cluster, 'c', 'c'), invite(cluster, 'c')]).toEqual([
    record,
    record,
    record,
  ]);
});

it('refuses what would change the number of voters by accident', () => {
  expect(() => invite(cluster, 'd', 'typo')).toThrow('typo is not a member');
  expect(() => invite(invited, 'e', 'c')).toThrow('d is about to replace');
  expect(() => invite(cluster, 'a', 'c')).toThrow('a is a member already');
});

it('names the direct clients that list a host which leaves, but not after mere growth', () => {
  const clients = [{ name: 'orders', hosts: ['a', 'b', 'c'] } as unknown as DirectClient];
  const outdated = (each: Cluster): string[] => outdatedClients({ ...each, record: { ...each.record, clients } });
  expect(outdated({ ...cluster, record: invite(cluster, 'd') })).toEqual([]);
  expect(outdated(invited)).toEqual(['orders']);
  expect(outdated({ ...cluster, members: members.slice(1) })).toEqual(['orders']);
});
