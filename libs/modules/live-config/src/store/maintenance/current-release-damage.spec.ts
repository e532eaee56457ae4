/** The current release names the release that stands. An operator may delete or overwrite it: no subscriber loses its configuration, and writers go on. */
import type { Client } from '@corral/client';
import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { RolloutController } from '../../controller/controller.js';
import { client, stage, store } from '../../store-stage.fake.js';

const HOME = '/corral/config/shop/cart';
const CURRENT = `${HOME}/current`;

beforeEach(async () => {
  await stage.publish(store, 'a: 1\n');
  await stage.publish(store, 'a: 2\n');
});

const damages: [string, (client: Client) => Promise<unknown>][] = [
  ['deleted', (client) => client.delete(CURRENT)],
  ['emptied', (client) => client.set(CURRENT, '')],
  ['overwritten', (client) => client.set(CURRENT, 'hello')],
  ['overwritten with JSON', (client) => client.set(CURRENT, '{"format":1}')],
  [
    'deleted with its backup',
    async (client) => {
      await client.set(`${HOME}/releases`, '');
      await client.delete(CURRENT);
    },
  ],
];

describe.each(damages)('a current release that was %s', (_how, damage) => {
  it('leaves running and new subscribers with the last release, and says so', async () => {
    const logged: unknown[] = [];
    const running = stage.subscribe(client, { logger: (level, ...line) => logged.push([level, line]) });
    await stage.run(running.ready());
    const seen: unknown[] = [];
    running.onChange(({ values }) => void seen.push(values));

    await stage.run(damage(client));
    await stage.pass(1000);
    expect([running.get('a'), seen]).toEqual([2, []]);
    expect(running.damage).toContain(CURRENT);
    expect(JSON.stringify(logged)).toContain(CURRENT);
    const [subscriber] = await stage.run(store.subscribers(SCOPE));
    expect(subscriber).toMatchObject({ release: 2, failed: { error: expect.stringContaining(CURRENT) } });

    const fresh = stage.subscribe(await stage.client(), { profiles: ['new'] });
    expect((await stage.run(fresh.ready())).values).toEqual({ a: 2 });
    expect((await stage.run(store.effective(SCOPE))).values).toEqual({ a: 2 });
  });

  it('is rebuilt by the next release', async () => {
    const running = stage.subscribe(client);
    await stage.run(running.ready());
    await stage.run(damage(client));
    expect((await stage.publish(store, 'a: 3\n')).release).toMatchObject({ release: 3, parent: 2 });
    await stage.pass(1000);
    expect([running.get('a'), running.damage]).toEqual([3, undefined]);
    expect((await stage.run(store.rollback(SCOPE, 1))).release).toMatchObject({ release: 4 });
  });

  it('is rebuilt by a platform', async () => {
    const controller = new RolloutController(client, store, { clock: stage.clock });
    controller.start();
    await stage.pass(1000);
    const running = stage.subscribe(client);
    await stage.run(running.ready());
    await stage.run(damage(client));
    await stage.pass(11_000);
    expect(controller.repairedCount).toBeGreaterThan(0);
    expect([running.get('a'), running.damage]).toEqual([2, undefined]);
    expect(JSON.parse((await stage.run(client.get(CURRENT))).data.toString())).toMatchObject({ lastRelease: 2 });
    await stage.runFor(100, controller.stop());
  });
});

it('a gradual release that was rolled back does not come back with a current release that is rebuilt from records', async () => {
  const rollout = { stages: [{ select: { percent: 10 }, soakMs: 60_000 }] };
  await stage.publish(store, 'a: bad\n', { rollout });
  await stage.run(store.abort(SCOPE, 'it was bad'));
  await stage.run(client.set(`${HOME}/releases`, ''));
  await stage.run(client.delete(CURRENT));
  expect((await stage.run(store.effective(SCOPE))).values).toEqual({ a: 2 });
  expect((await stage.publish(store, 'a: 4\n')).release).toMatchObject({ release: 4, parent: 2 });
});

it('a gradual release goes on from the backup', async () => {
  const rollout = { stages: [{ select: { percent: 10 }, soakMs: 60_000, promote: 'manual' }] } as const;
  await stage.publish(store, 'a: 3\n', { rollout });
  await stage.run(client.delete(CURRENT));
  await stage.run(client.deleteRecursive('/corral/config/_rollouts'));
  expect((await stage.run(store.status(SCOPE))).rollout).toMatchObject({ release: 3, base: 2 });
  expect(await stage.run(store.promote(SCOPE))).toMatchObject({ release: 3, rollout: undefined });
});

it('an application whose znodes are all gone keeps its running subscribers, and can be released again', async () => {
  const running = stage.subscribe(client);
  await stage.run(running.ready());
  await stage.run(client.deleteRecursive(HOME));
  await stage.pass(1000);
  expect([running.get('a'), running.isStale]).toEqual([2, true]);
  expect(running.damage).toContain('all releases');
  await stage.publish(store, 'a: 5\n');
  await stage.pass(1000);
  expect([running.get('a'), running.isStale, running.damage]).toEqual([5, false, undefined]);
});

it('an application whose current and records are all unreadable keeps its running subscribers', async () => {
  const running = stage.subscribe(client);
  await stage.run(running.ready());
  for (const znode of ['releases', 'releases/0000000001', 'releases/0000000002']) {
    await stage.run(client.set(`${HOME}/${znode}`, 'hello'));
  }
  await stage.run(client.delete(CURRENT));
  await stage.pass(1000);
  expect([running.get('a'), running.isStale]).toEqual([2, true]);
  expect((await stage.publish(store, 'a: 3\n')).release.release).toBe(3);
  await stage.pass(1000);
  expect([running.get('a'), running.isStale, running.damage]).toEqual([3, false, undefined]);
});

it('a new application is not taken for a damaged one', async () => {
  const subscription = stage.subscribe(client, {}, { namespace: 'shop', application: 'new' });
  expect((await stage.run(subscription.ready())).values).toEqual({});
  expect([subscription.damage, subscription.isStale]).toEqual([undefined, false]);
});
