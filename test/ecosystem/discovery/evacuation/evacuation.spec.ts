/** `corral evacuate` on three hosts with real programs under load. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { readMembers } from '@corral/client/internal';
import { Failover } from '@corral/failover';
import { silentLogger } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { ShardGroup } from '@corral/sharding';
import { existsSync, rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { postgres } from '../../databases/harness/databases.js';
import { makeHome, PORTS } from '../../databases/harness/host.js';
import { Writer } from '../../databases/harness/writer.js';
import { returnPorts, takeFreePorts } from '../../../harness/free-ports.js';
import { describeWith } from '../../../harness/requirements.js';
import { inheritedEnvironment, TestProcess } from '../../../harness/test-process.js';
import { until as poll } from '../../../harness/until.js';
import { needsMeshTools } from '../../mesh/tools.js';
import { Load, SERVICES } from './load.js';
import { AUTH, CORRAL, Machine, NGINX, NUMBERS, PORT_NAMES, type Ports } from './machine.js';

const WAIT_MS = 120_000;
const TEST_MS = 400_000;
/** The probes are costly, and share the machine with about 40 processes. */
const until: typeof poll = (what, probe, ...rest) => poll(what, () => delay(400).then(probe), ...rest);
const needsNginx = (): string | undefined => (existsSync(NGINX) ? undefined : `${NGINX} is missing`);

describeWith('three hosts under load', [needsMeshTools, needsNginx, postgres.whyMissing], () => {
  let home: string;
  let taken: number[];
  let machines: Machine[];
  let client: Client;
  let registry: Registry;
  let load: Load;
  let writer: Writer;

  const database = () => new Failover(client).status('orders-db');
  const carts = () => new ShardGroup(client, 'carts').status();
  const instances = async () => (await Promise.all(SERVICES.map((service) => registry.instances(service)))).flat();
  const waysIn = (answers: readonly string[]): string[] => [...new Set(answers)].sort();
  const waysTo = (some: readonly Machine[]): string[] =>
    waysIn(SERVICES.flatMap((service) => some.map(({ address }) => `${service} ${address}`)));

  async function evacuate(
    line: string,
    connection = `--server ${machines[0]!.servers}`,
  ): Promise<[number | null, string]> {
    const env = { ...inheritedEnvironment(), ...(connection.startsWith('--server') && { CORRAL_AUTH: AUTH }) };
    const command = new TestProcess(process.execPath, [CORRAL, ...`evacuate ${line} ${connection}`.split(' ')], {
      env,
    });
    return [(await command.ended()).code, command.output];
  }

  async function switchOn(some: readonly Machine[]): Promise<void> {
    for (const machine of some) machine.startServers();
    for (const { address, ports } of some) {
      await until(
        'the platform serves',
        () => fetch(`http://${address}:${ports.http}/health/ready`),
        ({ ok }) => ok,
        WAIT_MS,
      );
    }
    await Promise.all(some.map((machine) => machine.startPrograms()));
    await until(
      'all are registered',
      instances,
      (all) => all.filter(({ preserved }) => !preserved).length === 9,
      WAIT_MS,
    );
  }

  async function untilWhole(): Promise<void> {
    await until('the database can fail over', database, ({ readiness }) => readiness?.state === 'ready', WAIT_MS);
    await until(
      'the shards are spread',
      carts,
      ({ workers }) => workers.filter(({ shardCount }) => shardCount === 4).length === 3,
      WAIT_MS,
    );
    const callers = () => registry.callers('pricing');
    await until(
      'all callers are current',
      callers,
      (all) => all.gaps.length === 0 && all.callers.every(({ state }) => state === 'current'),
      WAIT_MS,
    );
  }

  beforeAll(async () => {
    home = makeHome();
    taken = await takeFreePorts(PORTS, PORT_NAMES.length + NUMBERS.length);
    const ports = Object.fromEntries(PORT_NAMES.map((name, at) => [name, taken[at]])) as Ports;
    machines = NUMBERS.map((number) => new Machine(number, home, ports, taken.at(-number)!));
    client = new Client({ connect: machines[0]!.servers, logger: silentLogger }).start();
    registry = new Registry(client, { caller: { name: 'load' } });
    await switchOn(machines);
    await untilWhole();
    load = new Load(registry);
    writer = new Writer(
      postgres,
      machines.map(({ databasePort }) => databasePort),
    );
    await writer.progress();
  }, TEST_MS);

  afterAll(async () => {
    writer?.stop();
    await load?.stop();
    await client.close();
    await Promise.all(machines.map((machine) => machine.switchOff()));
    returnPorts(taken);
    rmSync(home, { recursive: true, force: true });
  }, WAIT_MS);

  it.each(NUMBERS)(
    'lose no call and no write when web-%i is evacuated and killed',
    async (number) => {
      const machine = machines[number - 1]!;
      const others = machines.filter((each) => each !== machine);
      load.answers.length = 0;
      await until(
        'every way leads to every host',
        async () => waysIn(load.answers),
        (ways) => ways.length === 9,
      );

      // The callers are three Nest services, three nginx, three Envoys and the load.
      expect(await evacuate(machine.name)).toEqual([
        0,
        expect.stringContaining('service pricing: 10 callers confirmed'),
      ]);
      const answered = load.answers.length;
      const [members, { active }, { unserved, workers }] = await Promise.all([
        readMembers(client),
        database(),
        carts(),
      ]);
      await machine.switchOff();
      expect(members[number - 1]!.state).toBe('following');
      expect(others.map((each) => `db-${each.number}`)).toContain(active?.id);
      expect([unserved, workers.find(({ host }) => host === machine.name)?.shardCount]).toEqual([[], 0]);
      await writer.progress();
      expect(await evacuate(others[0]!.name, `--url ${machine.urls}`)).toEqual([
        1,
        expect.stringContaining('1 voting member would be left'),
      ]);
      await until('its instances are gone', instances, (all) => all.length === 6, WAIT_MS);

      await switchOn([machine]);
      expect((await instances()).filter(({ host }) => host === machine.name).map(({ status }) => status)).toEqual(
        SERVICES.map(() => 'DRAINING'),
      );
      expect(waysIn(load.answers.slice(answered))).toEqual(waysTo(others));
      expect(await evacuate(`${machine.name} --undo`, `--url ${machine.urls}`)).toEqual([0, expect.any(String)]);
      await untilWhole();
      expect(load.failures).toEqual([]);
      expect(await writer.missingAt((await writer.progress()).port)).toEqual([]);
    },
    TEST_MS,
  );

  it(
    'name a frozen caller',
    async () => {
      const [first, second] = machines as [Machine, Machine];
      // The nginx of the second machine keeps serving with the old list.
      const frozen = second.processes.get('nginx')!;
      frozen.signal('SIGSTOP');
      const outcome = await evacuate(`${first.name} --timeout 30s`).finally(() => frozen.signal('SIGCONT'));
      expect(outcome).toEqual([
        1,
        expect.stringMatching(/must not be switched off:[^]*waiting for nginx-2 \(template on web-2\)/),
      ]);
      expect(await evacuate(first.name)).toEqual([0, expect.any(String)]);
      await evacuate(`${first.name} --undo`);
      await untilWhole();
      expect(load.failures).toEqual([]);
    },
    TEST_MS,
  );

  it(
    'lose no call when a Nest service shuts down after its callers have confirmed',
    async () => {
      const pricing = machines[2]!.processes.get('pricing')!;
      await pricing.stop();
      expect(pricing.output).toContain('all callers confirmed the drain');
      await load.stop();
      expect(load.failures).toEqual([]);
    },
    TEST_MS,
  );
});
