import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';
import { ServiceHost } from './service-host.js';

const PASS = 'agent/check/pass/service:web';
const DEREGISTER = 'agent/service/deregister/web';
const Check = { TTL: '10s', Status: 'passing' };
/** A check that has never been reported may run over its TTL by a quarter. */
const LAPSE_MS = 13_000;

describe("an instance from Consul's API", () => {
  const two = new TwoPlatforms({ ...CONSUL_ON, CORRAL_PLATFORM_CONSUL_TRUSTED_PROXIES: '127.0.8.0/24' });
  const from = (number: number, token = 'team') =>
    new ConsulCaller(two, { from: `127.0.0.${number}`, token, platform: number % 2 === 0 ? 0 : 1 });
  const reader = from(99);

  it("belongs to its service's writers, so it survives the rotation of a token", async () => {
    for (const number of [2, 3]) await from(number).register({ Check });
    two.tokens.add({
      name: 'reader',
      grants: [
        { role: 'reader', services: 'shop-' },
        { role: 'writer', services: 'billing' },
      ],
    });
    two.tokens.revoke('team');
    await two.stage.sleep(40_000);
    const rotated = from(2, 'colleague');
    expect((await from(2, 'reader').put(PASS)).status).toBe(403);
    expect((await from(4, 'reader').put(DEREGISTER)).status).toBe(404);
    expect((await rotated.put(PASS)).status).toBe(200);
    expect(await rotated.register({ Check })).toBe(200);
    expect(await rotated.health()).toEqual(['127.0.0.2 passing', '127.0.0.3 critical']);
  });

  it('is renewed, changed and removed through a load balancer with two addresses', async () => {
    await from(8).register({ Address: '127.0.0.2', Check: { TTL: '10s' } });
    expect((await from(9).put(PASS)).status).toBe(200);
    expect((await from(9).get('agent/service/web')).status).toBe(200);
    expect(await from(9).register({ Address: '127.0.0.2', Port: 81, Check })).toBe(200);
    expect(await reader.json('health/service/shop-web')).toMatchObject([{ Service: { Port: 81 } }]);
    expect((await from(8).put(DEREGISTER)).status).toBe(200);
    expect(await reader.health()).toEqual([]);
  });

  it.each([
    ['the same source address', 2, '127.0.3.3'],
    ['another one', 3, '127.0.0.3'],
  ])('is replaced once it is dead, by a container that returns from %s', async (_where, number, Address) => {
    await from(2).register({ Address: '127.0.3.2', Check });
    await two.stage.sleep(LAPSE_MS);
    expect(await from(number).register({ Address, Check })).toBe(200);
    expect((await from(7).put(PASS)).status).toBe(200);
    expect(await reader.health()).toEqual([`${Address} passing`]);
  });

  describe('whose id a second client behind the same address uses', () => {
    const shared = [from(8), new ConsulCaller(two, { from: '127.0.0.8', platform: 1 })] as const;
    const registerSecond = (): Promise<number> => shared[1].register({ Address: '127.0.0.3', Check });

    async function reportFor(seconds: number, caller: ConsulCaller): Promise<number[]> {
      const statuses = new Set<number>();
      for (let second = 0; second < seconds; second += 3) {
        statuses.add((await caller.put(PASS)).status);
        await two.stage.sleep(3000);
      }
      return [...statuses];
    }

    it.each(['endService', 'cutOff'] as const)('is not renewed by that client after %s', async (fault) => {
      const first = new ServiceHost(two, '127.0.0.2');
      await shared[0].register({ Address: first.address, Check });
      expect(await registerSecond()).toBe(409);
      await shared[0].register({ Address: first.address, Check });
      expect([await reportFor(15, shared[0]), await reader.passing()]).toEqual([[200], [first.address]]);
      first[fault]();
      expect([await reportFor(15, shared[1]), await reader.passing()]).toEqual([[404], []]);
      expect(await registerSecond()).toBe(200);
      expect([await reportFor(15, shared[1]), await reader.passing()]).toEqual([[200], ['127.0.0.3']]);
    });

    it('is renewed while it does not listen yet, but no longer once it has stopped listening', async () => {
      const first = new ServiceHost(two, '127.0.0.2');
      first.endService();
      await shared[0].register({ Address: first.address, Check });
      expect(await registerSecond()).toBe(409);
      expect(await reportFor(6, shared[0])).toEqual([200]);
      const end = first.listen();
      expect(await reportFor(6, shared[0])).toEqual([200]);
      end();
      expect([await reportFor(15, shared[1]), await reader.passing()]).toEqual([[404], []]);
    });

    it('stays in service behind a firewall', async () => {
      new ServiceHost(two, '127.0.0.2').hide();
      await shared[0].register({ Address: '127.0.0.2', Check });
      expect(await registerSecond()).toBe(409);
      expect([await reportFor(21, shared[0]), await reader.passing()]).toEqual([[200], ['127.0.0.2']]);
    });
  });

  it('is not replaced by another host while it is ill, is starting, or has an id that every host has', async () => {
    const probe = { HTTP: 'http://localhost/', Interval: '1s' };
    const [ill, starting, cutOff] = [2, 3, 4].map((number) => new ServiceHost(two, `127.0.0.${number}`));
    starting!.endService();
    await ill!.caller.register({ ID: 'ill', Check: probe });
    await starting!.caller.register({ ID: 'starting', Check: probe });
    await cutOff!.caller.register({ ID: 'shop-web-80' });
    await two.stage.sleep(3000);
    ill!.status = 503;
    cutOff!.cutOff();
    await two.stage.sleep(20_000);
    for (const ID of ['ill', 'starting', 'shop-web-80']) expect(await from(5).register({ ID })).toBe(200);
    expect(await reader.health()).toHaveLength(6);
  });

  it.each(['shop-prod-80', 'shop-web'])(
    'survives other hosts that deregister the id %s before they register it',
    async (ID) => {
      const hosts = [2, 3, 4, 5, 6, 7].map((number) => new ServiceHost(two, `127.0.0.${number}`));
      const [healthy, ill, starting, cutOff, checkless, last] = hosts;
      const Check = { HTTP: 'http://localhost/', Interval: '1s' };
      ill!.status = 503;
      starting!.endService();
      for (const host of [healthy, ill, starting, cutOff, checkless]) {
        await host!.caller.register({ ID, Check: host === checkless ? undefined : Check });
        await two.stage.sleep(3000);
        if (host === cutOff) host!.cutOff();
        await two.stage.sleep(host === cutOff ? 35_000 : 0);
        expect((await last!.caller.put(`agent/service/deregister/${ID}`)).status).toBe(404);
        expect((await last!.caller.put(`agent/service/maintenance/${ID}?enable=true`)).status).toBe(404);
        await last!.caller.register({ ID, Check });
        expect(await reader.health()).toHaveLength(2);
        for (const each of [host, last])
          expect((await each!.caller.put(`agent/service/deregister/${ID}`)).status).toBe(200);
      }
    },
  );

  it('can be removed from another host if it has no check and its port refuses connections', async () => {
    const host = new ServiceHost(two, '127.0.0.2');
    await host.caller.register({ ID: 'users-7d1e5f0c' });
    host.endService();
    expect((await from(3).put('agent/service/deregister/users-7d1e5f0c')).status).toBe(200);
    expect(await reader.health()).toEqual([]);
  });

  describe.each(['shop-web', 'shop-prod-80'])('survives another host that deregisters the common id %s', (ID) => {
    it('if it has an address other than that of its requests', async () => {
      await from(2).register({ ID, Address: '127.0.3.2', Check });
      expect((await from(3).put(`agent/service/deregister/${ID}`)).status).toBe(404);
    });

    it('if it has no check, and its port refuses connections as a UDP port does', async () => {
      const host = new ServiceHost(two, '127.0.0.2');
      host.endService();
      await host.caller.register({ ID });
      expect((await from(3).put(`agent/service/deregister/${ID}`)).status).toBe(404);
    });
  });

  it.each([
    ['another host', 2, from(3)],
    ['the host of another container', 8, from(9)],
    ['a caller with another token', 8, from(8, 'colleague')],
  ])('returns after a network fault during which %s has registered its id', async (_who, number, other) => {
    const host = new ServiceHost(two, '127.0.0.2');
    await from(number).register({ Address: host.address });
    await two.stage.sleep(3000);
    host.cutOff();
    await two.stage.sleep(25_000);
    expect(await other.register({ Address: '127.0.0.3' })).toBe(200);
    expect(await reader.passing()).toEqual(['127.0.0.3']);
    host.heal();
    await two.stage.sleep(15_000);
    expect(await reader.passing()).toEqual(['127.0.0.2', '127.0.0.3']);
  });

  it('is not replaced by another host while it is behind a firewall, or while its process is stopped', async () => {
    new ServiceHost(two, '127.0.0.2').cutOff();
    await from(2).register({ ID: 'hidden' });
    await from(3).register({ ID: 'stopped', Check });
    await two.stage.sleep(40_000);
    for (const ID of ['hidden', 'stopped']) await from(4).register({ ID });
    expect(await reader.health()).toHaveLength(4);
  });

  it("is not revived by its successor's heartbeats through a load balancer with two addresses", async () => {
    const vanished = new ServiceHost(two, '127.0.0.2');
    await from(8).register({ Address: vanished.address, Check });
    await two.stage.sleep(3000);
    vanished.cutOff();
    await two.stage.sleep(40_000);
    await from(9).register({ Address: '127.0.0.3', Check: { TTL: '10s' } });
    expect((await from(8).put(PASS)).status).toBe(200);
    expect(await reader.passing()).toEqual(['127.0.0.3']);
  });

  it('is renewed and removed at every address of a load balancer, although its vanished predecessor is listed', async () => {
    const vanished = new ServiceHost(two, '127.0.0.2');
    await from(8).register({ Address: vanished.address, Check });
    await two.stage.sleep(3000);
    vanished.cutOff();
    await two.stage.sleep(40_000);
    await from(8, 'colleague').register({ Address: '127.0.0.3', Check: { TTL: '10s' } });
    expect((await from(9, 'colleague').put(PASS)).status).toBe(200);
    expect(await reader.passing()).toEqual(['127.0.0.3']);
    expect((await from(9, 'colleague').put(DEREGISTER)).status).toBe(200);
    expect(await reader.health()).toEqual(['127.0.0.2 critical']);
  });

  describe('that has moved behind a load balancer with two addresses', () => {
    /** The predecessor registers through 127.0.0.8 and vanishes. Then its successor registers through `balancer`. */
    const move = async (balancer: ConsulCaller): Promise<ServiceHost> => {
      const [vanished, moved] = [new ServiceHost(two, '127.0.0.2'), new ServiceHost(two, '127.0.0.3')];
      await from(8).register({ Address: vanished.address, Check });
      await two.stage.sleep(3000);
      vanished.cutOff();
      await two.stage.sleep(40_000);
      await balancer.register({ Address: moved.address, Check });
      await two.stage.sleep(3000);
      return moved;
    };

    it.each([
      ["its predecessor's address", { registersAt: 9, reportsAt: 8, token: 'team' }],
      ['an address that has registered nothing', { registersAt: 8, reportsAt: 9, token: 'colleague' }],
    ])('returns alone from a network fault if it reports through %s', async (_where, route) => {
      const moved = await move(from(route.registersAt, route.token));
      moved.cutOff();
      await two.stage.sleep(40_000);
      moved.heal();
      expect((await from(route.reportsAt, route.token).put(PASS)).status).toBe(200);
      expect(await reader.passing()).toEqual([moved.address]);
    });

    it('returns through its own address although probes no longer reach it', async () => {
      const moved = await move(from(9));
      moved.cutOff();
      await two.stage.sleep(40_000);
      expect((await from(9).put(PASS)).status).toBe(200);
      expect(await reader.passing()).toEqual([moved.address]);
    });

    it('does not keep a third container from learning that it must register again', async () => {
      (await move(from(9))).cutOff();
      await two.stage.sleep(40_000);
      expect(await from(10).put(PASS)).toMatchObject({ status: 404, text: expect.stringMatching(/^Unknown check ID/) });
      expect(await reader.passing()).toEqual([]);
    });

    it('stays when an operator tries to remove its predecessor by their id', async () => {
      const moved = await move(from(9));
      expect((await from(10, 'colleague').put(DEREGISTER)).status).toBe(404);
      expect(await reader.passing()).toEqual([moved.address]);
    });

    it('gets no heartbeat that the token and the address of the other holder identify', async () => {
      const moved = await move(from(9, 'colleague'));
      moved.cutOff();
      await two.stage.sleep(40_000);
      moved.heal();
      expect((await from(8).put(PASS)).status).toBe(200);
      expect(await reader.passing()).toEqual(['127.0.0.2']);
    });

    it('gets its heartbeats at both addresses after the rotation of its token', async () => {
      const moved = await move(from(9));
      expect((await from(8, 'colleague').put(PASS)).status).toBe(200);
      expect(await reader.passing()).toEqual([moved.address]);
    });
  });

  it('gets no heartbeat of another host that has had the same id', async () => {
    for (const number of [2, 3]) await from(number).register({ Check });
    await from(2).put(DEREGISTER);
    await two.stage.sleep(LAPSE_MS);
    expect(await from(2).put(PASS)).toMatchObject({ status: 404, text: expect.stringMatching(/^Unknown check ID/) });
    expect(await reader.health()).toEqual(['127.0.0.3 critical']);
  });

  it('is safe from other hosts under its default id, unless it is dead or they name its node', async () => {
    const path = 'agent/service/deregister/shop-web';
    await from(2).register({ ID: undefined, Check });
    expect((await from(3).get('agent/service/shop-web')).status).toBe(404);
    expect(await from(3).put(path)).toMatchObject({ status: 404, text: expect.stringContaining('TOKEN@127.0.0.2') });
    expect((await from(3, 'team@127.0.0.2').put(path)).status).toBe(200);
    await from(2).register({ ID: undefined, Check });
    await two.stage.sleep(LAPSE_MS);
    expect((await from(3).put(path)).status).toBe(200);
    expect(await reader.health()).toEqual([]);
  });

  it('is found from another host by a filter, and removed from there by its id once it is dead', async () => {
    await from(2).register({ Check });
    const search = 'agent/services?filter=Service == "shop-web"';
    expect(await from(3).json('agent/services')).toEqual({});
    expect(await from(3, 'team@other').json(search)).toEqual({});
    expect(await from(3).json(search)).toHaveProperty('web');
    expect((await from(3).put(DEREGISTER)).status).toBe(404);
    await two.stage.sleep(LAPSE_MS);
    expect((await from(3).put(DEREGISTER)).status).toBe(200);
    expect(await reader.health()).toEqual([]);
  });

  it.each([
    ['127.0.8.1', '127.0.0.2', '127.0.0.2'],
    ['127.0.8.1', '127.0.0.6, 127.0.0.2:4711, 127.0.8.2', '127.0.0.2'],
    ['127.0.8.1', '127.0.0.6, unknown', '127.0.8.1'],
    ['127.0.0.5', '127.0.0.2', '127.0.0.5'],
  ])('that comes from %s and was forwarded for %s has the address %s', async (source, forwarded, Address) => {
    const caller = new ConsulCaller(two, { from: source, headers: { 'X-Forwarded-For': forwarded } });
    await caller.register({ Check: { TCP: 'localhost:80', Interval: '5s' } });
    expect(await caller.json('health/service/shop-web')).toMatchObject([
      { Node: { Node: Address }, Service: { Address } },
    ]);
  });
});
