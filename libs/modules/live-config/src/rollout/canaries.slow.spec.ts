import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { RolloutController } from '../controller/controller.js';
import { createGates } from '../controller/gates.js';
import type { StageSpec } from '../records/rollout-spec.js';
import { bucketOf } from '../records/select.js';
import { client, stage, store } from '../store-stage.fake.js';
import type { SubscriptionOptions } from '../subscription/types.js';

/** None of these instances falls within the first 5 % for release 2. */
const IDS = ['a', 'b', 'c', 'd', 'e'].filter((id) => bucketOf(2, id) >= 5).slice(0, 3);
const CANARY: StageSpec = { select: { percent: 5 }, soakMs: 3000, gate: 'applied', gateTimeoutMs: 20_000 };

async function fleet(options: SubscriptionOptions = {}) {
  const instances = [];
  for (const instanceId of IDS) {
    const own = await stage.client();
    instances.push({ client: own, subscription: stage.subscribe(own, { instanceId, ...options }) });
  }
  await stage.pass(1000);
  return instances;
}

const roll = (first: Partial<StageSpec> = {}) =>
  stage.publish(store, 'a: 2', { rollout: { stages: [{ ...CANARY, ...first }] } });
const status = () => stage.run(store.status(SCOPE));

beforeEach(async () => {
  await stage.publish(store, 'a: 1');
  const gates = createGates(new Map(), { store, instances: () => Promise.resolve([]) });
  new RolloutController(client, store, {
    clock: stage.clock,
    gates: { ...gates, green: () => Promise.resolve('pass') },
  }).start();
});

describe('a stage', () => {
  it('with a percentage that selects no subscriber names one subscriber, and keeps its percentage', async () => {
    const instances = await fleet();
    await roll();
    await stage.pass(1000);
    expect(instances.map(({ subscription }) => subscription.get('a')).sort()).toEqual([1, 1, 2]);
    expect((await status()).rollout).toMatchObject({
      canaries: [expect.any(String)],
      stages: [{ select: { percent: 5 } }],
    });
    await stage.pass(5000);
    expect((await status()).lastRollout?.outcome).toBe('completed');
  });

  it('with labels and a percentage names only a subscriber with the labels', async () => {
    const [first, ...others] = IDS.toSorted((a, b) => bucketOf(2, a) - bucketOf(2, b));
    const subscriptions = [stage.subscribe(await stage.client(), { instanceId: first! })];
    await stage.pass(1000);
    await roll({ select: { labels: { track: 'canary' }, percent: 5 } });
    await stage.pass(1000);
    expect((await status()).rollout?.hasSelected).toBeUndefined();
    for (const instanceId of others) {
      subscriptions.push(stage.subscribe(await stage.client(), { instanceId, labels: { track: 'canary' } }));
    }
    await stage.pass(2500);
    expect(subscriptions.map((subscription) => subscription.get('a'))).toEqual([1, 2, 1]);
    expect((await status()).rollout?.stages).toMatchObject([{ select: { labels: { track: 'canary' }, percent: 5 } }]);
  });

  it('waits for a first subscriber, and soaks from then on', async () => {
    await roll({ soakMs: 5000 });
    await stage.pass(15_000);
    await fleet();
    await stage.pass(3000);
    expect(await status()).toMatchObject({ release: 1, rollout: { hasSelected: true } });
    await stage.pass(6000);
    expect((await status()).release).toBe(2);
  });

  it.each(['applied', 'green', undefined])('that selects no subscriber does not pass the gate %s', async (gate) => {
    await fleet();
    await roll({ select: { labels: { track: 'misspelt' } }, gate });
    await stage.pass(25_000);
    expect(await status()).toMatchObject({
      release: 1,
      lastRollout: { reason: 'no subscriber was selected in stage 1 of 1' },
    });
  });

  it('is not passed by the acknowledgement of a dead canary, and gets no second one', async () => {
    const instances = await fleet();
    await roll({ soakMs: 2000 });
    await stage.pass(800);
    const canary = instances.find(({ subscription }) => subscription.get('a') === 2)!;
    stage.ensemble.cut(canary.client);
    const seen: unknown[] = [];
    for (const other of instances)
      if (other !== canary) other.subscription.onChange(({ get }) => void seen.push(get('a')));
    await stage.pass(25_000);
    expect([seen, (await status()).lastRollout?.reason]).toEqual([
      [],
      `${canary.subscription.instanceId} was lost in stage 1 of 1`,
    ]);
  });

  it('passes the gate applied only when every selected subscriber has confirmed the soak time', async () => {
    const instances = await fleet();
    await roll({ select: { percent: 100 }, soakMs: 2000 });
    await stage.pass(800);
    expect(instances.map(({ subscription }) => subscription.get('a'))).toEqual([2, 2, 2]);
    stage.ensemble.cut(instances[0]!.client);
    await stage.pass(4000);
    expect(await status()).toMatchObject({ release: 1, rollout: { status: 'soaking' } });
    stage.ensemble.heal(instances[0]!.client);
    await stage.pass(5000);
    expect(await status()).toMatchObject({ release: 2, lastRollout: { outcome: 'completed' } });
  });

  it('whose subscribers all reject the release fails, whatever its gate measures', async () => {
    await fleet({ validators: [({ get }) => (get('a') === 2 ? [{ path: 'a', message: 'is even' }] : [])] });
    await roll({ gate: 'green' });
    await stage.pass(2500);
    expect((await status()).lastRollout?.reason).toContain('rejected it (a: is even)');
  });

  it('with an undefined gate is rejected, or rolled back if the publisher cannot know', async () => {
    const rollout = { stages: [{ ...CANARY, gate: 'aplied' }] };
    await expect(stage.publish(stage.store(client, { gates: ['applied'] }), 'a: 2', { rollout })).rejects.toThrow(
      'rollout.stages[0].gate must be one of applied',
    );
    await roll({ gate: 'aplied' });
    await stage.pass(1500);
    expect((await status()).lastRollout?.reason).toContain('gate aplied is not defined');
  });
});

describe('a wait', () => {
  const wait = (release: number) => stage.runFor(2000, store.waitForAcknowledgement(SCOPE, release, {}));

  it('that reached no subscriber says so', async () => {
    expect((await wait(1)).summary).toBe('release 1 of shop/cart has reached no subscriber');
    await fleet();
    await roll({ select: { labels: { track: 'misspelt' } } });
    expect(await wait(2)).toMatchObject({
      reached: false,
      summary: expect.stringContaining('selects none of the 3 live subscribers'),
    });
  });

  it('for a withdrawn release ends with the reason', async () => {
    await fleet();
    await roll();
    await stage.run(store.abort(SCOPE, 'too slow'));
    expect(await wait(2)).toMatchObject({ reached: false, summary: 'release 2 of shop/cart was aborted: too slow' });
  });
});

it('the history marks withdrawn releases, on every page', async () => {
  await roll();
  await stage.run(store.abort(SCOPE, 'first'));
  await roll();
  await stage.run(store.promote(SCOPE));
  await stage.publish(store, 'a: 4');
  await stage.run(store.rollback(SCOPE, 3));
  const rollOther = () =>
    stage.publish(store, 'a: 5', { rollout: { stages: [{ select: { percent: 1 }, soakMs: 0 }] } });
  await rollOther();
  await stage.run(store.abort(SCOPE, 'second'));
  await rollOther();
  const reasons = async (options = {}) =>
    (await stage.run(store.history(SCOPE, options))).map(({ withdrawn }) => withdrawn ?? '');
  expect(await reasons()).toEqual(['', 'aborted: second', '', 'rolled back by release 5', '', 'aborted: first', '']);
  expect(await reasons({ before: 5, limit: 2 })).toEqual(['rolled back by release 5', '']);
});
