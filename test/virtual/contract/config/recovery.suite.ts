/** These tests count what clients send while platforms fail and return, and show when a starting platform lets them in. */
import { remoteApi } from '@corral/api';
import { PlatformClient } from '@corral/platform-client';
import { silentLogger } from '@corral/primitives';
import { LeaseKeeper, SessionlessSubscribers } from '@corral/serving';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';
import { withoutUpgrades } from '../support/without-upgrades.js';
import { fleetOf } from './subscriber-fleet.js';

const INSTANCE = { service: 'shop-cart', id: 'a', address: '127.0.0.1', port: 80 };

describe('the recovery of a fleet', () => {
  const two = new TwoPlatforms();
  const { listed, publish, start } = fleetOf(two);
  const sleep = (ms: number) => two.stage.sleep(ms);
  const crashAll = () => two.platforms.forEach((platform) => platform.crash());
  const connect = () => {
    const host = two.stage.cluster.host();
    return remoteApi(two.stage.platformClient({ urls: [two.platforms[0].url], token: 'team' }, host), host);
  };
  /** The returned function counts the requests from now on whose route ends as given. */
  const countRequests = () => {
    const { mock } = jest.spyOn(PlatformClient.prototype, 'request');
    return (ending: string) => mock.calls.filter(([, path]) => String(path).endsWith(ending)).length;
  };
  const slowLoad = (ms: number) =>
    jest.spyOn(LeaseKeeper.prototype, 'loaded').mockImplementationOnce(() => two.stage.clock.sleep(ms));
  const readiness = () => two.apis[0].get('/health/ready');

  beforeEach(() => publish(1));
  afterEach(() => void jest.restoreAllMocks());

  it('keeps a subscriber present without a request, because its link is a socket', async () => {
    await start('remote', 'a');
    const sent = countRequests();
    await sleep(120_000);
    expect([sent(''), (await listed()).ended]).toEqual([0, []]);
  });

  it('renews a subscriber with the heartbeats of its instance, if its link is a long poll', async () => {
    const { cluster } = two.stage;
    const host = cluster.host();
    const { url } = two.platforms[0];
    const createConnection = () => withoutUpgrades(cluster.connect(url, host));
    const api = remoteApi(two.stage.platformClient({ urls: [url], token: 'team', createConnection }, host), host);
    await two.stage.wait(
      two.stage.cluster.hold(api.config.subscribe('shop/cart', { instanceId: 'a', logger: silentLogger })),
    );
    await two.stage.wait(api.registry.register(INSTANCE));
    await sleep(11_000);
    const sent = countRequests();
    await sleep(120_000);
    expect([sent(''), sent('/link'), (await listed()).ended]).toEqual([24, 24, []]);
  });

  it('stores no second acknowledgement for a subscriber that resumes', async () => {
    const { handle, seen } = await start('remote', 'a');
    await sleep(1000);
    const { mock } = jest.spyOn(SessionlessSubscribers.prototype, 'acknowledge');
    crashAll();
    await sleep(60_000);
    expect(handle.isStale).toBe(true);
    await two.platforms[1].start();
    await sleep(3000);
    expect([mock.calls.length, handle.isStale]).toEqual([0, false]);
    await publish(2);
    await sleep(60_000);
    expect([seen, await listed()]).toMatchObject([[1, 2], { ended: [], subscribers: [{ release: 2 }] }]);
  });

  it('sends the whole configuration to a reader without a record, because the cluster may have been rebuilt', async () => {
    const follows = [
      { key: 'cart', kind: 'config', request: { namespace: 'shop', application: 'cart' }, revision: '1.0' },
    ];
    const { body } = await two.apis[0].send('POST', '/v1/link', { process: '0123456789abcdef', sequence: 9, follows });
    expect(body.events).toMatchObject([{ kind: 'config', revision: '1.0' }]);
  });

  it('does not send a watcher the instances that it has, and tells it that they are current', async () => {
    const api = connect();
    await two.stage.wait(api.registry.register(INSTANCE));
    const updates: string[] = [];
    void (async () => {
      for await (const { kind, stale } of api.registry.watch({ service: INSTANCE.service }))
        updates.push(`${kind} ${stale}`);
    })();
    await sleep(1000);
    crashAll();
    await sleep(5000);
    await two.platforms[0].start();
    await sleep(2000);
    expect(updates).toEqual(['full false', 'delta true', 'delta false']);
  });

  it('refuses connections during the load, and afterwards gives a lock time to be renewed', async () => {
    const { body } = await two.apis[0].send('POST', '/v1/locks/shop-a/leases', { ttlMs: 5000 });
    crashAll();
    slowLoad(9000);
    const starting = two.platforms[0].start();
    await sleep(8000);
    await expect(readiness()).rejects.toThrow();
    await starting;
    expect((await readiness()).status).toBe(200);
    const renew = async () =>
      (await two.apis[0].send('PUT', `/v1/locks/shop-a/leases/${body.leaseId}/heartbeat`)).status;
    await sleep(3000);
    expect(await renew()).toBe(200);
    await sleep(25_000);
    expect(await renew()).toBe(404);
  });

  it('answers a liveness probe and renews locks during a long load, and is ready only after it', async () => {
    const { body } = await two.apis[0].send('POST', '/v1/locks/shop-a/leases', { ttlMs: 15_000 });
    crashAll();
    slowLoad(40_000);
    expect(await two.timeOf(two.platforms[0].start())).toBe(10_000);
    const renewal = await two.apis[0].send('PUT', `/v1/locks/shop-a/leases/${body.leaseId}/heartbeat`);
    expect([renewal.status, (await two.apis[0].get('/health/live')).status]).toEqual([200, 200]);
    await sleep(25_000);
    expect((await readiness()).status).toBe(503);
    await sleep(6000);
    expect((await readiness()).status).toBe(200);
  });

  it('keeps the ports closed for as long as the setting allows', async () => {
    slowLoad(25_000);
    const environment = { CORRAL_PLATFORM_LIMITS_CLOSED_AT_START_MS_MAX: '60000' };
    expect(await two.timeOf(two.stage.cluster.startPlatform({ environment }))).toBe(25_000);
  });

  it('becomes ready although the load hangs', async () => {
    slowLoad(600_000);
    await two.platforms[0].restart();
    await sleep(51_000);
    expect((await readiness()).status).toBe(200);
    expect(two.platforms[0].output).toContain('failed to load the fleet');
  });

  it('starts a platform without an ensemble, which says why it is not ready until it has loaded', async () => {
    await two.stage.killEnsemble();
    slowLoad(20_000);
    expect(await two.timeOf(two.platforms[0].restart())).toBe(5000);
    expect((await two.apis[0].get('/health/live')).status).toBe(200);
    expect(await readiness()).toMatchObject({ status: 503, body: { detail: expect.stringContaining('not reached') } });
    await two.stage.restartEnsemble();
    await sleep(15_000);
    expect(await readiness()).toMatchObject({
      status: 503,
      body: { detail: expect.stringContaining('still loading') },
    });
    await sleep(20_000);
    expect((await readiness()).status).toBe(200);
  });

  it('makes an instance back off from a platform that hangs', async () => {
    await two.stage.wait(connect().registry.register(INSTANCE));
    two.platforms[0].freeze();
    await sleep(60_000);
    const sent = countRequests();
    await sleep(115_000);
    // Each attempt waits 16 s, and is followed by a pause of about 2 s.
    expect([6, 7]).toContain(sent('/link'));
    two.platforms[0].resume();
  });
});
