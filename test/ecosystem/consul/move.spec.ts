import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Consul } from '../../bench/consul.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import type { TestProcess } from '../../harness/test-process.js';
import { until } from '../../harness/until.js';
import { needsJavaCompiler, needsMaven } from '../programs/foreign/support/tools.js';
import { CorralCluster, TOKEN } from './corral-cluster.js';
import { ask, type Kind, Programs, type Service } from './programs.js';
import { needsConsulTools } from './tools.js';

const KINDS: readonly Kind[] = ['spring3', 'python', 'go'];
const LONG_MS = 600_000;
/** Traefik alternates between instances, so this many answers in a row show that one is out. */
const IN_A_ROW = 20;

/** Calls one service through one Traefik, and never retries. */
class Caller {
  /** The port of the instance behind each answer. */
  readonly ports: number[] = [];
  readonly failures: string[] = [];

  constructor(
    readonly traefik: number,
    readonly name: string,
  ) {}

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await ask(this.traefik, this.name).then(
        ({ port }) => this.ports.push(port),
        (error) => this.failures.push(String(error)),
      );
      await delay(20);
    }
  }
}

describeWith('a fleet behind Traefik', [needsConsulTools, needsCorral, needsJavaCompiler, needsMaven], () => {
  let corral: CorralCluster;
  let consul: Consul;
  let programs: Programs;
  let bridge: TestProcess;
  const callers: Caller[] = [];
  const fleet = new Map<Kind, Service>();

  function startBridge(agent: string): TestProcess {
    const command = [process.execPath, join(repositoryRoot(), 'apps/cli/bin/corral.js'), 'bridge', 'consul', agent];
    const urls = corral.platforms.map(({ url }) => url).join();
    return programs.run(agent, [...command, '--url', urls, '--token-file', programs.write('token', TOKEN)]);
  }

  beforeAll(async () => {
    [programs, corral] = [new Programs(KINDS), new CorralCluster()];
    await corral.start();
    await corral.publish('from Corral');
    consul = await Consul.start(programs.directory);
    await consul.put('kv/config/shop/greeting', 'from Consul');
    bridge = startBridge(consul.address);
    for (const kind of KINDS) fleet.set(kind, await programs.service(kind, consul.address));
    for (const { address } of [consul, corral]) {
      const traefik = await programs.traefik(address);
      for (const { name } of fleet.values()) callers.push(new Caller(traefik, name));
    }
    for (const { name, traefik } of callers) await until(`${name} is up`, () => ask(traefik, name), Boolean, 200_000);
  }, LONG_MS);

  afterAll(async () => {
    await consul.stop();
    await programs.stop();
    await corral.stop();
  });

  /** A rolling deployment in which only the address changes. */
  async function move(kind: Kind, from: string, to: string, greeting: string): Promise<void> {
    const [old, next] = [fleet.get(kind)!, await programs.service(kind, to)];
    const own = callers.filter(({ name }) => name === next.name);
    const recent = async (): Promise<number[][]> => own.map(({ ports }) => ports.slice(-IN_A_ROW));
    await until('both call the new instance', recent, (all) => all.every((each) => each.includes(next.port)), 200_000);
    await programs.cli(from, `maint -enable -service=${old.id}`);
    await until('neither calls the old instance', recent, (all) => !all.flat().includes(old.port));
    await programs.cli(from, `services deregister -id=${old.id}`);
    await old.process.kill();
    fleet.set(kind, next);
    for (const { name, traefik } of own) expect(await ask(traefik, name)).toMatchObject({ greeting });
  }

  it(
    'moves to Corral and back, one service at a time, without a failed request',
    async () => {
      const end = new AbortController();
      const load = Promise.all(callers.map((caller) => caller.run(end.signal)));
      try {
        for (const kind of KINDS) await move(kind, consul.address, corral.address, 'from Corral');
        for (const kind of KINDS) await move(kind, corral.address, consul.address, 'from Consul');
      } finally {
        end.abort();
        await load;
      }
      expect(callers.flatMap(({ failures }) => failures)).toEqual([]);
      expect(bridge.output).not.toContain('failed');
      process.stderr.write(`${callers.flatMap(({ ports }) => ports).length} requests were answered\n`);
    },
    LONG_MS,
  );

  it(
    'loses the copies on both sides when the bridge is killed',
    async () => {
      const listed = async ({ address }: { address: string }): Promise<string> => {
        await delay(500);
        const response = await fetch(`http://${address}/v1/catalog/services?token=${TOKEN}`);
        return Object.keys((await response.json()) as object).join();
      };
      const both = async (): Promise<string> => `${await listed(consul)} | ${await listed(corral)}`;
      await programs.cli(corral.address, `services register -name=shop-own -port=${fleet.get('go')!.port}`);
      await until('Consul has the copy', both, (seen) => /shop-own.*\|/.test(seen));
      await bridge.kill();
      const originals = 'consul,shop-go,shop-python,shop-spring3 | shop-own';
      await until('only the originals are left', both, (seen) => seen === originals, 400_000);
    },
    LONG_MS,
  );

  it('cannot be bridged from Corral to itself', async () => {
    const mistaken = startBridge(corral.address);
    expect((await mistaken.ended()).code).not.toBe(0);
    expect(mistaken.output).toContain('is the Consul port of a Corral platform');
  });
});
