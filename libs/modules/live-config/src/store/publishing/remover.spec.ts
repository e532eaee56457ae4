/** Removing a configuration on purpose: subscribers can tell it from damage, and it can be undone. */
import { ConnectionLossError } from '@corral/client';
import { intercept, SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { client, stage, store } from '../../store-stage.fake.js';
import { ConflictError, NotFoundError, RolloutActiveError } from '../../values/errors.js';
import type { ConfigStore } from '../config-store.js';

const DAY_MS = 86_400_000;
const SCHEMA = { properties: { a: { type: 'integer' } } };

beforeEach(async () => {
  await stage.publish(store, 'a: 1\n');
  await stage.run(store.setSchema(SCOPE, '*', SCHEMA));
});

describe('a removed application', () => {
  it('is gone from the list, and says who removed it and why', async () => {
    const status = await stage.run(store.remove(SCOPE, { author: 'ann', comment: 'closed', expectedRelease: 2 }));
    const atMs = stage.clock.wallClockMs();
    const removal = { release: 2, author: 'ann', comment: 'closed', atMs };
    expect(status).toMatchObject({ release: 0, lastRelease: 2, removal });
    expect(await stage.run(store.listApplications('shop'))).toEqual([]);
    expect(await stage.run(store.listApplications('shop', { withRemoved: true }))).toEqual(['cart']);
    await expect(stage.run(store.remove(SCOPE))).rejects.toThrow(NotFoundError);
    await expect(stage.run(store.remove({ namespace: 'shop' }))).rejects.toThrow(NotFoundError);
  });

  it('comes back with its schema by a rollback, and without one by a new release', async () => {
    await stage.run(store.remove(SCOPE));
    expect((await stage.run(store.rollback(SCOPE, 1))).release).toMatchObject({ release: 3, schemas: ['*'] });
    expect(await stage.run(store.listApplications('shop'))).toEqual(['cart']);
    await stage.run(store.remove(SCOPE));
    expect((await stage.publish(store, 'a: new\n')).release).toMatchObject({ release: 4, schemas: [] });
    expect((await stage.run(store.status(SCOPE))).removal).toBeUndefined();
  });

  it('is forgotten after 30 days', async () => {
    await stage.run(store.remove(SCOPE));
    const after = (days: number): ConfigStore => stage.store(client, { clock: stage.clockAhead(days * DAY_MS) });
    expect(await stage.run(after(29).collect(SCOPE))).toEqual({ releases: 0, contents: 0 });
    expect(await stage.run(after(31).collect(SCOPE))).toEqual({ releases: 2, contents: 2 });
    await expect(stage.run(store.rollback(SCOPE, 1))).rejects.toThrow(NotFoundError);
  });
});

describe('a removal', () => {
  it('is refused while there are live subscribers, unless forced: they are told that it was on purpose', async () => {
    const subscription = stage.subscribe(client);
    await stage.run(subscription.ready());
    await stage.pass(1000);
    await expect(stage.run(store.remove(SCOPE))).rejects.toThrow('live subscribers: 1');
    await stage.run(store.remove(SCOPE, { comment: 'closed', force: true }));
    await stage.pass(1000);
    expect(subscription.current).toMatchObject({ release: 0, values: {} });
    expect(subscription.removal).toMatchObject({ release: 2, comment: 'closed' });
    expect([subscription.damage, subscription.isStale]).toEqual([undefined, false]);
  });

  it('is refused when another release stands, or one is being rolled out', async () => {
    await expect(stage.run(store.remove(SCOPE, { expectedRelease: 1 }))).rejects.toThrow(ConflictError);
    const rollout = { stages: [{ select: { percent: 10 }, soakMs: 60_000 }] };
    await stage.publish(store, 'a: 3\n', { rollout });
    await expect(stage.run(store.remove(SCOPE))).rejects.toThrow(RolloutActiveError);
  });

  it('whose answer is lost is recognised', async () => {
    const losing = intercept(client, 'multi', async (multi) => {
      await multi();
      throw new ConnectionLossError('multi', undefined);
    });
    expect(await stage.run(stage.store(losing).remove(SCOPE))).toMatchObject({ removal: { release: 2 } });
  });

  it('outlives damage of the current', async () => {
    await stage.run(store.remove(SCOPE));
    await stage.run(client.delete('/corral/config/shop/cart/current'));
    expect((await stage.run(store.status(SCOPE))).removal).toMatchObject({ release: 2 });
    const fresh = stage.subscribe(client);
    expect((await stage.run(fresh.ready())).values).toEqual({});
  });
});
