import { BatchedReads } from '@corral/recipes/internal';
import { describe, expect, it, jest } from '@jest/globals';
import { createServer } from 'node:http';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';

const INSTANCES = '/v1/registry/services/shop-web/instances';
const PASS = 'agent/check/pass/service:web';

describe("registration through Consul's API", () => {
  const two = new TwoPlatforms(CONSUL_ON);
  const [first, second] = [new ConsulCaller(two), new ConsulCaller(two, { platform: 1 })];

  it('makes an ordinary instance, and keeps what Corral has no field for', async () => {
    const service = { ID: 'a/b', Tags: ['v2', 'middlewares=a,b'], Meta: { zone: 'eu' }, Weights: { Passing: 3 } };
    expect(await first.register(service)).toBe(200);
    expect(await second.json('agent/service/a%2Fb')).toMatchObject(service);
    expect((await two.apis[1].get(INSTANCES)).body.instances).toMatchObject([
      { address: '127.0.0.1', port: 80, tags: ['v2'], zone: 'eu', weight: 3, status: 'UP' },
    ]);

    await second.put('agent/service/maintenance/a/b?enable=true&reason=disk');
    expect((await two.apis[1].get(INSTANCES)).body.instances).toMatchObject([{ status: 'DOWN' }]);
    await first.register(service);
    expect(await first.json('health/checks/shop-web')).toMatchObject([{ Status: 'critical', Notes: 'disk' }]);
  });

  it('takes reports at either platform, and through the loss of one', async () => {
    await first.register({ Check: { TTL: '10s' } });
    expect((await second.put(PASS)).status).toBe(200);
    const { index } = await first.get('health/service/shop-web?consistent');
    two.platforms[1].crash();
    for (let count = 0; count < 10; count++) {
      await two.stage.sleep(5000);
      await first.put(PASS);
    }
    expect((await first.get('health/service/shop-web')).index).toBe(index);
    expect(await first.health()).toEqual(['127.0.0.1 passing']);
    // The lost platform, which has heard the check too, must not prolong its TTL.
    await two.stage.sleep(10_500);
    expect(await first.health()).toEqual(['127.0.0.1 critical']);
  });

  it('takes a report at a platform that is still reading what it has missed', async () => {
    await first.register({ ID: 'other' });
    two.platforms[1].cutOff();
    await two.stage.sleep(20_000);
    await first.register({ Check: { TTL: '60s' } });
    const { get } = BatchedReads.prototype;
    const slow = jest.spyOn(BatchedReads.prototype, 'get').mockImplementation(async function (
      this: BatchedReads,
      path,
    ) {
      await two.stage.clock.sleep(500);
      return get.call(this, path);
    });
    try {
      two.platforms[1].heal();
      expect((await second.put(PASS)).status).toBe(200);
    } finally {
      slow.mockRestore();
    }
  });

  it("probes the caller's host for a check of localhost", async () => {
    let status = 200;
    const server = createServer(({ url }, response) => response.writeHead(url === '/up?a' ? status : 404).end());
    two.stage.cluster.serve(server, { address: '127.0.0.7', port: 81 });
    const check = { http: 'http://localhost:81/up?a', interval: '1.0s', header: {}, ttl: null };
    await new ConsulCaller(two, { from: '127.0.0.7' }).register({ checks: [check] });
    for (const [code, expected] of Object.entries({ 200: 'passing', 429: 'warning', 500: 'critical' })) {
      status = Number(code);
      await two.stage.sleep(2500);
      expect(await second.health()).toEqual([`127.0.0.7 ${expected}`]);
    }
  });

  it('removes an instance that stays critical, but counts neither an outage nor the time before a recovery', async () => {
    await first.register({ Check: { TTL: '1s', DeregisterCriticalServiceAfter: '90s' } });
    await two.stage.sleep(81_000);
    await first.put(PASS);
    await two.stage.sleep(80_000);
    await two.stage.killEnsemble();
    await two.stage.sleep(120_000);
    await two.stage.restartEnsemble();
    await two.stage.sleep(80_000);
    expect(await first.health()).toEqual(['127.0.0.1 critical']);
    await two.stage.sleep(30_000);
    expect(await first.health()).toEqual([]);
    expect(await first.put(PASS)).toMatchObject({ status: 404, text: expect.stringMatching(/^Unknown check ID/) });
  });

  it.each([
    ['source address', { from: '127.0.0.2' }, { from: '127.0.0.3' }],
    ['name', { token: 'team@a' }, { token: 'team@b' }],
    ['token', { token: 'team' }, { token: 'colleague' }],
  ])('keeps equal ids apart by the %s', async (_by, one, other) => {
    const [a, b] = [new ConsulCaller(two, one), new ConsulCaller(two, { ...other, platform: 1 })];
    await a.register({ Address: '127.0.0.2', Check: { TTL: '1m' } });
    await b.register({ Address: '127.0.0.3', Check: { TTL: '1m' } });
    await b.put(PASS);
    expect(await first.health()).toEqual(['127.0.0.2 critical', '127.0.0.3 passing']);
    await a.put('agent/service/deregister/web');
    await a.put('agent/service/deregister/web');
    expect(await first.health()).toEqual(['127.0.0.3 passing']);
  });

  it("rejects an id that may be another caller's", async () => {
    await first.register({ Address: '127.0.0.2' });
    expect(await second.register({ Address: '127.0.0.3' })).toBe(409);
    expect(await first.health()).toEqual(['127.0.0.2']);
  });

  it('rejects what it cannot do, and names the remedy', async () => {
    const refusals: [object, number, string][] = [
      [{ Check: { Args: ['true'], Interval: '1s' } }, 400, 'no scripts'],
      [{ Check: { TCP: '127.0.0.1', Interval: '1s' } }, 400, 'HOST:PORT'],
      [{ Check: { HTTP: 'http://other.invalid/', Interval: '1s' } }, 400, 'the address of the service'],
      [{ Check: { TTL: '15' } }, 400, 'duration'],
      [{ Chek: { TTL: '15s' } }, 400, 'unknown field'],
      [{ Meta: { 'consul-agent': '{}' } }, 400, 'consul-'],
      [{ Name: 'shop-a/b' }, 400, 'slashes'],
      [{ Tags: ['x'.repeat(200_000)] }, 413, 'at most'],
      [{ Connect: { SidecarService: {} } }, 501, '--mesh'],
      [{ Name: 'billing' }, 403, 'writer'],
    ];
    for (const [fields, status, words] of refusals) {
      const reply = await first.put('agent/service/register', { Name: 'shop-web', ...fields });
      expect(reply).toMatchObject({ status, text: expect.stringContaining(words) });
    }
    for (const path of ['kv/shop/a?acquire=1', 'session/create', 'connect/intentions'])
      expect(await first.put(path)).toMatchObject({ status: 501, text: expect.stringContaining('"corral ') });
    const fromPage = await first.put('agent/service/register', { Name: 'shop-web' }, { Origin: 'http://page.invalid' });
    expect(fromPage.status).toBe(403);
    expect(await first.json('catalog/services')).toEqual({});
  });

  it('limits and audits requests, and records no token from a query', async () => {
    two.tokens.add({ name: 'ci', grants: [{ role: 'writer', services: 'shop-' }] });
    const events: object[] = [];
    const platform = await two.stage.cluster.startPlatform({
      environment: { ...CONSUL_ON, CORRAL_PLATFORM_AUTH_TOKEN_FILE: two.tokens.path },
      config: { audit: (event) => events.push(event), logLevel: 'debug', writesPerSecondMax: 1 },
    });
    const caller = new ConsulCaller(two, { platform, token: '' });
    const statuses = [];
    for (const token of ['ci', 'ci', 'wrong-secret', ''])
      statuses.push((await caller.put(`agent/service/register?token=${token}`, { Name: 'shop-web' })).status);
    await two.stage.sleep(0);
    expect(statuses).toEqual([200, 429, 403, 403]);
    expect(events).toMatchObject([
      { principals: ['token:ci'], path: '/v1/agent/service/register/shop-web', result: 'success' },
      { error: 'too-many-requests' },
      { error: 'unauthenticated' },
      { error: 'unauthenticated' },
    ]);
    expect(platform.output).toContain('/v1/agent/service/register');
    expect(platform.output + JSON.stringify(events)).not.toMatch(/token=|wrong-secret/);
  });

  it('is off by default', async () => {
    const platform = await two.stage.cluster.startPlatform();
    await expect(new ConsulCaller(two, { platform }).get('status/leader')).rejects.toThrow('ECONNREFUSED');
  });
});
