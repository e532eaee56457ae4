/** `corral shard` as operators use it. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { type RunningServer, startCorral } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { until } from '../../harness/until.js';
import { withoutWaitingNotice } from '../waiting-notice.js';

const MAIN_FILE = join(repositoryRoot(), 'apps/cli/bin/corral.js');

let server: RunningServer;
let client: Client;
let group: ShardGroup;

/** Exit code and output. */
const corral = (...args: string[]): Promise<[number, string]> =>
  new Promise((resolve) => {
    const at = ['--server', `127.0.0.1:${server.clientPort}`];
    const child = execFile(process.execPath, [MAIN_FILE, 'shard', ...args, ...at], (_error, stdout, stderr) => {
      resolve([child.exitCode ?? -1, stdout + withoutWaitingNotice(stderr)]);
    });
  });

/** Waits until the workers have these numbers of shards. */
const untilCounts = (...counts: number[]): Promise<unknown> =>
  until(
    `the workers have ${counts.join(', ')} shards`,
    () => group.status(),
    ({ movingCount, workers }) =>
      movingCount === 0 && workers.map(({ shardCount }) => shardCount).join() === counts.join(),
  );

beforeAll(async () => {
  server = await startCorral();
  client = await Client.connect(`127.0.0.1:${server.clientPort}`);
  group = new ShardGroup(client, 'indexer');
});

afterAll(async () => {
  await client.close();
  await server.stop();
});

it('shows a group, plans and applies a change, and says why it does not', async () => {
  expect(await corral('status', 'indexer')).toEqual([
    1,
    expect.stringContaining('there is no group of shards indexer'),
  ]);
  expect(await corral('create', 'indexer', '8')).toEqual([0, '']);
  expect(await corral('create', 'indexer', '9')).toEqual([1, expect.stringContaining('plan indexer --shards 9')]);
  expect(await corral('list')).toEqual([0, 'indexer\n']);
  expect(await corral('status', 'indexer')).toEqual([
    1,
    expect.stringMatching(/^not served: 0, 1, 2, 3, 4, 5, 6, 7$/m),
  ]);
  for (const id of ['w1', 'w2']) void new ShardWorker(client, 'indexer', { id }).serve(() => undefined);
  await untilCounts(4, 4);
  expect(await corral('status', 'indexer')).toEqual([0, expect.stringMatching(/^w1 +serving +4 /m)]);

  const [, plan] = await corral('plan', 'indexer', '--without', 'w2');
  expect(plan).toMatch(/^w2 +4 +0 +0$/m);
  const [, command = ''] = /4 moves; to apply: corral shard (.*)/.exec(plan) ?? [];
  expect(await corral('apply', 'indexer', 'an-old-hash')).toEqual([1, expect.stringContaining('has changed since')]);
  expect(await corral(...command.split(' '))).toEqual([0, '']);
  await untilCounts(8, 0);
  expect(await corral('owner', 'indexer', 'customer-4711')).toEqual([0, 'w1\n']);
  expect(await corral('undrain', 'indexer', 'w2')).toEqual([0, '']);
  await untilCounts(4, 4);

  expect(await corral('drain', 'indexer', 'w9')).toEqual([1, expect.stringContaining('such as w1, w2, not w9')]);
  expect((await corral('pause'))[0]).toBe(2);
}, 180_000);
