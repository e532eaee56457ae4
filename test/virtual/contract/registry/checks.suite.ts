import { createServer } from 'node:http';
import { describe, expect, it } from '@jest/globals';
import { Registry } from '@corral/registry';
import type { Body } from '../support/http-api.js';
import { TwoPlatforms } from '../support/two-platforms.js';

const INSTANCES = '/v1/registry/services/shop-web/instances';
const RECORD = '/corral/registry/records/shop-web/health/a';
const PLACE = { id: 'a', address: '127.0.0.9', port: 80 };
const TTL = { name: 'db', kind: 'ttl', ttlMs: 10_000 } as const;
const LAPSED = { health: 'failing', healthReason: 'db: no report within 10000 ms' };

describe('the checks of an instance', () => {
  const two = new TwoPlatforms();
  const register = (more: object = {}) =>
    two.apis[0].send('POST', INSTANCES, { ...PLACE, ttlMs: 3_600_000, checks: [TTL], ...more });
  const report = async (platform: 0 | 1, health = 'passing', more: object = {}): Promise<number> =>
    (await two.apis[platform].send('PUT', `${INSTANCES}/a/checks/db`, { health, ...more })).status;
  const after = async (ms: number): Promise<Body> => {
    await two.stage.sleep(ms);
    return (await two.apis[1].get(`${INSTANCES}/a`)).body;
  };
  const stored = () => two.stage.wait(two.stage.client.get(RECORD));
  /** What released clients read. */
  const storedHealth = async (): Promise<unknown> => JSON.parse(String((await stored()).data)).health;

  it('count by their worst result, and a heartbeat tells it', async () => {
    let status = 429;
    const server = createServer((_request, response) => response.writeHead(status).end());
    two.stage.cluster.serve(server, { address: PLACE.address, port: 9000 });
    const probe = { kind: 'http', portName: 'admin', warningStatuses: [429], intervalMs: 1000 };
    await register({ ports: { admin: 9000 }, check: probe, checks: [{ ...TTL, ttlMs: 60_000 }] });
    await report(0);
    expect(await after(2000)).toMatchObject({
      health: 'warning',
      checkResults: [
        { name: 'default', health: 'warning', reason: 'the status is 429' },
        { name: 'db', health: 'passing' },
      ],
    });
    expect((await two.apis[0].get(`${INSTANCES}?healthy=true`)).body.instances).toHaveLength(1);
    status = 503;
    const failing = { health: 'failing', healthReason: 'default: the status is 503' };
    expect(await after(4000)).toMatchObject(failing);
    expect((await two.apis[0].send('PUT', `${INSTANCES}/a/heartbeat`)).body.instance).toMatchObject(failing);
    status = 200;
    expect(await after(3000)).toMatchObject({ health: 'passing' });
    await report(1, 'failing');
    expect(await storedHealth()).toBe('failing');
    await two.apis[0].send('PATCH', `${INSTANCES}/a`, { checks: [{ name: 'port', kind: 'tcp', port: 9000 }] });
    expect(await after(2000)).toMatchObject({ health: 'passing' });
    expect(await storedHealth()).toBe('passing');
  });

  it('cost no write while reports repeat at any platform, and fail a TTL after the last', async () => {
    await register();
    expect([await report(0), await report(1)]).toEqual([204, 204]);
    await two.stage.sleep(0);
    const { stat } = await stored();
    for (let round = 0; round < 20; round += 1) {
      expect(await after(3000)).toMatchObject({ health: 'passing' });
      await report(round % 2 === 0 ? 0 : 1);
    }
    expect((await stored()).stat.version).toBe(stat.version);
    expect(await after(9900)).toMatchObject({ health: 'passing' });
    expect(await after(200)).toMatchObject(LAPSED);
    await report(0);
    expect(await after(100)).toMatchObject({ health: 'passing' });
  });

  it('fail when the platform that had the reports has died, but not before their TTL', async () => {
    await register();
    await report(0);
    two.platforms[0].crash();
    expect(await after(9900)).toMatchObject({ health: 'passing' });
    expect(await after(60_000)).toMatchObject(LAPSED);
  });

  it('get back the time of an outage', async () => {
    await register();
    await report(1);
    for (const platform of two.platforms) platform.freeze();
    await two.stage.sleep(60_000);
    for (const platform of two.platforms) platform.resume();
    expect(await after(4000)).toMatchObject({ health: 'passing' });
    expect(await after(20_000)).toMatchObject(LAPSED);
  });

  it('are not inherited by the next registration, which fails without a first report', async () => {
    const { leaseId } = (await register()).body.lease;
    await report(0);
    await register();
    expect(await report(0, 'passing', { leaseId })).toBe(409);
    expect(await after(9000)).toMatchObject({ health: 'unknown' });
    expect(await storedHealth()).toBe('unknown');
    expect(await after(4000)).toMatchObject(LAPSED);
  });

  it('are timed by a process with a session, which logs their failure, as its callers are told', async () => {
    const lines: string[] = [];
    const registry = new Registry(two.stage.client, {
      logger: (level, message, fields) =>
        void (level === 'warn' && lines.push(`${message}: ${String(fields?.['reason'])}`)),
    });
    const own = await two.stage.wait(registry.register({ ...PLACE, service: 'shop-web', checks: [TTL] }));
    for (let round = 0; round < 5; round += 1) {
      await two.stage.wait(own.report('db', { health: 'passing' }));
      expect(await after(9000)).toMatchObject({ health: 'passing' });
    }
    expect((await two.stage.wait(two.stage.client.get('/services/shop-web/a'))).stat.version).toBe(1);
    expect(await report(0)).toBe(409);
    expect(await after(2000)).toMatchObject(LAPSED);
    expect([own.instance.health, await storedHealth()]).toEqual(['failing', 'failing']);
    expect(lines).toEqual([`own health check fails; this instance gets no calls: ${LAPSED.healthReason}`]);
    await expect(two.stage.wait(registry.pool('shop-web').call(() => 0))).rejects.toThrow(
      `none of which takes work: 1 failing a check (${LAPSED.healthReason})`,
    );
    await two.stage.wait(registry.close());
  });

  it('tell a process with a session what platforms have found', async () => {
    const registry = new Registry(two.stage.client, { logger: () => undefined });
    const own = await two.stage.wait(registry.register({ ...PLACE, service: 'shop-web', check: { kind: 'tcp' } }));
    await two.stage.sleep(4000);
    expect(own.instance).toMatchObject({ health: 'failing', healthReason: expect.any(String) });
    await two.stage.wait(registry.close());
  });

  it('need unique names, and only the fields of their kind', async () => {
    const wrong = [
      [TTL, TTL],
      [{ kind: 'ttl' }],
      [{ ...TTL, path: '/' }],
      [{ ...TTL, kind: 'tcp' }],
      [{ ...TTL, ttlMs: 1 }],
    ];
    for (const checks of wrong) expect((await register({ checks })).status).toBe(400);
    expect(await report(0)).toBe(404);
  });
});
