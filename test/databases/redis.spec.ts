/** The Redis driver with real servers. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { type Driver, type DriverName, readAgentConfig } from '@corral/agent';
import { until } from '../harness/until.js';
import { takeFreePorts } from '../harness/free-ports.js';
import { describeWith } from '../harness/requirements.js';
import { PASSWORD, readAll, redis, redisConnection } from './harness/databases.js';
import { makeHome, makeHostDirectory, PORTS } from './harness/host.js';
import { isRefused, signalAll } from './harness/processes.js';

describeWith('the Redis driver', [redis.whyMissing], () => {
  const home = makeHome();
  const directory = makeHostDirectory(home, 'db-1');

  afterAll(() => {
    signalAll(redis.pids(directory), 'SIGKILL');
    rmSync(home, { recursive: true, maxRetries: 5 });
  });

  function driverOf(name: DriverName, section: object): Driver {
    const file = join(directory, 'agent.yaml');
    writeFileSync(file, JSON.stringify({ id: 'db-1', address: '127.0.0.1:1', [name]: section }));
    return readAgentConfig(file, { driver: name, group: 'db', logger: () => undefined }).driver;
  }

  it('refuses a Redis that is down, has another password, or takes writes as a replica', async () => {
    const [port = 0] = await takeFreePorts(PORTS, 1);
    const section = redis.prepare(directory, port);
    const check = (change: object): Promise<void> => driverOf('redis', { ...section, ...change }).check();
    writeFileSync(join(directory, 'redis.conf'), 'replica-read-only no\n', { flag: 'a' });
    await expect(check({ cli: 'no-such-cli' })).rejects.toThrow('no-such-cli is not in PATH');
    await expect(check({ configFile: undefined })).rejects.toThrow(
      /Connection refused.*start it, or set redis.configFile/,
    );
    await expect(check({})).rejects.toThrow('unsafe Redis setting replica-read-only no');
    await expect(check({ passwordFile: undefined })).rejects.toThrow('check redis.passwordFile');
  });

  it('does not trust the append-only file of a Redis primary that crashed before its first rewrite ended', async () => {
    const [port = 0] = await takeFreePorts(PORTS, 1);
    const own = makeHostDirectory(home, 'db-2');
    const section = { ...redis.prepare(own, port), configFile: '../db-2/redis.conf', stateFile: '../db-2/state.json' };
    const driver = driverOf('redis', section);
    const signal = AbortSignal.timeout(240_000);
    const crashAsPrimary = async (timeline: number, ...commands: string[]) => {
      const { call, close } = redisConnection(port);
      for (const command of [`AUTH ${JSON.stringify(PASSWORD)}`, ...commands]) await call(command);
      await driver.promote({ timeline, standbys: { synchronousCount: 1, acknowledging: [] } }, signal);
      expect(await call(`SADD writes ${timeline}`)).toEqual([':1']);
      await driver.inspect?.('primary', signal);
      close();
      signalAll(redis.pids(own), 'SIGKILL');
      await until('it refuses connections', () => isRefused(port), Boolean);
      return driver.detach?.(signal);
    };
    try {
      await driver.check();
      await driver.detach?.(signal);
      expect(await crashAsPrimary(1)).toBe('complete');
      // A full copy restarts the file in the same way. The delay keeps the rewrite running.
      const restart = ['rdb-key-save-delay 600000000', 'appendonly no', 'appendonly yes'];
      expect(await crashAsPrimary(2, ...restart.map((setting) => `CONFIG SET ${setting}`))).toBe('unknown');
      expect(await readAll(redis, port)).toEqual([1]);
    } finally {
      await driver.close?.();
      signalAll(redis.pids(own), 'SIGKILL');
    }
  });
});
