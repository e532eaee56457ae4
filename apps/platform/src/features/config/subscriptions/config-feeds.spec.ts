import { TestEnsemble } from '@corral/client/testing';
import { ConfigStore } from '@corral/live-config';
import { silentLogger } from '@corral/primitives';
import { SharedWatches } from '@corral/serving';
import { expect, it, jest } from '@jest/globals';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ConfigFeeds } from './config-feeds.js';

const SCOPE = { namespace: 'shop', application: 'cart' };
const STAGE = { select: { labels: { track: 'canary' } }, soakMs: 60_000 };

async function start() {
  const servers = new TestEnsemble();
  const [client, store] = [await servers.connect(), new ConfigStore(await servers.connect())];
  const watches = jest.spyOn(SharedWatches.of(client, '/corral/config'), 'followCurrent');
  const options = { root: '/corral/config', keys: undefined, logger: silentLogger };
  const feeds = new ConfigFeeds(new Ensemble(client, silentLogger), options);
  const publish = (limit: number, stage?: object) =>
    servers.result(
      store.publish({
        scope: SCOPE,
        changes: [{ name: 'main', format: 'yaml', content: `limit: ${limit}` }],
        rollout: stage && ({ stages: [stage] } as never),
      }),
    );
  /** Returns the list of the revisions that a subscriber gets. */
  const follow = async (instanceId: string, labels = {}) => {
    const seen: string[] = [];
    const target = { ...SCOPE, profiles: [], instanceId, labels };
    await servers.result(
      feeds.during(target, new AbortController().signal, async (feed) => {
        seen.push(feed.event!.revision);
        feed.onChange({ changed: () => seen.push(feed.event!.revision), ended: () => undefined });
      }),
    );
    return seen;
  };
  await publish(1);
  return { servers, store, watches, publish, follow };
}

it('follows an application once for all its subscribers, and once more for its canaries', async () => {
  const { follow, publish, servers, watches } = await start();
  const seen = [];
  for (let n = 0; n < 40; n += 1) seen.push(await follow(`cart-${n}`, n < 10 ? { track: 'canary' } : {}));
  expect(watches).toHaveBeenCalledTimes(2);
  await publish(2, STAGE);
  await servers.pass(100);
  expect(watches).toHaveBeenCalledTimes(4);
  expect(seen.map(String)).toEqual([...Array(10).fill('1.0,2.0'), ...Array(30).fill('1.0')]);
});

it('starts a canary that arrives during a rollout on the candidate, not on the stable release', async () => {
  const { follow, publish } = await start();
  await follow('other');
  await publish(2, STAGE);
  expect(await follow('late', { track: 'canary' })).toEqual(['2.0']);
});

it('never shows a canary the candidate of the next rollout, which does not select it', async () => {
  const { follow, publish, servers, store } = await start();
  const seen = await follow('a', { track: 'canary' });
  await publish(2, STAGE);
  await servers.pass(100);
  await servers.result(store.abort(SCOPE, 'second thoughts'));
  await publish(3, { ...STAGE, select: { labels: { track: 'other' } } });
  await servers.pass(100);
  expect(seen).toEqual(['1.0', '2.0', '1.0']);
});

it('does not send a canary back when its release becomes stable', async () => {
  const { follow, publish, servers, store } = await start();
  const [canary, other] = [await follow('a', { track: 'canary' }), await follow('b')];
  await publish(2, { ...STAGE, promote: 'manual' });
  await servers.pass(100);
  await servers.result(store.promote(SCOPE));
  await servers.pass(100);
  await publish(3);
  await servers.pass(100);
  expect([canary, other]).toEqual([
    ['1.0', '2.0', '3.0'],
    ['1.0', '2.0', '3.0'],
  ]);
});
