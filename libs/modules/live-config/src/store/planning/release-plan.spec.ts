import { Perms } from '@corral/model';
import { expect, it } from '@jest/globals';
import { client, stage } from '../../store-stage.fake.js';
import { ScopeReader } from '../../znodes/scope-reader.js';

it('points the rollback of an application to newer defaults, if its writer may read them', async () => {
  const admin = await stage.client({ auth: [{ scheme: 'digest', data: 'admin:x' }] });
  const store = stage.store(client);
  const set = async (scope: string, text: string): Promise<void> => {
    await stage.run(store.publish({ scope, changes: [], edits: [{ name: 'a', text }] }));
    await stage.ensemble.pass(1000);
  };
  const newerDefaults = async () => {
    const { warnings } = await stage.run(stage.store(client).planRelease({ scope: 'shop/web', rollback: {} }));
    return warnings.map((warning) => Number(/^release (\d+) of /.exec(warning)![1]));
  };
  await set('shop', '1');
  await set('shop/web', '2');
  await set('shop/web', '3');
  expect(await newerDefaults()).toEqual([]);
  await set('shop', '4');
  expect(await newerDefaults()).toEqual([2]);
  await stage.run(store.rollback('shop', 1));
  expect(await newerDefaults()).toEqual([]);
  await set('shop', '5');
  const { current } = new ScopeReader(admin).paths({ namespace: 'shop' });
  await stage.run(admin.setAcl(current, [{ scheme: 'auth', id: '', perms: Perms.all }]));
  expect(await newerDefaults()).toEqual([]);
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
  const expected = [expect.stringMatching(/^release 2 of .*shop\/web came with or after/)];
  expect((await stage.run(store.planRelease({ scope: 'shop', rollback: {} }))).warnings).toEqual(expected);
  expect((await stage.run(store.rollback('shop', 1))).warnings).toEqual(expected);
  expect((await stage.run(store.rollback('shop/web', 1))).warnings).toBeUndefined();
});

it.each([
  ['is being rolled out', 1],
  ['has a later edit', 1],
  ['changes nothing', 0],
  ['was rolled back', 0],
])("when the defaults are rolled back, and an application's half %s, gives %i warnings", async (state, count) => {
  const store = stage.store(client);
  const apply = async (scope: string, content: string | undefined, commit: string, more = {}) => {
    const changes = content === undefined ? [] : [{ name: 'main', format: 'json', content } as const];
    await stage.run(store.publish({ scope, changes, source: { plan: scope + commit, commit }, ...more }));
    await stage.ensemble.pass(1000);
  };
  await apply('shop', '{}', 'c1');
  await apply('shop/cart', '{"host":"db"}', 'c1');
  stage.subscribe(client, { instanceId: 'one' });
  await apply('shop', '{"host":"db"}', 'c2');
  const rollout =
    state === 'is being rolled out' ? { stages: [{ select: { percent: 50 }, soakMs: 600_000 }] } : undefined;
  await apply('shop/cart', state === 'changes nothing' ? undefined : '{}', 'c2', { rollout });
  expect((await stage.run(store.status('shop/cart'))).rollout === undefined).toBe(rollout === undefined);
  if (state === 'has a later edit') await apply('shop/cart', '{"size":1}', 'c3');
  if (state === 'was rolled back') await stage.run(store.rollback('shop/cart', 1));
  expect((await stage.run(store.planRelease({ scope: 'shop', rollback: {} }))).warnings).toHaveLength(count);
});

it.each([
  ['shop', 'shop/web'],
  ['shop/web', 'shop'],
])('names the other half in a numbered rollback of %s past a later edit', async (scope, other) => {
  const store = stage.store(client);
  const apply = async (to: string, content: string, commit?: string) => {
    const source = commit === undefined ? undefined : { plan: to + commit, commit };
    await stage.run(store.publish({ scope: to, changes: [{ name: 'main', format: 'json', content }], source }));
    await stage.ensemble.pass(1000);
  };
  await apply('shop', '{"host":"db"}', 'c1');
  await apply('shop/web', '{}', 'c1');
  await apply('shop/web', '{"host":"db"}', 'c2');
  await apply('shop', '{}', 'c2');
  await stage.run(store.publish({ scope, changes: [], edits: [{ name: 'later', text: '1' }] }));
  expect((await stage.run(store.rollback(scope, 1))).warnings).toEqual([
    expect.stringMatching(new RegExp(`^release 2 of .*${other} came with`)),
  ]);
});

it.each([
  ['shop', 'shop/web'],
  ['shop/web', 'shop'],
])(
  'names the other half once in a rollback of %s, if that half has waited for a later commit',
  async (first, second) => {
    const store = stage.store(client);
    const apply = async (scope: string, content: string, commit: string) => {
      const changes = [{ name: 'main', format: 'json', content } as const];
      await stage.run(store.publish({ scope, changes, source: { plan: commit, commit } }));
      await stage.ensemble.pass(1000);
    };
    await apply(first, '{}', 'c1');
    await apply(second, '{"host":"db"}', 'c1');
    await apply(first, '{"host":"db"}', 'c2');
    await apply(second, '{}', 'c3');
    const warningsOf = async (scope: string) => (await stage.run(store.planRelease({ scope, rollback: {} }))).warnings;
    expect(await warningsOf(first)).toEqual([expect.stringMatching(new RegExp(`^release 2 of .*${second} came with`))]);
    expect(await warningsOf(second)).toEqual([]);
  },
);
