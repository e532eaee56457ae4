/** Rolling updates and evacuations with default settings, slow starts and slow calls. `CORRAL_ROLLING_UPDATES` sets how many; default: 10. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { silentLogger } from '@corral/primitives';
import { isServing, Registry } from '@corral/registry';
import { existsSync, rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { makeHome, PORTS } from '../../databases/harness/host.js';
import { returnPorts, takeFreePorts } from '../../../harness/free-ports.js';
import { describeWith } from '../../../harness/requirements.js';
import { inheritedEnvironment, TestProcess } from '../../../harness/test-process.js';
import { until as poll } from '../../../harness/until.js';
import { needsMeshTools } from '../../mesh/tools.js';
import { AUTH, CORRAL, Machine, NGINX, NUMBERS, type Pod, PORT_NAMES, type Ports } from './machine.js';
import { SlowLoad, WAYS } from './slow-load.js';

const UPDATES = Number(process.env['CORRAL_ROLLING_UPDATES'] ?? 10);
const WAIT_MS = 120_000;
const TEST_MS = 400_000;
const until: typeof poll = (what, probe, isDone) => poll(what, () => delay(400).then(probe), isDone, WAIT_MS);
const needsNginx = (): string | undefined => (existsSync(NGINX) ? undefined : `${NGINX} is missing`);

describeWith('three hosts with slow services', [needsMeshTools, needsNginx], () => {
  let home: string;
  let taken: number[];
  let hosts: Machine[];
  /** This machine only makes calls, and is never switched off. */
  let edge: Machine;
  let client: Client;
  let registry: Registry;
  let load: SlowLoad;
  const pods = new Map<Machine, Pod>();
  let generation = 0;

  const isOk = ({ ok }: Response): boolean => ok;
  const untilReady = ({ url }: Pick<Pod, 'url'>): Promise<unknown> =>
    until('the pod is ready', () => fetch(`${url}/ready`), isOk);
  const instances = async () =>
    (await Promise.all(['pricing', 'reports'].map((name) => registry.instances(name)))).flat();
  const untilAllServe = (): Promise<unknown> =>
    until('all serve', instances, (all) => all.filter(isServing).length === 6);

  async function switchOn(some: readonly Machine[]): Promise<void> {
    for (const host of some) host.startServers(true);
    for (const { address, ports } of some)
      await until('the platform serves', () => fetch(`http://${address}:${ports.http}/health/ready`), isOk);
    generation += 1;
    for (const host of some) {
      pods.set(host, host.startPod(generation));
      host.startReports();
    }
  }

  async function evacuate(...words: string[]): Promise<[number | null, string]> {
    const env = { ...inheritedEnvironment(), CORRAL_AUTH: AUTH };
    const command = new TestProcess(process.execPath, [CORRAL, 'evacuate', ...words, '--server', edge.servers], {
      env,
    });
    return [(await command.ended()).code, command.output];
  }

  /** Expects that no call has failed since the last check, and that each way of calling has had answers. */
  async function expectNoFailure(): Promise<void> {
    await load.settle();
    expect(load.failures.splice(0)).toEqual([]);
    const answers = load.answers.splice(0);
    expect([...new Set(answers)].sort()).toEqual([...WAYS].sort());
    process.stderr.write(`${expect.getState().currentTestName}: ${answers.length} calls\n`);
  }

  beforeAll(async () => {
    home = makeHome();
    taken = await takeFreePorts(PORTS, PORT_NAMES.length);
    const ports = Object.fromEntries(PORT_NAMES.map((name, at) => [name, taken[at]])) as Ports;
    hosts = NUMBERS.map((number) => new Machine(number, home, ports, 0));
    edge = new Machine(4, home, ports, 0);
    client = new Client({ connect: edge.servers, logger: silentLogger }).start();
    registry = new Registry(client, { caller: { name: 'load' } });
    await switchOn(hosts);
    await untilAllServe();
    await edge.startProxies();
    const pool = registry.pool('pricing');
    for (const port of [ports.nginx, ports.tcp]) await untilReady({ url: `http://${edge.address}:${port}` });
    load = new SlowLoad(pool, edge, hosts);
  }, TEST_MS);

  afterAll(async () => {
    await load?.stop();
    await client.close();
    await Promise.all([...hosts, edge].map((machine) => machine.switchOff()));
    returnPorts(taken);
    rmSync(home, { recursive: true, force: true });
  }, WAIT_MS);

  it(
    'fail no call in rolling updates',
    async () => {
      const stops: Promise<unknown>[] = [];
      for (let update = 0; update < UPDATES; update += 1) {
        generation += 1;
        // As in Kubernetes with a surge of one: an old pod gets SIGTERM as soon as its successor is ready.
        for (const host of hosts) {
          const next = host.startPod(generation);
          await untilReady(next);
          stops.push(pods.get(host)!.process.stop());
          pods.set(host, next);
        }
      }
      await Promise.all(stops);
      await expectNoFailure();
    },
    UPDATES * WAIT_MS,
  );

  it.each(NUMBERS)(
    'fail no call when web-%i is evacuated and killed',
    async (number) => {
      const host = hosts[number - 1]!;
      expect(await evacuate(host.name)).toEqual([0, expect.stringContaining('can be switched off')]);
      await host.switchOff();
      await until('its instances are gone', instances, (all) => all.length === 4);
      await switchOn([host]);
      await until(
        'they return drained',
        instances,
        (all) => all.filter(({ status }) => status === 'DRAINING').length === 2,
      );
      expect((await evacuate(host.name, '--undo'))[0]).toBe(0);
      await untilAllServe();
      await delay(5000);
      await expectNoFailure();
    },
    TEST_MS,
  );
});
