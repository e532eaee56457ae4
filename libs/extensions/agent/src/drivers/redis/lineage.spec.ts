import { expect, it } from '@jest/globals';
import { NOWHERE, parseInfo, type RedisInfo } from './info.js';
import { following, hasLoadedPartOf, holdingsOf, type Lineage, mayHaveDiverged, observed } from './lineage.js';

const INFO =
  'run_id:run\r\nrole:slave\r\nmaster_replid:new\r\nmaster_replid2:old\r\nmaster_repl_offset:0\r\nsecond_repl_offset:101\r\naof_enabled:1\r\ndb0:keys=1\r\n';
const info = (change: Partial<RedisInfo>): RedisInfo => ({ ...parseInfo(INFO), ...change });
/** As older agents wrote it, without the ids of the streams. */
const FOLLOWING: Lineage = {
  runId: 'run',
  timeline: 1,
  replicationId: 'old',
  next: { timeline: 2, forkOffset: '100', offset: '500', runId: 'run' },
};
const after = (lineage: Lineage, change: Partial<RedisInfo>) =>
  holdingsOf(observed(lineage, info(change)), info(change));

it('is on the next timeline only once it has the data from before the fork', () => {
  expect(after(FOLLOWING, { offset: 99n })).toEqual({ timeline: 1, offset: 99n });
  expect(after(FOLLOWING, { offset: 100n })).toEqual({ timeline: 2, offset: 100n });
  expect(after(FOLLOWING, { offset: 300n, replicationId: 'old' })).toEqual({ timeline: 1, offset: 300n });
});

it('has no position after a restart, until it has all that it may have acknowledged', () => {
  const restarted = { ...FOLLOWING, runId: 'earlier' };
  expect(after(restarted, { offset: 499n })).toBe('unknown');
  expect(after(restarted, { offset: 500n })).toEqual({ timeline: 2, offset: 500n });
});

it('is complete as a restarted primary only with a synced log that is still there', () => {
  const primary = { runId: 'earlier', timeline: 1, replicationId: 'old' };
  expect(after(primary, {})).toBe('unknown');
  expect(after({ ...primary, durable: { hasKeys: true } }, {})).toBe('complete');
  expect(after({ ...primary, durable: { hasKeys: true } }, { hasKeys: false })).toBe('unknown');
  expect(after({ ...primary, durable: { hasKeys: true } }, { isAofOn: false })).toBe('unknown');
});

it('may have diverged unless its history is a prefix of that of the primary', () => {
  const own = [
    { replicationId: 'old', offset: 100n },
    { replicationId: 'old', offset: 101n },
    { replicationId: 'other' },
    { replicationId: 'other', hasKeys: false },
  ];
  expect(own.map((change) => mayHaveDiverged(info(change), info({ offset: 500n })))).toEqual([
    false,
    true,
    true,
    false,
  ]);
});

const PRIMARY: Lineage = { runId: 'run', timeline: 2, replicationId: 'old', streamId: 'a' };
const JOINING = following(PRIMARY, info({ replicationId: 'a' }), info({ replicationId: 'b' }), {
  timeline: 3,
  upstream: 'db-1 6379',
});
const STANDBY = observed(JOINING, info({ replicationId: 'b', formerId: 'a', offset: 200n, upstream: 'db-1 6379' }));
const strayAt = (timeline: number) => ({
  timeline: timeline + 1,
  offset: 900n,
  isStray: true,
  history: [{ timeline, offset: 300n }],
});
const at = (timeline: number) => ({ timeline, offset: 900n });

it.each<[string, Lineage, Partial<RedisInfo>, unknown]>([
  ['a standby that streams', STANDBY, { replicationId: 'b', upstream: 'db-1 6379' }, at(3)],
  ['a standby that was only pointed elsewhere', STANDBY, { replicationId: 'b', upstream: 'x 1' }, at(3)],
  ['a standby whose primary made its backlog', JOINING, { formerId: '', upstream: 'db-1 6379' }, at(3)],
  ['a standby promoted by hand', STANDBY, { formerId: 'b', isPrimary: true }, strayAt(3)],
  ['a standby of one promoted by hand', STANDBY, { formerId: 'b', upstream: 'x 1' }, strayAt(3)],
  ['a standby promoted by hand twice', STANDBY, { formerId: 'c', isPrimary: true }, 'unknown'],
  ['a standby with a foreign copy', STANDBY, { formerId: '', upstream: 'x 1' }, 'unknown'],
  ['a standby whose primary was promoted again', STANDBY, { formerId: 'b', upstream: 'db-1 6379' }, 'unknown'],
  ['a standby of an older agent, promoted by hand', FOLLOWING, { isPrimary: true }, 'unknown'],
  ['a primary that made its backlog', PRIMARY, { formerId: '', isPrimary: true }, at(2)],
  ['a primary that continues its history', PRIMARY, { formerId: 'a', upstream: NOWHERE }, at(2)],
  ['a primary that follows one promoted by hand', PRIMARY, { formerId: 'a', upstream: 'x 1' }, strayAt(2)],
  ['a primary with a foreign copy', PRIMARY, { formerId: '', upstream: 'x 1' }, 'unknown'],
  [
    'a restarted primary with a foreign copy',
    { ...PRIMARY, runId: 'earlier', durable: { hasKeys: true } },
    { isLinkUp: true },
    'unknown',
  ],
])('claims only what belongs to the group: %s', (_name, lineage, change, holdings) => {
  const now = info({ offset: 900n, forkOffset: 300n, ...change });
  const recorded = observed(lineage, now);
  expect(holdingsOf(recorded, now)).toEqual(holdings);
  const detached = { ...now, isPrimary: false, isLinkUp: false, upstream: NOWHERE };
  expect(holdingsOf(observed(recorded, detached), detached)).toEqual(holdings);
});

const LOGGED = { logged: { hasKeys: true } };
const endedAt = (offset: string, streamId = 'a'): Lineage => ({ ...PRIMARY, ...LOGGED, end: { streamId, offset } });

it.each<[string, Lineage, Partial<RedisInfo>, boolean]>([
  ['a standby of the same primary', { ...STANDBY, ...LOGGED }, {}, true],
  ['a standby of an earlier primary', { ...STANDBY, ...LOGGED, streamId: 'a' }, {}, false],
  ['a standby that has started as a primary', { ...STANDBY, ...LOGGED }, { isPrimary: true }, false],
  ['a standby whose file was being rewritten', STANDBY, {}, false],
  ['a primary that has handed all its writes over', endedAt('100'), {}, true],
  ['a primary that went on after the fork', endedAt('101'), {}, false],
  ['a primary that was promoted again by hand', endedAt('100', 'before'), {}, false],
  ['a primary that has crashed', { ...PRIMARY, ...LOGGED }, {}, false],
])('knows whether the new primary has all of the append-only file of %s', (_name, lineage, start, isPart) => {
  const own = info({ runId: 'restarted', replicationId: 'random', formerId: '' });
  const primary = info({ replicationId: 'b', formerId: 'a', offset: 500n });
  expect(hasLoadedPartOf(observed(lineage, { ...own, ...start }), own, primary)).toBe(isPart);
});
