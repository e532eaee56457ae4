/** A wrong path, a missing tool or an unsafe setting stops an agent before it joins its group. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { type Driver, type DriverName, readAgentConfig } from '@corral/agent';
import { until } from '../../harness/until.js';
import { takeFreePorts } from '../../harness/free-ports.js';
import { describeWith } from '../../harness/requirements.js';
import { postgres, readAll } from './harness/databases.js';
import { makeHome, makeHostDirectory, PORTS } from './harness/host.js';
import { signalAll } from './harness/processes.js';

describeWith('the check at start', [postgres.whyMissing], () => {
  const home = makeHome();
  const directory = makeHostDirectory(home, 'db-1');
  mkdirSync(join(directory, 'photos/2020'), { recursive: true });

  afterAll(() => {
    signalAll(postgres.pids(directory), 'SIGKILL');
    rmSync(home, { recursive: true, maxRetries: 5 });
  });

  function driverOf(name: DriverName, section: object): Driver {
    const file = join(directory, 'agent.yaml');
    writeFileSync(file, JSON.stringify({ id: 'db-1', address: '127.0.0.1:1', [name]: section }));
    return readAgentConfig(file, { driver: name, group: 'db', logger: () => undefined }).driver;
  }

  it.each([
    [{ dataDirectory: 'typo/data' }, /typo does not exist/],
    [{ dataDirectory: 'photos' }, /photos is neither empty nor a PostgreSQL data directory/],
    [{ binDirectory: 'photos' }, /photos\/postgres is missing .* postgres.binDirectory/],
    [{ settings: { synchronous_commit: 'local' } }, /unsafe PostgreSQL setting synchronous_commit = local/],
  ])('refuses PostgreSQL with %j', async (change, message) => {
    await expect(driverOf('postgres', { ...postgres.prepare(directory, 1), ...change }).check()).rejects.toThrow(
      message,
    );
  });

  it('reads the settings of an existing PostgreSQL', async () => {
    const [port = 0] = await takeFreePorts(PORTS, 1);
    const driver = driverOf('postgres', postgres.prepare(directory, port));
    await driver.check();
    await driver.promote(
      { timeline: 7, standbys: { synchronousCount: 1, acknowledging: [] } },
      AbortSignal.timeout(120_000),
    );
    expect((await driver.inspect?.('primary', AbortSignal.timeout(120_000)))?.position?.timeline).toBe(7);
    await driver.close?.();
    writeFileSync(join(directory, 'data/postgresql.conf'), 'fsync = off\n', { flag: 'a' });
    await expect(driver.check()).rejects.toThrow('unsafe PostgreSQL setting fsync = off');
  });

  it('makes a PostgreSQL standby follow the next primary after a timeline that it never reached', async () => {
    const signal = AbortSignal.timeout(280_000);
    const ports = await takeFreePorts(PORTS, 3);
    const [a, b, c] = ports.map((port) => {
      const section = { ...postgres.prepare(directory, port), dataDirectory: `data-${port}` };
      return { port, driver: driverOf('postgres', section) };
    });
    type Server = NonNullable<typeof a>;
    const promote = ({ driver }: Server, timeline: number) =>
      driver.promote({ timeline, standbys: { synchronousCount: 0, acknowledging: [] } }, signal);
    const upstream = ({ port }: Server, timeline: number) => ({
      id: 'p',
      address: `127.0.0.1:${port}`,
      timeline,
      isKnown: true,
    });
    const follow = async ({ driver }: Server, primary: Server, timeline: number): Promise<void> => {
      await driver.rejoin?.(upstream(primary, timeline), signal);
      await driver.follow?.(upstream(primary, timeline), signal);
    };
    try {
      for (const { driver } of [a!, b!, c!]) await driver.check();
      await promote(a!, 2);
      await follow(c!, a!, 2);
      await c!.driver.detach?.(signal);
      await follow(b!, a!, 2);
      await promote(b!, 3);
      await c!.driver.rejoin?.(upstream(b!, 3), signal);
      const log = async (): Promise<string> => readFileSync(join(directory, `data-${c!.port}.log`), 'utf8');
      await until('it aims at timeline 3', log, (text) => text.includes('new target timeline is 3'));
      await a!.driver.demote({ isGraceful: true }, signal);
      await promote(a!, 4);
      await follow(c!, a!, 4);
      const connection = await postgres.connect(a!.port);
      await connection.write(1).finally(connection.close);
      expect(
        await until(
          'it has the write',
          () => readAll(postgres, c!.port),
          (ids) => ids.length > 0,
        ),
      ).toEqual([1]);
    } finally {
      for (const { driver } of [a!, b!, c!]) await driver.close?.();
    }
  });
});
