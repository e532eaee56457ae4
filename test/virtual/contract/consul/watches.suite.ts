import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';

describe("a watch through Consul's API", () => {
  const two = new TwoPlatforms(CONSUL_ON);
  const [first, second] = [new ConsulCaller(two), new ConsulCaller(two, { platform: 1 })];

  it('of the names of services wakes when a service scales, but not for a check or a hidden service', async () => {
    await first.register({ Check: { TTL: '1h' } });
    const root = new ConsulCaller(two, { token: 'root' });
    const changes: [change: () => Promise<unknown>, wakes: boolean][] = [
      [() => first.register({ ID: 'second', Port: 81 }), true],
      [() => first.register({ ID: 'second', Port: 81 }), false],
      [() => first.put('agent/check/pass/service:web'), false],
      [() => root.register({ Name: 'billing', ID: 'hidden' }), false],
      [() => first.put('agent/service/deregister/second'), true],
    ];
    for (const [change, wakes] of changes) {
      const { index } = await second.get('catalog/services?consistent');
      const waiting = second.start(`catalog/services?index=${index}&wait=10s`);
      await change();
      expect([(await two.timeOf(waiting)) < 1000, (await waiting).index > index]).toEqual([wakes, wakes]);
    }
  });

  it("of an agent's service waits on its hash", async () => {
    await first.register({ Check: { TTL: '1h' } });
    const hold = async () => {
      const hash = (await second.get('agent/service/web')).headers.get('x-consul-contenthash');
      const waiting = second.start(`agent/service/web?hash=${hash}&wait=10s`);
      await two.stage.sleep(0);
      return { waiting };
    };
    const unchanged = await hold();
    await first.put('agent/check/pass/service:web');
    expect(await two.timeOf(unchanged.waiting)).toBe(10_000);
    const changed = await hold();
    await first.register({ Tags: ['new'] });
    expect([await two.timeOf(changed.waiting), (await changed.waiting).text]).toEqual([
      0,
      expect.stringMatching('new'),
    ]);
    const removed = await hold();
    await first.put('agent/service/deregister/web');
    expect((await two.stage.wait(removed.waiting)).status).toBe(404);
  });

  it.each(['', '&wait=10m'])("is answered before a proxy's usual timeout, with the query '%s'", async (wait) => {
    const { index } = await first.get('catalog/services?consistent');
    const waiting = first.start(`catalog/services?index=${index}${wait}`);
    expect([await two.timeOf(waiting), await waiting]).toMatchObject([45_000, { status: 200, index }]);
  });
});
