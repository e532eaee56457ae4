/** A process that returns and is current opens no watch, and still misses nothing. */
import { CallerProgress, remoteApi } from '@corral/api';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ApiStage } from './api-stage.js';

const CART = '/v1/config/namespaces/shop/applications/cart';
const STOCK = '/v1/registry/services/shop-stock';

let stage: ApiStage;
let close: () => Promise<void>;
let seen: { values: unknown[]; stockCount: number };

const other = () => stage.http(stage.platforms[1]!.url, 'team');
const addStock = (id: string) =>
  other().send('POST', `${STOCK}/instances`, { id, address: '127.0.9.2', ttlMs: 300_000 });
const changesFor = (n: number) => [{ name: 'main', format: 'yaml', content: `n: ${n}` }];
const release = (n: number, more = {}) => other().send('POST', `${CART}/releases`, { changes: changesFor(n), ...more });
const subscribers = async () => (await other().get(`${CART}/subscribers`)).body.subscribers as unknown[];
const countWatches = async () =>
  Number(/^corral_platform_configurations_watched (\d+)/m.exec((await other().get('/metrics')).body as string)![1]);

beforeEach(async () => {
  stage = await new ApiStage().start();
  seen = { values: [], stockCount: 0 };
  await release(1);
  await addStock('a');
  const client = stage.platformClient({ urls: stage.platforms.map(({ url }) => url), token: 'team' });
  const api = remoteApi(client, stage.cluster.caller);
  close = () => stage.wait(api.close().finally(() => client.close()));
  const subscribing = api.config.subscribe('shop/cart', {
    instanceId: 'subscriber',
    validate: ({ values }) => expect(values['n']).not.toBe(13),
    apply: async ({ values }) => void seen.values.push(values['n']),
  });
  await stage.wait((await stage.wait(subscribing)).started());
  void (async () => {
    const progress = new CallerProgress('stream', { name: 'cart' });
    for await (const update of api.registry.watch({ service: 'shop-stock' }, { progress }))
      seen.stockCount = update.kind === 'full' ? update.instances.length : seen.stockCount + update.added.length;
  })();
  await stage.sleep(11_000);
  stage.platforms[0]!.simulated.crash();
  await stage.sleep(2000);
  expect(await countWatches()).toBe(0);
});
afterEach(async () => {
  await close();
  await stage.stop();
});

it('stays a subscriber and a caller while it rests, and gets the next changes', async () => {
  await stage.sleep(70_000);
  expect([await countWatches(), await subscribers()]).toMatchObject([0, [{ release: 1 }]]);
  expect((await other().get(`${STOCK}/callers`)).body.callers).toMatchObject([{ name: 'cart', confirms: true }]);
  await release(2, { force: true });
  await addStock('b');
  await stage.sleep(200);
  expect([seen, await subscribers()]).toMatchObject([{ values: [1, 2], stockCount: 2 }, [{ release: 2 }]]);
});

it('is asked in a preflight, and rejects a bad value', async () => {
  const { body } = await other().send('POST', `${CART}/preflight`, { changes: changesFor(13) });
  expect(body).toMatchObject({ rejected: [{ instanceId: 'subscriber' }], unknown: [] });
});

it('registers again after its record was removed', async () => {
  await other().send('POST', `${CART}/subscribers/subscriber/revoke`);
  await stage.sleep(14_000);
  expect(await subscribers()).toMatchObject([{ instanceId: 'subscriber', release: 1 }]);
});
