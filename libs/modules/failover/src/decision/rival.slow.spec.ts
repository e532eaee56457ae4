/** A forced failover skips the standbys' answers, so the former primary may go on committing with a standby that has not answered. */
import { expect, it } from '@jest/globals';
import type { CandidateOptions } from '../options.js';
import { GROUP, ReplicaStage, SESSION_TIMEOUT_MS, type StageOptions } from '../replication/replica-stage.fake.js';

const OPTIONS: StageOptions = {
  replication: { synchronousCount: 1 },
  hasLineage: true,
  hasWatchdog: true,
  canOutlast: true,
};
const SETTLE_MS = 3 * SESSION_TIMEOUT_MS;

type Step = (stage: ReplicaStage) => unknown;
const partition: Step = (stage) => ['a', 'b'].forEach((id) => stage.ensemble.cut(stage.node(id).client));
const killBoth: Step = (stage) => ['a', 'b'].forEach((id) => stage.killHost(id));

/** Lets time pass for a call that waits for the candidates. */
async function finish<T>(stage: ReplicaStage, call: Promise<T>): Promise<T> {
  const [result] = await Promise.all([call, stage.pass(1500)]);
  return result;
}

async function force(stage: ReplicaStage, to: string): Promise<void> {
  expect(await finish(stage, stage.failover.failover(GROUP, { to, acceptDataLoss: true }))).toMatchObject({ to });
}

/** Forces a failover to c after a fault has cut a and b off from the ensemble. */
async function forcedAfter(fault: Step, options: Partial<CandidateOptions> = {}): Promise<ReplicaStage> {
  const stage = await ReplicaStage.start(OPTIONS, { a: {}, b: {}, c: options });
  await fault(stage);
  await stage.pass(SETTLE_MS);
  await force(stage, 'c');
  return stage;
}

async function restartWith(stage: ReplicaStage, replication: CandidateOptions['replication']): Promise<void> {
  stage.killHost('c');
  await stage.pass(SETTLE_MS);
  stage.node('c').options = { replication };
  stage.launch('c');
  await stage.pass(SETTLE_MS);
}

/** Whether this database acknowledges a write within the next moments. */
async function commits(stage: ReplicaStage, id: string): Promise<boolean> {
  await stage.pass(SETTLE_MS);
  const { committed } = stage.node(id);
  await stage.pass(500);
  return stage.node(id).committed > committed;
}

it.each<[string, Step]>([
  ['gets a new standby', (stage) => stage.add('d')],
  ['is made asynchronous', (stage) => restartWith(stage, { synchronousCount: 0 })],
  ['may continue alone', (stage) => restartWith(stage, { continueAloneAfterMs: 500 })],
  [
    'is replaced by a new server',
    async (stage) => {
      for (const id of 'de') stage.add(id);
      await stage.pass(SETTLE_MS);
      await force(stage, 'd');
    },
  ],
  [
    'is handed back after maintenance, with a new standby',
    async (stage) => {
      stage.add('d');
      await stage.pass(SETTLE_MS);
      await finish(stage, stage.failover.startMaintenance(GROUP));
      await finish(stage, stage.failover.endMaintenance(GROUP, { acceptDataLoss: true }));
    },
  ],
])('lets only the former primary commit if the forced one %s', async (_name, step) => {
  const stage = await forcedAfter(partition);
  await step(stage);
  expect([await commits(stage, 'a'), stage.violations]).toEqual([true, []]);
  expect((await stage.status()).readiness).toMatchObject({
    state: 'not-ready',
    commitsBlocked: expect.stringMatching(/a may still be committing with b.*corral failover confirm/),
  });
});

it('holds the commits of a new standby that was added before it was forced', async () => {
  const stage = await ReplicaStage.start(OPTIONS);
  partition(stage);
  await stage.pass(SETTLE_MS);
  stage.add('d');
  await stage.pass(SETTLE_MS);
  await force(stage, 'c');
  expect([await commits(stage, 'c'), stage.violations]).toEqual([false, []]);
});

it('holds the commits of a standby that was promoted by hand in maintenance mode', async () => {
  const stage = await ReplicaStage.start(OPTIONS);
  partition(stage);
  await stage.pass(SETTLE_MS);
  await finish(stage, stage.failover.startMaintenance(GROUP));
  stage.promoteByHand('c');
  await stage.pass(2000);
  await finish(stage, stage.failover.endMaintenance(GROUP, { acceptDataLoss: true }));
  stage.add('d');
  expect([await commits(stage, 'c'), stage.violations]).toEqual([false, []]);
});

it('commits once the partition has healed, and the former primary follows', async () => {
  const stage = await forcedAfter(partition);
  for (const id of 'ab') stage.ensemble.heal(stage.node(id).client);
  expect([await commits(stage, 'c'), stage.primaries, stage.violations]).toEqual([true, ['c'], []]);
  expect((await stage.status()).readiness?.state).toBe('ready');
});

it.each(['a', 'b'])('commits without an operator once %s has returned', async (id) => {
  const stage = await forcedAfter(killBoth);
  stage.launch(id);
  expect(await commits(stage, 'c')).toBe(true);
});

it('commits with a new standby once an operator has confirmed that the former primary is stopped', async () => {
  // The dead members are dropped, because a primary with two silent standbys would not outlast the outage below.
  const stage = await forcedAfter(killBoth, { replication: { dropAfterMs: 1000 } });
  stage.add('d');
  expect(await commits(stage, 'c')).toBe(false);
  await stage.ensemble.result(stage.failover.confirmFenced(GROUP));
  expect(await commits(stage, 'c')).toBe(true);
  // The confirmation outlasts the grant under which it was given.
  stage.ensemble.stop();
  await stage.pass(SETTLE_MS);
  stage.ensemble.restart();
  expect([await commits(stage, 'c'), stage.node('c').demotions]).toEqual([true, 0]);
});

it.each<[string, Step, Partial<CandidateOptions>]>([
  ['a hook has fenced it', killBoth, { fence: () => Promise.resolve() }],
  [
    'an operator has confirmed that beforehand',
    async (stage) => {
      killBoth(stage);
      await stage.pass(SETTLE_MS);
      await stage.ensemble.result(stage.failover.confirmFenced(GROUP));
    },
    {},
  ],
])('does not wait for the former primary if %s', async (_name, fault, options) => {
  const stage = await forcedAfter(fault, options);
  stage.add('d');
  expect(await commits(stage, 'c')).toBe(true);
});
