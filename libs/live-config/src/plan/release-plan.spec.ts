import { Perms } from '@corral/model';
import { expect, it } from '@jest/globals';
import { ScopeReader } from '../ensemble/scope-reader.js';
import { client, stage } from '../store-stage.fake.js';

it('points the rollback of an application to newer defaults, if its writer may read them', async () => {
  const admin = await stage.client({ auth: [{ scheme: 'digest', data: 'admin:x' }] });
  const store = stage.store(client);
  const set = async (scope: string, text: string): Promise<void> => {
    await stage.run(store.publish({ scope, changes: [], edits: [{ name: 'a', text }] }));
    await stage.ensemble.pass(1000);
  };
  const newerDefaults = async (): Promise<number | undefined> =>
    (await stage.run(stage.store(client).planRelease({ scope: 'shop/web', rollback: {} }))).newerDefaults;
  await set('shop', '1');
  await set('shop/web', '2');
  await set('shop/web', '3');
  expect(await newerDefaults()).toBeUndefined();
  await set('shop', '4');
  expect(await newerDefaults()).toBe(2);
  await stage.run(store.rollback('shop', 1));
  expect(await newerDefaults()).toBeUndefined();
  await set('shop', '5');
  const { current } = new ScopeReader(admin).paths({ namespace: 'shop' });
  await stage.run(admin.setAcl(current, [{ scheme: 'auth', id: '', perms: Perms.all }]));
  expect(await newerDefaults()).toBeUndefined();
});

it('names the applications whose half of a commit a rollback of the defaults leaves', async () => {
  const store = stage.store(client);
  const apply = (scope: string, content: string, commit: string) =>
    stage.run(
      store.publish({ scope, changes: [{ name: 'main', format: 'json', content }], source: { plan: scope, commit } }),
    );
  await apply('shop', '{}', 'c1');
  await apply('shop/web', '{"host":"db"}', 'c1');
  await apply('shop/cart', '{"size":1}', 'c1');
  await apply('shop', '{"host":"db"}', 'c2');
  await apply('shop/web', '{}', 'c2');
  const expected = [expect.stringMatching(/^release 2 of .*shop\/web came with these defaults/)];
  expect((await stage.run(store.planRelease({ scope: 'shop', rollback: {} }))).warnings).toEqual(expected);
  expect((await stage.run(store.rollback('shop', 1))).warnings).toEqual(expected);
  expect((await stage.run(store.rollback('shop/web', 1))).warnings).toBeUndefined();
});
