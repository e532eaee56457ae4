import { TrafficMeter } from '@corral/api/internal';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { ApiStage } from './api-stage.js';

describe('the traffic of a service', () => {
  const PATH = '/v1/registry/services/shop-web/traffic';
  let stage: ApiStage;
  beforeEach(async () => void (stage = await new ApiStage().start()));
  afterEach(() => stage.stop());

  async function register(way: 'direct' | 'remote', id: string, index: number, service = 'shop-web') {
    const traffic = new TrafficMeter(() => stage.clock.nowMs());
    const instance = { service, id, address: '127.0.2.1', port: 8000 + index };
    await stage.wait(stage.api(way).registry.register(instance, { traffic }));
    return traffic;
  }

  /** Looks for 20 s at both platforms in turn, while `serve` is called ten times a second. */
  async function look(serve: () => void) {
    let body: unknown;
    for (let step = 0; step < 200; step += 1) {
      serve();
      await stage.sleep(100);
      if (step % 20 === 19)
        ({ body } = await stage.http(stage.platforms[((step + 1) / 20) % 2]!.url, 'team').get(PATH));
    }
    return body;
  }

  it('sums up instances with a lease and with a session, stores nothing, and ends with the last look', async () => {
    const meters = [await register('remote', 'a', 0), await register('direct', 'b', 1)];
    await register('remote', 'c', 2, 'shop-stock');
    await stage.sleep(20_000);
    const traffic = await look(() => {
      for (const meter of meters) meter.countRequest('served', 9, 'GET /orders', 4);
      meters[0]!.countRequest('served', 1, 'GET /orders', 200);
      meters[1]!.countRequest('failed', 1, 'GET /orders');
      meters[0]!.countRequest('served', 1, 'job export', 1000);
      meters[0]!.countRequest('failed', 1, 'call to 127.0.2.1:8002');
    });
    expect(traffic).toMatchObject({
      total: { failedShare: expect.closeTo(0.05, 2), medianMs: expect.closeTo(4, 0), p95Ms: expect.closeTo(200, -2) },
      routes: [{ name: 'GET /orders', perSecond: expect.closeTo(200, -2) }, { name: 'job export' }],
      calls: [{ name: 'shop-stock', failedShare: 1 }],
      instances: [
        { name: 'a', failedShare: 0 },
        { name: 'b', failedShare: 0.1 },
      ],
      silent: [],
    });
    const client = stage.connectClient();
    const storedAt = async (path: string): Promise<string> => {
      const children = await client.children(path).catch(() => []);
      const below = await Promise.all(children.map((name) => storedAt(`${path}/${name}`)));
      return String((await client.getOrUndefined(path))?.data) + below.join();
    };
    const stored = await stage.wait(Promise.all(['/corral', '/services'].map(storedAt)));
    expect([stored.join().includes('shop-web'), stored.join().includes('/orders')]).toEqual([true, false]);
    await stage.sleep(30_000);
    const reads = meters.map((meter) => jest.spyOn(meter, 'read'));
    await stage.sleep(30_000);
    expect([reads.map(({ mock }) => mock.calls.length), meters.map(({ isCounting }) => isCounting)]).toEqual([
      [0, 0],
      [false, false],
    ]);
  });

  it('asks 20 instances of a larger fleet, and scales their rates', async () => {
    const meters: TrafficMeter[] = [];
    for (let index = 0; index < 40; index += 1) meters.push(await register('remote', `i${index}`, index));
    const traffic = await look(() => meters.forEach((meter) => meter.countRequest('served', 1, 'GET /', 1)));
    expect(meters.filter(({ isCounting }) => isCounting)).toHaveLength(20);
    expect(traffic).toMatchObject({ instanceCount: 40, total: { perSecond: expect.closeTo(400, -2) } });
  });
});
