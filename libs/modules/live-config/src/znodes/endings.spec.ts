import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { ErrorCode, nodeName } from '@corral/model';
import { testHost } from '@corral/serving/testing';
import { expect, it, jest } from '@jest/globals';
import { RolloutController } from '../controller/controller.js';
import { decodeEnding } from '../records/ending.js';
import { bucketOf } from '../records/select.js';

async function open() {
  const stage = new ConfigStage();
  const client = await stage.client();
  const store = stage.store(client);
  await stage.publish(store, 'a: 1');
  return { stage, client, store };
}

it('keeps the last 100 endings, and what present subscribers have written in advance', async () => {
  const { client, stage, store } = await open();
  stage.subscribe(client, { instanceId: 'stays' });
  for (let i = 0; i < 110; i += 1) {
    const subscription = stage.subscribe(client, { instanceId: `p-${i}` });
    await stage.pass(10);
    await stage.run(subscription.close());
  }
  await stage.run(store.collect(SCOPE));
  const names = (await stage.run(client.children('/corral/config/shop/cart/endings'))).map(
    (name) => name.split('@')[0],
  );
  expect(names.sort()).toEqual([':stays', ...Array.from({ length: 100 }, (_, i) => `:p-${i + 10}`)].sort());
});

it('names each release in the ending with one write, and restores an ending that has gone', async () => {
  const { client, stage, store } = await open();
  const own = await stage.client();
  stage.subscribe(own, { instanceId: 'a', apply: () => Promise.resolve('applied') });
  await stage.pass(1000);
  const create = jest.spyOn(own, 'create');
  const endings = '/corral/config/shop/cart/endings';
  const path = `${endings}/${(await stage.run(client.children(endings)))[0]}`;
  const release = async (content: string) => {
    await stage.publish(store, content);
    await stage.pass(1000);
    return decodeEnding('cart', nodeName(path), (await stage.run(client.get(path))).data)?.given?.release;
  };
  expect([await release('a: 2'), create.mock.calls.length]).toEqual([2, 0]);
  await stage.run(client.delete(path));
  expect(await release('a: 3')).toBe(3);
});

it('gives no successor to a canary that may not record its ending', async () => {
  const { client, stage, store } = await open();
  const own = await stage.client();
  const create = own.create.bind(own);
  const denial = Object.assign(new Error('denied'), { code: ErrorCode.noAuth });
  own.create = (path, ...rest) => (path.includes('/endings') ? Promise.reject(denial) : create(path, ...rest));
  const [first, second] = ['a', 'b'].sort((a, b) => bucketOf(2, a) - bucketOf(2, b));
  const canary = stage.subscribe(own, { instanceId: first! });
  const other = stage.subscribe(client, { instanceId: second! });
  new RolloutController(client, store, { clock: stage.clock }).start();
  await stage.pass(1000);
  await stage.publish(store, 'a: 2', { rollout: { stages: [{ select: { percent: 0.01 }, soakMs: 5000 }] } });
  await stage.pass(2000);
  expect(canary.get('a')).toBe(2);
  stage.ensemble.cut(own);
  await stage.pass(60_000);
  expect(other.get('a')).toBe(1);
});

it('ends no hosted subscriber during an outage, nor before it could reconnect', async () => {
  const { stage, store } = await open();
  const client = await stage.client({ sessionTimeoutMs: 120_000 });
  const host = testHost(client, { clock: stage.clock });
  (await stage.run(host.host(SCOPE, { instanceId: 'php-1', labels: {} }))).end();
  stage.ensemble.cut(client);
  await stage.pass(40_000);
  stage.ensemble.heal(client);
  while (client.state !== 'reconnected') await stage.pass(100);
  const count = async () => (await stage.run(store.subscribers(SCOPE))).length;
  // The outage does not count towards the 30 s that the subscriber has to reconnect.
  await stage.pass(29_000);
  expect(await count()).toBe(1);
  await stage.pass(2000);
  expect(await count()).toBe(0);
});
