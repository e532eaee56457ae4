/** The discovery service as proxies see it: their rights, their mistakes, and releases that reach some of them first. */
import { createHash } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { GrpcApi, GrpcDialogue } from '../support/grpc-client.js';
import type { Body, HttpApi } from '../support/http-api.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

const TYPES = 'type.googleapis.com/envoy.config.';
const ENDPOINTS = `${TYPES}endpoint.v3.ClusterLoadAssignment`;
const LISTENER = `${TYPES}listener.v3.Listener`;
const ROUTES = `${TYPES}route.v3.RouteConfiguration`;
const MESH = '/v1/config/namespaces/shop/applications/mesh';

const text = (stringValue: string): object => ({ stringValue });
const node = (id: string, fields: Readonly<Record<string, object>> = {}): object => ({
  id,
  metadata: { fields: { namespace: text('shop'), ...fields } },
});

describe('the discovery service', () => {
  let stage: VirtualStage;
  let platform: VirtualPlatform;
  let operator: HttpApi;
  const apis: GrpcApi[] = [];

  beforeAll(async () => {
    stage = new VirtualStage();
    const tokenFile = join(mkdtempSync(join(tmpdir(), 'corral-xds-')), 'tokens.yaml');
    const entry = (name: string, grant: object): string => {
      const sha256 = createHash('sha256').update(name).digest('hex');
      return `  - ${JSON.stringify({ name, sha256, grants: [grant] })}\n`;
    };
    const proxy = { role: 'reader', namespace: 'shop', services: 'shop-' };
    const operatorGrant = { role: 'admin', namespace: '*', services: '*' };
    writeFileSync(
      tokenFile,
      `tokens:\n${entry('proxy', proxy)}${entry('other', proxy)}${entry('operator', operatorGrant)}`,
    );
    platform = await stage.startPlatform({ CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokenFile });
    operator = stage.http(platform.url, 'operator');
  });

  afterAll(async () => {
    for (const api of apis) api.close();
    await stage?.stop();
  });

  /** Opens the stream of a proxy and says something. */
  function say(message: object, token: string | null = 'proxy'): GrpcDialogue {
    const file = 'envoy/service/discovery/v3/discovery.proto';
    const service = 'envoy.service.discovery.v3.AggregatedDiscoveryService';
    const api = stage.grpc(platform.grpcAddress, file, service, token ?? undefined);
    apis.push(api);
    const stream = api.duplex('StreamAggregatedResources');
    stream.write(message);
    return stream;
  }

  const register = async (service: string, last: number): Promise<void> => {
    const instance = { id: `i${last}`, address: `127.0.0.${last}`, port: 80, ttlMs: 60_000 };
    const { status } = await operator.send('POST', `/v1/registry/services/${service}/instances`, instance);
    expect(status).toBe(201);
  };

  /** Accepts answers until one has the text, which names and addresses are in a message. */
  async function hears(stream: GrpcDialogue, wanted: string, names: readonly string[]): Promise<Body> {
    for (;;) {
      const answer = await stream.next();
      stream.write({ typeUrl: answer.typeUrl, responseNonce: answer.nonce, resourceNames: names });
      const resources = answer.resources as { value: Buffer }[];
      if (resources.some(({ value }) => value.includes(wanted))) return answer;
    }
  }

  it('ends a stream once it has lost the ensemble, so that the proxy can find a current platform', async () => {
    const stream = say({ node: node('seeker'), typeUrl: LISTENER, resourceNames: ['shop-none'] });
    await stream.next();
    await stage.killEnsemble();
    await stage.sleep(12_000);
    await stage.restartEnsemble();
    await stage.sleep(15_000);
    expect(String(await stream.failure())).toContain('connect to another platform');
  });

  it('answers at once for a service that does not exist, and tells when it registers', async () => {
    const names = ['shop-late'];
    const stream = say({ node: node('early'), typeUrl: LISTENER, resourceNames: names });
    const empty = await stream.next();
    expect(empty).toMatchObject({ typeUrl: LISTENER, resources: [] });
    stream.write({ typeUrl: LISTENER, responseNonce: empty.nonce, resourceNames: names });
    stream.write({ typeUrl: ENDPOINTS, resourceNames: names });
    expect((await stream.next()).resources).toHaveLength(1);
    await register('shop-late', 2);
    await hears(stream, 'HttpConnectionManager', names);
    stream.cancel();
  });

  it('shows a proxy no service that its token may not read', async () => {
    await register('bank-safe', 3);
    await register('shop-tea', 3);
    const stream = say({ node: node('curious'), typeUrl: ENDPOINTS, resourceNames: ['bank-safe'] });
    const [resource] = (await stream.next()).resources;
    expect(String(resource.value)).not.toContain('127.0.0.3');
    const all = say({ node: node('curious'), typeUrl: `${TYPES}cluster.v3.Cluster` });
    const { resources } = (await all.next()) as { resources: { value: Buffer }[] };
    const clusters = resources.map(({ value }) => String(value)).join();
    expect(clusters).toContain('shop-tea');
    expect(clusters).not.toContain('bank-safe');
    for (const each of [stream, all]) each.cancel();
  });

  it('takes the token from the node of a program that cannot send headers', async () => {
    const fields = { authorization: text('Bearer proxy') };
    const stream = say({ node: node('headless', fields), typeUrl: ENDPOINTS, resourceNames: ['shop-tea'] }, null);
    expect((await stream.next()).resources).toHaveLength(1);
    stream.cancel();
  });

  it.each([
    ['no node', {}, 'node.id must be'],
    ['an id that cannot be a name', { node: node('a/b') }, 'node.id must be'],
    ['another namespace', { node: node('p', { namespace: text('bank') }) }, 'the role reader on namespace "bank"'],
    ['xDS v2', { node: node('p'), typeUrl: 'type.googleapis.com/envoy.api.v2.Cluster' }, 'must be of xDS v3'],
    ['an invalid port', { node: node('p', { listenPort: { numberValue: 0 } }) }, 'must be a port'],
  ])('ends the stream of a proxy with %s, and says why', async (_, message, reason) => {
    const failure = await say({ typeUrl: ENDPOINTS, ...message }).failure();
    expect((failure as { details: string }).details).toContain(reason);
  });

  it('ends the stream of a proxy without a token, or with the id of another', async () => {
    const question = { node: node('taken'), typeUrl: ENDPOINTS, resourceNames: ['shop-tea'] };
    expect(await say(question, 'unknown').failure()).toMatchObject({ code: 16 });
    const first = say(question);
    await stage.until(
      'the first is known',
      async () => (await operator.get(`${MESH}/subscribers`)).body.subscribers as { instanceId: string }[],
      (subscribers) => subscribers.some(({ instanceId }) => instanceId === 'taken'),
    );
    expect(await say(question, 'other').failure()).toMatchObject({ code: 7 });
    first.cancel();
  });

  it('lists a sidecar with its process', async () => {
    const fields = { name: text('web-7-8080'), incarnation: text('k3x9'), host: text('web-7') };
    const sidecar = node('sidecar', { process: { structValue: { fields } } });
    const stream = say({ node: sidecar, typeUrl: ENDPOINTS, resourceNames: ['shop-tea'] });
    const listed = await stage.until(
      'the sidecar is listed',
      async () =>
        ((await operator.get('/v1/mesh/namespaces/shop')).body.proxies as { id: string; process?: object }[]).find(
          ({ id }) => id === 'sidecar',
        ),
      (proxy) => proxy !== undefined,
    );
    expect(listed?.process).toEqual({ name: 'web-7-8080', incarnation: 'k3x9', host: 'web-7' });
    stream.cancel();
  });

  it('reads a proxy that rejects in a loop more slowly, and goes on with it', async () => {
    const names = ['shop-tea'];
    const stream = say({ node: node('angry'), typeUrl: ENDPOINTS, resourceNames: names });
    const { nonce: responseNonce } = await stream.next();
    const errorDetail = { message: 'no' };
    // Ten pass at once and one more each second, so some wait even if a busy platform takes seconds for the first ten.
    for (let i = 0; i < 14; i += 1)
      stream.write({ typeUrl: ENDPOINTS, responseNonce, resourceNames: names, errorDetail });
    stream.write({ typeUrl: ROUTES, resourceNames: names });
    expect(await stream.next()).toMatchObject({ typeUrl: ROUTES });
    const delayed = /^corral_platform_proxy_messages_delayed_total [1-9]/m;
    expect(
      await (await stage.fetch(`${platform.url}/metrics`, { headers: { authorization: 'Bearer operator' } })).text(),
    ).toMatch(delayed);
    stream.cancel();
  });

  it('gives a release to the proxies of its first stage', async () => {
    const names = ['shop-tea'];
    const labels = { structValue: { fields: { ring: text('canary') } } };
    const canary = say({ node: node('canary', { labels }), typeUrl: ROUTES, resourceNames: names });
    const other = say({ node: node('other'), typeUrl: ROUTES, resourceNames: names });
    const content = 'services: { shop-tea: { routes: [{ match: { path: /new }, fault: { abortStatus: 503 } }] } }';
    const stages = [{ select: { labels: { ring: 'canary' } }, soakMs: 0, promote: 'manual' }];
    const changes = [{ name: 'tea', format: 'yaml', content }];
    const { status } = await operator.send('POST', `${MESH}/releases`, { changes, rollout: { stages } });
    expect(status).toBe(201);
    await hears(canary, '/new', names);
    const first = await other.next();
    expect(String(first.resources[0].value)).not.toContain('/new');
    other.write({ typeUrl: ROUTES, responseNonce: first.nonce, resourceNames: names });
    await operator.send('POST', `${MESH}/rollout/promote`, {});
    await hears(other, '/new', names);
    for (const each of [canary, other]) each.cancel();
  });
});
