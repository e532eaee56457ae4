/** The watch with real releases and secrets. `watch-judge.spec.ts` has its rules. */
import { SCOPE } from '@corral/live-config/testing';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { client, stage } from '../store-stage.fake.js';
import type { ConfigStore } from '../store/config-store.js';
import type { ConfigSubscription } from '../subscription/config-subscription.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import type { KeyEdit } from '../values/keys/types.js';
import type { Scope } from '../values/names.js';
import { RolloutController } from './controller.js';

const keys = new KeyRing([{ id: 'k', key: randomBytes(32) }]);
let store: ConfigStore;
let controller: RolloutController;
let replicas: ConfigSubscription[];

const set = (name: string, text: string, scope: Scope = SCOPE) =>
  stage.runFor(500, store.publish({ scope, changes: [], edits: [{ name, text }], force: true }));
const valuesOf = (name: string): unknown[] => replicas.map((each) => each.get(name));
const status = (scope: Scope = SCOPE) => stage.run(store.status(scope));

/** The table `stok` fails every request. */
async function serve(seconds: number, until: () => Promise<boolean> | boolean = () => false): Promise<void> {
  for (let second = 0; second < seconds && !(await until()); second += 1) {
    for (const each of replicas)
      each.countRequest(each.get('table') === 'stok' ? 'failed' : 'served', 10, 'GET /items');
    await stage.pass(1000);
  }
}
const isRepaired = (): boolean => !valuesOf('table').includes('stok');

beforeEach(async () => {
  store = stage.store(client, { keys });
  await stage.publish(store, '# The shop\ntable: stock\npassword: "{encrypt}leaked"\nbanner: winter\n');
  await set('region', 'west', { namespace: 'shop' });
  replicas = ['a', 'b', 'c'].map((instanceId) => stage.subscribe(client, { instanceId, keys }));
  controller = new RolloutController(client, store, { keys, clock: stage.clock });
  controller.start();
  await stage.pass(1000);
  await serve(15);
});
afterEach(() => stage.runFor(100, controller.stop()));

it('reverts the keys of a bad change, and keeps a rotation and a change that comes during the experiment', async () => {
  await set('table', 'stok');
  await serve(15);
  await set('password', 'fresh');
  await serve(200, async () => (await status()).watch?.goingBack?.without?.join() === '2');
  const { release: later } = (await set('banner', 'spring')).release;
  await serve(4);
  expect(valuesOf('banner')).toEqual(['spring', 'spring', 'spring']);
  expect(await stage.run(store.acknowledgement(SCOPE, later))).toMatchObject({ reached: true, acknowledged: 3 });
  await serve(60, isRepaired);

  expect([valuesOf('table'), valuesOf('password')]).toEqual([Array(3).fill('stock'), Array(3).fill('fresh')]);
  const history = await stage.run(store.history(SCOPE));
  expect(history[0]).toMatchObject({ author: 'corral', revertOf: 2, emergency: true });
  expect(history.map(({ release, withdrawn }) => [release, withdrawn])).toEqual([
    [7, undefined],
    [6, 'it was made only for a test'],
    [5, undefined],
    [4, 'it was made only for a test'],
    [3, undefined],
    [2, 'reverted by release 7'],
    [1, undefined],
  ]);
  const { content } = await stage.run(store.getDocument(SCOPE, { name: 'main' }, { decrypt: false }));
  expect([content.startsWith('# The shop'), content.includes('fresh')]).toEqual([true, false]);
  await serve(5);
  const { watch } = await status();
  expect([watch?.status, watch?.reason, watch?.goingBack]).toEqual(['watching', undefined, undefined]);
  await expect(stage.run(store.planRelease({ scope: SCOPE, rollback: {} }))).rejects.toThrow('has just reverted');
});

it('finds the bad change of an application although its defaults change too, and keeps those', async () => {
  await set('table', 'stok');
  await serve(3);
  await set('region', 'east', { namespace: 'shop' });
  await serve(240, isRepaired);
  await serve(60);
  expect([valuesOf('table'), valuesOf('region')]).toEqual([Array(3).fill('stock'), Array(3).fill('east')]);
});

const setInEmergency = (name: string, text: string) =>
  stage.runFor(500, store.publish({ scope: SCOPE, changes: [], edits: [{ name, text }], emergency: 'an incident' }));

it('still undoes a bad change after an emergency, whose old secret no replica gets again', async () => {
  await set('table', 'stok');
  await serve(5);
  await setInEmergency('password', 'fresh');
  await serve(1);
  const passwords = new Set<unknown>();
  await serve(200, () => {
    for (const password of valuesOf('password')) passwords.add(password);
    return isRepaired();
  });
  expect([valuesOf('table'), [...passwords]]).toEqual([Array(3).fill('stock'), ['fresh']]);
});

it('keeps an emergency that fails requests on purpose, and the harmless change before it', async () => {
  await set('banner', 'spring');
  await setInEmergency('table', 'stok');
  await serve(240);
  expect([valuesOf('table'), valuesOf('banner')]).toEqual([Array(3).fill('stok'), Array(3).fill('spring')]);
});

it.each([{}, { watchMs: 600_000 }])(
  'never switches a feature on again whose route then fails, with %j',
  async (more) => {
    const flip = (text: string, options: object) =>
      stage.runFor(
        500,
        store.publish({ scope: SCOPE, changes: [], edits: [{ name: 'flags.refund', text }], ...options }),
      );
    const refund = async (seconds: number): Promise<void> => {
      for (let second = 0; second < seconds; second += 1) {
        for (const each of replicas)
          each.countRequest(each.get('flags.refund') === true ? 'served' : 'failed', 10, 'POST /refund');
        await stage.pass(1000);
      }
    };
    await flip('true', { emergency: 'so that it is the baseline' });
    await refund(15);
    await flip('false', more);
    await refund(150);
    expect(valuesOf('flags.refund')).toEqual([false, false, false]);
    expect((await status()).watch?.isStanding).toBe('watchMs' in more || undefined);
  },
);

it('undoes the bad key of a release whose feature somebody has switched off, and keeps that switch', async () => {
  const publish = (...edits: KeyEdit[]) => stage.runFor(500, store.publish({ scope: SCOPE, changes: [], edits }));
  const name = 'flags.search';
  await publish({ name: 'table', text: 'stok' }, { name, flag: { isNew: true, isOn: true, share: 50 } });
  await publish({ name, flag: { isOn: false } });
  const switchedOff = valuesOf(name);
  await serve(150);
  expect(valuesOf('table')).not.toContain('stok');
  expect(valuesOf(name)).toEqual(switchedOff);
});

it('gives the replica of an experiment a later change of a profile that it sees without naming it', async () => {
  await set('table', 'stok');
  await serve(200, async () => (await status()).watch?.goingBack !== undefined);
  const changes = [{ name: 'main', profile: 'without-profile', format: 'yaml', content: 'banner: spring' }] as const;
  await stage.runFor(500, store.publish({ scope: SCOPE, changes, force: true }));
  await serve(4);
  expect(valuesOf('banner')).toEqual(['spring', 'spring', 'spring']);
});
