/** What consumers are told while platforms, leaders, tokens and addresses come and go. */
import type { TestHost } from '@corral/client/testing';
import { Registry } from '@corral/registry';
import { describe, expect, it } from '@jest/globals';
import { createServer } from 'node:http';
import { HOUR_MS, TwoPlatforms } from '../support/two-platforms.js';

const SERVICES = '/v1/registry/services';
const WEB = `${SERVICES}/shop-web/instances`;
const LOCK = '/v1/locks/shop-report';
const TTL_MS = 20_000;
const CHECK = { kind: 'http', intervalMs: 2000, timeoutMs: 500 } as const;

describe('the registry under faults', () => {
  const two = new TwoPlatforms();
  const spec = (id: string, more: object = {}) => ({ id, address: '127.0.2.1', port: 8080, ttlMs: TTL_MS, ...more });
  const shown = async (field: string, at: 0 | 1 = 1) =>
    ((await two.as('root', at).get(WEB)).body.instances as Record<string, unknown>[]).map((each) => each[field]);
  const serve = (address: string, status: () => number, host: TestHost = two.stage.cluster.host()) => {
    const server = createServer((_request, response) => response.writeHead(status()).end());
    two.stage.cluster.serve(server, { address, port: 8080 }, host);
    return host;
  };
  const registerDirectly = (host: TestHost, service: string, id: string, more: object = {}) =>
    two.stage.wait(
      new Registry(two.stage.cluster.client({}, host)).register({
        service,
        id,
        address: '127.0.2.1',
        port: 8080,
        ...more,
      }),
    );

  describe('a verdict', () => {
    it('is not inherited by a process that restarts under its id', async () => {
      let status = 200;
      serve('127.0.2.1', () => status);
      await two.apis[0].send('POST', WEB, spec('a', { check: CHECK, incarnation: 'first' }));
      await two.stage.sleep(3000);
      expect(await shown('health')).toEqual(['passing']);
      status = 503;
      await two.apis[0].send('POST', WEB, spec('a', { check: CHECK, incarnation: 'second' }));
      expect(await shown('health', 0)).toEqual(['unknown']);
      await two.stage.sleep(8000);
      expect(await shown('health')).toEqual(['failing']);
    });

    it.each([{ check: CHECK }, { checks: [{ ...CHECK, name: 'web' }] }])(
      'is not published by a platform that returns from an outage, with %j',
      async (checks) => {
        for (let number = 1; number <= 12; number += 1) {
          serve(`127.0.2.${number}`, () => 200);
          await two.apis[1].send(
            'POST',
            WEB,
            spec(`i${number}`, { address: `127.0.2.${number}`, ttlMs: HOUR_MS, ...checks }),
          );
        }
        await two.stage.sleep(3000);
        two.platforms[0].cutOff('everything');
        await two.stage.sleep(50_000);
        two.platforms[0].heal();
        for (let look = 0; look < 40; look += 1) {
          expect(new Set(await shown('health'))).toEqual(new Set(['passing']));
          await two.stage.sleep(500);
        }
      },
    );
  });

  it('keeps a lease when a registration arrives late that its caller has repeated elsewhere', async () => {
    const { clock, fetch } = two.stage.cluster;
    two.platforms[0].cutOff('everything');
    const headers = { 'content-type': 'application/json', authorization: 'Bearer root' };
    const request = { method: 'POST', headers, body: JSON.stringify(spec('a')), signal: clock.timeout(1000) };
    await expect(two.stage.wait(fetch(two.platforms[0].url + WEB, request))).rejects.toThrow();
    const { lease } = (await two.as('root', 1).send('POST', WEB, spec('a'))).body;
    two.platforms[0].heal();
    await two.stage.sleep(5000);
    expect(await shown('lease')).toMatchObject([{ leaseId: lease.leaseId }]);
  });

  it('lists an instance between two sessions, although the platform has restarted with the members', async () => {
    const { cluster } = two.stage;
    const old = cluster.client({ sessionTimeoutMs: 40_000 });
    await two.stage.wait(
      new Registry(old).register({ service: 'shop-web', id: 'a', address: '127.0.2.1', port: 8080 }),
    );
    await two.stage.wait(two.platforms[1].restart());
    expect(await shown('id', 1)).toEqual(['a']);
    // A client that has given up its session in an outage closes it, and only then registers in a new one.
    await two.stage.wait(old.close());
    await two.stage.sleep(200);
    expect(await shown('id', 1)).toEqual(['a']);
    await two.stage.sleep(1000);
    expect(await shown('id', 1)).toEqual([]);
  });

  it.each([
    ['has lost its session', false],
    ['finds an old event in its socket, and the restarted members still have its session', true],
  ])('lists an instance between two sessions, although the platform was frozen and %s', async (_what, isOutage) => {
    const { cluster } = two.stage;
    const old = cluster.client({ sessionTimeoutMs: 40_000 });
    const register = (id: string) =>
      two.stage.wait(new Registry(old).register({ service: 'shop-web', id, address: '127.0.2.1', port: 8080 }));
    await register('a');
    await two.stage.sleep(20_000);
    expect(await shown('id', 1)).toEqual(['a']);
    two.platforms[1].freeze();
    if (isOutage) {
      await register('b');
      await two.stage.sleep(100);
      cluster.ensemble.stop();
    }
    await two.stage.sleep(20_000);
    if (isOutage) cluster.ensemble.restart();
    two.platforms[1].resume();
    await two.stage.sleep(5000);
    await two.stage.wait(old.close());
    await two.stage.sleep(200);
    expect(await shown('id', 1)).toContain('a');
    await two.stage.sleep(1000);
    expect(await shown('id', 1)).toEqual([]);
  });

  it('does not preserve an instance that was drained while a platform was cut off', async () => {
    // Three undrained instances must vanish, or the platform that has seen it happen preserves none.
    for (const number of [1, 2, 3, 4]) {
      const address = `127.0.2.${number}`;
      serve(address, () => 200);
      await two.apis[1].send('POST', WEB, spec(`i${number}`, { address, incarnation: `run-${number}` }));
    }
    two.platforms[0].cutOff('everything');
    await two.apis[1].send('PATCH', `${WEB}/i1/availability`, { status: 'DRAINING' });
    await two.stage.sleep(2 * TTL_MS);
    two.platforms[0].heal();
    await two.stage.sleep(15_000);
    for (const at of [0, 1] as const) expect((await shown('id', at)).toSorted()).toEqual(['i2', 'i3', 'i4']);
  });

  it('does not preserve instances whose addresses another service has now', async () => {
    const addresses = ['127.0.2.1', '127.0.2.2', '127.0.2.3'];
    const hosts = addresses.map((address) => serve(address, () => 200));
    for (const [index, address] of addresses.entries())
      await registerDirectly(hosts[index]!, 'shop-web', `web-${index}`, { address });
    await two.stage.sleep(1000);
    expect(await shown('id')).toHaveLength(3);
    for (const host of hosts) two.stage.cluster.crash(host);
    for (const [index, address] of addresses.entries())
      await registerDirectly(
        serve(address, () => 200),
        'shop-search',
        `search-${index}`,
        { address },
      );
    await two.stage.sleep(TTL_MS);
    expect(await shown('id')).toEqual([]);
  });

  describe("a dead instance's lease", () => {
    const die = async () => {
      await two.apis[0].send('POST', WEB, spec('a'));
      await two.stage.sleep(TTL_MS / 3);
      await two.apis[0].send('PUT', `${WEB}/a/heartbeat`);
    };

    it('ends although the leader changes more often than that', async () => {
      await die();
      for (let change = 0; change < 3; change += 1) {
        await two.stage.sleep(12_000);
        two.stage.cluster.ensemble.restart();
      }
      await two.stage.sleep(2000);
      expect(await shown('id')).toEqual([]);
    });

    it('ends on time although its platform stops shortly before', async () => {
      await die();
      await two.stage.sleep(TTL_MS - 2000);
      await two.stage.wait(two.platforms[0].stop());
      await two.stage.sleep(1000);
      expect(await shown('id')).toEqual(['a']);
      await two.stage.sleep(2000);
      expect(await shown('id')).toEqual([]);
    });

    it.each([0, 1] as const)(
      'has its full time at a takeover once a late renewal has reached platform %i',
      async (at) => {
        await die();
        await two.stage.sleep(TTL_MS - 2000);
        expect((await two.apis[at].send('PUT', `${WEB}/a/heartbeat`)).status).toBe(200);
        await two.stage.wait(two.platforms[0].stop());
        await two.stage.sleep(TTL_MS - 2000);
        expect(await shown('id')).toEqual(['a']);
      },
    );
  });

  describe("an operator's drain", () => {
    const set = (status: string) => two.apis[1].send('PATCH', `${WEB}/a/availability`, { status });
    const registerAgain = async (incarnation: string) => {
      await two.stage.sleep(TTL_MS + 1000);
      expect(await shown('id')).toEqual([]);
      await two.apis[0].send('POST', WEB, spec('a', { incarnation }));
      return shown('status', 0);
    };

    it('outlasts a lease, until it is undone', async () => {
      await two.apis[0].send('POST', WEB, spec('a', { incarnation: 'first' }));
      await set('DRAINING');
      expect(await registerAgain('first')).toEqual(['DRAINING']);
      await set('UP');
      expect(await registerAgain('first')).toEqual(['UP']);
    });

    it('outlasts a status of the process, ends when it restarts, and leaves no record', async () => {
      await two.apis[0].send('POST', WEB, spec('a', { incarnation: 'first' }));
      await set('DRAINING');
      await two.stage.sleep(1000);
      await two.apis[0].send('PATCH', `${WEB}/a`, { status: 'UP' });
      expect(await shown('status', 0)).toEqual(['DRAINING']);
      expect(await registerAgain('first')).toEqual(['DRAINING']);
      expect(await registerAgain('second')).toEqual(['UP']);
      await two.apis[0].send('POST', WEB, spec('a', { incarnation: 'second', ttlMs: HOUR_MS }));
      await two.stage.sleep(130_000);
      expect(await two.stage.client.children('/corral/registry/availability/shop-web').catch(() => [])).toEqual([]);
    });

    it("outlasts a session and the process's other changes", async () => {
      const host = two.stage.cluster.host();
      const registration = await registerDirectly(host, 'shop-web', 'a');
      two.stage.cluster.cutOff(host, 'everything');
      await set('DRAINING');
      await two.stage.sleep(TTL_MS);
      expect(await shown('id')).toEqual([]);
      two.stage.cluster.heal(host);
      await two.stage.wait(registration.update({ metadata: { build: '7' } }));
      await two.stage.sleep(1000);
      expect(await shown('status')).toEqual(['DRAINING']);
      await two.stage.wait(registration.update({ status: 'UP' }));
      await two.stage.sleep(1000);
      expect(await shown('status')).toEqual(['DRAINING']);
      await set('UP');
      expect(await shown('status')).toEqual(['UP']);
    });
  });

  describe('a revoked token', () => {
    it('loses its instances, which self-preservation does not keep, unless another token renews them', async () => {
      serve('127.0.2.1', () => 200);
      for (const id of ['a', 'b', 'c', 'rotated'])
        await two.apis[0].send(
          'POST',
          WEB,
          spec(id, { ttlMs: HOUR_MS, address: id === 'rotated' ? '127.0.2.2' : '127.0.2.1' }),
        );
      two.tokens.revoke('team');
      await two.stage.sleep(20_000);
      await two.as('colleague', 1).send('PUT', `${WEB}/rotated/heartbeat`);
      await two.stage.sleep(8000);
      expect(await shown('id')).toEqual(['rotated']);
      await two.stage.sleep(60_000);
      expect(await shown('id')).toEqual(['rotated']);
    });

    it('keeps what it holds if it returns in time', async () => {
      await two.apis[0].send('POST', WEB, spec('a', { ttlMs: HOUR_MS }));
      await two.apis[0].send('POST', `${LOCK}/leases`, { ttlMs: HOUR_MS });
      two.tokens.revoke('team');
      await two.stage.sleep(5000);
      two.tokens.add({ name: 'team', grants: [{ role: 'reader', locks: 'shop-' }] });
      await two.stage.sleep(60_000);
      expect(await shown('id')).toEqual(['a']);
      expect((await two.apis[1].get(LOCK)).body.holders).toHaveLength(1);
    });

    it('loses its lock, which the next gets only when the holder must have noticed', async () => {
      const colleague = two.as('colleague', 1);
      const acquire = async () => (await colleague.send('POST', `${LOCK}/leases`, { ttlMs: TTL_MS })).status;
      const { fence, leaseId } = (await two.apis[0].send('POST', `${LOCK}/leases`, { ttlMs: 60_000 })).body;
      two.tokens.revoke('team');
      await two.stage.sleep(28_000);
      expect((await colleague.get(LOCK)).body).toMatchObject({
        holders: [],
        revoked: [{ id: 'team', token: fence.token }],
      });
      expect(await two.stage.client.exists(fence.path as string)).toBeUndefined();
      expect((await colleague.send('PUT', `${LOCK}/leases/${leaseId}/heartbeat`)).status).toBe(404);
      await two.stage.sleep(32_000);
      expect(await acquire()).toBe(409);
      await two.stage.sleep(3000);
      expect(await acquire()).toBe(201);
    });

    it('leaves a lock alone that another token has renewed', async () => {
      const colleague = two.as('colleague', 1);
      const { leaseId } = (await two.apis[0].send('POST', `${LOCK}/leases`, { ttlMs: HOUR_MS })).body;
      await colleague.send('PUT', `${LOCK}/leases/${leaseId}/heartbeat`);
      two.tokens.revoke('team');
      await two.stage.sleep(60_000);
      expect((await colleague.get(LOCK)).body.holders).toHaveLength(1);
    });
  });
});
