/**
 * A platform that has lost the ensemble gives up on a write after five seconds, and its client then tells the other platform something
 * newer. The first write still waits for the ensemble, and must not undo the newer one when the ensemble is back.
 */
import { GrantLeases } from '@corral/serving';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const WEB = '/v1/registry/services/shop-web/instances';
const CART = '/v1/config/namespaces/shop/applications/cart';
const MESH = '/v1/config/namespaces/shop/applications/mesh';
const LISTENER = 'type.googleapis.com/envoy.config.listener.v3.Listener';

/** Returns a function that opens a gRPC stream to one of the platforms. Its client is closed after the test. */
function streamsOf(two: TwoPlatforms, file: string, service: string, method: string) {
  const clients: { close(): void }[] = [];
  afterEach(() => {
    for (const client of clients.splice(0)) client.close();
  });
  return (at: 0 | 1) => {
    const client = two.stage.grpc(two.platforms[at].grpcAddress, file, service, 'team');
    clients.push(client);
    return client.duplex(method);
  };
}

describe.each([
  ['keeps its session', 0],
  ['loses its session', 15_000],
])('a write that has timed out at a platform that %s', (_how, outageMs) => {
  const two = new TwoPlatforms();
  const sleep = (ms: number) => two.stage.sleep(ms);
  const openSubscription = streamsOf(two, 'corral/config/v1/config.proto', 'corral.config.v1.Config', 'Subscribe');
  const openDiscovery = streamsOf(
    two,
    'envoy/service/discovery/v3/discovery.proto',
    'envoy.service.discovery.v3.AggregatedDiscoveryService',
    'StreamAggregatedResources',
  );
  const heal = async () => {
    await sleep(outageMs);
    two.platforms[0].heal();
    await sleep(5000);
  };
  const subscribersOf = async (application: string) =>
    (await two.apis[1].get(`${application}/subscribers`)).body.subscribers as unknown[];
  const publish = (application: string, name: string, content: string) =>
    two.apis[1].send('POST', `${application}/releases`, { changes: [{ name, format: 'yaml', content }] });

  beforeEach(async () => {
    await publish(CART, 'main', 'limit: 1');
    await publish(CART, 'main', 'limit: 2');
    await publish(MESH, 'main', 'services: {}');
  });

  it('does not set a subscriber back to an earlier release', async () => {
    const events = await two.apis[1].events(`${CART}/watch?acknowledge=true&instance=php-1`);
    await events.next();
    // Corral's own client keeps its connection after the 503, so the platform does not see it hang up.
    const client = two.stage.platformClient({ urls: [two.platforms[0].url], token: 'team' });
    two.platforms[0].cutOff();
    const late = client.request(
      'post',
      '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}/acknowledgement',
      {
        path: { namespace: 'shop', application: 'cart', instance: 'php-1' },
        body: { revision: '1.0' },
        idempotent: true,
        timeoutMs: 6000,
      },
    );
    await expect(two.stage.wait(late)).rejects.toThrow();
    const newer = await two.apis[1].send('POST', `${CART}/subscribers/php-1/acknowledgement`, { revision: '2.0' });
    expect(newer.status).toBe(204);
    await heal();
    expect(await subscribersOf(CART)).toMatchObject([{ release: 2 }]);
  });

  it('does not set a subscriber back whose gRPC stream has moved', async () => {
    const subscribe = async (at: 0 | 1) => {
      const stream = openSubscription(at);
      stream.write({ target: { namespace: 'shop', application: 'cart', instance: 'rs-1' }, incarnation: 'a1' });
      await stream.next();
      return stream;
    };
    const first = await subscribe(0);
    two.platforms[0].cutOff();
    first.write({ applied: { revision: '1.0' } });
    await first.failure();
    (await subscribe(1)).write({ applied: { revision: '2.0' } });
    await sleep(100);
    await heal();
    expect(await subscribersOf(CART)).toMatchObject([{ release: 2 }]);
  });

  const connectProxy = async (at: 0 | 1, id = 'edge') => {
    const stream = openDiscovery(at);
    const node = { id, metadata: { fields: { namespace: { stringValue: 'shop' } } } };
    const question = { typeUrl: LISTENER, resourceNames: ['shop-web'] };
    stream.write({ node, ...question });
    const { nonce } = await stream.next();
    await sleep(100);
    return {
      cancel: () => stream.cancel(),
      answer: (more = {}) => stream.write({ ...question, responseNonce: nonce, ...more }),
    };
  };

  it.each([1000, 5000, 8000])(
    'does not repeat the rejection of a proxy that has moved after %i ms, and accepted the release',
    async (moveMs) => {
      const first = await connectProxy(0);
      two.platforms[0].cutOff();
      first.answer({ errorDetail: { message: 'out of memory' } });
      await sleep(moveMs);
      first.cancel();
      (await connectProxy(1)).answer();
      await sleep(100);
      const accepted = await subscribersOf(MESH);
      expect(accepted).toMatchObject([{ release: 1 }]);
      await heal();
      expect(await subscribersOf(MESH)).toEqual(accepted);
    },
  );

  it('does not keep a proxy present after it has gone', async () => {
    await connectProxy(0, 'steady');
    two.platforms[0].cutOff();
    let late = await connectProxy(0);
    await sleep(5500);
    await heal();
    // A platform that stays cut off ends its streams, and proxies then connect again.
    if (outageMs > 0) {
      await connectProxy(0, 'steady');
      late = await connectProxy(0);
      await sleep(100);
    }
    expect(await subscribersOf(MESH)).toMatchObject([{ instanceId: 'edge' }, { instanceId: 'steady' }]);
    late.cancel();
    await sleep(90_000);
    expect(await subscribersOf(MESH)).toMatchObject([{ instanceId: 'steady' }]);
  });
});

describe('a write that its caller has given up while the platform was cut off', () => {
  const two = new TwoPlatforms();
  const sleep = (ms: number) => two.stage.sleep(ms);
  const instance = { service: 'shop-web', id: 'a', address: '127.0.2.1', port: 8080 };
  const register = streamsOf(two, 'corral/registry/v1/registry.proto', 'corral.registry.v1.Registry', 'Register');
  const listedAfterHealing = async () => {
    two.platforms[0].heal();
    await sleep(3000);
    return (await two.apis[1].get(`${WEB}/a`)).body as unknown;
  };

  it('does not replace the registration that a gRPC stream has repeated elsewhere', async () => {
    const [first, second] = [register(0), register(1)];
    two.platforms[0].cutOff();
    first.write({ instance });
    await sleep(1000);
    first.cancel();
    second.write({ instance });
    const { leaseId } = await second.next();
    expect(await listedAfterHealing()).toMatchObject({ lease: { leaseId } });
  });

  it('does not list an instance whose process may have exited since', async () => {
    two.platforms[0].cutOff();
    await sleep(8000);
    const stream = register(0);
    stream.write({ instance });
    await sleep(500);
    stream.cancel();
    await sleep(100);
    expect(await listedAfterHealing()).toMatchObject({ status: 404 });
  });

  it('does not undo the status that a gRPC stream has set elsewhere', async () => {
    const [first, second] = [register(0), register(1)];
    first.write({ instance });
    const { leaseId } = await first.next();
    two.platforms[0].cutOff();
    first.write({ instance: { ...instance, status: 'DOWN' } });
    await sleep(1000);
    first.cancel();
    second.write({ instance: { ...instance, status: 'UP', weight: 5 }, leaseId });
    await second.next();
    expect(await listedAfterHealing()).toMatchObject({ status: 'UP' });
  });

  it('does not drain an instance that has been put back into service', async () => {
    const { service: _service, ...fields } = instance;
    await two.apis[0].send('POST', WEB, fields);
    const client = two.stage.platformClient({ urls: [two.platforms[0].url], token: 'team' });
    two.platforms[0].cutOff();
    const late = client.request('post', '/v1/registry/services/{service}/instances/{id}/drain', {
      path: { service: 'shop-web', id: 'a' },
      body: { graceMs: 60_000 },
      signal: two.stage.clock.timeout(1000),
    });
    await expect(two.stage.wait(late)).rejects.toThrow();
    await two.apis[1].send('PATCH', `${WEB}/a`, { status: 'UP', weight: 5 });
    expect(await listedAfterHealing()).toMatchObject({ status: 'UP' });
  });

  it.each([0, 15_000])(
    "does not undo an operator's later change if it arrives %i ms into the outage",
    async (outageMs) => {
      const change = async (at: 0 | 1, status: string) =>
        (await two.apis[at].send('PATCH', `${WEB}/a/availability`, { status })).status;
      const { service: _service, ...fields } = instance;
      await two.apis[1].send('POST', WEB, { ...fields, ttlMs: 300_000 });
      two.platforms[0].cutOff();
      await sleep(outageMs);
      expect([await change(0, 'DRAINING'), await change(1, 'DRAINING'), await change(1, 'UP')]).toEqual([
        503, 200, 200,
      ]);
      expect(await listedAfterHealing()).toMatchObject({ status: 'UP' });
    },
  );

  it('is still made if it was held up only for a moment, because a process may exit after its last status', async () => {
    const stream = register(0);
    stream.write({ instance });
    await stream.next();
    two.platforms[0].cutOff();
    await two.apis[1].send('PATCH', `${WEB}/a`, { weight: 5 });
    stream.write({ instance: { ...instance, status: 'DRAINING' } });
    await sleep(10);
    stream.cancel();
    await sleep(10);
    expect(await listedAfterHealing()).toMatchObject({ status: 'DRAINING' });
  });

  it('does not keep the id of a failover candidate', async () => {
    const path = '/v1/failover/shop-jobs/candidates';
    const body = { id: 'a', ttlMs: 60_000, data: '{"priority":0}' };
    // A join reads the group first, and the cut must fall between that and its write.
    const create = jest.spyOn(GrantLeases.prototype, 'create').mockImplementationOnce(function (
      this: GrantLeases,
      ...terms
    ) {
      create.mockRestore();
      two.platforms[0].cutOff();
      return this.create(...terms);
    });
    expect((await two.apis[0].send('POST', path, body)).status).toBe(503);
    two.platforms[0].heal();
    await sleep(3000);
    expect((await two.apis[1].send('POST', path, body)).status).toBe(201);
  });
});
