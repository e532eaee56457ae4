/** Databases with a past: primaries that are running already, promotions by hand, and a record that was restored. */
import { expect, it } from '@jest/globals';
import { claimOf } from './history.js';
import { FakeNode, GROUP, ReplicaStage, SESSION_TIMEOUT_MS } from './replica-stage.fake.js';

const OPTIONS = { replication: { synchronousCount: 1 }, hasLineage: true };
const EXPIRY_MS = SESSION_TIMEOUT_MS + 1000;

const activeOf = async (stage: ReplicaStage) => (await stage.status()).active?.id;
const candidateOf = async (stage: ReplicaStage, id: string) =>
  (await stage.status()).candidates.find((each) => each.id === id);

/** A primary on timeline 5 that takes writes before any candidate runs. */
async function withRunningPrimary(change: Partial<FakeNode> = {}): Promise<ReplicaStage> {
  const stage = await ReplicaStage.start(OPTIONS, {});
  for (const id of 'abc') stage.nodes.set(id, new FakeNode(id, {}));
  Object.assign(stage.node('a'), { isPrimary: true, timeline: 5 }, change);
  return stage;
}

it('adopts a running primary without missing a write, and turns synchronous once a standby has joined', async () => {
  const stage = await withRunningPrimary();
  stage.launch('a');
  await stage.pass(3000);
  expect(await stage.status()).toMatchObject({
    active: { id: 'a' },
    replication: { timeline: 5, synchronousCount: 0 },
    readiness: { state: 'not-ready', notSynchronous: expect.stringContaining('fewer standbys have caught up') },
  });
  for (const id of 'bc') stage.launch(id);
  await stage.pass(4000);
  expect(await stage.status()).toMatchObject({ replication: { synchronousCount: 1 }, readiness: { state: 'ready' } });
  expect(stage.node('a')).toMatchObject({ demotions: 0, log: stage.acknowledged, standbys: { synchronousCount: 1 } });
  stage.killHost('a');
  await stage.pass(EXPIRY_MS);
  expect([stage.node('b').timeline, stage.missingAt('b')]).toEqual([6, []]);
});

it('leaves a running primary alone when its adoption fails', async () => {
  const stage = await withRunningPrimary({ promoteError: 'no login' });
  stage.launch('a');
  await stage.pass(3000);
  expect((await candidateOf(stage, 'a'))?.problem).toBe('failed to promote: no login');
  expect(stage.node('a')).toMatchObject({ isPrimary: true, demotions: 0 });
});

it('does not stop an unrelated primary while the group has no active', async () => {
  const stage = await ReplicaStage.start(OPTIONS);
  for (const id of 'abc') stage.killHost(id);
  await stage.pass(EXPIRY_MS);
  stage.nodes.set('d', Object.assign(new FakeNode('d', {}), { isPrimary: true, timeline: 9 }));
  stage.launch('d');
  await stage.pass(1000);
  expect((await candidateOf(stage, 'd'))?.problem).toContain('has never been a member');
  expect(stage.node('d').demotions).toBe(0);
});

it('continues the timeline of a primary that stopped cleanly, unless its data has changed since', async () => {
  const stage = await ReplicaStage.start({ ...OPTIONS, replication: {} }, { a: {} });
  const restart = async (meanwhile = (): unknown => undefined): Promise<number> => {
    stage.node('a').stopping.abort();
    await stage.pass(500);
    meanwhile();
    stage.launch('a');
    await stage.pass(1000);
    expect(stage.primaries).toEqual(['a']);
    return stage.node('a').timeline;
  };
  expect(await restart()).toBe(1);
  expect(await restart(() => stage.node('a').log.pop())).toBe(2);
});

it('never promotes a standby that was promoted by hand, and does not reuse its number', async () => {
  const stage = await ReplicaStage.start(OPTIONS, { a: {}, b: {}, c: { priority: 9 } });
  stage.node('c').isIsolated = true;
  stage.promoteByHand('c');
  await stage.pass(1500);
  stage.killHost('a');
  await stage.pass(EXPIRY_MS);
  expect([await activeOf(stage), stage.node('b').timeline, stage.missingAt('b')]).toEqual(['b', 3, []]);
});

it('waits if only a standby that was promoted by hand has the last acknowledged writes', async () => {
  const stage = await ReplicaStage.start(OPTIONS);
  stage.node('b').isIsolated = true;
  await stage.pass(500);
  stage.killHost('a');
  stage.promoteByHand('c');
  await stage.pass(EXPIRY_MS);
  expect((await stage.status()).candidates).toMatchObject([
    { id: 'b', ineligible: expect.stringContaining('c (ahead)') },
    { id: 'c', problem: 'it is on timeline 2, which the group did not begin' },
  ]);
  expect(stage.primaries).toEqual([]);
});

/** The backup names a as the primary; b has acknowledged writes since. */
async function restored(options: { isSilent: boolean }): Promise<ReplicaStage> {
  const stage = await ReplicaStage.start(OPTIONS);
  const backup = await stage.backUp();
  stage.killHost('a');
  await stage.pass(EXPIRY_MS + 1000);
  await stage.restore(backup, options);
  return stage;
}

it('waits for every member after a restore of the ensemble, then promotes the most advanced', async () => {
  const stage = await restored({ isSilent: false });
  for (const id of 'ac') {
    stage.launch(id);
    await stage.pass(EXPIRY_MS);
    expect(stage.primaries).toEqual([]);
  }
  expect((await candidateOf(stage, 'a'))?.ineligible).toMatch(
    /older than its databases.* b \(no answer\), c \(ahead\)/,
  );
  stage.launch('b');
  await stage.pass(EXPIRY_MS);
  const [primary = ''] = stage.primaries;
  expect([stage.node(primary).timeline, stage.missingAt(primary)]).toEqual([3, []]);
  expect((await stage.status()).readiness?.state).toBe('ready');
});

it('notices an older record by the databases alone', async () => {
  const stage = await restored({ isSilent: true });
  for (const id of 'ca') {
    stage.launch(id);
    await stage.pass(1000);
  }
  expect((await candidateOf(stage, 'c'))?.replication?.outdatedRecord).toContain('timeline 2');
  expect(stage.primaries).toEqual([]);
});

it('keeps newer data from a former primary that an older record has promoted, until an operator chooses', async () => {
  const stage = await restored({ isSilent: true });
  const count = stage.acknowledged.length;
  for (const id of 'abc') {
    stage.launch(id);
    await stage.pass(1000);
  }
  expect([stage.primaries, stage.acknowledged.length, stage.missingAt('b')]).toEqual([['a'], count, []]);
  expect((await candidateOf(stage, 'b'))?.problem).toContain("the group's record does not know");
  const forced = stage.failover.failover(GROUP, { to: 'b', acceptDataLoss: true });
  await stage.pass(EXPIRY_MS);
  expect([(await forced).to, stage.missingAt('b')]).toEqual(['b', []]);
  expect(stage.acknowledged.length).toBeGreaterThan(count);
});

it.each([0, 1])(
  'prefers a restored backup to an empty former primary, once an operator accepts it; count %d',
  async (synchronousCount) => {
    const stage = await ReplicaStage.start({ ...OPTIONS, replication: { synchronousCount } }, { a: {}, b: {} });
    for (const id of 'ab') stage.killHost(id);
    await stage.pass(EXPIRY_MS);
    Object.assign(stage.node('a'), { log: [], timeline: 0 });
    Object.assign(stage.node('b'), { log: [1], hasLostData: true });
    for (const id of 'ab') stage.launch(id);
    await stage.pass(1000);
    expect(stage.primaries).toEqual([]);
    const forced = stage.failover.failover(GROUP, { acceptDataLoss: true });
    await stage.pass(500);
    expect((await forced).to).toBe('b');
  },
);

const end = (timeline: number, offset: number) => ({ timeline, offset: BigInt(offset) });
const at = (timeline: number, offset: number) => ({ timeline, offset: String(offset) });
const RECORD = {
  timeline: 3,
  timelineMax: 3,
  synchronousCount: 1,
  members: [],
  system: 'one',
  history: [at(1, 10), at(2, 20)],
};
const MARK = { timeline: 2, id: '' };
const stray = expect.any(String);

it.each([
  [
    'a standby that crossed to the next timeline by itself',
    { history: [end(1, 10), end(2, 20)] },
    MARK,
    { position: at(3, 30) },
  ],
  [
    'the same number from another branch point',
    { history: [end(1, 10), end(2, 15)] },
    MARK,
    { position: at(2, 15), stray },
  ],
  [
    'a promotion by hand at the same point',
    { history: [end(1, 10), end(2, 20)], isStray: true },
    MARK,
    { position: at(2, 20), stray },
  ],
  [
    'a start as a primary without a new timeline',
    { timeline: 2, history: [end(1, 10)], isStray: true },
    MARK,
    { stray },
  ],
  ['a member that was restored from a backup', { hasLostData: true }, MARK, {}],
  ['another database', { system: 'two' }, MARK, { stray }],
  [
    'a later timeline that nothing explains',
    { timeline: 4 },
    undefined,
    { position: at(4, 30), stray, outdated: expect.any(String) },
  ],
])('judges %s', (_name, holding, mark, claim) => {
  expect(claimOf({ ...end(3, 30), ...holding }, mark, RECORD, false)).toEqual(claim);
});

it('founds no group with an empty database that starts alone, and takes the data of a server that starts later', async () => {
  const stage = await withRunningPrimary({ isPrimary: false, canResume: true, log: [-1] });
  stage.launch('b');
  await stage.pass(5 * EXPIRY_MS);
  expect(await activeOf(stage)).toBeUndefined();
  stage.launch('a');
  await stage.pass(3000);
  expect([await activeOf(stage), stage.node('b').log[0]]).toEqual(['a', -1]);
});

it('founds no group with empty databases while another one is slow to tell whether it has data', async () => {
  const stage = await withRunningPrimary({ isPrimary: false, canResume: true, log: [-1], isDiskHung: true });
  for (const id of 'abc') stage.launch(id);
  await stage.pass(5 * EXPIRY_MS);
  expect(await activeOf(stage)).toBeUndefined();
  stage.node('a').isDiskHung = false;
  await stage.pass(3000);
  expect([await activeOf(stage), stage.node('b').log[0]]).toEqual(['a', -1]);
});

it('founds a group with empty databases as soon as they are enough to commit', async () => {
  const stage = await ReplicaStage.start(OPTIONS, {});
  for (const id of 'ab') stage.add(id);
  await stage.pass(1500);
  expect([await activeOf(stage), stage.acknowledged.length > 0]).toEqual(['a', true]);
});

it.each([
  ['an empty database', 0, EXPIRY_MS],
  ['one that is behind', 5, 500],
])('forces a new group onto its most advanced standby, although %s answers first', async (_name, timeline, delayMs) => {
  const stage = await withRunningPrimary({ isPrimary: false, timeline });
  Object.assign(stage.node('b'), { timeline: 5, log: [-1], isDiskHung: true });
  for (const id of 'ab') stage.launch(id);
  await stage.pass(3000);
  const forced = stage.failover.failover(GROUP, { acceptDataLoss: true });
  await stage.pass(delayMs);
  stage.node('b').isDiskHung = false;
  await stage.pass(3000);
  expect((await forced).to).toBe('b');
});
