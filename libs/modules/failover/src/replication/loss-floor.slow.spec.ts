/** A primary that answers writes without its standbys is not replaced by one that lacks many of them, whoever restarts. */
import { expect, it } from '@jest/globals';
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
  expect(JSON.stringify(await stage.status())).toContain('it lacks the writes of more than 10 s');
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

it('writes no record while every standby keeps up', async () => {
  const stage = await ReplicaStage.start(OPTIONS);
  await stage.pass(2000);
  const record = await stage.backUp();
  await stage.pass(20_000);
  expect(await stage.backUp()).toEqual(record);
});
