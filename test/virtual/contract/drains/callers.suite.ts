import { beforeEach, describe, expect, it } from '@jest/globals';
import { Registry, type ServiceCallers } from '@corral/registry';
import { readFileSync, writeFileSync } from 'node:fs';
import { type CliStage, type Via, VIAS } from '../cli/cli-stage.js';
import type { TestCommand } from '../cli/test-command.js';
import { Scene } from './scene.js';

export function callersSuite(stage: CliStage): void {
  let scene: Scene;
  let route: string;
  /** What the proxy of a template has loaded. */
  let loaded: string;

  beforeEach(() => {
    scene = new Scene(stage);
    route = `/v1/registry/services/${scene.name}`;
  });

  /** A proxy that takes two seconds to reload. */
  async function template(via: Via, flags = '--confirm haproxy'): Promise<TestCommand> {
    const [source, output] = [stage.file(`${scene.name}.tpl`), stage.file(`${scene.name}.out`)];
    writeFileSync(source, `{% for each in services.${scene.name} %}{{ each.id }}{% endfor %}`);
    stage.programs.set('proxy', (master) => {
      let workers = 0;
      const load = (afterMs: number): void => {
        const text = readFileSync(output, 'utf8');
        master.state = { ...master.state, isReceptive: false };
        master.clock.setTimeout(() => {
          loaded = text;
          master.state = { children: [++workers], isReceptive: true };
        }, afterMs);
      };
      load(0);
      master.handlers.SIGUSR2 = () => load(2000);
    });
    const command = stage.start(
      via,
      `run --id edge --host front --template ${source}:${output} --reload SIGUSR2 ${flags} -- proxy`,
      'team',
    );
    loaded = '';
    await stage.until('the proxy runs', () => loaded !== '');
    await stage.pass(3000);
    return command;
  }

  describe.each(VIAS)('through the %s', (via) => {
    it('are listed with their revisions, and as edges between services', async () => {
      await scene.register('a');
      await scene.pool('shop-1');
      const frozen = await scene.pool('shop-2');
      await template(via);
      await scene.request(1, 'GET', `${route}/watch`, { headers: { 'corral-caller': 'name=report&service=reports' } });
      await scene.request(1, 'GET', `${route}/watch`, { headers: { 'corral-caller': 'kind=observer' } });
      frozen.host.freeze();
      await scene.register('b');
      const { callers, gaps, revision } = JSON.parse(
        (await stage.run(via, `service callers ${scene.name} -o json`))[1],
      ) as ServiceCallers;
      expect(
        callers.map((each) => [each.name, each.kind, each.state, each.confirms, each.revision === revision]),
      ).toEqual([
        ['edge', 'template', 'behind', true, false],
        ['shop-2', 'pool', 'silent', true, false],
        ['report', 'stream', 'current', false, true],
        ['shop-1', 'pool', 'current', true, true],
      ]);
      expect(gaps).toEqual([]);
      const [, graph] = await stage.run(via, 'service callers');
      const edges = graph
        .split('\n')
        .map((line) => line.split(/ +/))
        .filter(([, to]) => to === scene.name);
      expect(edges.map(([from, , count]) => `${from} ${count}`)).toEqual(['- 1', 'reports 1', `${scene.name}-shop 2`]);
    });

    it('are named by the status when they have set an instance aside, as is a loopback address', async () => {
      await scene.register('a');
      await scene.register('b', { address: '10.0.0.2' });
      const { pool } = await scene.pool('shop-1');
      const calls = Array.from({ length: 10 }, () => pool.pick({ exclude: new Set(['a']) }));
      for (const call of calls) call.done('failure');
      await stage.pass(1000);
      const status = stage.start(via, `service status ${scene.name}`);
      await stage.exitOf(status);
      expect(status.stdout).toMatch(/^b is set aside by shop-1 \(.+\)$/m);
      expect(status.stderr).toMatch(/cannot reach a loopback address, which these instances have: a$/m);
    });

    it('end a drain when their calls in flight have finished', async () => {
      const a = await scene.run(via, 'a');
      const call = (await scene.pool('shop-1')).pool.pick();
      a.signal('SIGTERM');
      await stage.pass(7000);
      expect(a.process.signals).toEqual([]);
      call.done('success');
      await stage.pass(700);
      expect([a.exitCode, a.stderr]).toEqual([143, expect.stringContaining('all callers confirmed the drain')]);
    });

    it('end it at once if they are idle, unless --drain is set', async () => {
      const [a, b] = [await scene.run(via, 'a'), await scene.run(via, 'b', '--drain 3s')];
      await scene.pool('shop-1');
      expect(await scene.stopMs(a)).toBeLessThan(100);
      expect(await scene.stopMs(b)).toBeCloseTo(3000, -2);
    });

    it('count a confirmed reload, and get a second for its calls', async () => {
      const a = await scene.run('ensemble', 'a');
      await scene.register('b');
      await template(via);
      expect(await scene.stopMs(a)).toBeCloseTo(3499, -3);
      expect(loaded).toBe('b');
    });

    it('do not end it while the program has a connection, as for a slow call through a proxy', async () => {
      const a = await scene.run(via, 'a');
      await scene.register('b');
      await template(via);
      a.process.peers = ['127.0.0.9'];
      a.signal('SIGTERM');
      await stage.pass(9000);
      expect(a.process.signals).toEqual([]);
      a.process.peers = [];
      await stage.pass(200);
      expect(a.exitCode).toBe(143);
    });

    it('end it after 15 s if a connection stays open, and the log names its peer', async () => {
      const a = await scene.run(via, 'a');
      await scene.pool('shop-1');
      a.process.peers = ['127.0.0.9'];
      expect(await scene.stopMs(a)).toBeCloseTo(15_000, -2);
      expect(a.stderr).toContain('1 open connection from 127.0.0.9');
    });

    it('wait for a connection that may hide a call, if the shutdown is known to have the time', async () => {
      const a = await scene.run(via, 'a', '--shutdown-timeout 30s');
      await scene.pool('shop-1');
      Object.assign(a.process, { peers: ['127.0.0.9'], traffic: { isAnswered: true } });
      expect(await scene.stopMs(a)).toBeCloseTo(18_000, -2);
    });

    it('get the fixed wait after the last confirmation if connections cannot be counted', async () => {
      const [a, b] = [await scene.run(via, 'a'), await scene.run(via, 'b')];
      await scene.register('c');
      a.process.peers = b.process.peers = undefined;
      await scene.pool('shop-1');
      expect(await scene.stopMs(a)).toBeCloseTo(5000, -2);
      await template(via);
      expect(await scene.stopMs(b)).toBeGreaterThan(7000);
    });

    it('take a confirmation back when the instance is enabled again', async () => {
      const a = await scene.run('ensemble', 'a');
      await scene.register('b');
      const edge = await template(via);
      for (const verb of ['drain', 'enable']) {
        await stage.run('ensemble', `service ${verb} ${scene.name} a`);
        await stage.pass(3000);
      }
      edge.host.freeze();
      expect(await scene.stopMs(a)).toBeGreaterThan(6000);
    });
  });

  it.each<[string, () => Promise<unknown>, RegExp]>([
    [
      'a foreign client',
      () => stage.result(stage.newClient().childrenWithWatch(`/services/${scene.name}`, () => undefined)),
      /session 0x\w+ \(foreign/,
    ],
    ['a plain stream', () => scene.request(1, 'GET', `${route}/watch`), /team \(stream/],
    ['a client that has read the list', () => scene.request(1, 'GET', `${route}/instances`), /team \(poll/],
    ['a reload without evidence', () => template('platform', ''), /edge \(template on front\) cannot/],
    [
      'the callers of a restarted platform',
      () => stage.platforms[1]!.stop().then(() => stage.platforms[1]!.start()),
      /may be reconnecting/,
    ],
  ])('get the fixed wait for %s, which the log names', async (_who, follow, reason) => {
    const a = await scene.run('ensemble', 'a');
    await scene.pool('shop-1');
    await follow();
    expect(await scene.stopMs(a)).toBeCloseTo(5000, -2);
    expect(a.stderr).toMatch(reason);
  });

  it('get the fixed wait if none is known', async () => {
    expect(await scene.stopMs(await scene.run('platform', 'a'))).toBeCloseTo(5000, -2);
  });

  it('are named if they are cut off, and so is a frozen platform', async () => {
    const a = await scene.register('a');
    stage.ensemble.cut((await scene.pool('shop-1')).host);
    stage.platforms[1]!.freeze();
    await stage.result(a.update({ status: 'DRAINING' }));
    const answer = await scene.request(0, 'GET', `${route}/instances/a/confirmations`);
    expect(await stage.result(answer.json())).toMatchObject({
      waitingFor: [{ kind: 'platform' }, { name: 'shop-1', state: 'silent' }],
    });
  });

  it('confirm at any platform, only with their own token, and without a write', async () => {
    await scene.register('a', { status: 'DRAINING' });
    await scene.pool('shop-1');
    await scene.request(0, 'GET', `${route}/watch`, { headers: { 'corral-caller': 'id=x&name=own' } });
    // The sessions of earlier tests end.
    await stage.pass(70_000);
    const { surveys } = new Registry(stage.client);
    const ask = () => stage.result(surveys.confirmations(scene.name, ['a'], {}));
    const report = (token: string) =>
      scene.request(1, 'PUT', `${route}/callers/x`, { body: { sequence: 1, released: ['a'] }, token });
    await report('guest');
    expect(await ask()).toMatchObject({ confirmed: 1, waitingFor: [{ name: 'own' }] });
    await report('team');
    // Each `sync` of the asker takes a zxid.
    const zxidsFor = async (confirmed: number): Promise<number> => {
      await stage.result(stage.client.sync());
      const before = stage.client.lastZxid;
      expect(await ask()).toMatchObject({ confirmed, waitingFor: [], unconfirmable: [] });
      await stage.result(stage.client.sync());
      return stage.client.lastZxid - before;
    };
    const forTwo = await zxidsFor(2);
    for (const name of ['shop-2', 'shop-3', 'shop-4']) await scene.pool(name);
    expect(await zxidsFor(5)).toBe(forTwo);
  });

  it('of a service without a serving instance are counted for the alert', async () => {
    const unserved = async (): Promise<number> => {
      await stage.pass(100);
      const text = await stage.result((await scene.request(1, 'GET', '/metrics')).text());
      return Number(/^corral_platform_services_unserved (\d+)$/m.exec(text)?.[1]);
    };
    // The callers of earlier tests end.
    await stage.pass(70_000);
    const before = await unserved();
    const a = await scene.register('a', { status: 'DOWN' });
    expect(await unserved()).toBe(before);
    const { pool } = await scene.pool('shop-1');
    expect(await unserved()).toBe(before + 1);
    const named = await stage.result((await scene.request(1, 'GET', '/metrics')).text());
    expect(named).toContain(`corral_platform_service_unserved{service="${a.instance.service}"} 1`);
    expect(named).toContain(`corral_platform_service_troubled{service="${a.instance.service}"} 1`);
    await stage.result(a.update({ status: 'UP' }));
    expect(await unserved()).toBe(before);
    pool.close();
    await stage.result(a.leave());
    expect(await unserved()).toBe(before);
    await scene.request(1, 'GET', `${route}/watch`);
    expect(await unserved()).toBe(before + 1);
  });

  it('of another team are hidden, and a bad header is rejected', async () => {
    new Registry(stage.newClient()).pool('secret');
    await stage.pass(1500);
    const graph = async (token: string) =>
      stage.result((await scene.request(0, 'GET', '/v1/registry/calls', { token })).text());
    expect(await graph('guest')).toContain('secret');
    expect(await graph('team')).not.toContain('secret');
    expect((await scene.request(0, 'GET', '/v1/registry/services/secret/callers')).status).toBe(403);
    expect((await scene.request(0, 'GET', `${route}/watch`, { headers: { 'corral-caller': 'name=%1b' } })).status).toBe(
      400,
    );
  });
}
