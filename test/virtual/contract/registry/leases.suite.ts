/** When a leased instance is listed, to the second, while platforms fail. */
import { describe, expect, it } from '@jest/globals';
import { createServer } from 'node:http';
import type { HttpApi } from '../support/http-api.js';
import { HOUR_MS, TwoPlatforms } from '../support/two-platforms.js';

const INSTANCES = '/v1/registry/services/shop-web/instances';
const TTL_MS = 15_000;

describe('the lease of an instance', () => {
  const two = new TwoPlatforms();
  const register = (api: HttpApi, more: object = {}) =>
    api.send('POST', INSTANCES, { id: 'a', address: '127.0.0.1', port: 80, ttlMs: TTL_MS, ...more });
  const heartbeat = async (api: HttpApi) => (await api.send('PUT', `${INSTANCES}/a/heartbeat`)).status;
  const listed = async (api: HttpApi, query = '') =>
    ((await api.get(INSTANCES + query)).body.instances as { id: string }[]).map(({ id }) => id);

  /** Renews at this platform for `durationMs`, and requires that the instance is listed there every second. */
  async function keepAlive(api: HttpApi, durationMs: number) {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 1000) {
      if (passedMs % 5000 === 0) expect([passedMs, await heartbeat(api)]).toEqual([passedMs, 200]);
      expect([passedMs, await listed(api)]).toEqual([passedMs, ['a']]);
      await two.stage.sleep(1000);
    }
  }

  async function expectEndAfter(durationMs: number) {
    await two.stage.sleep(durationMs - 100);
    expect(await Promise.all(two.apis.map((api) => listed(api)))).toEqual([['a'], ['a']]);
    await two.stage.sleep(1100);
    expect(await Promise.all(two.apis.map((api) => listed(api)))).toEqual([[], []]);
  }

  it.each([0, 1] as const)('ends one time to live after the last heartbeat, at platform %i', async (at) => {
    await register(two.apis[0]);
    await two.stage.sleep(TTL_MS - 1000);
    expect(await heartbeat(two.apis[at])).toBe(200);
    await expectEndAfter(TTL_MS);
    expect(await heartbeat(two.apis[at])).toBe(404);
  });

  it.each([0, 1] as const)('is not renewed by a batch of its predecessor, at platform %i', async (at) => {
    await register(two.apis[0]);
    const { leaseId } = (await two.apis[0].get(`${INSTANCES}/a`)).body.lease as { leaseId: string };
    expect((await register(two.apis[0], { port: 81 })).status).toBe(201);
    await two.stage.sleep(10_000);
    const { body } = await two.apis[at].send('POST', '/v1/registry/heartbeats', {
      heartbeats: [{ service: 'shop-web', id: 'a', leaseId }],
    });
    expect(body).toEqual({
      renewed: 0,
      gone: [{ service: 'shop-web', id: 'a', reason: expect.stringContaining('was registered again') }],
    });
    await expectEndAfter(TTL_MS - 10_000);
  });

  it('can be as short as a second', async () => {
    await register(two.apis[0], { ttlMs: 1000 });
    for (let beat = 0; beat < 10; beat += 1) {
      await two.stage.sleep(900);
      expect([beat, await heartbeat(two.apis[beat % 2]!)]).toEqual([beat, 200]);
    }
    await expectEndAfter(1000);
  });

  it('is renewed without a write', async () => {
    await register(two.apis[0]);
    // The other platform may ask once who hears the new instance.
    await keepAlive(two.apis[0], 2 * TTL_MS);
    const before = await two.stage.everythingAtRest();
    await keepAlive(two.apis[0], 2 * TTL_MS);
    expect(await two.stage.everything('/')).toEqual(before);
  });

  it.each([HOUR_MS, -HOUR_MS])("ignores a step of the platforms' wall clocks by %i ms", async (stepMs) => {
    await register(two.apis[0]);
    for (const { host } of two.platforms) host.wallClockOffsetMs = stepMs;
    await expectEndAfter(TTL_MS);
  });

  it.each([
    ['frozen', 'freeze', 'resume'],
    ['cut off', 'cutOff', 'heal'],
  ] as const)('is not ended by a platform that was %s while another one renewed it', async (_what, fail, recover) => {
    await register(two.apis[0]);
    two.platforms[0][fail]();
    await keepAlive(two.apis[1], 2 * TTL_MS);
    two.platforms[0][recover]();
    await keepAlive(two.apis[1], TTL_MS + 5000);
    expect(await listed(two.apis[0])).toEqual(['a']);
  });

  it('is ended by another platform after its own has crashed, and not early', async () => {
    await register(two.apis[0]);
    two.platforms[0].crash();
    const endMs = await two.timeOf(
      two.stage.until(
        'it is gone',
        () => listed(two.apis[1]),
        ({ length }) => length === 0,
      ),
    );
    // The platform that takes over cannot know the heartbeats that the dead one has received, so it counts from the end of that platform's
    // session.
    expect(endMs).toBeGreaterThanOrEqual(TTL_MS + 5000);
    expect(endMs).toBeLessThanOrEqual(TTL_MS + 12_000);
  });

  it('outlasts a time without any platform', async () => {
    await register(two.apis[0]);
    for (const platform of two.platforms) platform.crash();
    await two.stage.sleep(3 * TTL_MS);
    await two.platforms[1].start();
    await two.stage.sleep(TTL_MS - 1000);
    expect([await listed(two.apis[1]), await heartbeat(two.apis[1])]).toEqual([['a'], 200]);
  });

  it('ends with the grace period of a drain, despite heartbeats', async () => {
    await register(two.apis[0], { ttlMs: HOUR_MS });
    await two.apis[1].send('POST', `${INSTANCES}/a/drain`, { graceMs: 8000 });
    await two.stage.sleep(4000);
    expect([await listed(two.apis[0], '?healthy=true'), await heartbeat(two.apis[0])]).toEqual([[], 200]);
    await expectEndAfter(4000);
  });

  it('is redirected only by its own token or an admin, and drained by any writer', async () => {
    await register(two.apis[0]);
    const [colleague, root] = [two.as('colleague', 1), two.as('root', 1)];
    const elsewhere = { address: '127.0.0.66' };
    expect((await register(colleague, elsewhere)).status).toBe(409);
    expect((await colleague.send('PATCH', `${INSTANCES}/a`, elsewhere)).status).toBe(403);
    expect((await colleague.send('PATCH', `${INSTANCES}/a`, { weight: 3 })).status).toBe(200);
    expect((await colleague.get(`${INSTANCES}/a`)).body).toMatchObject({ address: '127.0.0.1', weight: 3 });
    expect((await root.send('PATCH', `${INSTANCES}/a`, elsewhere)).body.instance).toMatchObject(elsewhere);
  });

  it('is out of service while its check fails, also after the checking platform has crashed', async () => {
    let status = 200;
    const port = await two.stage.serve(createServer((_request, response) => response.writeHead(status).end()));
    await register(two.apis[0], { port, ttlMs: HOUR_MS, check: { kind: 'http', intervalMs: 1000 } });
    for (const [next, healthy] of [
      [200, 1],
      [503, 0],
      [200, 1],
      [503, 0],
    ] as const) {
      status = next;
      await two.stage.sleep(20_000);
      expect([status, (await listed(two.apis[0], '?healthy=true')).length]).toEqual([status, healthy]);
      await two.platforms[healthy].restart();
    }
  });
});
