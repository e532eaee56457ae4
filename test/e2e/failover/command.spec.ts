/** `corral failover` as operators use it. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Failover, FailoverGroup } from '@corral/failover';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { type RunningServer, startCorral } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { until } from '../../harness/until.js';
import { withoutWaitingNotice } from '../waiting-notice.js';

const MAIN_FILE = join(repositoryRoot(), 'apps/cli/bin/corral.js');

let server: RunningServer;
const clients: Client[] = [];

/** Exit code and output. */
const corral = (...args: string[]): Promise<[number, string]> =>
  new Promise((resolve) => {
    const at = ['--server', `127.0.0.1:${server.clientPort}`];
    const child = execFile(process.execPath, [MAIN_FILE, 'failover', ...args, ...at], (_error, stdout, stderr) => {
      resolve([child.exitCode ?? -1, stdout + withoutWaitingNotice(stderr)]);
    });
  });

beforeAll(async () => {
  server = await startCorral();
});

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await server.stop();
});

/** Starts a candidate, and waits until the group has it. The first one is active then. */
async function takePart(id: string): Promise<void> {
  const client = await Client.connect(`127.0.0.1:${server.clientPort}`);
  clients.push(client);
  const untilStopped = ({ signal }: { readonly signal: AbortSignal }): Promise<void> =>
    new Promise((end) => {
      signal.addEventListener('abort', () => end());
    });
  const group = new FailoverGroup(client, 'orders-db', { id, address: `${id}:5432` });
  // It ends with the client.
  group.run(untilStopped).catch(() => undefined);
  await until(
    `${id} takes part`,
    () => new Failover(client).status('orders-db'),
    ({ active, candidates }) => active !== undefined && candidates.some((candidate) => candidate.id === id),
  );
}

it('shows a group, replaces its active, and says why it does not', async () => {
  expect(await corral('status', 'orders-db')).toEqual([
    1,
    'corral: no failover group orders-db; "corral failover list" shows them\n',
  ]);
  await takePart('db-1');
  expect(await corral('status', 'orders-db')).toEqual([0, expect.stringMatching(/^db-1 +active +0 +db-1:5432$/m)]);
  const [code, output] = await corral('switch', 'orders-db', '--to', 'db-3');
  expect([code, output]).toEqual([1, expect.stringContaining('db-3 is not a candidate; there are db-1')]);
  await takePart('db-2');
  expect(await corral('switch', 'orders-db')).toEqual([0, expect.stringMatching(/^db-1 -> db-2, switchover by \S+@/)]);
  expect(await corral('status', 'orders-db')).toEqual([0, expect.stringMatching(/^db-2 +active/m)]);
  expect((await corral('end', 'orders-db'))[0]).toBe(2);
});
