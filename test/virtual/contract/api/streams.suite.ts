/** The same streams and leases in each way. Whatever one of them changes is read back through the other platform. */
import type { TimelineEvent } from '@corral/api';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Body } from '../support/http-api.js';
import { ApiStage } from './api-stage.js';
import { STREAM_WAYS, type Streams, streamsOf } from './stream-ways.js';

/** This outlasts every lease and session several times, so only renewals can bridge it. */
const LONG_MS = 65_000;

describe.each(STREAM_WAYS)('streams and leases, %s', (way) => {
  let stage: ApiStage;
  let streams: Streams;

  const other = () => stage.http(stage.platforms[1]!.url, 'team');
  const read = async (path: string): Promise<Body> => {
    await stage.sleep(1000);
    return (await other().get(`/v1/${path}`)).body;
  };

  beforeAll(async () => {
    stage = await new ApiStage().start();
    streams = streamsOf(stage, way);
  });
  afterAll(async () => {
    await streams.close();
    await stage.stop();
  });

  it('keeps an instance registered until it leaves, and shows each change to a watch', async () => {
    const listed = async () => (await read('registry/services/shop-web/instances')).instances as object[];
    await other().send('PUT', '/v1/registry/services/shop-web/static-instances/old', { address: '127.0.9.2' });
    const seen = streams.watchInstances('shop-web');
    await stage.sleep(100);
    const registration = await streams.register('shop-web', 'a');
    await stage.sleep(LONG_MS);
    await registration.setZone('eu');
    expect(await listed()).toEqual(expect.arrayContaining([expect.objectContaining({ id: 'a', zone: 'eu' })]));
    await registration.leave();
    expect(await listed()).toMatchObject([{ id: 'old' }]);
    expect(seen).toEqual(['+old', '+a', '~a', '-a']);
  });

  it('delivers releases to a subscriber, and tells a publisher what it made of each', async () => {
    const cart = 'config/namespaces/shop/applications/cart';
    const publish = async (n: number): Promise<Body> => {
      const release = { changes: [{ name: 'main', format: 'yaml', content: `n: ${n}` }], wait: { timeoutMs: 5000 } };
      return (await other().send('POST', `/v1/${cart}/releases`, { ...release, force: n < 0 })).body.acknowledgement;
    };
    await publish(1);
    const subscription = await streams.subscribe('cart', 'cart-1');
    await stage.sleep(LONG_MS);
    expect(await publish(2)).toMatchObject({ subscribers: 1, acknowledged: 1, reached: true });
    expect(await publish(-3)).toMatchObject({
      reached: false,
      failed: [{ instanceId: 'cart-1', error: 'n is negative' }],
    });
    expect(subscription.applied).toEqual([1, 2]);
    await subscription.leave();
    expect((await read(`${cart}/subscribers`)).subscribers).toEqual([]);
  });

  it('holds a lock until it is released, and then gives it to the next in line with a higher token', async () => {
    const first = await stage.wait(streams.hold('shop-report', 'first'));
    const waiting = streams.hold('shop-report', 'second');
    await stage.sleep(LONG_MS);
    expect(await read('locks/shop-report')).toMatchObject({
      holders: [{ id: 'first', token: first.token }],
      waiting: [{ id: 'second' }],
    });
    await first.release();
    const second = await stage.wait(waiting);
    expect(second.token).toBeGreaterThan(first.token);
    await second.release();
    expect(await read('locks/shop-report')).toMatchObject({ holders: [], waiting: [] });
  });

  it('follows the active of a failover group from before its first candidate', async () => {
    const seen = streams.watchFailover('shop-db');
    await stage.sleep(100);
    await stage.startCandidates();
    await other().send('POST', '/v1/failover/shop-db/switchover', { to: 'b' });
    await stage.sleep(1000);
    expect([...new Set(seen)]).toEqual([undefined, 'a', 'b']);
    expect(seen.at(-1)).toBe('b');
  });

  it('follows the timeline from now, and continues after a cursor without a gap or a repetition', async () => {
    const service = 'shop-mail';
    const processesIn = (events: TimelineEvent[]) =>
      events.filter(({ kind }) => kind === 'instance.registered').map(({ process }) => process);
    const register = async (id: string): Promise<void> => {
      await other().send('PUT', `/v1/registry/services/${service}/static-instances/${id}`, { address: '127.0.9.2' });
      await stage.sleep(3000);
    };
    await register('before');
    const fromNow = streams.watchEvents({ service });
    await stage.sleep(100);
    await register('a');
    const cursor = fromNow.at(-1)!.id;
    await register('b');
    const resumed = streams.watchEvents({ service, cursor });
    await register('c');
    expect([processesIn(fromNow), processesIn(resumed)]).toEqual([
      ['a', 'b', 'c'],
      ['b', 'c'],
    ]);
  });
});
