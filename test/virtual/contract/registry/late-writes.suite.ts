/**
 * A platform that has lost the ensemble gives up on a write after five seconds, and its client then tells the other platform something
 * newer. The first write still waits for the ensemble, and must not undo the newer one when the ensemble is back.
 */
import { beforeEach, describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const CART = '/v1/config/namespaces/shop/applications/cart';
const MESH = '/v1/config/namespaces/shop/applications/mesh';
const LISTENER = 'type.googleapis.com/envoy.config.listener.v3.Listener';

describe.each([
  ['keeps its session', 0],
  ['loses its session', 15_000],
])('a write that has timed out at a platform that %s', (_how, outageMs) => {
  const two = new TwoPlatforms();
  const sleep = (ms: number) => two.stage.sleep(ms);
  const heal = async () => {
    await sleep(outageMs);
    two.platforms[0].heal();
    await sleep(5000);
  };
  const subscribersOf = async (application: string) =>
    (await two.apis[1].get(`${application}/subscribers`)).body.subscribers;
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
      const api = two.stage.grpc(
        two.platforms[at].grpcAddress,
        'corral/config/v1/config.proto',
        'corral.config.v1.Config',
        'team',
      );
      const stream = api.duplex('Subscribe');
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
    const file = 'envoy/service/discovery/v3/discovery.proto';
    const service = 'envoy.service.discovery.v3.AggregatedDiscoveryService';
    const stream = two.stage
      .grpc(two.platforms[at].grpcAddress, file, service, 'team')
      .duplex('StreamAggregatedResources');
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

  it('does not repeat the rejection of a proxy that has since accepted the release', async () => {
    const first = await connectProxy(0);
    two.platforms[0].cutOff();
    first.answer({ errorDetail: { message: 'out of memory' } });
    await sleep(5000);
    first.cancel();
    (await connectProxy(1)).answer();
    await sleep(100);
    const accepted = await subscribersOf(MESH);
    expect(accepted).toMatchObject([{ release: 1 }]);
    await heal();
    expect(await subscribersOf(MESH)).toEqual(accepted);
  });

  it('does not keep a proxy present after it has gone', async () => {
    await connectProxy(0, 'steady');
    two.platforms[0].cutOff();
    const late = await connectProxy(0);
    await sleep(5500);
    await heal();
    expect(await subscribersOf(MESH)).toMatchObject([{ instanceId: 'edge' }, { instanceId: 'steady' }]);
    late.cancel();
    await sleep(90_000);
    expect(await subscribersOf(MESH)).toMatchObject([{ instanceId: 'steady' }]);
  });
});
