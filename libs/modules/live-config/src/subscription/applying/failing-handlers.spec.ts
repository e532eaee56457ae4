import { MemoryCopy, SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { stage, store } from '../../store-stage.fake.js';
import type { SubscriptionOptions } from '../types.js';

/** An instance with a handler that cannot connect to the URL `bad`, unless it is `tolerant`. */
async function instance(
  instanceId: string,
  { tolerant = false, ...options }: SubscriptionOptions & { tolerant?: boolean } = {},
) {
  const client = await stage.client();
  const subscription = stage.subscribe(client, { instanceId, ...options });
  await stage.run(subscription.ready());
  const calls: string[] = [];
  subscription.onChange((now, before) => void calls.push(`${before?.get<string>('url')}>${now.get<string>('url')}`));
  subscription.onChange(({ get }) => {
    if (get('url') === 'bad' && !tolerant) throw new Error('cannot connect');
  });
  await stage.pass(500);
  return { subscription, calls, client };
}

async function release(content: string): Promise<void> {
  await stage.publish(store, content);
  await stage.pass(1000);
}

beforeEach(() => release('url: good'));

describe('a release whose handler fails', () => {
  it('leaves the previous values in force, and the handlers that ran return to them', async () => {
    const { subscription, calls } = await instance('a');
    const streamed: unknown[] = [];
    void (async () => {
      for await (const { get } of subscription) streamed.push(get('url'));
    })();
    await release('url: bad');
    expect([subscription.get('url'), calls, streamed]).toEqual(['good', ['good>bad', 'bad>good'], ['good']]);
    expect(await stage.run(store.subscribers(SCOPE))).toEqual([
      {
        instanceId: 'a',
        incarnation: expect.any(String),
        host: expect.any(String),
        profiles: [],
        labels: {},
        release: 1,
        defaultsRelease: 0,
        failed: { release: 2, defaultsRelease: 0, error: 'a handler failed: cannot connect' },
      },
    ]);
  });

  it('is tried again with the next release', async () => {
    const { subscription } = await instance('a');
    await release('url: bad');
    await release('url: bad\nother: 1');
    expect(await stage.run(store.acknowledgement(SCOPE, 3))).toMatchObject({ acknowledged: 0, failedCount: 1 });
    await release('url: better\nother: 1');
    expect([subscription.current.values, subscription.lastFailure]).toEqual([{ url: 'better', other: 1 }, undefined]);
  });

  it('is forgotten without another call when its rollout is aborted', async () => {
    const { subscription, calls } = await instance('a');
    await stage.publish(store, 'url: bad', { rollout: { stages: [{ select: { percent: 100 }, soakMs: 60_000 }] } });
    await stage.pass(1000);
    await stage.run(store.abort(SCOPE, 'failed'));
    await stage.pass(1000);
    expect([calls, subscription.lastFailure]).toEqual([['good>bad', 'bad>good'], undefined]);
  });

  it('does not reach the local copy', async () => {
    const copy = new MemoryCopy();
    await instance('a', { localCopy: { store: copy } });
    await release('url: bad');
    expect(Buffer.from(copy.bytes!).toString()).toContain('url: good');
  });
});

describe('a new instance', () => {
  it('starts on what the others run if all of them reject the current release', async () => {
    await instance('a');
    await release('url: bad');
    await release('url: bad\nother: 1');
    const { subscription } = await instance('b');
    await stage.pass(20_000);
    expect(subscription.current.release).toBe(1);
    expect(subscription.lastFailure).toMatchObject({
      release: 3,
      error: expect.stringContaining('not tried, because a rejected it'),
    });
  });

  it('starts on what the others run if one of them is stuck on a withdrawn candidate', async () => {
    await instance('a');
    const canary = await instance('b', { labels: { track: 'canary' } });
    await release('url: bad');
    const stages = [{ select: { labels: { track: 'canary' } }, soakMs: 60_000 }];
    await stage.publish(store, 'url: candidate', { rollout: { stages } });
    await stage.pass(1000);
    await stage.run(store.abort(SCOPE, 'too slow'));
    await release('url: bad\nother: 1');
    const { subscription } = await instance('c');
    expect([canary.subscription.get('url'), subscription.get('url')]).toEqual(['candidate', 'good']);
  });

  it('prefers the target of a rollback to a peer that runs nothing but defaults', async () => {
    const scope = { ...SCOPE, application: 'late' };
    await stage.publish(store, 'log: info', { scope: { namespace: scope.namespace } });
    const start = async (instanceId: string) => {
      const subscription = stage.subscribe(await stage.client(), { instanceId }, scope);
      await stage.runFor(500, subscription.started());
      return subscription;
    };
    const fail = () => Promise.reject(new Error('stuck'));
    const [a, b] = [await start('a'), await start('b')];
    a.onChange(fail);
    for (const content of ['url: good', 'url: bad']) await stage.publish(store, content, { scope });
    await stage.pass(1000);
    b.onChange(fail);
    await stage.runFor(1000, store.rollback(scope, 1));
    expect([a, b, await start('c')].map((each) => each.get('url'))).toEqual([undefined, 'bad', 'good']);
  });

  it.each([0, 1])('prefers a rollback to a peer that is behind its target, %d releases later', async (later) => {
    const [a, b] = [await instance('a'), await instance('b')];
    const fail = () => Promise.reject(new Error('stuck'));
    a.subscription.onChange(fail);
    await release('url: rotated');
    await release('url: wrong');
    b.subscription.onChange(fail);
    await stage.runFor(1000, store.rollback(SCOPE, 2));
    if (later > 0) await release('url: rotated\nother: 1');
    const urls = [a, b, await instance('c')].map(({ subscription }) => subscription.get('url'));
    expect(urls).toEqual(['good', 'wrong', 'rotated']);
  });

  it('starts on the current release if one instance runs it', async () => {
    await instance('a');
    await instance('b', { tolerant: true });
    await release('url: bad');
    expect((await instance('c')).subscription.current.release).toBe(2);
  });

  it('tries the release with its own handlers once those that rejected it are gone', async () => {
    const old = await instance('a');
    await release('url: bad');
    const [fixed, second] = [await instance('b', { tolerant: true }), await instance('c')];
    await stage.run(old.subscription.close());
    await stage.pass(12_000);
    expect([fixed.calls, second.calls]).toEqual([['good>bad'], ['good>bad', 'bad>good']]);
  });

  it('does not start on a candidate during which its predecessor died', async () => {
    const crashed = await instance('a');
    await stage.publish(store, 'url: fatal', { rollout: { stages: [{ select: { percent: 100 }, soakMs: 60_000 }] } });
    await stage.pass(1000);
    stage.ensemble.cut(crashed.client);
    const { subscription } = await instance('a');
    expect([subscription.get('url'), subscription.lastFailure?.error]).toEqual([
      'good',
      expect.stringContaining('ended abruptly'),
    ]);
  });

  it('starts on such a candidate if nothing else is valid, and still reports a failed handler after the promotion', async () => {
    const crashed = await instance('a');
    await stage.publish(store, 'url: new', { rollout: { stages: [{ select: { percent: 100 }, soakMs: 60_000 }] } });
    await stage.pass(1000);
    stage.ensemble.cut(crashed.client);
    const subscription = stage.subscribe(await stage.client(), {
      instanceId: 'a',
      validators: [({ get }) => (get('url') === 'new' ? [] : [{ path: 'url', message: 'must be new' }])],
    });
    subscription.onChange(() => {
      throw new Error('cannot connect');
    });
    await stage.run(subscription.ready());
    await stage.run(store.promote(SCOPE));
    await stage.pass(1000);
    expect(subscription.get('url')).toBe('new');
    expect(subscription.lastFailure).toMatchObject({ release: 2, error: 'a handler failed: cannot connect' });
  });

  it.each([
    ['takes it when it has become stable', () => store.promote(SCOPE), 'new'],
    ['never takes it if it is withdrawn', () => store.abort(SCOPE, 'it kills'), 'good'],
  ])('skips such a candidate, and %s', async (_name, endRollout, url) => {
    const crashed = await instance('a');
    await stage.publish(store, 'url: new', { rollout: { stages: [{ select: { percent: 100 }, soakMs: 60_000 }] } });
    await stage.pass(1000);
    stage.ensemble.cut(crashed.client);
    const { calls, subscription } = await instance('a');
    await stage.pass(10_000);
    expect(subscription.get('url')).toBe('good');
    await stage.run(endRollout());
    await stage.pass(1000);
    expect([subscription.get('url'), subscription.lastFailure]).toEqual([url, undefined]);
    expect(calls).toEqual(url === 'new' ? ['good>new'] : []);
  });
});
