/** What applications see after a restore: tokens, release numbers, queues and leases. */
import { EventLog } from '@corral/api/internal';
import { Client } from '@corral/client';
import { publish, subscribe } from '@corral/live-config';
import { Mutex, Queue } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { GrantLeases, LeaseKeeper } from '@corral/serving';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunningProgram, type RunningServer, startCorral } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../platform/platform-process.js';
import { withoutWaitingNotice } from '../waiting-notice.js';

const directory = mkdtempSync(join(tmpdir(), 'corral-restore-'));
const backup = join(directory, 'backup/');
let server: RunningServer;
let client: Client;

async function corral(...args: string[]): Promise<string> {
  const program = new RunningProgram('apps/cli/bin/corral.js', args, {
    CORRAL_SERVER: `127.0.0.1:${server.clientPort}`,
  });
  await program.ended();
  return `${program.exitCode} ${withoutWaitingNotice(program.output)}`;
}

const tokenAt = (at: Client): Promise<number> => new Mutex(at, '/locks/ledger').run(({ fence }) => fence.token);
const releaseAt = async (at: Client, scope: string, value: string): Promise<number> =>
  (await publish(at, scope, { value })).release.release;

async function next(queue: Queue): Promise<string> {
  const message = await queue.take();
  await message.acknowledge();
  return message.data.toString();
}

beforeAll(async () => {
  server = await startCorral({ configLines: ['skipACL=yes'] });
  client = await Client.connect(`127.0.0.1:${server.clientPort}`);
  const queue = new Queue(client, '/jobs');
  for (const text of ['m0', 'm1', 'm2', 'm3', 'm4']) await queue.put(text);
  for (let taken = 0; taken < 3; taken += 1) await next(queue);
  await releaseAt(client, 'shop/cart', 'one');
  await client.create('/presence', '', { mode: 'ephemeral' });
  const locks = new GrantLeases(client);
  const lock = await locks.keep(await new Mutex(client, '/locks/nightly').acquire(), { id: 'job', ttlMs: 3_600_000 });
  const instances = new LeaseKeeper(client, new Registry(client));
  const instance = await instances.grant({ service: 'web', id: 'a', address: '127.0.0.1', port: 80 }, 3_600_000);

  expect(await corral('backup', backup)).toMatch(/^0 /);
  await locks.release(lock);
  await instances.revoke(instance.leaseId);
  await instances.stop();
  await releaseAt(client, 'shop/cart', 'two');
  await releaseAt(client, 'shop/till', 'not in the backup');
});

afterAll(async () => {
  await client?.close();
  await server?.stop();
  rmSync(directory, { recursive: true });
});

describe('a restore into a running ensemble', () => {
  it('gives a queue that takes new messages, and delivers them last', async () => {
    expect(await corral('restore', backup, '--path', '/jobs', '--to', '/jobs-back')).toMatch(/^0 /);
    const queue = new Queue(client, '/jobs-back');
    for (const text of ['n0', 'n1']) await queue.put(text);
    expect([await next(queue), await next(queue), await next(queue), await next(queue)].join()).toBe('m3,m4,n0,n1');
  });

  it('names the decisions that it would undo, and no others', async () => {
    const output = await corral('restore', backup, '--overwrite', '--dry-run');
    expect(output).toContain('applications that get another release: shop/cart\n');
    expect(output).toMatch(/Undoes later decisions.*\n +Releases, rollbacks[^\n]*\n?$/);
  });

  it('revives no lease, and keeps the numbers of later releases used', async () => {
    await client.delete('/corral/config/shop/cart/releases/0000000002');
    expect(await corral('restore', backup, '--overwrite')).toMatch(/^0 .* 4 leases and other runtime state left out/);
    expect(await new Mutex(client, '/locks/nightly').tryAcquire()).toBeDefined();
    expect(await new Registry(client).instances('web')).toEqual([]);
    expect(await client.children('/corral/registry/leases')).toEqual([]);
    const config = await subscribe(client, 'shop/cart');
    expect(config.get('value')).toBe('one');
    await config.close();
    expect(await releaseAt(client, 'shop/cart', 'three')).toBe(3);
  });
});

describe('a restore into a data directory', () => {
  /** Restores, serves, and returns the next token and the next release of a restored and of a lost application. */
  async function numbersAfterRestore(name: string, ...options: string[]): Promise<number[]> {
    const home = join(directory, name);
    mkdirSync(home);
    const output = await corral('restore', backup, '--data-dir', join(home, 'data'), ...options);
    expect(output).toMatch(/^0 [^]*Cannot be kept:\n +Counters, id blocks/);
    expect(output).toMatch(/Undoes later decisions.*\n +CA rotations: a CA that was distrusted/);
    // The restored log lies beside the snapshot, not in dataLogDir.
    const restored = await startCorral({ directory: home, configLines: [`dataLogDir=${join(home, 'log')}`] });
    const at = await Client.connect(`127.0.0.1:${restored.clientPort}`);
    try {
      expect(await at.exists('/presence')).toBeUndefined();
      return [await tokenAt(at), await releaseAt(at, 'shop/cart', name), await releaseAt(at, 'shop/till', name)];
    } finally {
      await at.close();
      await restored.stop();
    }
  }

  it('repeats no fencing token and no release number, even when the backup is restored again', async () => {
    const lost = [await tokenAt(client), 3, 1];
    const first = await numbersAfterRestore('first');
    const second = await numbersAfterRestore('second');
    expect(first.filter((number, at) => number <= lost[at]!)).toEqual([]);
    expect(second.filter((number, at) => number <= first[at]!)).toEqual([]);
  });

  it('gives a reader of the timeline a gap and every new event, whatever its cursor was before', async () => {
    /** Records some registrations, and returns the log. */
    async function record(at: Client, port: number, service: string, count: number): Promise<EventLog> {
      const commandLine = ['platform', '--server', `127.0.0.1:${port}`];
      const platform = await PlatformProcess.start({ commandLine, environment: ANY_PORTS });
      const [log, registry] = [new EventLog(at), new Registry(at)];
      try {
        for (let n = 0; n < count; n += 1) await registry.register({ service, address: '127.0.0.1', port: 1 + n });
        const page = () => log.page({ service, kinds: ['instance.registered'] });
        await until(
          'they are recorded',
          page,
          ({ events }) => events.filter(({ process }) => process).length === count,
        );
        return log;
      } finally {
        await platform.stop();
      }
    }
    const [saved, home] = [join(directory, 'timeline/'), join(directory, 'timeline-home')];
    await record(client, server.clientPort, 'before', 1);
    expect(await corral('backup', saved)).toMatch(/^0 /);
    const cursor = await (await record(client, server.clientPort, 'undone', 3)).lastId();
    mkdirSync(home);
    expect(await corral('restore', saved, '--data-dir', join(home, 'data'))).toMatch(/^0 /);
    const restored = await startCorral({ directory: home });
    const at = await Client.connect(`127.0.0.1:${restored.clientPort}`);
    try {
      const { events } = await (await record(at, restored.clientPort, 'after', 15)).page({ cursor });
      expect(events[0]?.kind).toBe('timeline.gap');
      expect(events.filter(({ subject }) => subject.name === 'after')).toHaveLength(15);
    } finally {
      await at.close();
      await restored.stop();
    }
  }, 120_000);

  it('shows a restore of a path on the timeline of its application', async () => {
    const commandLine = ['platform', '--server', `127.0.0.1:${server.clientPort}`];
    const platform = await PlatformProcess.start({ commandLine, environment: ANY_PORTS });
    try {
      await releaseAt(client, 'shop/cart', 'a mistake');
      expect(await corral('restore', backup, '--path', '/corral/config/shop/cart', '--overwrite')).toMatch(/^0 /);
      await until(
        'the restore is recorded',
        () => new EventLog(client).page({}),
        ({ events }) =>
          events.some((event) => event.subject.name === 'shop/cart' && /restored/.test(JSON.stringify(event))),
      );
    } finally {
      await platform.stop();
    }
  });

  it('continues above the token that the operator names', async () => {
    const known = 1_500_000 * 2 ** 32 + 7;
    const [token] = await numbersAfterRestore('third', '--after', String(known));
    expect(token).toBeGreaterThan(known);
  });

  it('refuses a directory in which a tree would hide the restored data', async () => {
    const used = join(server.directory, 'data');
    expect(await corral('restore', backup, '--data-dir', used)).toMatch(/^1 .*holds the data of a server/);
  });
});
