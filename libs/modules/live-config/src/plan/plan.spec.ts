import { describe, expect, it } from '@jest/globals';
import { client, stage, store } from '../store-stage.fake.js';
import type { ConfigStore } from '../store/config-store.js';
import { hasChanges, plannedRelease } from '../store/planning/planner.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import type { DesiredScope, PlanRequest } from './types.js';

const namespace = 'shop';
const keys = new KeyRing([{ id: 'k', key: Buffer.alloc(32, 1) }]);
const app = (application: string | undefined, content: string, schema?: object): DesiredScope => ({
  application,
  documents: [{ name: 'main', format: 'yaml', content }],
  schemas: schema && { '*': schema },
});
const plan = (scopes: DesiredScope[], more: Partial<PlanRequest> = {}, on: ConfigStore = store) =>
  stage.run(on.plan({ namespace, scopes, ...more }));

async function apply(scopes: DesiredScope[], { on = store, count = Infinity, prune = false } = {}): Promise<string> {
  const { hash, scopes: plans } = await plan(scopes, { prune }, on);
  expect(plans.flatMap(({ errors }) => errors)).toEqual([]);
  for (const one of plans.filter(hasChanges).slice(0, count)) {
    const desired = scopes.find(({ application }) => application === one.scope.application);
    await stage.run(on.publish({ ...plannedRelease(one, desired), source: { plan: hash } }));
  }
  return hash;
}

it('warns if the required strategy would select no running instance', async () => {
  await apply([app('cart', 'a: 1'), app('till', 'a: 1')]);
  const canary = { stages: [{ select: { labels: { track: 'canary' }, percent: 1 }, soakMs: 0 }] };
  await stage.run(store.setPolicy(namespace, { strategies: { canary }, requiredStrategy: 'canary' }));
  const warnings = async () =>
    (await plan([app('cart', 'a: 2'), app('till', 'a: 2')])).scopes.map((scope) => scope.warnings);
  stage.subscribe(client, { instanceId: 'plain' });
  await stage.pass(1000);
  expect(await warnings()).toEqual([[expect.stringContaining('label one with track=canary')], undefined]);
  stage.subscribe(client, { instanceId: 'canary', labels: { track: 'canary' } });
  await stage.pass(1000);
  expect(await warnings()).toEqual([undefined, undefined]);
});

it.each(['', ' \r\n', '---\n# Source: chart\n', 'null\n'])(
  'refuses to replace values with %j, but not with {}',
  async (blank) => {
    await apply([app('cart', 'a: 1'), app('placeholder', blank)]);
    const { scopes } = await plan([app('cart', blank), app('placeholder', `${blank}\n# later`)]);
    expect(scopes.flatMap(({ errors }) => errors)).toEqual([expect.stringContaining('main is empty')]);
    await apply([app('cart', '{}')]);
  },
);

it('warns of any stage of a given rollout that would select no running instance', async () => {
  stage.subscribe(client, { instanceId: 'plain' });
  await stage.pass(1000);
  const stages = [{ percent: 5 }, { labels: { zone: 'eu' } }].map((select) => ({ select, soakMs: 0 }));
  const { scopes } = await stage.run(store.plan({ namespace, scopes: [app('cart', 'a: 2')], rollout: { stages } }));
  expect(scopes[0]?.warnings).toEqual([expect.stringMatching(/^stage 2 .* zone=eu$/)]);
});

it('shows changed values and the instances that see them', async () => {
  await apply([app('cart', 'a: 1\nb: 1'), app('till', 'a: 1')]);
  const subscriptions = ['eu', 'us'].map((id) => stage.subscribe(client, { instanceId: id, profiles: [id] }));
  await stage.pass(1000);
  const eu = { name: 'main', profile: 'eu', format: 'yaml', content: 'b: 2' } as const;
  const cart = { application: 'cart', documents: [...app('cart', 'a: 1\nb: 1').documents, eu] };
  expect(await plan([cart, app('till', 'a: 1')])).toMatchObject({
    scopes: [
      { documents: [{ profile: 'eu', values: [{ path: '/b', after: 2 }] }], instances: ['eu'], outsideEdits: [] },
    ],
    unchanged: 1,
  });
  await stage.runFor(100, Promise.all(subscriptions.map((one) => one.close())));
});

it('flags an edit outside the folder, and prunes only on request', async () => {
  await apply([app('cart', 'a: 2')]);
  await stage.run(
    store.publish({ scope: 'shop/cart', changes: [{ name: 'hot', format: 'yaml', content: 'h: 1' }], author: 'eve' }),
  );
  const { scopes } = await plan([app('cart', 'a: 2')]);
  expect(scopes).toMatchObject([{ documents: [], unmanaged: ['hot'], outsideEdits: [{ release: 2, author: 'eve' }] }]);
  await apply([app('cart', 'a: 2')], { prune: true });
  expect((await stage.run(store.effective('shop/cart'))).values).toEqual({ a: 2 });
});

it('keeps its hash through its own releases, and through no other', async () => {
  const scopes = [app('cart', 'a: 1'), app('till', 'a: 1')];
  const resumes = await apply(scopes, { count: 1 });
  expect(await plan(scopes, { resumes })).toMatchObject({
    hash: resumes,
    scopes: [{ scope: { application: 'till' } }],
  });
  expect((await plan([scopes[0]!, app('till', 'a: 2')], { resumes })).hash).not.toBe(resumes);
  await stage.publish(store, 'a: 9');
  expect((await plan(scopes, { resumes })).hash).not.toBe(resumes);
});

describe('with defaults', () => {
  const needsUrl = { required: ['url'] };

  it('validates the end state, also of applications that do not change', async () => {
    await apply([app(undefined, 'url: a'), app('cart', 'x: 1', needsUrl)]);
    const { scopes } = await plan([app(undefined, 'other: a'), app('broken', 'a: [')], { force: true });
    const errors = scopes.flatMap(({ errors, scope }) => errors.map((error) => `${scope.application} ${error}`));
    expect(errors).toEqual([expect.stringMatching(/^broken main:1/), expect.stringMatching(/^cart .*url/)]);
  });

  it('orders the releases so that a value can move down and up', async () => {
    const shared = [app(undefined, 'url: a'), app('cart', 'x: 1', needsUrl)];
    for (const scopes of [shared, [app(undefined, 'y: 1'), app('cart', 'url: a', needsUrl)], shared]) {
      await apply(scopes);
      expect((await plan(scopes)).scopes).toEqual([]);
    }
  });
});

it('compares secrets in the clear, and never shows them', async () => {
  const on = stage.store(client, { keys });
  const secret = (password: string, more = '') => [
    app('cart', `p: &p '{encrypt}${password}'\nq: '{encrypt}same'\nr: *p\n${more}`),
  ];
  await apply(secret('hunter2'), { on });
  expect((await plan(secret('hunter2'), {}, on)).scopes).toEqual([]);
  const changed = await plan(secret('hunter3', 'n: 1'), {}, on);
  expect(changed.scopes[0]!.documents[0]!.values.map(({ path }) => path)).toEqual(['/n', '/p', '/r']);
  expect(JSON.stringify(changed)).not.toMatch(/hunter|same/);
});

it.each([
  ['moves into the application', ['host: a', '{}'], ['{}', 'host: a'], ['cart', undefined]],
  ['moves into the defaults', ['{}', 'host: a'], ['host: a', '{}'], [undefined, 'cart']],
  ['stays while the default changes', ['host: a', '{}'], ['host: b', 'host: a'], ['cart', undefined]],
  ['is new, and turned off', ['{}', '{}'], ['ssl: true', 'ssl: false'], ['cart', undefined]],
  ['is new, and overridden', ['{}', '{}'], ['host: a\ndb: 0', 'db: 3'], [undefined, 'cart']],
  ['changes in one place', ['host: a', '{}'], ['host: b', 'size: 1'], [undefined, 'cart']],
])('orders the releases so that a value that %s is never a third one', async (_name, before, after, order) => {
  const folder = ([defaults, own]: string[]) => [app(undefined, defaults!), app('cart', own!)];
  await apply(folder(before));
  expect((await plan(folder(after))).scopes.map(({ scope }) => scope.application)).toEqual(order);
});

it('warns of a key that moves beside a new default, because neither order is safe', async () => {
  await apply([app(undefined, 'host: a'), app('cart', '{}')]);
  const { scopes } = await plan([app(undefined, 'cache: r'), app('cart', 'host: a')]);
  expect(scopes).toMatchObject([{}, { warnings: [expect.stringMatching(/^host will have neither/)] }]);
});

it('lets the defaults wait in a second run, while the half that went first is being rolled out', async () => {
  await apply([app(undefined, 'host: a'), app('cart', '{}')]);
  stage.subscribe(client, { instanceId: 'one' });
  await stage.pass(1000);
  const rollout = { stages: [{ select: { percent: 50 }, soakMs: 600_000 }] };
  await stage.run(store.publish({ scope: 'shop/cart', changes: app('cart', 'host: a').documents, rollout }));
  expect((await plan([app(undefined, '{}'), app('cart', 'host: a')])).scopes).toMatchObject([
    { scope: { application: 'cart' }, rollingOut: 2 },
    { scope: { namespace } },
  ]);
});

it.each([
  ['is new', ['{}', '{}'], ['password: "{encrypt}a"', 'password: own']],
  [
    'becomes secret beside a moved key',
    ['host: a\npassword: a', '{}'],
    ['password: "{encrypt}b"', 'host: a\npassword: own'],
  ],
  [
    'is new beside a secret that moves',
    ['key: "{encrypt}k"', '{}'],
    ['password: "{encrypt}b"', 'key: k\npassword: own'],
  ],
])("encrypts an application's own password if that of the defaults %s", async (_name, before, after) => {
  const on = stage.store(client, { keys });
  for (const [defaults, own] of [before, after]) await apply([app(undefined, defaults!), app('cart', own!)], { on });
  expect((await stage.run(on.getDocument('shop/cart', { name: 'main' }))).content).toMatch(/password: .\{aes-gcm/);
});

it('refuses a plain override of a new secret if a schema puts its application first', async () => {
  const on = stage.store(client, { keys });
  await apply([app(undefined, 'host: a'), app('cart', '{}', { required: ['host'] })], { on });
  const change = (own: string) => [
    app(undefined, 'pin: "{encrypt}a"'),
    app('cart', `host: a\n${own}`, { required: ['host'] }),
  ];
  const errorsOf = async (own: string) => (await plan(change(own), {}, on)).scopes.flatMap(({ errors }) => errors);
  expect(await errorsOf('pin: own')).toEqual([expect.stringContaining('with {encrypt}')]);
  expect(await errorsOf('user: own')).toEqual([]);
  await apply(change('pin: "{encrypt}own"'), { on });
  expect((await stage.run(on.getDocument('shop/cart', { name: 'main' }))).content).toMatch(/pin: .\{aes-gcm/);
});

it('lets the defaults go first, without a warning, for an application that neither exists nor runs', async () => {
  const { scopes } = await plan([app(undefined, 'host: a\ndb: 0'), app('cart', 'db: 3')]);
  expect(scopes.map(({ scope, warnings }) => [scope.application, warnings])).toEqual([
    [undefined, undefined],
    ['cart', undefined],
  ]);
});
