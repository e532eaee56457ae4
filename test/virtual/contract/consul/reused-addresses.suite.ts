import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';
import { ServiceHost } from './service-host.js';

const ADDRESS = '127.0.0.2';
const DEREGISTERS = { DeregisterCriticalServiceAfter: '1m' };
const HTTP = { HTTP: 'http://localhost/health', Interval: '2s', Timeout: '1s' };
const CHECKS = Object.entries({
  'no check': undefined,
  'an HTTP check': { ...HTTP, ...DEREGISTERS },
  'a TCP check': { TCP: 'localhost:80', Interval: '2s', Timeout: '1s' },
  'a short TTL': { TTL: '10s', Status: 'passing' },
  'a long TTL': { TTL: '1h', Status: 'passing' },
});
const MAILER = { Name: 'shop-mailer', ID: 'mailer' };

describe("the address of a pod that has registered through Consul's API", () => {
  const two = new TwoPlatforms(CONSUL_ON);
  const reader = new ConsulCaller(two, { platform: 1 });
  const ids = async (query: string): Promise<string[]> =>
    (await reader.json<{ Service: { ID: string } }[]>(`health/service/${query}`)).map(({ Service }) => Service.ID);
  /** Starts a pod, and takes its address off the network for a while. */
  const startAndCutOff = async (registrations: readonly object[], awayMs = 40_000): Promise<ServiceHost> => {
    const pod = new ServiceHost(two, ADDRESS);
    for (const fields of registrations) expect(await pod.caller.register(fields)).toBe(200);
    await two.stage.sleep(3000);
    pod.cutOff();
    await two.stage.sleep(awayMs);
    return pod;
  };

  describe.each(CHECKS)('with %s', (_what, Check) => {
    it.each([
      ['another service', MAILER, []],
      ['the same service', { ID: 'next' }, ['next']],
    ])('goes to a pod of %s on the same port, which removes the dead one', async (_whose, fields, left) => {
      const pod = await startAndCutOff([{ Check }]);
      pod.heal();
      // The new pod listens for a while before it registers.
      await two.stage.sleep(15_000);
      expect(await pod.caller.register(fields)).toBe(200);
      expect(await ids('shop-web')).toEqual(left);
    });

    it('goes to a pod on another port, which does not bring the dead one back', async () => {
      const pod = await startAndCutOff([{ Check }]);
      pod.endService();
      for (const platform of two.platforms) await platform.restart();
      pod.heal();
      await pod.caller.register({ ...MAILER, Port: 81 });
      await two.stage.sleep(30_000);
      expect([await ids('shop-web?passing'), await ids('shop-mailer?passing')]).toEqual([[], ['mailer']]);
    });

    it('returns from a network fault with both names of its port, although a neighbour registers', async () => {
      const pod = await startAndCutOff([{ Check }, { ...MAILER, Check }]);
      pod.heal();
      expect(await pod.caller.register({ Name: 'shop-logs', ID: 'logs', Port: 81 })).toBe(200);
      expect(await pod.caller.register({ ...MAILER, Check })).toBe(200);
      await two.stage.sleep(15_000);
      if (Check !== undefined && 'TTL' in Check) await pod.caller.put('agent/check/pass/service:web');
      expect([await ids('shop-web?passing'), await ids('shop-mailer')]).toEqual([['web'], ['mailer']]);
    });
  });

  it.each([0, 11_000])(
    'is reused before its host counts as unreachable, by a pod that registers after %d ms',
    async (ms) => {
      const pod = await startAndCutOff([{ Check: { ...HTTP, ...DEREGISTERS } }], 4000);
      pod.heal();
      await two.stage.sleep(ms);
      await pod.caller.register(MAILER);
      expect(await ids('shop-web')).toEqual([]);
    },
  );

  it('is that of a reverse proxy, whose names all stay when another registers after a network fault', async () => {
    const proxy = await startAndCutOff([{}, MAILER]);
    proxy.heal();
    await proxy.caller.register({ Name: 'shop-logs', ID: 'logs' });
    expect([await ids('shop-web'), await ids('shop-mailer')]).toEqual([['web'], ['mailer']]);
  });

  it('is that of a reverse proxy, and keeps a name whose backend has just failed', async () => {
    const proxy = new ServiceHost(two, ADDRESS);
    for (const fields of [{ Check: { ...HTTP, ...DEREGISTERS } }, MAILER]) await proxy.caller.register(fields);
    await two.stage.sleep(3000);
    proxy.status = 503;
    await two.stage.sleep(6000);
    await proxy.caller.register({ Name: 'shop-logs', ID: 'logs' });
    expect(await ids('shop-web')).toEqual(['web']);
  });

  it('gets a second name just after a slow start, and keeps the first', async () => {
    const pod = new ServiceHost(two, ADDRESS);
    pod.status = 503;
    await pod.caller.register({ Check: { ...HTTP, ...DEREGISTERS } });
    await two.stage.sleep(6000);
    pod.status = 200;
    await two.stage.sleep(6000);
    await pod.caller.register(MAILER);
    expect(await ids('shop-web?passing')).toEqual(['web']);
  });

  it('goes to a pod whose check has the same id', async () => {
    const Check = { CheckID: 'alive', TTL: '10s' };
    const pod = await startAndCutOff([{ Check }]);
    pod.heal();
    expect(await pod.caller.register({ ...MAILER, Port: 81, Check })).toBe(200);
    expect((await pod.caller.put('agent/check/pass/alive')).status).toBe(200);
    expect([await ids('shop-web'), await ids('shop-mailer?passing')]).toEqual([[], ['mailer']]);
  });

  it.each<[string, object, (pod: ServiceHost) => Promise<unknown>]>([
    ['it has registered again elsewhere', {}, () => new ConsulCaller(two, { from: ADDRESS, platform: 1 }).register()],
    ['it has reported', { Check: { TTL: '10s' } }, (pod) => pod.caller.put('agent/check/pass/service:web')],
    ['the fault is long over', {}, () => two.stage.sleep(140_000)],
  ])('gets a second name on its port after a network fault, and keeps the first if %s', async (_why, fields, act) => {
    const pod = await startAndCutOff([fields]);
    pod.heal();
    await act(pod);
    await pod.caller.register(MAILER);
    expect(await ids('shop-web')).toEqual(['web']);
  });

  it('keeps its other name when its program returns with a new id', async () => {
    const pod = await startAndCutOff([{}, MAILER]);
    pod.heal();
    await pod.caller.register({ ID: 'next' });
    expect([await ids('shop-web'), await ids('shop-mailer')]).toEqual([['next'], ['mailer']]);
  });

  it.each([
    ['has not asked for its removal', HTTP, 3000],
    ['is still starting', { ...HTTP, ...DEREGISTERS }, 0],
  ])('gets a second name while its process fails, and keeps a first that %s', async (_what, Check, healthyMs) => {
    const pod = new ServiceHost(two, ADDRESS);
    await pod.caller.register({ Check });
    await two.stage.sleep(healthyMs);
    pod.status = 503;
    await two.stage.sleep(6000);
    await pod.caller.register(MAILER);
    expect(await reader.health()).toEqual([`${ADDRESS} critical`]);
  });

  it('returns with a service that has never accepted a connection, as one on UDP', async () => {
    const pod = new ServiceHost(two, ADDRESS);
    pod.endService();
    await pod.caller.register();
    await two.stage.sleep(3000);
    const endListener = pod.listen();
    pod.cutOff();
    await two.stage.sleep(40_000);
    expect(await ids('shop-web?passing')).toEqual([]);
    endListener();
    pod.heal();
    await two.stage.sleep(15_000);
    expect(await ids('shop-web?passing')).toEqual(['web']);
  });

  it('cannot be claimed from elsewhere by the writer of another service', async () => {
    two.tokens.add({ name: 'mail', grants: [{ role: 'writer', services: 'shop-mailer' }] });
    await startAndCutOff([{}]);
    const stranger = new ConsulCaller(two, { from: '127.0.0.9', token: 'mail' });
    expect(await stranger.register({ ...MAILER, Address: ADDRESS })).toBe(200);
    expect(await ids('shop-web')).toEqual(['web']);
    await new ConsulCaller(two, { from: ADDRESS, token: 'mail' }).register({ ...MAILER, ID: 'own' });
    expect(await ids('shop-web')).toEqual([]);
  });
});
