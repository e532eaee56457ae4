import { describe, expect, it } from '@jest/globals';
import { ConsulCaller, type ConsulReply } from './consul-caller.js';
import { KeyStage, yaml } from './key-stage.js';

describe("the indexes of keys in Consul's API", () => {
  const { config, entries, first, publish, remove, second, set, two } = new KeyStage();

  /** Returns the paths whose blocking queries the change ends. The index of exactly those must have risen. */
  async function wokenBy(paths: readonly string[], change: () => Promise<unknown>): Promise<string[]> {
    const woken = new Map<string, ConsulReply>();
    const before = new Map<string, bigint>();
    for (const path of paths) {
      const { index } = await first.get(`kv/${path}`);
      before.set(path, index);
      second.start(`kv/${path}&index=${index}&wait=10s`).then((reply) => woken.set(path, reply), String);
    }
    await two.stage.sleep(500);
    await change();
    await two.stage.sleep(500);
    const ended = paths.filter((path) => woken.has(path));
    for (const path of paths) {
      const { index, status } = woken.get(path) ?? (await first.get(`kv/${path}`));
      if (status === 200 || ended.includes(path))
        expect([path, index > before.get(path)!]).toEqual([path, ended.includes(path)]);
    }
    await two.stage.sleep(10_000);
    return ended;
  }

  it('move only for the keys that a write, a release or a rollback changes', async () => {
    await publish([yaml('shared: 1')], '_defaults');
    await publish([yaml('db: {host: a, port: 1}')]);
    await set('shop/till/banner', 'one');
    await set('shop/rate', '1');
    const [host, port, db, banner, shared, missing, rate, all] = [
      'till/db/host?',
      'till/db/port?',
      'till/db/?recurse',
      'till/banner?',
      'till/shared?',
      'till/new?',
      'rate?',
      '?recurse',
    ].map((end) => `shop/${end}`);
    const paths = [host!, port!, db!, banner!, shared!, missing!, rate!, all!];
    expect(await wokenBy(paths, () => set('shop/till/banner', 'two'))).toEqual([banner, all]);
    expect(await wokenBy(paths, () => set('shop/till/banner', 'two'))).toEqual([]);
    expect(await wokenBy(paths, () => publish([yaml('db: {host: b, port: 1}')]))).toEqual([host, db, all]);
    expect(await wokenBy(paths, () => publish([yaml('# a comment\ndb: {host: b, port: 1}')]))).toEqual([]);
    expect(await wokenBy(paths, () => config('till/releases/3/rollback', {}))).toEqual([host, db, all]);
    expect(await wokenBy(paths, () => publish([yaml('shared: 2')], '_defaults'))).toEqual([shared, all]);
    expect(await wokenBy(paths, () => remove('shop/till/db/port'))).toEqual([port, db, all]);
    expect(await wokenBy(paths, () => set('shop/till/new', ''))).toEqual([missing, all]);
    expect(await wokenBy(paths, () => set('shop/rate?flags=1', '1'))).toEqual([rate, all]);
    const removal = () => config('till?force=true', undefined, 'DELETE');
    expect(await wokenBy([host!, db!, rate!, all!], removal)).toEqual([host, db, all]);
  });

  it('are the same on a platform that starts after the history has been collected', async () => {
    await set('shop/till/quiet', '1');
    await set('shop/till/quiet', '2');
    const [quiet] = await entries('shop/till/quiet', first);
    expect(quiet!.ModifyIndex).toBeGreaterThan(quiet!.CreateIndex);
    for (let count = 0; count < 225; count++) {
      await publish([yaml(`busy: ${count}`)]);
      // Simulated releases take no time, and a platform loads a burst of them only after a pause.
      if (count % 20 === 0) await two.stage.sleep(200);
    }
    expect((await two.apis[0].get('/v1/config/namespaces/shop/applications/till/releases/2')).status).toBe(404);
    const all = await entries('shop/till/?recurse', first);
    expect([all[1], await entries('shop/till/?recurse', second)]).toEqual([quiet, all]);
    expect((await second.get('kv/shop/till/quiet')).index).toBe(BigInt(quiet!.ModifyIndex));
    await set(`shop/till/quiet?cas=${quiet!.ModifyIndex}`, '3', second);
  });

  it('start anew, alike on both platforms, if their checkpoint is damaged', async () => {
    await set('shop/till/a', '1');
    await set('shop/till/b', '1');
    await two.stage.wait(two.stage.client.set('/corral/config/shop/till/key-indexes', Buffer.from('damaged')));
    await two.platforms[0].restart();
    const all = await entries('shop/till/?recurse', second);
    await set('shop/till/c', '1');
    expect((await entries('shop/till/?recurse', first)).slice(0, 2)).toEqual(all);
  });

  it('rise for a canary that returns on another platform after its release was taken back', async () => {
    await publish([yaml('a: old\nb: 1')]);
    const [here, there] = ([0, 1] as const).map(
      (platform) => new ConsulCaller(two, { token: 'team@canary', platform }),
    );
    const stages = [{ select: { labels: { node: 'canary' } }, soakMs: 0, promote: 'manual' }];
    const waiting = here!.start(`kv/shop/till/a?raw&index=${(await here!.get('kv/shop/till/a')).index}`);
    const [other] = await entries('shop/till/b');
    await two.stage.sleep(1000);
    await publish([yaml('a: bad\nb: 1')], 'till', { rollout: { stages } });
    const staged = await two.stage.wait(waiting);
    expect([staged.text, await entries('shop/till/b', here)]).toEqual(['bad', [other]]);
    await config('till/rollout/abort', { reason: 'test' });
    const reading = there!.start(`kv/shop/till/a?raw&index=${staged.index}`);
    expect(await two.timeOf(reading)).toBeLessThan(100);
    expect([(await reading).text, (await reading).index > staged.index]).toEqual(['old', true]);
  });

  it('move for a list when an older release completes its rollout', async () => {
    await publish([yaml('a: old')]);
    const stages = [{ select: { percent: 50 }, soakMs: 0, promote: 'manual' }];
    await publish([yaml('a: new')], 'till', { rollout: { stages } });
    await set('shop/cart/a', '1');
    const { index } = await first.get('kv/shop/?recurse');
    await config('till/rollout/promote', {});
    const reading = second.start(`kv/shop/?recurse&index=${index}`);
    expect(await two.timeOf(reading)).toBeLessThan(100);
    expect([(await reading).text.includes(btoa('new')), (await reading).index > index]).toEqual([true, true]);
  });

  it('let a release reach a subscriber whose key it does not change', async () => {
    await publish([yaml('a: 1\nb: 1')]);
    const named = new ConsulCaller(two, { token: 'team@web-1' });
    named.start(`kv/shop/till/a?index=${(await named.get('kv/shop/till/a')).index}`).catch(String);
    await two.stage.sleep(1000);
    await publish([yaml('a: 1\nb: 2')]);
    await two.stage.sleep(1000);
    expect((await config('till/subscribers')).subscribers).toMatchObject([{ instanceId: 'web-1', release: 2 }]);
  });
});
