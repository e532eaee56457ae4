/** A primary that answers writes without its standbys is not replaced by one that lacks many of them, whoever restarts. */
import { describe, expect, it } from '@jest/globals';
import { GROUP, ReplicaStage, SESSION_TIMEOUT_MS } from './replica-stage.fake.js';

const OPTIONS = { replication: { synchronousCount: 1 }, hasLineage: true, answersAlone: true, lossMsMax: 10_000 };
const STANDBYS = ['b', 'c'];
const FAILOVER_MS = 5 * SESSION_TIMEOUT_MS;

async function cutOffFor(durationMs: number, before?: (stage: ReplicaStage) => void): Promise<ReplicaStage> {
  const stage = await ReplicaStage.start(OPTIONS);
  before?.(stage);
  stage.node('a').isIsolated = true;
  await stage.pass(durationMs);
  return stage;
}

const stopAgents = (stage: ReplicaStage): void => STANDBYS.forEach((id) => stage.killProcess(id));

async function startAgents(stage: ReplicaStage): Promise<void> {
  await stage.pass(2 * SESSION_TIMEOUT_MS);
  for (const id of STANDBYS) stage.launch(id);
  await stage.pass(FAILOVER_MS);
}

it('promotes no stale standby after a restart of its agent, until an operator accepts the loss', async () => {
  const stage = await cutOffFor(20_000);
  stage.killHost('a');
  await stage.pass(FAILOVER_MS);
  stopAgents(stage);
  await startAgents(stage);
  expect(stage.primaries).toEqual([]);
  expect(JSON.stringify(await stage.status())).toContain('it lacks writes that are more than 10 s old');
  const forced = stage.failover.failover(GROUP, { to: 'b', acceptDataLoss: true });
  await stage.pass(FAILOVER_MS);
  await forced;
  expect(stage.primaries).toEqual(['b']);
  stage.add('d');
  await stage.pass(FAILOVER_MS);
  expect((await stage.status()).candidates.map(({ ineligible }) => ineligible).filter(Boolean)).toEqual([]);
});

it('promotes no standby whose agent was away while it fell behind', async () => {
  const stage = await cutOffFor(20_000, stopAgents);
  stage.killHost('a');
  await startAgents(stage);
  expect(stage.primaries).toEqual([]);
});

it('loses nothing when the primary returns, and still refuses the stale standbys if it fails again at once', async () => {
  const stage = await cutOffFor(20_000);
  stage.killHost('a');
  await stage.pass(FAILOVER_MS);
  stage.launch('a');
  await stage.pass(2 * SESSION_TIMEOUT_MS);
  expect([stage.primaries, stage.missingAt('a')]).toEqual([['a'], []]);
  stage.killHost('a');
  await stage.pass(FAILOVER_MS);
  expect(stage.primaries).toEqual([]);
});

it.each([
  ['was cut off only briefly', 5000, 0],
  ['has caught up again', 20_000, 3000],
])('promotes a standby that %s', async (_name, cutMs, healedMs) => {
  const stage = await cutOffFor(cutMs);
  stage.node('a').isIsolated = false;
  await stage.pass(healedMs);
  stage.killHost('a');
  await stage.pass(FAILOVER_MS);
  expect(stage.primaries).toEqual(['b']);
});

it('records no floor while every standby keeps up', async () => {
  const stage = await ReplicaStage.start(OPTIONS);
  await stage.pass(2000);
  const replication = async (): Promise<unknown> => JSON.parse(String(await stage.backUp())).replication;
  const before = await replication();
  await stage.pass(20_000);
  expect(await replication()).toEqual(before);
});

it.each([
  ['promotes a standby that lacks only pings', 0, ['b']],
  ['promotes no standby that lacks an old burst of writes', 500, []],
])('%s', async (_name, burstMs, primaries) => {
  const stage = await cutOffFor(burstMs);
  stage.node('a').pings = 0;
  await stage.pass(15_000);
  stage.killHost('a');
  await stage.pass(FAILOVER_MS);
  expect(stage.primaries).toEqual(primaries);
});

describe("a stop of the primary's candidate", () => {
  it('serves on until a standby has caught up', async () => {
    const stage = await cutOffFor(3000);
    stage.node('a').stopping.abort();
    await stage.pass(500);
    stage.node('a').isIsolated = false;
    await stage.pass(FAILOVER_MS);
    expect([stage.primaries, stage.missingAt('b')]).toEqual([['b'], []]);
  });

  it('leaves the group waiting for that primary if none does, and says so', async () => {
    const stage = await cutOffFor(1000);
    stage.node('a').stopping.abort();
    await stage.pass(FAILOVER_MS);
    expect(stage.primaries).toEqual([]);
    expect((await stage.status()).candidates[0]?.obstacle).toContain('the group waits for a');
    stage.launch('a');
    await stage.pass(FAILOVER_MS);
    expect([stage.primaries, stage.missingAt('a')]).toEqual([['a'], []]);
  });

  it('hands over to a standby that lacks only pings', async () => {
    const stage = await cutOffFor(0);
    stage.node('a').pings = 0;
    await stage.pass(3000);
    stage.node('a').stopping.abort();
    await stage.pass(FAILOVER_MS);
    expect(stage.primaries).toEqual(['b']);
  });
});

it('calls writes without a standby unprotected, and not blocked', async () => {
  const { readiness } = await (await cutOffFor(5000)).status();
  expect(readiness).toMatchObject({ state: 'not-ready', unprotected: expect.stringContaining('0 replicate') });
  expect(readiness?.commitsBlocked).toBeUndefined();
});

it('calls a pair ready, and warns that its writes would be unprotected after a failover', async () => {
  const stage = await ReplicaStage.start(OPTIONS, { a: {}, b: {} });
  await stage.pass(SESSION_TIMEOUT_MS);
  const warnings = [expect.stringContaining('writes would be unprotected after a failover')];
  expect((await stage.status()).readiness).toEqual({ state: 'ready', reasons: [], warnings });
  stage.killHost('a');
  await stage.pass(FAILOVER_MS);
  expect(stage.primaries).toEqual(['b']);
});
