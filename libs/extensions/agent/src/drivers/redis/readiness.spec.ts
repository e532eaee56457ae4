import { expect, it } from '@jest/globals';
import { parseInfo, type RedisInfo } from './info.js';
import { type Profile, SETTINGS, type Settings } from './profile.js';
import { acknowledgementsOf, compare, ownFindings, tlsFindings, whyWritesAreRefused } from './readiness.js';
import { areAdmitted, parseUsers, rulesFor } from './standby-users.js';

const INFO =
  'run_id:r\nrole:slave\naof_enabled:1\nused_memory:1500\nmem_not_counted_for_evict:500\nconnected_clients:50\ndb3:keys=1\n';
const DEFAULTS = {
  ...Object.fromEntries(SETTINGS.map((name) => [name, ''])),
  appendonly: 'yes',
  databases: '16',
  maxclients: '100',
  maxmemory: '0',
  'maxmemory-policy': 'noeviction',
  'min-replicas-to-write': '0',
} as Settings;

const profile = (settings: Partial<Settings> = {}, users: string[] = [], info: Partial<RedisInfo> = {}): Profile => ({
  info: { ...parseInfo(INFO), ...info },
  settings: { ...DEFAULTS, ...settings },
  users: parseUsers(users.map((user) => `user ${user}`)),
});

it.each<[Partial<Settings>, string[]]>([
  [{}, []],
  [{ maxclients: '200', 'maxmemory-policy': 'allkeys-lru' }, []],
  [{ maxmemory: '1000' }, ['warning maxmemory']],
  [{ maxmemory: '999', 'maxmemory-policy': 'allkeys-lru' }, ['unready maxmemory', 'warning maxmemory-policy']],
  [{ maxclients: '50' }, ['warning maxclients']],
  [{ maxclients: '49' }, ['unready maxclients']],
  [{ databases: '4' }, ['warning databases']],
  [{ databases: '3' }, ['unready databases']],
  [{ appendonly: 'no' }, ['warning appendonly']],
])('compares a standby with %j to what its primary has and uses', (settings, found) => {
  expect(compare(profile(settings), profile()).map(({ kind, text }) => `${kind} ${text.split(' ')[0]}`)).toEqual(found);
});

it('names the users who could not log in after a failover', () => {
  const primary = [
    'same on #1',
    'gone on #1',
    'off on #1',
    'changed on #2',
    'open on nopass',
    'idle off',
    'corral-standby-a on',
  ];
  const own = ['same on #2 #1', 'off off #1', 'changed on #1', 'open on #1'];
  expect(compare(profile({}, own), profile({}, primary))).toEqual([
    { kind: 'unready', text: expect.stringContaining(': gone, off, changed, open;') },
  ]);
});

it.each<[Partial<Settings>, Partial<RedisInfo>, string | undefined]>([
  [{}, { hasAofFailed: true }, 'append-only file'],
  [{ save: '60 1', 'stop-writes-on-bgsave-error': 'yes' }, { hasSaveFailed: true }, 'snapshot failed'],
  [{ 'stop-writes-on-bgsave-error': 'yes' }, { hasSaveFailed: true }, undefined],
  [{ 'replica-ignore-maxmemory': 'no', maxmemory: '9' }, {}, 'evict'],
  [{ 'min-replicas-to-write': '2' }, {}, 'would leave 1 standbys'],
  [{ 'min-replicas-to-write': '2', 'min-replicas-max-lag': '0' }, {}, undefined],
  [{ 'min-replicas-to-write': '1' }, {}, undefined],
])('tells whether a standby with %j and %j could be a primary', (settings, info, text) => {
  const expected = text === undefined ? [] : [{ kind: 'unready', text: expect.stringContaining(text) }];
  expect(ownFindings(profile(settings, [], info), 1)).toEqual(expected);
});

it('counts only admitted standbys that answer, and names others that WAIT counts', () => {
  const lagging = (...lags: number[]): RedisInfo => ({
    ...parseInfo(INFO),
    replicas: lags.map((lagS) => ({ offset: 0n, lagS })),
  });
  const link = (user: string, command = 'replconf'): string =>
    `id=1 addr=10.0.0.9:5000 cmd=${command} user=${user} resp=2`;
  const admitted = [link('corral-standby-a'), link('corral-standby-b')];
  expect(acknowledgementsOf(lagging(0, 9), [...admitted, link('default', 'sync')])).toEqual({ acknowledgingCount: 1 });
  expect(acknowledgementsOf(lagging(0, 1, 0), [...admitted, link('default')])).toEqual({
    acknowledgingCount: 2,
    notSynchronous: expect.stringContaining('outside the group, at 10.0.0.9;'),
  });
});

it('notices each change to the users of the standbys', () => {
  const rules = rulesFor(['secret']);
  const right = `user corral-standby-a ${rules.join(' ')}`;
  const isRight = (...lines: string[]): boolean => areAdmitted(parseUsers(lines), ['corral-standby-a'], rules);
  expect(isRight(right, 'user default on')).toBe(true);
  const changed = [[], [right.replace(' on ', ' off ')], [right.replace(' +sync', '')], [`${right} #0`]];
  for (const lines of [...changed, [right, right.replace('-a ', '-b ')]]) expect(isRight(...lines)).toBe(false);
});

it.each([
  ['only TLS', { port: '0', 'tls-port': '6380', 'tls-replication': 'no' }, 1],
  ["TLS at the agent's port", { port: '6379', 'tls-port': '6380', 'tls-replication': 'no' }, 1],
  ['TLS at another port', { port: '6380', 'tls-port': '6381', 'tls-replication': 'no' }, 0],
  ['TLS for replication too', { port: '0', 'tls-port': '6380', 'tls-replication': 'yes' }, 0],
])('tells whether a server with %s could replicate', (_name, settings, count) => {
  expect(tlsFindings(settings, 6380)).toHaveLength(count);
});

it.each([
  ['1', 10, 0],
  ['1', 11, 1],
  ['0', 11, 0],
])('with min-replicas-to-write %s and a lag of %d s, gives %d reasons for refused writes', (count, lagS, reasons) => {
  const settings = { 'min-replicas-to-write': count, 'min-replicas-max-lag': '10' };
  const reason = whyWritesAreRefused(profile(settings, [], { replicas: [{ offset: 0n, lagS }] }));
  expect(Number(reason !== undefined)).toBe(reasons);
});
