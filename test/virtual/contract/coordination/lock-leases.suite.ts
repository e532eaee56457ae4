/** A lock passes on when its holder must have noticed the loss, and no sooner. */
import { describe, expect, it } from '@jest/globals';
import type { HttpApi } from '../support/http-api.js';
import { HOUR_MS, TwoPlatforms } from '../support/two-platforms.js';

const LEASES = '/v1/locks/shop-report/leases';
const TTL_MS = 12_000;

describe('the lease of a lock', () => {
  const two = new TwoPlatforms();
  const acquire = (api: HttpApi, waitMs = 0) => api.send('POST', LEASES, { ttlMs: TTL_MS, waitMs });
  const hold = async (api: HttpApi) => `${LEASES}/${(await acquire(api)).body.leaseId}/heartbeat`;

  async function expectPassedOnAfter(durationMs: number, api: HttpApi) {
    const next = acquire(api, 25_000);
    const waitedMs = await two.timeOf(next);
    expect((await next).status).toBe(201);
    expect(waitedMs).toBeGreaterThanOrEqual(durationMs);
    expect(waitedMs).toBeLessThanOrEqual(durationMs + 1500);
  }

  it.each([0, 1] as const)('lasts one time to live from its last renewal at platform %i', async (at) => {
    const heartbeat = await hold(two.apis[0]);
    await two.stage.sleep(TTL_MS - 1000);
    expect((await two.apis[at].send('PUT', heartbeat)).body).toMatchObject({ ttlMs: TTL_MS, heartbeatEveryMs: 4000 });
    await expectPassedOnAfter(TTL_MS, two.apis[1]);
    expect((await two.apis[0].send('PUT', heartbeat)).status).toBe(404);
  });

  it('can be much shorter than a session', async () => {
    const { body } = await two.apis[0].send('POST', LEASES, { ttlMs: 1500 });
    for (let beat = 0; beat < 6; beat += 1) {
      await two.stage.sleep(1400);
      const { status } = await two.apis[beat % 2]!.send('PUT', `${LEASES}/${body.leaseId}/heartbeat`);
      expect([beat, status]).toEqual([beat, 200]);
    }
    await expectPassedOnAfter(1500, two.apis[0]);
  });

  it('does not promise the time that its renewal took', async () => {
    const heartbeat = await hold(two.apis[0]);
    await two.stage.killEnsemble();
    await two.stage.sleep(0);
    const renewal = two.apis[0].send('PUT', heartbeat);
    await two.stage.sleep(2000);
    await two.stage.restartEnsemble();
    const { body } = await renewal;
    expect(body.ttlMs).toBeLessThanOrEqual(TTL_MS - 2000);
    expect(body.expiresAtMs).toBe(two.stage.clock.wallClockMs() + (body.ttlMs as number));
  });

  it('is not renewed by a platform without the ensemble', async () => {
    const heartbeat = await hold(two.apis[0]);
    two.platforms[0].cutOff();
    expect((await two.apis[0].send('PUT', heartbeat)).status).toBe(503);
  });

  it.each([HOUR_MS, -HOUR_MS])("ignores a step of the platforms' wall clocks by %i ms", async (stepMs) => {
    await hold(two.apis[0]);
    for (const { host } of two.platforms) host.wallClockOffsetMs = stepMs;
    await expectPassedOnAfter(TTL_MS, two.apis[1]);
  });

  it('keeps its time when the platform that granted it crashes', async () => {
    await hold(two.apis[0]);
    two.platforms[0].crash();
    await expectPassedOnAfter(TTL_MS, two.apis[1]);
  });

  it('is not ended by a platform that was frozen while another one renewed it', async () => {
    const heartbeat = await hold(two.apis[0]);
    await two.stage.sleep(TTL_MS - 2000);
    two.platforms[0].freeze();
    expect((await two.apis[1].send('PUT', heartbeat)).status).toBe(200);
    await two.stage.sleep(4000);
    two.platforms[0].resume();
    await expectPassedOnAfter(TTL_MS - 4000, two.apis[1]);
  });

  it('lets a caller wait as long as it says, and then takes it out of the queue', async () => {
    await hold(two.apis[0]);
    const refused = acquire(two.apis[1], 3000);
    expect([await two.timeOf(refused), (await refused).status]).toEqual([3000, 409]);
    await two.stage.sleep(0);
    expect((await two.apis[0].get('/v1/locks/shop-report')).body.waiting).toEqual([]);
  });
});

describe("the lease of a lock, while the members' clocks and leaders change", () => {
  const two = new TwoPlatforms();
  const acquire = async (ttlMs: number) => (await two.apis[0].send('POST', LEASES, { ttlMs })).status;

  it('is not removed early after a step of the wall clock', async () => {
    await acquire(300_000);
    two.stage.cluster.ensemble.timers.wallClockStepMs = HOUR_MS;
    await two.stage.sleep(200_000);
    expect(await acquire(TTL_MS)).toBe(409);
  });

  it('ends although the leader changes more often than that', async () => {
    await acquire(TTL_MS);
    for (let change = 0; change < 3; change += 1) {
      await two.stage.sleep(TTL_MS / 2);
      two.stage.cluster.ensemble.restart();
    }
    await two.stage.sleep(3000);
    expect(await acquire(TTL_MS)).toBe(201);
  });
});
