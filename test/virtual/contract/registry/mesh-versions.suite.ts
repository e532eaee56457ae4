/** Traffic policies while a version has no serving instance. */
import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const NAMESPACE = '/v1/config/namespaces/shop';
const ENDPOINTS = 'type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment';
const ROUTES = 'type.googleapis.com/envoy.config.route.v3.RouteConfiguration';
const CANARY = { versions: { v1: 90, v2: 10 } };

const policy = (name: string, traffic: object): object => ({
  name,
  format: 'json',
  content: JSON.stringify({ services: { [name]: traffic } }),
});

describe('a traffic policy', () => {
  const two = new TwoPlatforms();
  const instances = (service: string): string => `/v1/registry/services/${service}/instances`;
  const publish = (document: object, application = 'mesh') =>
    two.apis[0].send('POST', `${NAMESPACE}/applications/${application}/releases`, { changes: [document] });
  const plan = async (document: object): Promise<unknown> =>
    (await two.apis[0].send('POST', `${NAMESPACE}/plan`, { scopes: [{ application: 'mesh', documents: [document] }] }))
      .body.scopes[0];

  async function startCanary(service: string): Promise<void> {
    for (const n of [1, 2])
      await two.apis[0].send('POST', instances(service), {
        id: `v${n}`,
        version: `v${n}`,
        address: `127.0.0.${n}`,
        port: 80,
        ttlMs: 60_000,
      });
    expect((await publish(policy(service, CANARY))).status).toBe(201);
  }

  it('loses a share before its last endpoint, and regains it after the first', async () => {
    await startCanary('shop-tea');
    const service = 'envoy.service.discovery.v3.AggregatedDiscoveryService';
    const api = two.stage.grpc(
      two.platforms[1].grpcAddress,
      'envoy/service/discovery/v3/discovery.proto',
      service,
      'team',
    );
    const stream = api.duplex('StreamAggregatedResources');
    const names: Record<string, string[]> = { [ENDPOINTS]: ['shop-tea/v2'], [ROUTES]: ['shop-tea'] };
    const node = { id: 'proxy', metadata: { fields: { namespace: { stringValue: 'shop' } } } };
    for (const [typeUrl, resourceNames] of Object.entries(names)) stream.write({ node, typeUrl, resourceNames });
    const hear = async (): Promise<string> => {
      const { nonce, resources, typeUrl } = await stream.next();
      stream.write({ typeUrl, responseNonce: nonce, resourceNames: names[typeUrl] });
      const [kind, mark] = typeUrl === ROUTES ? ['share', 'shop-tea/v2'] : ['endpoint', '127.0.0.2'];
      return String(resources[0].value).includes(mark) ? kind : `no ${kind}`;
    };
    const setStatus = (status: string) => two.apis[0].send('PATCH', `${instances('shop-tea')}/v2`, { status });
    expect([await hear(), await hear()]).toEqual(['endpoint', 'share']);
    await setStatus('DRAINING');
    expect([await hear(), await hear()]).toEqual(['no share', 'no endpoint']);
    await setStatus('UP');
    expect([await hear(), await hear()]).toEqual(['endpoint', 'share']);
    stream.cancel();
    api.close();
  });

  it('needs instances only for the routes that change', async () => {
    for (const service of ['shop-tea', 'shop-till']) await startCanary(service);
    await two.apis[0].send('DELETE', `${instances('shop-tea')}/v2`);
    const other = policy('shop-till', { versions: { v1: 100 } });
    expect(await plan(other)).toMatchObject({ errors: [] });
    const answers = [
      await publish(other),
      await publish({ name: 'main', format: 'yaml', content: 'region: eu' }, '_defaults'),
      await publish(policy('shop-tea', { versions: { v2: 10, v1: 90 }, timeoutMs: 500 })),
      await publish(policy('shop-tea', { versions: { v1: 0, v2: 10 } })),
      await publish(policy('shop-tea', { ...CANARY, routes: [{ match: { path: '/new' }, ...CANARY }] })),
      await publish(policy('shop-tea', { ...CANARY, mirror: { version: 'v2' } })),
    ];
    expect(answers.map(({ status }) => status)).toEqual([201, 201, 201, 422, 422, 422]);
  });

  it('can be rolled back to a smaller share for a version that has crashed', async () => {
    await startCanary('shop-tea');
    await publish(policy('shop-tea', { versions: { v1: 50, v2: 50 } }));
    await two.apis[0].send('DELETE', `${instances('shop-tea')}/v2`);
    const answer = await two.apis[0].send('POST', `${NAMESPACE}/applications/mesh/releases/1/rollback`, {});
    expect(answer.body).toMatchObject({ release: { rollbackOf: 1 } });
  });

  it('names the callers that will not follow it, in its plan and in its release', async () => {
    for (const service of ['shop-tea', 'shop-till']) await startCanary(service);
    const headers = { authorization: 'Bearer team', 'corral-caller': 'id=a&name=web-1&service=shop-web&pool={}' };
    const watch = await two.stage.fetch(`${two.platforms[1].url}/v1/registry/services/shop-tea/watch`, { headers });
    const stable = { versions: { v1: 100, v2: 0 } };
    const warnings = [expect.stringContaining('/services/shop-tea will not be followed by "shop-web" (pool)')];
    expect(await plan(policy('shop-tea', stable))).toMatchObject({ warnings });
    expect(await publish(policy('shop-tea', stable))).toMatchObject({ status: 201, body: { warnings } });
    expect((await publish(policy('shop-till', stable))).body).not.toHaveProperty('warnings');
    await watch.body?.cancel();
  });
});
