import type { GroupStatus, Readiness } from '@corral/failover';
import { expect, it } from '@jest/globals';
import { metricsOf } from './endpoints.js';

const statusWith = (readiness: Partial<Readiness> | undefined, stale = false): GroupStatus => ({
  group: 'db',
  candidates: [],
  transitions: [],
  stale,
  readiness: readiness && { state: 'ready', reasons: [], warnings: [], ...readiness },
});

it.each<[string, GroupStatus | undefined, Record<string, string>]>([
  ['a ready group', statusWith({ warnings: ['a', 'b'] }), { ready: '1', commits_blocked: '0', warnings: '2' }],
  [
    'blocked commits',
    statusWith({ state: 'not-ready', commitsBlocked: 'no standby' }),
    { ready: '0', commits_blocked: '1', warnings: '0' },
  ],
  ['unknown readiness', statusWith({ state: 'unknown' }), { commits_blocked: '0', warnings: '0' }],
  ['a status without readiness', statusWith(undefined), {}],
  ['a group that was ready before the ensemble became unreachable', statusWith({}, true), { ready: '0' }],
  ['a group that it has never read', undefined, { ready: '0' }],
])('reports %s', async (_, status, expected) => {
  const text = await metricsOf('db', {
    id: 'a',
    isPrimary: true,
    isReplicating: false,
    status,
    divergedCopies: () => undefined,
  });
  const samples = text.matchAll(/^corral_failover_(ready|commits_blocked|warnings)\{.*\} (.*)$/gm);
  expect(Object.fromEntries([...samples].map(([, name = '', value]) => [name, value]))).toEqual(expected);
});
