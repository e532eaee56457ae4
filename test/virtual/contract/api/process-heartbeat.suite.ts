/** A process that is both an instance and a subscriber sends one heartbeat for the two. */
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { remoteApi } from '@corral/api';
import { ApiStage } from './api-stage.js';

const JOINT = '/v1/process-heartbeat';
const CART = 'config/namespaces/shop/applications/cart';

describe('the heartbeat of a process', () => {
  let stage: ApiStage;
  let token: string;
  beforeEach(async () => {
    token = 'team';
    stage = await new ApiStage().start();
  });
  afterEach(() => stage.stop());

  const other = (name = 'team') => stage.http(stage.platforms[1]!.url, name);
  const present = async () => {
    const instances = (await other().get('/v1/registry/services/shop-cart/instances')).body.instances as {
      id: string;
    }[];
    const subscribers = (await other().get(`/v1/${CART}/subscribers`)).body.subscribers as { instanceId: string }[];
    return [...instances.map(({ id }) => id), ...subscribers.map(({ instanceId }) => instanceId)];
  };

  /** `jointRoute` replaces the route of the joint heartbeat. */
  async function startProcess(jointRoute = JOINT) {
    await other().send('POST', `/v1/${CART}/releases`, {
      changes: [{ name: 'main', format: 'yaml', content: 'n: 1' }],
    });
    const platform = stage.platformClient({ urls: stage.platforms.map(({ url }) => url), token: () => token });
    const heartbeats: string[] = [];
    const request = platform.request.bind(platform) as (method: string, path: string, input: object) => Promise<never>;
    platform.request = (method: string, path: string, input: object) => {
      if (path.endsWith('heartbeat')) heartbeats.push(path);
      return request(method, path === JOINT ? jointRoute : path, input);
    };
    const api = remoteApi(platform, stage.cluster.caller);
    const registration = await stage.wait(
      api.registry.register({ service: 'shop-cart', id: 'instance', address: '127.0.9.1' }),
    );
    await stage.sleep(1700);
    await stage.wait((await stage.wait(api.config.subscribe('shop/cart', { instanceId: 'subscriber' }))).started());
    await stage.sleep(10_000);
    heartbeats.length = 0;
    const close = () => stage.wait(api.close().finally(() => platform.close()));
    return { heartbeats, registration, close };
  }

  it('renews both roles with one request, and tells the instance what an operator has set', async () => {
    const { close, heartbeats, registration } = await startProcess();
    await other().send('PATCH', '/v1/registry/services/shop-cart/instances/instance', { weight: 3 });
    await stage.sleep(120_000);
    expect(await present()).toEqual(['instance', 'subscriber']);
    // The subscriber needs only every second heartbeat of the instance, and sends none of its own.
    expect(new Set(heartbeats)).toEqual(new Set([JOINT, '/v1/registry/services/{service}/instances/{id}/heartbeat']));
    expect(heartbeats.length).toBeLessThanOrEqual(24);
    expect(registration.instance.weight).toBe(3);
    await close();
  });

  it('brings back each role that was removed', async () => {
    const { close } = await startProcess();
    await other().send('DELETE', '/v1/registry/services/shop-cart/instances/instance');
    await other().send('POST', `/v1/${CART}/subscribers/subscriber/revoke`);
    expect(await present()).toEqual([]);
    await stage.sleep(14_000);
    expect(await present()).toEqual(['instance', 'subscriber']);
    await close();
  });

  it('keeps the subscriber present when its token is replaced by another', async () => {
    const { close } = await startProcess();
    token = 'colleague';
    await stage.sleep(120_000);
    expect(await present()).toEqual(['instance', 'subscriber']);
    expect((await other().get(`/v1/${CART}/subscribers?ended=true`)).body.ended ?? []).toEqual([]);
    await close();
  });

  it('falls back to one request for each role if the route is refused', async () => {
    const { close, heartbeats } = await startProcess('/v1/no-such/heartbeat');
    await stage.sleep(120_000);
    expect(await present()).toEqual(['instance', 'subscriber']);
    expect(heartbeats).not.toContain(JOINT);
    await close();
  });

  it('renews nothing that the token could not renew by itself', async () => {
    const { close } = await startProcess();
    const [{ incarnation }] = (await other().get(`/v1/${CART}/subscribers`)).body.subscribers;
    const instances = [{ service: 'shop-cart', id: 'instance' }];
    const subscribers = [{ namespace: 'shop', application: 'cart', instance: 'subscriber', incarnation }];
    const renewed = async (name: string) => {
      const { body } = await other(name).send('POST', JOINT, { instances, subscribers });
      return [body.instances[0].isRenewed, body.subscribers[0].isRenewed] as boolean[];
    };
    expect(await renewed('team')).toEqual([true, true]);
    expect(await renewed('colleague')).toEqual([true, false]);
    expect(await renewed('viewer')).toEqual([false, false]);
    await close();
  });
});
