import { SCOPE } from '@corral/live-config/testing';
import { describe, expect, it } from '@jest/globals';
import { RolloutController } from '../controller/controller.js';
import { encodeAck } from '../records/ack.js';
import { ROOT_DEFAULT, scopePaths } from '../records/paths.js';
import { WATCH_MS_DEFAULT } from '../records/release-watch.js';
import type { ReleaseRequest, ReleaseResult } from '../records/types.js';
import { client, stage, store } from '../store-stage.fake.js';
import type { SourceFormat } from '../values/documents.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import { checkScope, isMisspeltProfile, isSlipOf } from '../values/names.js';

const request = (
  content: string,
  more: Partial<ReleaseRequest> = {},
  format: SourceFormat = 'yaml',
): ReleaseRequest => ({
  scope: SCOPE,
  changes: [{ name: 'main', format, content }],
  ...more,
});
const publish = (...given: Parameters<typeof request>): Promise<ReleaseResult> =>
  stage.run(store.publish(request(...given)));
const set = (name: string, text: string, document?: string): Promise<ReleaseResult> =>
  stage.run(store.publish({ scope: SCOPE, changes: [], edits: [{ name, text, document }] }));
const values = async (): Promise<unknown> => (await stage.run(store.effective(SCOPE))).values;
const FLAG =
  'flags: { f: { state: ENABLED, variants: { a: true, b: false }, targeting: { fractional: [[a, 1], [b, 0]] } } }';

it.each([
  ['version: 1.10', 'would lose its spelling'],
  ['rate-limiter: { version: 1.20 }', 'would lose its spelling'],
  ['apiVersion: 0.10', 'would lose its spelling'],
  ['generate: 3.10', 'would lose its spelling'],
  ['commit: [12e3]', 'would lose its spelling'],
  ['express: off', 'is a boolean'],
  ['debug: off', 'counts as true'],
  ['maintenance-mode: no', 'counts as true'],
  ['inherited: OFF', 'is a boolean'],
  ['flags: { beta: ON }', 'counts as true'],
  ['flags: { beta: no }', 'counts as true'],
  ['proxy: null', '{corral:remove}'],
  ['a.b: 1\na: { b: 2 }', 'two values for a.b'],
  [FLAG.replace('[a, 1]', '[a, 0]'), 'needs a weight above 0'],
  ['# nothing', 'is empty'],
])('refuses %j in a plan as in a release', async (content, message) => {
  await publish('proxy: { host: a }\ninherited: true', { scope: 'shop' });
  await publish('express: true');
  await expect(stage.run(store.planRelease(request(content)))).rejects.toThrow(message);
  await expect(publish(content)).rejects.toThrow(message);
});

it('takes a fraction in any spelling', async () => {
  await publish('width: 0.50\nlr: 1e-3\nbetas: [.9, 0.]');
  expect(await values()).toEqual({ width: 0.5, lr: 0.001, betas: [0.9, 0] });
});

it("refuses TOML's quoted key beside the same dotted one", async () => {
  await expect(publish('a."b.c" = 1\na.b.c = 2', {}, 'toml')).rejects.toThrow('two values for a.b.c');
});

it('lets a stored value that would now be refused stay beside a change', async () => {
  await publish('proxy: { host: a }', { scope: 'shop' });
  await publish('tag: 1.30\nproxy: null', { force: true });
  await set('n', '1');
  const changes = [{ name: 'renamed', format: 'yaml', content: 'tag: 1.30\nsmall: 1.5e-3' }] as const;
  await stage.run(store.publish({ scope: SCOPE, changes }));
  await expect(publish('tag: 1.30\nversion: 1.0\nproxy: null\nv: "1.10"\nn: 0.5')).resolves.toBeDefined();
});

it('takes trailing zeros where the name says that the number is a quantity', async () => {
  await publish('sampling: { probability: 1.0 }\nbackoffMultiplier: 2.0\nTAX_RATE: 0.20\nweights: [0.50, 1.0]');
  expect(await values()).toEqual({
    sampling: { probability: 1 },
    backoffMultiplier: 2,
    TAX_RATE: 0.2,
    weights: [0.5, 1],
  });
});

describe('an edit', () => {
  const edit = (name: string, profile?: string, force?: boolean) =>
    stage.run(store.publish({ scope: SCOPE, changes: [], edits: [{ name, profile, text: '9' }], force }));

  it('is refused for a misspelling of a stored or running profile, but not for a new one', async () => {
    await edit('a', 'prod');
    await stage.run(stage.subscribe(client, { profiles: ['staging'] }).started());
    await stage.pass(1000);
    await expect(edit('a', 'prdo')).rejects.toThrow('of prod;');
    await expect(edit('a', 'stagign')).rejects.toThrow('of staging;');
    for (const profile of ['staging', 'prod2', 'eu', 'us', 'preprod']) await edit('a', profile);
    await edit('a', 'prd', true);
    await edit('b', 'prd');
  });

  it('is refused for a second spelling of a key, but not for a variable beside a live value', async () => {
    await publish('mail: { reply_to: 1 }', { scope: 'shop' });
    await publish('pool: { initial-size: 5 }\nlogLevel: 1');
    await expect(edit('pool.initialSize')).rejects.toThrow('write pool.initial-size');
    await expect(edit('mail.replyTo')).rejects.toThrow('write mail.reply_to');
    for (const name of ['LOG_LEVEL', 'pool.initial-size', 'pool.initial-sizes', 'mail.reply_to']) await edit(name);
    await edit('pool.initialSize', undefined, true);
    await edit('pool.initialSize', 'eu');
  });
});

it('keeps the words of YAML 1.1 that count as true either way, or that are usual as words', async () => {
  await publish('spring: { main: { banner-mode: off } }\ncache: yes\nlog: OFF\nflags: { answer: "no" }');
  expect(await values()).toEqual({
    spring: { main: { 'banner-mode': 'off' } },
    cache: 'yes',
    log: 'OFF',
    flags: { answer: 'no' },
  });
});

it('takes `off` where it is meant as a word', async () => {
  await publish('mode: auto\nkept: off', { force: true });
  const flag =
    '{ state: ENABLED, variants: { on: true, off: false }, defaultVariant: off, targeting: { fractional: [[on, 1], [off, 9]] } }';
  await publish(`mode: off\nkept: off\nquoted: 'no'\nlevel: OFF\ntext: no way\nflags: { f: ${flag} }`);
  await set('typed', 'off');
  expect(await values()).toMatchObject({ mode: 'off', kept: 'off', quoted: 'no', level: 'OFF', typed: 'off' });
});

it('refuses an edit that another document hides, or the profile of every replica', async () => {
  await publish('a: 1\nb: 1');
  const changes = [
    { name: 'zz', format: 'yaml', content: 'a: 2' },
    { name: 'main', profile: 'eu', format: 'yaml', content: 'b: 2' },
  ] as const;
  await stage.run(store.publish({ scope: SCOPE, changes }));
  await expect(set('a', '3', 'main')).rejects.toThrow('--document zz');
  expect((await set('b', '3')).warnings).toEqual([expect.stringContaining('--profile eu')]);
  await stage.run(stage.subscribe(client, { profiles: ['eu'] }).started());
  await stage.pass(1000);
  await expect(set('b', '4')).rejects.toThrow('--profile eu');
});

it('refuses an emergency that the profile of one replica hides, until that profile has the value too', async () => {
  const edit = (text: string, more: Partial<ReleaseRequest> = {}, profile?: string): Promise<ReleaseResult> =>
    stage.run(store.publish({ scope: SCOPE, changes: [], edits: [{ name: 'b', text, profile }], ...more }));
  await edit('1');
  await edit('2', {}, 'eu');
  for (const profiles of [['eu'], []])
    await stage.run(stage.subscribe(client, { profiles, instanceId: `i${profiles.length}` }).started());
  await stage.pass(1000);
  await edit('3');
  await expect(edit('0', { emergency: 'down' })).rejects.toThrow('--profile eu');
  await edit('0', { emergency: 'down' }, 'eu');
  await edit('0', { emergency: 'down' });
});

it('refuses an edit of a secret while an application or a profile keeps a copy of the old one', async () => {
  const keyed = stage.store(client, { keys: new KeyRing([{ id: 'k', key: Buffer.alloc(32) }]) });
  const edit = (scope: string, text: string, profile?: string): Promise<ReleaseResult> =>
    stage.run(keyed.publish({ scope, changes: [], edits: [{ name: 'password', text, profile }] }));
  for (const scope of ['shop', 'shop/cart']) await edit(scope, 'leaked');
  await edit('shop/billing', 'its own');
  await edit('shop/cart', 'leaked', 'eu');
  await expect(edit('shop', 'fresh')).rejects.toThrow('shop/cart keeps the old password');
  await expect(edit('shop/cart', 'fresh')).rejects.toThrow('document eu/main');
  await edit('shop/cart', 'fresh', 'eu');
  await edit('shop/cart', 'fresh');
  expect((await edit('shop', 'fresh')).warnings).toBeUndefined();
});

it('lets the strongest layer replace a flag whole, and a part of a definition change that part', async () => {
  await publish(FLAG, { scope: 'shop' });
  await set('flags.f', 'False');
  expect(await values()).toEqual({ flags: { f: false } });
  await publish('flags: { f: { state: ENABLED, variants: { c: true } } }');
  expect(await values()).toEqual({ flags: { f: { state: 'ENABLED', variants: { c: true } } } });
  await publish('flags.f.state: DISABLED');
  expect(await values()).toMatchObject({ flags: { f: { state: 'DISABLED', variants: { a: true } } } });
});

it('refuses a mistyped scope, and creates a new one', async () => {
  await publish('a: 1');
  for (const scope of ['shop/catr', 'shpo/cart']) await expect(publish('a: 2', { scope })).rejects.toThrow('--force');
  for (const scope of ['shop/card', 'shop/cart2', 'shops/till']) await publish('a: 2', { scope });
  await publish('a: 2', { scope: 'shop/carts', force: true });
  const slips = ['biling', 'billling', 'Billing', 'bolling', 'billing-a', 'billing-2', 'mailing'];
  expect(slips.filter((name) => isSlipOf(name, 'billing'))).toEqual(slips.slice(0, 4));
  const regions = ['shpo-us', 'shopus', 'shop-uk', 'shop-aus', 'shop-su'];
  expect(regions.filter((name) => isSlipOf(name, 'shop-us'))).toEqual(regions.slice(0, 2));
});

it('takes another spelling of an environment for a misspelt profile, but not a sibling', () => {
  const names = ['production', 'Production', 'prd', 'prod', 'prod-eu', 'prod2', 'preprod', 'dev', 'products'];
  expect(names.filter((name) => isMisspeltProfile(name, 'prod'))).toEqual(names.slice(0, 3));
});

it('refuses a misspelt flag, also among many, but not a sibling or a file that knows both names', async () => {
  const many = Array.from({ length: 600 }, (_, i) => `other-${i}: true`).join(', ');
  await publish(`flags: { inherited: true, ${many} }`, { scope: 'shop' });
  await publish('flags: { new-checkout: true, coupon: true }');
  await expect(set('flags.new-chekout', 'false')).rejects.toThrow('write flags.new-checkout');
  await expect(set('flag.new-checkout', 'false')).rejects.toThrow('write flags.new-checkout');
  await expect(set('flags.inheritted.state', 'DISABLED')).rejects.toThrow('write flags.inherited');
  for (const name of ['new-checkout-v2', 'old-checkout', 'inherited']) await set(`flags.${name}`, 'false');
  await publish('flags: { new-checkout: true, new-checkouts: true, coupons: true }');
});

it("refuses a rollback over a colleague's emergency, but not over one's own", async () => {
  await publish('a: 1');
  await publish('a: 2', { emergency: 'down', author: 'ada' });
  await expect(stage.run(store.rollback(SCOPE, 1, { author: 'ci' }))).rejects.toThrow(/by ada \(down\).*--force/);
  await expect(stage.run(store.emergencyRollback(SCOPE, 1, 'too', { author: 'ci' }))).rejects.toThrow('--force');
  await stage.run(store.rollback(SCOPE, 1, { author: 'ada' }));
});

it('releases an emergency beside a replica that rejects the current release, unless it reaches no other', async () => {
  await publish('a: 1');
  const validators = [({ values: all }: { values: object }) => ('modern' in all ? [{ path: '', message: 'no' }] : [])];
  await stage.run(stage.subscribe(client, { instanceId: 'old', validators }).started());
  await publish('modern: 1', { force: true });
  await stage.pass(1000);
  await expect(publish('modern: 2', { emergency: 'down' })).rejects.toThrow('old would reject');
  await stage.run(stage.subscribe(client, { instanceId: 'new' }).started());
  await stage.pass(1000);
  await publish('modern: 2', { emergency: 'down' });
  expect(await values()).toEqual({ modern: 2 });
});

describe('with running replicas', () => {
  /** Each replica's validator rejects `invalid`, and its handler fails if `failsIn` has its name. */
  async function start(): Promise<RolloutController> {
    await publish('failsIn: ""');
    for (const instanceId of ['a', 'b']) {
      const validators = [
        ({ values: all }: { values: object }) => ('invalid' in all ? [{ path: '', message: 'no' }] : []),
      ];
      const replica = stage.subscribe(client, { instanceId, validators });
      await stage.run(replica.started());
      replica.onChange(({ get }) => {
        if (String(get('failsIn')).includes(instanceId)) throw new Error('crash');
      });
    }
    const controller = new RolloutController(client, store, { clock: stage.clock });
    controller.start();
    await stage.pass(1000);
    return controller;
  }

  it('refuses what one would reject, and releases a key that none knows while one is frozen', async () => {
    const controller = await start();
    await expect(publish('invalid: true')).rejects.toThrow(/a would reject.*--force/);
    const frozen = await stage.client({ sessionTimeoutMs: 30_000 });
    stage.subscribe(frozen, { instanceId: 'c' });
    await stage.pass(1000);
    stage.ensemble.silence(frozen);
    expect((await stage.runFor(6000, store.publish(request('unknown: 1')))).release.release).toBe(2);
    await stage.run(controller.stop());
  });

  it('names the way to a string if a replica expects one, because --force would not help', async () => {
    await publish('size: 1');
    const validators = [
      ({ values: all }: { values: object }) =>
        'zip' in all ? [{ path: 'zip', message: 'Expected string, received number' }] : [],
    ];
    await stage.run(stage.subscribe(client, { instanceId: 'a', validators }).started());
    await expect(publish('zip: 12345')).rejects.toThrow(
      /received number; pass --type string, or quote the value in a file$/,
    );
  });

  it.each([
    ['rejected', ['failsIn: ab', 'failsIn: ab\nn: 1'], { failsIn: '' }, []],
    // The good release has not passed its watch yet, so the controller keeps its scope.
    ['good', ['failsIn: x', 'failsIn: ab'], { failsIn: 'x' }, ['shop,cart']],
  ])(
    'goes back to values that replicas accept if a rejected release follows a %s one at once',
    async (_, texts, left, watched) => {
      const controller = await start();
      await stage.run(controller.stop());
      for (const text of texts) await publish(text);
      const next = new RolloutController(client, store, { clock: stage.clock });
      next.start();
      await stage.pass(10_000);
      expect(await values()).toEqual(left);
      expect(await stage.run(client.children('/corral/config/_rollouts').catch(() => []))).toEqual(watched);
      await stage.run(next.stop());
    },
  );

  it.each([
    ['all reject', 'ab', false, ''],
    ['one rejects', 'a', false, 'a'],
    ['all reject, but which was forced', 'ab', true, 'ab'],
  ])(
    'fails the wait for a release that %s, and withdraws only the first kind',
    async (_what, failsIn, force, inForce) => {
      const controller = await start();
      const waiting = store.publish(request(`failsIn: ${failsIn}`, { force }), { wait: { share: 0.5 } });
      expect((await stage.runFor(5000, waiting)).acknowledgement?.reached).toBe(false);
      expect(await values()).toEqual({ failsIn: inForce });
      // A release that stays is watched, so the controller keeps its scope until then.
      await stage.pass(WATCH_MS_DEFAULT + 60_000);
      expect(await values()).toEqual({ failsIn: inForce });
      expect(await stage.run(client.children('/corral/config/_rollouts').catch(() => []))).toEqual([]);
      await stage.run(controller.stop());
    },
  );
});

it('refuses an implied profile only while a subscriber that needs it would skip it', async () => {
  const publishFor = (profile: string): Promise<ReleaseResult> =>
    publish('', { changes: [{ name: 'main', profile, format: 'yaml', content: `for: ${profile}` }] });
  await publish('a: 1');
  await stage.run(stage.subscribe(client, { profiles: ['eu', 'prod'] }).started());
  await stage.pass(1000);
  const old = encodeAck({ release: 1, defaultsRelease: 0, labels: {}, details: {} });
  await stage.run(client.create(`${scopePaths(ROOT_DEFAULT, checkScope(SCOPE)).acks}/:old`, old));
  await expect(publishFor('without-profile')).rejects.toThrow('would not reach old');
  // The preflight waits for the record above, which never answers.
  const published = publishFor('eu.and.prod');
  await stage.pass(20_000);
  expect((await published).release.release).toBe(2);
});
