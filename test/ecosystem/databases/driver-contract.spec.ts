/** The built-in drivers pass the contract that users run on their own, with real servers. */
import { type Capability, type ContractServer, driverContract, readAgentConfig } from '@corral/agent';
import { silentLogger } from '@corral/primitives';
import { expect, it } from '@jest/globals';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { takeFreePorts } from '../../harness/free-ports.js';
import { describeWith } from '../../harness/requirements.js';
import { type Database, PASSWORD, postgres, readAll, redis, redisConnection } from './harness/databases.js';
import { makeHome, makeHostDirectory, PORTS } from './harness/host.js';
import { signalAll } from './harness/processes.js';

type Write = (port: number, value: number) => ReturnType<ContractServer['write']>;

const writeToPostgres: Write = async (port, value) => {
  const connection = await postgres.connect(port);
  if (!(await connection.write(value).finally(() => connection.close()))) throw new Error('it is a standby');
  return 'confirmed';
};

const writeToRedis: Write = async (port, value) => {
  const { call, close } = redisConnection(port);
  try {
    await call(`AUTH ${JSON.stringify(PASSWORD)}`);
    const [reply] = await call(`SADD writes ${value}`);
    if (reply !== ':1') throw new Error(reply);
    return (await call('WAIT 1 500'))[0] === ':0' ? 'answered' : 'confirmed';
  } finally {
    close();
  }
};

async function createServer(database: Database, write: Write, id: string): Promise<ContractServer> {
  const home = makeHome();
  const directory = makeHostDirectory(home, id);
  const [port = 0] = await takeFreePorts(PORTS, 1);
  const [address, file] = [`127.0.0.1:${port}`, join(directory, 'agent.yaml')];
  writeFileSync(file, JSON.stringify({ id, address, [database.name]: database.prepare(directory, port) }));
  return {
    address,
    newDriver: () => readAgentConfig(file, { driver: database.name, group: 'contract', logger: silentLogger }).driver,
    write: (value) => write(port, value),
    read: () => readAll(database, port),
    async destroy() {
      signalAll(database.pids(directory), 'SIGKILL');
      rmSync(home, { recursive: true, maxRetries: 5 });
    },
  };
}

const COMMON: Capability[] = ['replication', 'confirmation', 'adoption', 'repair', 'restart'];

for (const [database, write, capabilities] of [
  [postgres, writeToPostgres, [...COMMON, 'quorumCommit']],
  [redis, writeToRedis, COMMON],
] as const) {
  describeWith(`the driver ${database.name}`, [database.whyMissing], () => {
    for (const { name, run } of driverContract({
      capabilities,
      createServer: (id) => createServer(database, write, id),
    }))
      it(name, () => expect(run()).resolves.toBeUndefined());
  });
}
