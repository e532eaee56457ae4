import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { buildGo } from '../../bench/peers/systems.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { needsJavaCompiler, needsMaven } from '../programs/foreign/support/tools.js';
import { CorralCluster, TOKEN } from './corral-cluster.js';
import { ask, freePort, type Kind, Programs, type Service } from './programs.js';
import { needsConsulTools, tool } from './tools.js';

const KINDS: readonly Kind[] = ['go', 'python', 'node', 'spring3', 'spring4'];
const START_MS_MAX = 600_000;
const TEMPLATE = `{{ key "config/shop/greeting" }} {{ len (service "metrics.shop-stock") }}
{{- range ls "config/shop/pay" }} {{ .Key }}={{ .Value }}{{ end }} {{ len services }} {{ len nodes }} {{ datacenters }}`;

const becomes = <T>(what: string, read: () => Promise<T>, expected: T): Promise<T> =>
  until(`${what} has ${JSON.stringify(expected)}`, read, (seen) => isDeepStrictEqual(seen, expected));

describeWith("Consul's clients on Corral", [needsConsulTools, needsCorral, needsJavaCompiler, needsMaven], () => {
  let corral: CorralCluster;
  let programs: Programs;
  let traefik: number;
  let prometheus: number;
  const services: Service[] = [];
  let stock = 0;
  const cli = (line: string): Promise<string> => programs.cli(corral.address, line);

  beforeAll(async () => {
    [programs, corral] = [new Programs(KINDS), new CorralCluster()];
    await corral.start();
    await corral.publish('hello');
    traefik = await programs.traefik(corral.address);
    prometheus = await programs.prometheus(corral.address);
    programs.run(corral.address, [tool('consul-template'), `-template=${programs.write('in.tpl', TEMPLATE)}:out`]);
    for (const kind of KINDS) services.push(await programs.service(kind, corral.address, `${TOKEN}@${kind}`));
    for (const { port, process } of services.slice(-2)) {
      await process.untilOutput(/Started Shop/, START_MS_MAX);
      // Spring ignores a refresh until it is ready, which is a moment later.
      await becomes('Spring', async () => (await fetch(`http://127.0.0.1:${port}/actuator/health/readiness`)).ok, true);
    }
  }, START_MS_MAX);

  afterAll(async () => {
    await programs.stop();
    await corral.stop();
  });

  /** Publishes a release and registers an instance, and waits until every client shows both. */
  async function changeEverything(greeting: string): Promise<void> {
    await corral.publish(greeting);
    const target = services[stock++]!.port;
    const route = `traefik.http.routers.r${stock}.rule=Host(\`new-${stock}\`)`;
    await cli(`services register -name=shop-stock -id=stock-${stock} -port=${target} -tag=metrics -tag=${route}`);
    for (const { name, port } of services) {
      const expected = { port, greeting, stock, ...(name.includes('spring') && { currency: 'EUR' }) };
      await becomes(`${name} behind Traefik`, () => ask(traefik, name), expected);
    }
    await until('Traefik has the new route', () => ask(traefik, `new-${stock}`), Boolean);
    const rendered = async (): Promise<string> => readFileSync(join(programs.directory, 'out'), 'utf8');
    await becomes('consul-template', rendered, `${greeting} ${stock} currency=USD 6 6 [dc1]`);
    const targets = async (): Promise<number> => {
      const response = await fetch(`http://127.0.0.1:${prometheus}/api/v1/targets`);
      return ((await response.json()) as { data: { activeTargets: unknown[] } }).data.activeTargets.length;
    };
    await becomes('Prometheus', targets, stock);
    expect(await cli('kv get config/shop/greeting')).toBe(greeting);
    expect((await cli('catalog services')).split('\n')).toHaveLength(KINDS.length + 1);
  }

  it('register, discover and reload', async () => {
    await changeEverything('first');
    expect(await ask(traefik, 'any', { 'X-Service': 'go' })).toMatchObject({ port: services[0]!.port });
    await expect(cli('lock config/shop/lock true')).rejects.toThrow(/501.*corral lock/);
  });

  it('go on after each platform is killed', async () => {
    await corral.killPlatform();
    await changeEverything('second');
    await corral.addPlatform();
    await corral.killPlatform();
    await changeEverything('third');
    await corral.addPlatform();
  }, 400_000);

  it('go on after the leader is killed', async () => {
    await corral.ensemble.stopMember(await corral.ensemble.leader(), 'SIGKILL');
    await changeEverything('fourth');
  });

  it('take part in a stage', async () => {
    const stages = [
      { select: { labels: { node: 'spring3' } }, soakMs: 2000, gate: 'applied', promote: 'manual' },
      { select: { percent: 100 }, soakMs: 2000, gate: 'applied' },
    ];
    const status = async () =>
      (await corral.config('status')) as { rollout?: { status: string }; lastRollout?: { outcome: string } };
    const greetings = () => Promise.all(services.map(async ({ port }) => (await ask(port)).greeting));
    await corral.publish('staged', { stages });
    await until('the first stage has passed', status, ({ rollout }) => rollout?.status === 'awaiting-promotion');
    expect(await greetings()).toEqual(['fourth', 'fourth', 'fourth', 'staged', 'fourth']);
    await corral.config('rollout/promote', {});
    await until('the rollout is complete', status, ({ lastRollout }) => lastRollout?.outcome === 'completed');
    expect(new Set(await greetings())).toEqual(new Set(['staged']));
  });

  it('leave Traefik when they stop or die', async () => {
    for (const { name, process } of services) await process.stop(name.includes('spring') ? 'SIGTERM' : 'SIGKILL');
    expect(await cli('catalog services')).not.toContain('spring');
    for (const { name } of services) {
      const answer = () => ask(traefik, name).then(() => 'served', String);
      await until(`Traefik has dropped ${name}`, answer, (seen) => seen.includes(': 404'));
    }
  });

  it.each(['python', 'go'])("run the manual's service in %s", async (language) => {
    const page = readFileSync(join(repositoryRoot(), 'docs/integrations/consul.md'), 'utf8');
    const [, source] = new RegExp(`\`\`\`${language}.*\n([^]*?)\`\`\``).exec(page)!;
    const [name, port] = [`shop-manual-${language}`, await freePort()];
    const own = source!.replaceAll(/\b900\d\b/g, `${port}`).replace('"shop"', `"${name}"`);
    const file = programs.write(`manual.${language}`, own);
    await corral.publish('manual');
    programs.run(corral.address, language === 'go' ? [buildGo('consul-manual', file)] : ['python3', file]);
    const passing = () => cli(`watch -type=service -service=${name} -passingonly=true`);
    await until('it passes its check', passing, (json) => json.includes(`"Port": ${port}`));
    expect(await (await fetch(`http://127.0.0.1:${port}`)).text()).toBe('manual');
  });
});
