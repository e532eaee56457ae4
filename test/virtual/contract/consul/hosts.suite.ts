import { describe, expect, it } from '@jest/globals';
import { askDns } from '../support/ask-dns.js';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';
import { ServiceHost } from './service-host.js';

const SERVICE = '/v1/registry/services/shop-web';
const PASS = 'agent/check/pass/service:web';
const DEREGISTERS = { DeregisterCriticalServiceAfter: '1m' };
const HTTP = { HTTP: 'http://localhost/health', Interval: '5s', Timeout: '1s', ...DEREGISTERS };
const TTL = { TTL: '10s', Status: 'passing', ...DEREGISTERS };

describe("the hosts of Consul's clients", () => {
  const two = new TwoPlatforms({
    ...CONSUL_ON,
    CORRAL_PLATFORM_DNS_ENABLED: 'true',
    CORRAL_PLATFORM_CONSUL_RECONNECT_TIMEOUT_MS: '400000',
    CORRAL_PLATFORM_REGISTRY_CHECKS_DENIED_NETWORKS: '127.0.9.0/24',
  });
  const reader = new ConsulCaller(two, { platform: 1 });
  const start = async (number: number, fields: object = {}): Promise<ServiceHost> => {
    const host = new ServiceHost(two, `127.0.0.${number}`);
    expect(await host.caller.register(fields)).toBe(200);
    return host;
  };

  it('keep their instances through a network fault, which are critical until it ends', async () => {
    const hosts = [await start(2, { Check: HTTP }), await start(3, { Check: TTL }), await start(4)];
    await two.stage.sleep(5000);
    for (const host of hosts) host.cutOff();
    await two.stage.sleep(150_000);
    expect([await reader.passing(), await reader.health()]).toMatchObject([[], { length: 3 }]);
    for (const host of hosts) host.heal();
    await two.stage.sleep(15_000);
    expect((await hosts[1]!.caller.put(PASS)).status).toBe(200);
    expect(await reader.passing()).toEqual(hosts.map(({ address }) => address));
  });

  it('lose an instance whose check fails while they are reachable', async () => {
    (await start(2, { Check: HTTP })).endService();
    (await start(3, { Check: HTTP })).status = 503;
    (await start(4, { Check: TTL })).endService();
    await two.stage.sleep(85_000);
    expect(await reader.health()).toEqual([]);
  });

  it('keep a listening instance while none of their reports arrive, for as long as an unreachable one', async () => {
    const [returning] = [await start(2, { Check: TTL }), await start(3, { Check: TTL })];
    await two.stage.sleep(150_000);
    expect(await reader.health()).toHaveLength(2);
    for (let ms = 0; ms < 280_000; ms += 40_000) {
      expect((await returning.caller.put(PASS)).status).toBe(200);
      await two.stage.sleep(40_000);
    }
    expect(await reader.health()).toEqual(['127.0.0.2 critical']);
  });

  it.each([
    ['its successor on the same port reports', 'agent/check/pass/service:next', { Check: { TTL: '40s' } }],
    ['another service of its host reports', 'agent/check/pass/service:next', { Port: 81 }],
    ['it reports a failure', 'agent/check/fail/service:web', {}],
  ])('lose a listening instance with a TTL check if %s', async (_what, report, fields) => {
    const { caller } = await start(2, { Check: TTL });
    await caller.register({ ID: 'next', Check: { TTL: '10s', Status: 'passing' }, ...fields });
    for (let ms = 0; ms < 90_000; ms += 5000) {
      await caller.put(report);
      await two.stage.sleep(5000);
    }
    expect(await reader.json('health/service/shop-web')).toMatchObject([{ Service: { ID: 'next' } }]);
  });

  it('give a slow check the time to pass again when they return', async () => {
    const host = await start(2, { Check: { ...TTL, TTL: '150s' } });
    await two.stage.sleep(2000);
    host.cutOff();
    await two.stage.sleep(180_000);
    host.heal();
    await two.stage.sleep(140_000);
    expect((await host.caller.put(PASS)).status).toBe(200);
  });

  it.each([
    ['no check', {}],
    ['a TTL of an hour', { Check: { TTL: '1h', Status: 'passing' } }],
  ])('take an instance with %s out of every view when they die', async (_what, fields) => {
    const [dead] = [await start(2, fields), await start(3, fields)];
    await two.stage.sleep(11_000);
    const { index } = await reader.get('health/state/any');
    dead.cutOff();
    const woken = reader.start(`health/state/any?index=${index}`);
    expect(await two.timeOf(woken)).toBeLessThan(20_000);
    expect(await reader.passing()).toEqual(['127.0.0.3']);
    expect(await reader.json('health/node/127.0.0.2')).toContainEqual(
      expect.objectContaining({ CheckID: 'serfHealth', Status: 'critical' }),
    );
    expect(await reader.json('agent/members')).toMatchObject([
      { Status: 1, Tags: { role: 'consul' } },
      { Name: '127.0.0.2', Status: 4 },
      { Name: '127.0.0.3', Status: 1 },
    ]);
    for (const domain of ['consul', 'corral'])
      expect((await askDns(two.platforms[0], `shop-web.service.${domain}`, 'A')).answers).toHaveLength(1);
    expect((await two.apis[0].get(`${SERVICE}/instances/web@127.0.0.2`)).body).toMatchObject({
      health: 'failing',
      healthReason: 'its host is unreachable',
    });
  });

  it('take an instance without a check out of service if they die just after its registration', async () => {
    for (const number of [2, 3, 4, 5]) {
      const host = await start(number);
      await two.stage.sleep(100);
      host.cutOff();
    }
    await two.stage.sleep(30_000);
    expect(await reader.passing()).toEqual([]);
  });

  it('cost one write for as long as they answer, even with a refusal', async () => {
    (await start(2)).endService();
    await start(3, { Port: undefined });
    await two.stage.sleep(60_000);
    expect(await reader.passing()).toEqual(['127.0.0.2', '127.0.0.3']);
    for (const id of ['web@127.0.0.2', 'web@127.0.0.3']) {
      const record = two.stage.client.getOrUndefined(`/corral/registry/records/shop-web/health/${id}`);
      expect(await two.stage.wait(record)).toMatchObject({ stat: { version: 0 } });
    }
  });

  it('stay in service if they have never answered, and remember an answer across a restart of the platforms', async () => {
    const [hidden, dying] = [new ServiceHost(two, '127.0.0.2'), await start(3)];
    hidden.hide();
    await hidden.caller.register();
    await hidden.caller.register({ ID: 'portless', Port: undefined });
    await two.stage.sleep(3000);
    dying.cutOff();
    for (const platform of two.platforms) await platform.restart();
    await two.stage.sleep(40_000);
    expect(await reader.passing()).toEqual(['127.0.0.2', '127.0.0.2']);
    await two.stage.sleep(420_000);
    const unknown = {
      Node: { Node: '127.0.0.2' },
      Checks: [{ Status: 'passing', Output: expect.stringMatching(/^Unknown/) }],
    };
    expect(await reader.json('health/service/shop-web')).toMatchObject([unknown, unknown]);
  });

  it('put an instance back into service when its failing check is removed', async () => {
    const host = await start(2, { Check: { TTL: '5s' } });
    await two.stage.sleep(10_000);
    await host.caller.put('agent/check/deregister/service:web');
    await two.stage.sleep(15_000);
    expect((await two.apis[0].get(`${SERVICE}/instances/web@127.0.0.2`)).body.health).toBe('unknown');
    host.cutOff();
    await two.stage.sleep(20_000);
    expect(await reader.passing()).toEqual([]);
  });

  describe('behind a firewall', () => {
    /** Registers `web` with the check, and `other` with the TTL, on a host that no probe reaches. */
    const startHidden = async (Check: object, ttl = '30s'): Promise<ServiceHost> => {
      const host = new ServiceHost(two, '127.0.0.2');
      host.hide();
      await host.caller.register({ Check });
      await host.caller.register({ ID: 'other', Port: 81, Check: { TTL: ttl, Status: 'passing' } });
      return host;
    };
    const reportFor = async ({ caller }: ServiceHost, durationMs: number): Promise<void> => {
      for (let ms = 0; ms < durationMs; ms += 10_000) {
        await caller.put('agent/check/pass/service:other');
        await two.stage.sleep(10_000);
      }
    };

    it('lose an instance whose TTL has run out while another one reports', async () => {
      const host = await startHidden(TTL);
      await reportFor(host, 60_000);
      expect(await reader.health()).toHaveLength(2);
      await reportFor(host, 40_000);
      expect(await reader.health()).toEqual(['127.0.0.2 passing']);
    });

    it.each(['30s', '1h'])('lose nothing when all reports stop, of which one has a TTL of %s', async (ttl) => {
      const host = await startHidden(TTL, ttl);
      await reportFor(host, 10_000);
      await two.stage.sleep(150_000);
      await reportFor(host, 30_000);
      expect((await host.caller.put(PASS)).status).toBe(200);
    });

    it('keep an instance whose check cannot get through', async () => {
      await reportFor(await startHidden(HTTP), 120_000);
      expect(await reader.health()).toHaveLength(2);
    });
  });

  it.each(['10s', '2m'])('may be behind a firewall if they report a TTL of %s', async (ttl) => {
    const host = new ServiceHost(two, '127.0.0.2');
    host.cutOff();
    await host.caller.register({ Check: { TTL: ttl } });
    await two.stage.sleep(30_000);
    for (let count = 0; count < 8; count++) {
      await host.caller.put(PASS);
      expect(await reader.passing()).toEqual(['127.0.0.2']);
      await two.stage.sleep(8000);
      expect(await reader.passing()).toEqual(['127.0.0.2']);
    }
  });

  it('lose their instances if they never return, even if platforms restart meanwhile', async () => {
    const hosts = [await start(2), await start(3, { Check: HTTP })];
    await two.stage.sleep(2000);
    for (const host of hosts) host.cutOff();
    await two.stage.sleep(250_000);
    for (const platform of two.platforms) await platform.restart();
    await two.stage.sleep(140_000);
    expect(await reader.health()).toHaveLength(2);
    await two.stage.sleep(50_000);
    expect(await reader.health()).toEqual([]);
  });

  it('are shown as unknown if the rules for probes forbid their address, and then lose nothing early', async () => {
    await reader.register({ Address: '127.0.9.1' });
    await reader.register({ ID: 'lapsed', Address: '127.0.9.2', Check: TTL });
    await two.stage.sleep(120_000);
    expect([await reader.passing(), await reader.health()]).toMatchObject([['127.0.9.1'], { length: 2 }]);
    expect(await reader.json('health/service/shop-web?passing')).toMatchObject([
      { Checks: [{ Output: expect.stringMatching(/^Unknown/) }] },
    ]);
  });

  it('are watched for a registration that release 263d0b71 has stored', async () => {
    const host = new ServiceHost(two, '127.0.0.2');
    const record = { id: 'web', node: '127.0.0.2', owner: 'revoked', warningWeight: 2, checks: [] };
    const stored = { address: host.address, port: 80, weight: 5, metadata: { 'consul-agent': JSON.stringify(record) } };
    await two.apis[0].send('PUT', `${SERVICE}/static-instances/web@127.0.0.2`, stored);
    expect(await host.caller.json('agent/service/web')).toMatchObject({ Weights: { Passing: 5, Warning: 2 } });
    await two.stage.sleep(2000);
    host.cutOff();
    await two.stage.sleep(20_000);
    expect(await reader.passing()).toEqual([]);
    expect((await host.caller.put('agent/service/deregister/web')).status).toBe(200);
  });
});
