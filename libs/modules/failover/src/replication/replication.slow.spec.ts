import { expect, it } from '@jest/globals';
import { silentLogger } from '@corral/primitives';
import { FailoverGroup } from '../candidate/failover-group.js';
import { DataLossError } from '../errors.js';
import { REPORT_INTERVAL_MS } from './replica-context.js';
import { FakeNode, GROUP, ReplicaStage, SESSION_TIMEOUT_MS } from './replica-stage.fake.js';

const SYNCHRONOUS = { replication: { synchronousCount: 1 } };
const EXPIRY_MS = SESSION_TIMEOUT_MS + 1000;

const activeOf = async (stage: ReplicaStage): Promise<string | undefined> => (await stage.status()).active?.id;
const reasonsOf = async (stage: ReplicaStage): Promise<(string | undefined)[]> =>
  (await stage.status()).candidates.map(({ ineligible }) => ineligible);

// In a synchronous group the quorum rule alone excludes the standby that is behind, so only an asynchronous one tests the order.
it.each([0, 1])(
  'promotes the most advanced standby, whatever its priority, and priority breaks ties (%d synchronous)',
  async (synchronousCount) => {
    const stage = await ReplicaStage.start({ replication: { synchronousCount } }, { a: {}, b: { priority: 9 }, c: {} });
    stage.node('b').isIsolated = true;
    await stage.pass(100);
    stage.killHost('a');
    stage.node('b').isIsolated = false;
    await stage.pass(EXPIRY_MS);
    expect([await activeOf(stage), stage.missingAt('c')]).toEqual(['c', []]);
    stage.launch('a');
    await stage.pass(1000);
    stage.killHost('c');
    await stage.pass(EXPIRY_MS);
    expect([await activeOf(stage), stage.missingAt('b')]).toEqual(['b', []]);
  },
);

it('waits while an absent standby may have acknowledged writes, until an operator accepts the loss', async () => {
  const stage = await ReplicaStage.start(SYNCHRONOUS);
  stage.node('b').isIsolated = true;
  await stage.pass(1500);
  stage.killHost('a');
  stage.killHost('c');
  await stage.pass(EXPIRY_MS);
  const risk = 'acknowledged writes may exist only on a (no answer), c (no answer)';
  expect((await stage.status()).candidates).toMatchObject([
    { id: 'b', ineligible: risk, obstacle: expect.stringContaining(risk) },
  ]);
  const refused = stage.ensemble.result(stage.failover.failover(GROUP));
  await expect(refused).rejects.toThrow(DataLossError);
  await expect(refused).rejects.toThrow(/promoting b may lose data: .* c \(no answer\) \(its last known lag is \d+\)/);
  expect(stage.primaries).toEqual([]);
  const forced = stage.failover.failover(GROUP, { acceptDataLoss: true });
  await stage.pass(500);
  expect(await forced).toMatchObject({ to: 'b', cause: 'failover' });
});

it('does not count a standby that has lost its data, and lets the old primary return', async () => {
  const stage = await ReplicaStage.start(SYNCHRONOUS);
  stage.killHost('a');
  Object.assign(stage.node('c'), { log: [], timeline: 0 });
  await stage.pass(EXPIRY_MS);
  expect(await reasonsOf(stage)).toEqual([
    expect.stringContaining('c (no position)'),
    expect.stringContaining('it is empty'),
  ]);
  stage.launch('a');
  await stage.pass(1000);
  expect([await activeOf(stage), stage.missingAt('c')]).toEqual(['a', []]);
});

it('does not count a standby that has its data but has forgotten its timeline', async () => {
  const stage = await ReplicaStage.start(SYNCHRONOUS);
  stage.node('b').isIsolated = true;
  await stage.pass(500);
  stage.killHost('a');
  stage.node('b').isIsolated = false;
  stage.node('c').timeline = 0;
  await stage.pass(EXPIRY_MS);
  expect(stage.missingAt('b')).not.toEqual([]);
  expect(stage.primaries).toEqual([]);
  expect((await reasonsOf(stage))[0]).toContain('c (no position)');
  stage.launch('a');
  await stage.pass(1000);
  expect([await activeOf(stage), stage.missingAt('b')]).toEqual(['a', []]);
});

it('announces an active, and ends a switchover, only when its promotion is done', async () => {
  const stage = await ReplicaStage.start(SYNCHRONOUS);
  stage.node('b').promoteMs = 3000;
  let isDone = false;
  void stage.failover.switchover(GROUP).then(() => (isDone = true));
  await stage.pass(2900);
  expect([await activeOf(stage), isDone, stage.node('b').group.isPrimary]).toEqual([undefined, false, false]);
  await stage.pass(1000);
  expect([await activeOf(stage), isDone, stage.node('b').group.isPrimary]).toEqual(['b', true, true]);
});

it('moves on after a failed promotion, on a timeline of its own', async () => {
  const stage = await ReplicaStage.start(SYNCHRONOUS);
  stage.node('b').promoteError = 'the disk is full';
  stage.killHost('a');
  await stage.pass(EXPIRY_MS);
  expect(await stage.status()).toMatchObject({
    active: { id: 'c' },
    candidates: [{ problem: 'failed to promote: the disk is full' }, {}],
    replication: { timeline: 3 },
  });
});

it('keeps the primary writable until the target of a switchover has caught up', async () => {
  const stage = await ReplicaStage.start({ replication: {} });
  stage.node('b').isIsolated = true;
  const switched = stage.failover.switchover(GROUP, { to: 'b' });
  await stage.ensemble.settle();
  await stage.pass(1500);
  expect(stage.primaries).toEqual(['a']);
  stage.node('b').isIsolated = false;
  await stage.pass(1000);
  expect([await switched, stage.missingAt('b')]).toMatchObject([{ to: 'b' }, []]);
});

it.each([
  ['a graceful stop', (stage: ReplicaStage) => stage.node('a').stopping.abort(), 'shutdown'],
  ['a dead database', (stage: ReplicaStage) => void (stage.node('a').isUp = false), 'unhealthy'],
])('fails over at once after %s', async (_name, fault, cause) => {
  const stage = await ReplicaStage.start(SYNCHRONOUS);
  fault(stage);
  await stage.pass(600);
  expect((await stage.status()).transitions.at(-1)).toMatchObject({ from: 'a', to: 'b', cause });
});

it('promotes neither a standby that lags too far nor one that is never to be promoted', async () => {
  const stage = await ReplicaStage.start(
    { replication: { lagMax: 5 } },
    { a: {}, b: {}, c: { replication: { neverPromote: true } } },
  );
  stage.node('b').isIsolated = true;
  await stage.pass(2500);
  stage.killHost('a');
  await stage.pass(EXPIRY_MS);
  expect(await reasonsOf(stage)).toEqual([
    expect.stringMatching(/^its lag of \d+ exceeds the maximum of 5$/),
    'it is set to never be promoted',
  ]);
  await expect(
    stage.ensemble.result(stage.failover.failover(GROUP, { to: 'c', acceptDataLoss: true })),
  ).rejects.toThrow('never be promoted');
  expect(stage.primaries).toEqual([]);
});

it('does not fail over while it is paused', async () => {
  const stage = await ReplicaStage.start(SYNCHRONOUS);
  await stage.ensemble.result(stage.failover.pause(GROUP, { askedBy: 'ada' }));
  stage.node('a').stopping.abort();
  await stage.pass(EXPIRY_MS);
  expect(await stage.status()).toMatchObject({ active: undefined, paused: { askedBy: 'ada' } });
  await stage.ensemble.result(stage.failover.resume(GROUP));
  await stage.pass(500);
  expect(await activeOf(stage)).toBe('b');
});

it('drops a standby that stays away, so that the next failover does not need it', async () => {
  const stage = await ReplicaStage.start(
    { replication: { synchronousCount: 1, dropAfterMs: 1000 } },
    { a: {}, b: {}, c: {}, d: {} },
  );
  stage.killHost('d');
  await stage.pass(EXPIRY_MS + 2500);
  expect((await stage.status()).replication?.members).toEqual(['a', 'b', 'c']);
  stage.killHost('a');
  await stage.pass(EXPIRY_MS);
  expect([await activeOf(stage), stage.missingAt('b')]).toEqual(['b', []]);
});

it('stays primary without the ensemble only in failsafe mode, and only while every standby confirms', async () => {
  const plain = await ReplicaStage.start(SYNCHRONOUS);
  plain.ensemble.stop();
  await plain.pass(SESSION_TIMEOUT_MS);
  expect(plain.primaries).toEqual([]);

  const stage = await ReplicaStage.start({ ...SYNCHRONOUS, isFailsafe: true, hasWatchdog: true });
  const count = stage.acknowledged.length;
  stage.ensemble.stop();
  await stage.pass(6000);
  stage.ensemble.restart();
  await stage.pass(6000);
  expect(stage.acknowledged.length - count).toBe(120);
  expect(await stage.status()).toMatchObject({ active: { id: 'a' }, replication: { timeline: 1 } });
  stage.ensemble.stop();
  stage.node('c').isIsolated = true;
  await stage.pass(SESSION_TIMEOUT_MS);
  expect(stage.primaries).toEqual([]);
});

it('ends the lease of a failsafe primary before the promise of a standby whose answers are slow', async () => {
  const stage = await ReplicaStage.start({ ...SYNCHRONOUS, isFailsafe: true, hasWatchdog: true });
  stage.node('c').answerMs = 300;
  stage.ensemble.stop();
  await stage.pass(2 * SESSION_TIMEOUT_MS);
  expect(stage.primaries).toEqual(['a']);
  stage.node('c').isIsolated = true;
  await stage.pass(SESSION_TIMEOUT_MS);
  expect(stage.primaries).toEqual([]);
  expect(stage.node('a').leaseUntilMs).toBeLessThan(stage.node('c').promisedUntilMs);
});

it('requires the failsafe promise of a standby whose admission has an unknown outcome', async () => {
  const stage = await ReplicaStage.start({ replication: {}, isFailsafe: true, hasWatchdog: true }, { a: {} });
  const { client } = stage.node('a');
  const set = client.set.bind(client);
  // The ensemble records b as a member, but the primary is cut off from everything before it learns so.
  client.set = async (path, data, options) => {
    const stat = await set(path, data, options);
    if (!String(data).includes('"b"')) return stat;
    stage.ensemble.cut(client);
    stage.node('a').isIsolated = true;
    throw new Error('the reply was lost');
  };
  stage.nodes.set('b', new FakeNode('b', {}));
  stage.launch('b');
  await stage.pass(2 * EXPIRY_MS);
  expect([stage.primaries, stage.violations]).toEqual([['b'], []]);
});

it('shares a group with a candidate that has no life cycle', async () => {
  const stage = await ReplicaStage.start({ replication: {} }, { a: {}, b: {} });
  void new FailoverGroup(await stage.ensemble.connect(), GROUP, {
    id: 'plain',
    priority: 9,
    logger: silentLogger,
  }).serve();
  stage.killHost('a');
  await stage.pass(EXPIRY_MS);
  expect(await activeOf(stage)).toBe('b');
  for (const to of ['plain', 'b']) {
    const switched = stage.failover.failover(GROUP, { to, acceptDataLoss: true });
    await stage.pass(500);
    expect([(await switched).to, stage.primaries]).toEqual([to, to === 'b' ? ['b'] : []]);
  }
});

it('warns within three session timeouts if a firewall drops the failsafe requests to a standby', async () => {
  const stage = await ReplicaStage.start({ ...SYNCHRONOUS, isFailsafe: true });
  const isWarned = async (): Promise<boolean> =>
    JSON.stringify(await stage.status()).includes('failsafe mode gets no answer from c');
  stage.node('c').answerMs = 10 * SESSION_TIMEOUT_MS;
  await stage.pass(SESSION_TIMEOUT_MS);
  expect(await isWarned()).toBe(false);
  await stage.pass(2 * SESSION_TIMEOUT_MS + REPORT_INTERVAL_MS);
  expect(await isWarned()).toBe(true);
  stage.node('c').answerMs = 10;
  await stage.pass(SESSION_TIMEOUT_MS + REPORT_INTERVAL_MS);
  expect(await isWarned()).toBe(false);
});
