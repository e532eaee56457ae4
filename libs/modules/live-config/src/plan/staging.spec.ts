import { expect, it } from '@jest/globals';
import { SCOPE } from '../config-stage.fake.js';
import { ScopeReader } from '../ensemble/scope-reader.js';
import { client, stage, store } from '../store-stage.fake.js';

const rollout = { stages: [{ select: { percent: 50 }, soakMs: 1000 }] };

it('refuses stages while a subscriber is too old to know its seat, but no other release', async () => {
  await stage.publish(store, 'a: 1');
  stage.subscribe(client, { instanceId: 'new' });
  await stage.pass(1000);
  const path = `${new ScopeReader(client).paths(SCOPE).acks}/:old`;
  await stage.run(client.create(path, JSON.stringify({ release: 1, details: { isServing: true } })));
  await expect(stage.publish(store, 'a: 2', { rollout })).rejects.toThrow('old, whose library is too old');
  await stage.publish(store, 'a: 2');
  await stage.run(client.delete(path));
  expect(await stage.publish(store, 'a: 3', { rollout })).toMatchObject({ release: { release: 3 } });
});
