import { Failover, FailoverGroup } from '@corral/failover';
import { describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { askDns } from '../support/ask-dns.js';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller, summaryOf } from './consul-caller.js';

const WEB = 'health/service/shop-web';

describe("discovery through Consul's API", () => {
  const two = new TwoPlatforms({ ...CONSUL_ON, CORRAL_PLATFORM_DNS_ENABLED: 'true' });
  const [first, second] = [new ConsulCaller(two), new ConsulCaller(two, { platform: 1 })];
  const add = (host: number, fields: object = {}, service = 'shop-web') =>
    two.as('root').send('PUT', `/v1/registry/services/${service}/static-instances/${host}`, {
      address: `127.0.0.${host}`,
      port: 80,
      ...fields,
    });
  const lookUp = async (name: string, type: 'A' | 'SRV' = 'A'): Promise<unknown> => {
    const { answers, rcode } = await askDns(two.platforms[1], `${name}.consul`, type);
    return rcode === 'NOERROR' ? answers.map((answer) => answer.split(' ')[2]).sort() : rcode;
  };

  it("shows Corral's own instances, as far as the token may read them", async () => {
    await add(1, { tags: ['v1.2'], zone: 'eu' });
    await add(2, { status: 'DRAINING' });
    await add(3, { checks: [{ name: 'warm', kind: 'ttl' }] });
    await add(4);
    await add(5, {}, 'billing');
    await add(6, {}, 'SHOP-WEB');
    expect(await new ConsulCaller(two, { token: 'root' }).json('catalog/services?consistent')).toHaveProperty(
      'billing',
    );
    expect(await first.json('catalog/services')).toEqual({ 'shop-web': ['v1.2'] });
    expect((await first.get('health/service/billing')).status).toBe(403);
    expect(await second.health()).toEqual(['127.0.0.1', '127.0.0.2 critical', '127.0.0.3 critical', '127.0.0.4']);
    expect(await second.health('SHOP-WEB?passing')).toEqual(['127.0.0.1', '127.0.0.4']);
    expect(await second.health('shop-web?tag=v1.2')).toEqual(['127.0.0.1']);
    expect(await second.health('shop-web?filter=Service.Meta.zone == eu or Service.ID == "4"')).toHaveLength(2);
    expect((await second.get(`${WEB}?filter=Service.Nope == 1`)).status).toBe(400);

    await two.stage.sleep(1000);
    expect(await lookUp('shop-web.service')).toEqual(['127.0.0.1', '127.0.0.4']);
    expect(await lookUp('v1.2.shop-web.service.dc1')).toEqual(['127.0.0.1']);
    expect(await lookUp('_shop-web._tcp.service', 'SRV')).toEqual(['80', '80']);
    expect(await lookUp('7f000004.addr')).toEqual(['127.0.0.4']);
    expect(await lookUp('service.dc1')).toEqual([]);
    expect(await lookUp('shop-none.service')).toBe('NXDOMAIN');
  });

  it("shows no service to a caller without a token, which is how Spring's health indicator asks", async () => {
    await add(1);
    const anonymous = new ConsulCaller(two, { token: '' });
    await first.register();
    for (const path of ['catalog/services', 'agent/services'])
      expect(await anonymous.get(path)).toMatchObject({ status: 200, text: '{}' });
    for (const path of ['catalog/services?index=1', 'catalog/services?token=wrong', WEB])
      expect((await anonymous.get(path)).status).toBe(403);
  });

  it('changes the list of checks, which Traefik watches, for an instance that has none', async () => {
    await add(1);
    const before = await first.get('health/state/any?consistent');
    await add(2, { address: '127.0.0.1', port: 81 });
    expect((await first.get('health/state/any?consistent')).index).toBeGreaterThan(before.index);
  });

  it('shows a failover group as a service, and follows a switchover', async () => {
    for (const id of ['1', '2']) {
      const options = { id, address: `127.0.0.${id}:5432`, fence: async () => undefined };
      const group = new FailoverGroup(two.stage.connectClient(), 'shop-db', options);
      void group.run(async ({ signal }) => void (await once(signal, 'abort')));
      await two.stage.sleep(3000);
    }
    expect(await first.json('catalog/services')).toEqual({ 'shop-db': ['primary', 'replica'] });
    expect(await first.health('shop-db?tag=primary&passing')).toEqual(['127.0.0.1']);
    await two.stage.wait(new Failover(two.stage.client).switchover('shop-db'));
    await two.stage.sleep(3000);
    expect(await first.health('shop-db?tag=primary&passing')).toEqual(['127.0.0.2']);
    expect(await lookUp('primary.shop-db.service')).toEqual(['127.0.0.2']);
    expect(await lookUp('replica.shop-db.service')).toEqual(['127.0.0.1']);
  });

  it('gives a client that alternates between platforms each change at once, a rising index, and no busy loop', async () => {
    const seen: { index: bigint; count: number }[] = [];
    const follow = async (): Promise<never> => {
      for (;;) {
        const reply = await [first, second][seen.length % 2]!.start(`${WEB}?wait=10s&index=${seen.at(-1)?.index ?? 0}`);
        seen.push({ index: reply.index, count: summaryOf(reply).length });
      }
    };
    void follow();
    for (const [step, count] of [1, 2, 1, 0, 1, 0].entries()) {
      await add(step + 1, {}, 'billing');
      await two.stage.sleep(100);
      if (count > seen.at(-1)!.count) await second.register({ ID: `${count}` });
      else await first.put(`agent/service/deregister/${count + 1}`);
      await two.stage.sleep(10);
      expect(seen.at(-1)!.count).toBe(count);
      if (step === 2) two.stage.cluster.ensemble.restart();
      const before = seen.length;
      await two.stage.sleep(35_000);
      expect(seen.length - before).toBeLessThanOrEqual(4);
    }
    for (const [at, { count, index }] of seen.slice(1).entries())
      expect(index).toBeGreaterThanOrEqual(seen[at]!.index + (count === seen[at]!.count ? 0n : 1n));
  });

  it("adopts another platform's higher index for the same result, but none from the future", async () => {
    await add(1);
    const early = await first.get(`${WEB}?consistent`);
    await add(2, {}, 'billing');
    const late = await second.get(`${WEB}?consistent`);
    expect(late.index).toBeGreaterThan(early.index);
    for (const index of [late.index, 2n ** 62n]) {
      const waiting = first.start(`${WEB}?index=${index}&wait=0.5m10s`);
      expect(await two.timeOf(waiting)).toBe(40_000);
      expect((await waiting).index).toBe(late.index);
    }
  });

  it('answers from memory without the ensemble, but takes no client back in time', async () => {
    await add(1);
    await second.health();
    two.platforms[1].cutOff();
    await two.stage.sleep(20_000);
    await add(2);
    const stale = await second.get(WEB);
    expect([summaryOf(stale), stale.headers.get('x-consul-knownleader')]).toEqual([['127.0.0.1'], 'false']);
    expect(await second.json('status/leader')).toBe('');
    expect((await second.get(`${WEB}?index=${(await first.get(WEB)).index}`)).status).toBe(503);
  });

  it('lists nothing before it has read everything', async () => {
    await add(1);
    await two.stage.killEnsemble();
    await two.platforms[0].restart();
    expect((await first.get('catalog/services')).status).toBe(503);
    await two.stage.restartEnsemble();
    await two.stage.sleep(10_000);
    expect(await first.health()).toEqual(['127.0.0.1']);
  });

  it('ends a wait with an error for a revoked token, and normally at a stop', async () => {
    const path = `${WEB}?index=${(await first.get(WEB)).index}`;
    const [kept, revoked] = [first.start(path), new ConsulCaller(two, { token: 'colleague' }).start(path)];
    await two.stage.sleep(0);
    two.tokens.revoke('colleague');
    expect((await two.stage.wait(revoked)).status).toBe(403);
    await two.platforms[0].stop();
    expect(await two.stage.wait(kept)).toMatchObject({ status: 200, text: '[]' });
  });
});
