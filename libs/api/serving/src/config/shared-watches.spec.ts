import { UnimplementedError } from '@corral/client';
import type { Scope } from '@corral/live-config';
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { OpCode } from '@corral/model';
import { describe, expect, it } from '@jest/globals';
import { SharedWatches } from './shared-watches.js';

async function open(hasRecursiveWatches = true) {
  const requests: OpCode[] = [];
  const stage = new ConfigStage({
    memberCount: 1,
    onRequest: (type) => void (type === OpCode.ping || requests.push(type)),
  });
  const [client, writer] = [await stage.client(), await stage.client()];
  if (!hasRecursiveWatches) {
    client.watchEvents = () => ({
      [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new UnimplementedError('addWatch', '/')) }),
    });
  }
  const follow = (scope: Scope = SCOPE) => {
    const releases: number[] = [];
    const stop = SharedWatches.of(client, '/corral/config').followCurrent(scope, {
      onValue: ({ current }) => releases.push(current.lastRelease),
    });
    return { releases, stop };
  };
  return { stage, client, store: stage.store(writer), follow, requests };
}

describe.each([true, false])('shared watches, with recursive watches %s', (hasRecursiveWatches) => {
  it('give each follower every release once, also one that was made during an outage', async () => {
    const { stage, client, store, follow } = await open(hasRecursiveWatches);
    const first = follow();
    await stage.pass(100);
    await stage.publish(store, 'a: 1');
    await stage.pass(100);
    const second = follow();
    await stage.pass(100);
    stage.ensemble.cut(client);
    await stage.pass(20_000);
    await stage.publish(store, 'a: 2');
    stage.ensemble.heal(client);
    await stage.pass(10_000);
    first.stop();
    await stage.publish(store, 'a: 3');
    await stage.pass(100);
    expect([first.releases, second.releases]).toEqual([
      [0, 1, 2],
      [1, 2, 3],
    ]);
  });
});

it('a new follower starts with what its own client has just written', async () => {
  const { stage, client, follow } = await open();
  follow();
  await stage.pass(100);
  const own = stage.store(client);
  const published = own.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content: 'a: 1' }] });
  const { releases } = await stage.run(published.then(() => follow()));
  await stage.pass(100);
  expect(releases).toEqual([1]);
});

it('a hundred applications and their common defaults cost a few requests, and one watch until the last has ended', async () => {
  const { stage, store, follow, requests } = await open();
  const scopes = Array.from({ length: 100 }, (_, index) => ({ namespace: 'shop', application: `app-${index}` }));
  for (const scope of scopes) await stage.publish(store, 'a: 1', { scope });
  requests.length = 0;
  const all = scopes.flatMap((scope) => [follow(scope), follow({ namespace: 'shop' })]);
  await stage.pass(100);
  expect(all.filter(({ releases }) => releases.length !== 1)).toEqual([]);
  expect(requests.length).toBeLessThan(15);
  // A member counts a recursive watch once for data and once for children.
  expect(stage.ensemble.watchCount).toBe(2);
  for (const { stop } of all) stop();
  await stage.pass(100);
  expect(stage.ensemble.watchCount).toBe(0);
});
