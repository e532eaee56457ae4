import { parseEnsemble, type ReconfigRequest } from '@corral/model';
import { describe, expect, it } from '@jest/globals';
import { nextMembers } from './ensemble-changes.js';

const line = (id: number, role = 'participant'): string => `server.${id}=h${id}:2888:3888:${role};2181`;
const ensemble = parseEnsemble([line(1), line(2), line(3, 'observer'), 'version=100000000'].join('\n'))!;

function idsAfter(request: Partial<ReconfigRequest>): string | undefined {
  const empty = { joiningServers: null, leavingServers: null, newMembers: null, curConfigId: -1n };
  const members = nextMembers(ensemble, { ...empty, ...request })?.members;
  return members?.map(({ id, role }) => `${id}${role === 'observer' ? 'o' : ''}`).join(' ');
}

describe('a reconfig', () => {
  it('lets members join and leave', () => {
    expect(idsAfter({ joiningServers: `${line(5)},${line(4, 'observer')}`, leavingServers: '1, 7' })).toBe('2 3o 4o 5');
    expect(idsAfter({ joiningServers: line(3) })).toBe('1 2 3');
  });

  it('replaces all members', () => {
    expect(idsAfter({ newMembers: `${line(2)},${line(8)}` })).toBe('2 8');
  });

  it('takes a member without a client port where none has one, since clients connect by TLS', () => {
    const tlsOnly = parseEnsemble('server.1=h1:2888:3888\nserver.2=h2:2888:3888')!;
    const request = {
      joiningServers: 'server.4=h4:2888:3888',
      leavingServers: null,
      newMembers: null,
      curConfigId: -1n,
    };
    expect(nextMembers(tlsOnly, request)?.members.map(({ id }) => id)).toEqual([1, 2, 4]);
  });

  it.each([
    { joiningServers: 'server.4=h4:2888:3888' },
    { joiningServers: 'server.4' },
    { joiningServers: 'server.4=h1:2888:3889;2181' },
    { leavingServers: 'two' },
    { newMembers: 'dataDir=/tmp' },
  ])('is invalid with %j', (request) => {
    expect(idsAfter(request)).toBeUndefined();
  });
});
