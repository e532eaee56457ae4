/**
 * The last release is built from the history, and stores data on three members while its own service runs. Its members and its platform are
 * then replaced one at a time, under writes, and the service goes on.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { ConfigStore, publish, subscribe } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { LmdbTreeStore } from '@corral/storage';
import { ANY_PORTS, PlatformProcess } from '../e2e/platform/platform-process.js';
import { until } from '../../harness/until.js';
import { RunningProgram, startCorral, takeFreePorts, ProcessEnsemble } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { Writer } from '../chaos/upgrade/writer.js';
import { buildRelease, type BuiltRelease } from './build-release.js';
import { consulKeysSuite } from './consul-keys.suite.js';
import { coordinationSuite } from './coordination.suite.js';
import { failoverAgentsSuite } from './failover-agents.suite.js';
import { LAST_RELEASE } from './releases.js';
import { rolloutsSuite } from './rollouts.suite.js';
import { CANARIED, LARGEST_METADATA, NAME, programOf } from './service-data.js';

const PORTS = { first: 28_500, last: 28_599 };
/**
 * A member marks its tree while it replays over the snapshot of an Apache leader. That takes only a moment, so this program sets the mark
 * with the release's own store instead of racing the replay.
 */
const MARK_TREE = `import { LmdbTreeStore } from '@corral/storage';
  const store = LmdbTreeStore.open({ file: process.argv[1] });
  store.state.isFuzzy = true;
  await store.close();`;

async function hasReplayMark(file: string): Promise<boolean> {
  const store = LmdbTreeStore.open({ file });
  const isMarked = store.state.isFuzzy === true;
  await store.close();
  return isMarked;
}

interface StoredRollout {
  readonly status: string;
  readonly seats: readonly object[];
}

let built: BuiltRelease;

beforeAll(async () => {
  built = await buildRelease(LAST_RELEASE, 'locked');
}, 600_000);

describe('the last release', () => {
  describe('on three members', ensembleSuite);
  failoverAgentsSuite(() => built, true, true);
  rolloutsSuite(() => built);
  consulKeysSuite(() => built, true, true);
});

function ensembleSuite(): void {
  const directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
  const program = programOf(LAST_RELEASE);
  const ends: (() => unknown)[] = [() => rmSync(directory, { recursive: true })];
  let oldJobs: unknown;
  let oldRollout: StoredRollout | undefined;
  let oldMain: string;
  let ensemble: ProcessEnsemble;
  let hosts: string;
  let client: Client;
  let platform: PlatformProcess;
  let service: RunningProgram;
  let oldCopy: Buffer;
  let closedPort: number;

  const startPlatform = async (mainFile?: string) => {
    const started = await PlatformProcess.start({
      mainFile,
      commandLine: ['platform', '--server', hosts],
      environment: ANY_PORTS,
    });
    ends.push(() => started.stop('SIGKILL'));
    return started;
  };
  const startService = (file: string, name: string) => {
    const started = new RunningProgram(file, [hosts, name, join(directory, `${name}.copy`)]);
    ends.push(() => started.stop('SIGKILL'));
    return started;
  };
  const sees = (expected: object, running = service) =>
    until(
      `the service sees ${JSON.stringify(expected)}`,
      async () => {
        if (running.lines.length === 0 || running.exitCode !== undefined) throw new Error(running.output);
        expect(JSON.parse(running.lines.at(-1)!)).toMatchObject(expected);
      },
      () => true,
    );
  const send = (method: string, path: string, body?: object) =>
    fetch(`${platform.url}/v1/${path}`, {
      method,
      ...(body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
    });
  const read = async (path: string): Promise<unknown> => (await send('GET', path)).json();
  const readRollout = async () => ((await read(`${CANARIED}/status`)) as { rollout?: StoredRollout }).rollout;
  const upgradeInTurn = async () => {
    ensemble.mainFile = undefined;
    const leader = await ensemble.leader();
    for (const id of [...ensemble.ids.filter((each) => each !== leader), leader]) {
      await ensemble.stopMember(id);
      await ensemble.startMember(id);
    }
    const old = platform;
    platform = await startPlatform();
    await old.stop();
  };
  const registerDead = (id: string) => {
    const check = { kind: 'tcp', intervalMs: 1000, timeoutMs: 500, fall: 1 } as const;
    const registry = new Registry(client);
    ends.push(() => registry.close());
    return registry.register({ service: NAME, id, address: '127.0.0.1', port: closedPort, check });
  };

  beforeAll(async () => {
    oldMain = built.mainFile;
    [closedPort = 0] = await takeFreePorts(PORTS, 1);
    ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'], ports: PORTS, mainFile: oldMain });
    ends.push(() => ensemble.stop());
    hosts = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
    client = await Client.connect({ connect: hosts, sessionTimeoutMs: 30_000 });
    ends.push(() => client.close());
    platform = await startPlatform(oldMain);
    // The service imports the libraries of the release through this link.
    symlinkSync(join(built.directory, 'node_modules'), join(directory, 'node_modules'));
    copyFileSync(join(repositoryRoot(), program), join(directory, 'service.mjs'));
    service = startService(relative(repositoryRoot(), join(directory, 'service.mjs')), NAME);
    const leased = { id: 'leased', address: '127.0.0.1', port: 81, ttlMs: 300_000 };
    expect((await send('POST', `registry/services/${NAME}/instances`, leased)).status).toBe(201);
    await registerDead('dead');
    await sees({ vat: 19, listed: ['dead', 'leased', 'own'], healthy: ['leased', 'own'], holdsLock: true });
    // A subscription saves its copy in the background.
    oldCopy = await until('the copy is saved', () => readFile(join(directory, `${NAME}.copy`)), Boolean);
    const path = `registry/services/${NAME}-reports/instances/own/availability`;
    expect((await send('PATCH', path, { status: 'DRAINING' })).status).toBe(200);
    await sees({ reports: [{ health: 'warning', status: 'DRAINING' }] });
    const changes = [{ name: 'main', format: 'json', content: '{"workers":2}' }];
    const stages = [{ select: { percent: 50 }, soakMs: 1000, gate: 'applied', promote: 'manual' }];
    expect(await send('POST', `${CANARIED}/releases`, { changes, rollout: { stages } })).toMatchObject({ ok: true });
    oldRollout = await until('the stage has passed', readRollout, (seen) => seen?.status === 'awaiting-promotion');
    oldJobs = await read('jobs');
    await sees({ isActive: true, shards: 4 });
    const described = { ...leased, ttlMs: 600_000, metadata: LARGEST_METADATA };
    expect((await send('POST', 'registry/services/described/instances', described)).status).toBe(201);
    execFileSync(process.execPath, [oldMain, 'backup', join(directory, 'backup'), '--server', hosts], {
      stdio: 'pipe',
    });
  });

  afterAll(async () => {
    for (const end of ends.reverse()) await end();
  });

  it("has its health checks honoured by today's library", async () => {
    const registry = new Registry(client);
    const healthOf = async () => (await registry.instances(NAME)).find(({ id }) => id === 'dead')?.health;
    expect(await until('the instance fails', healthOf, (health) => health === 'failing')).toBe('failing');
    await registry.close();
  });

  it("lists and checks today's static instances", async () => {
    const check = { kind: 'tcp', intervalMs: 1000, fall: 1 } as const;
    const registry = new Registry(client);
    await registry.registerStatic({
      service: 'db',
      id: 'a',
      address: '127.0.0.1',
      port: closedPort,
      tags: ['a'],
      check,
    });
    await registry.close();
    const list = async () => (await send('GET', 'registry/services/db/instances')).text();
    const listed = await until('the instance fails', list, (text) => text.includes('"failing"'));
    expect(JSON.parse(listed)).toMatchObject({ instances: [{ id: 'a', serviceType: 'PERMANENT' }] });
  });

  it("leaves a tree with a replay mark, which today's member replays over and clears", async () => {
    const leader = await ensemble.leader();
    const id = ensemble.ids.find((each) => each !== leader)!;
    const file = join(ensemble.dataDirectory(id), 'corral/tree.lmdb');
    await ensemble.stopMember(id);
    execFileSync(process.execPath, ['--input-type=module', '--eval', MARK_TREE, file], { cwd: directory });
    expect(await hasReplayMark(file)).toBe(true);
    const writer = await Client.connect(`127.0.0.1:${ensemble.clientPort(leader)}`);
    await writer.create('/replayed', 'later');
    await writer.close();

    ensemble.mainFile = undefined;
    await ensemble.startMember(id);
    const reader = await Client.connect(`127.0.0.1:${ensemble.clientPort(id)}`);
    const stored = await Promise.all([reader.get(`/${NAME}`), reader.get('/replayed')]).finally(() => reader.close());
    expect(stored.map(({ data }) => data.toString())).toEqual(['stored', 'later']);
    await ensemble.stopMember(id);
    expect(await hasReplayMark(file)).toBe(false);
    await ensemble.startMember(id);
  });

  it('is upgraded member by member under writes, and loses neither a write nor what its service holds', async () => {
    const writer = new Writer(client);
    await upgradeInTurn().finally(() => writer.stop());
    await client.sync('/');
    const stored = new Set((await client.children('/')).map((name) => `/${name}`));
    expect(writer.acknowledged.length).toBeGreaterThan(0);
    expect(writer.acknowledged.filter((path) => !stored.has(path))).toEqual([]);
    expect((await send('PUT', `registry/services/${NAME}/instances/leased/heartbeat`)).status).toBe(200);
    await registerDead('dead-later');
    await sees({ listed: ['dead', 'dead-later', 'leased', 'own'], healthy: ['leased', 'own'], holdsLock: true });
    await sees({ isActive: true, shards: 4 });
  });

  it('leaves data that opens whole at every member', async () => {
    for (const port of ensemble.clientPorts) {
      const reader = await Client.connect(`127.0.0.1:${port}`);
      ends.push(() => reader.close());
      await reader.sync('/');
      expect((await reader.get(`/${NAME}`)).data.toString()).toBe('stored');
      const effective = await new ConfigStore(reader).effective(`${NAME}/cart`, { profiles: ['eu'] });
      expect(effective).toMatchObject({ release: 2, values: { vat: 19 } });
    }
  });

  it("leaves a local copy from which today's library starts without an ensemble", async () => {
    const unconnected = new Client({ connect: `127.0.0.1:${closedPort}`, logger: () => undefined }).start();
    ends.push(() => unconnected.close());
    const store = { name: 'old copy', read: async () => oldCopy, write: async () => undefined };
    const config = await subscribe(unconnected, `${NAME}/cart`, { profiles: ['eu'], localCopy: { store, afterMs: 0 } });
    expect(config.current).toMatchObject({ source: 'local-copy', values: { vat: 19 } });
  });

  it("has a subscriber that follows today's releases", async () => {
    await publish(client, `${NAME}/cart`, { vat: 21 }, { profile: 'eu' });
    await sees({ vat: 21 });
  });

  it("has a program that starts with its own libraries on today's servers", async () => {
    const started = startService(relative(repositoryRoot(), join(directory, 'service.mjs')), 'later');
    await sees({ vat: 19, healthy: ['own'], holdsLock: true, isActive: true, shards: 4 }, started);
    await started.stop('SIGKILL');
  });

  it("has a program that runs on today's libraries", async () => {
    const site = mkdtempSync(join(directory, 'today-'));
    symlinkSync(join(repositoryRoot(), 'node_modules'), join(site, 'node_modules'));
    copyFileSync(join(repositoryRoot(), program), join(site, 'service.mjs'));
    const started = startService(relative(repositoryRoot(), join(site, 'service.mjs')), 'today');
    await sees({ vat: 19, healthy: ['own'], holdsLock: true }, started);
    await started.stop('SIGKILL');
  });

  it("leaves a static instance, and a copy of it from which today's library starts without an ensemble", async () => {
    await sees({ databases: ['a'] });
    const unconnected = new Client({ connect: `127.0.0.1:${closedPort}`, logger: () => undefined }).start();
    ends.push(() => unconnected.close());
    const localCopy = { directory: join(directory, `${NAME}.copy.instances`), afterMs: 0 };
    for (const registry of [new Registry(client), new Registry(unconnected, { localCopy })]) {
      ends.push(() => registry.close());
      const pool = registry.pool(`${NAME}-db`);
      await pool.ready();
      expect(pool.instances).toMatchObject([{ id: 'a', port: 5432, tags: ['primary'] }]);
    }
  });

  it("leaves a session's instance with its named check and an operator's drain", async () => {
    const list = async () => (await send('GET', `registry/services/${NAME}-reports/instances`)).text();
    const listed = await until('the new platform lists it', list, (text) => text.includes('"own"'));
    expect(JSON.parse(listed)).toMatchObject({
      instances: [{ status: 'DRAINING', checkResults: [{ name: 'export', health: 'warning' }] }],
    });
  });

  it("has a process that is not ready, which learns of today's drain and stays down after today's enable", async () => {
    for (const [status, shown] of Object.entries({ DRAINING: 'DRAINING', UP: 'DOWN' })) {
      await send('PATCH', `registry/services/${NAME}-slow/instances/own/availability`, { status });
      await sees({ slow: { status: shown, isServing: false } });
    }
  });

  it('leaves the runs of its jobs, which are listed whole', async () => {
    const { jobs } = (await read('jobs')) as { jobs: { name: string }[] };
    expect({ jobs: jobs.filter(({ name }) => name.startsWith(NAME)) }).toMatchObject(
      oldJobs as Record<string, unknown>,
    );
    expect(oldJobs).toMatchObject({
      jobs: [
        { name: `${NAME}-export`, runs: [{ state: 'failed', error: expect.stringContaining('the disk is full') }] },
        { name: `${NAME}-report`, runs: [{ state: 'finished', attempt: 1 }] },
      ],
    });
  });

  it("leaves a stage with its seats, which today's platform keeps and promotes", async () => {
    expect(oldRollout?.seats).toMatchObject([{ state: 'soaked' }]);
    expect(await readRollout()).toEqual(oldRollout);
    await sees({ workers: [1, 2] });
    expect(await send('POST', `${CANARIED}/rollout/promote`, {})).toMatchObject({ ok: true });
    await sees({ workers: [2, 2] });
  });

  it('leaves an instance with the largest metadata, which is served whole', async () => {
    const list = async () => (await send('GET', 'registry/services/described/instances')).text();
    const listed = await until('the new platform lists it', list, (text) => text.includes('"leased"'));
    expect(JSON.parse(listed)).toMatchObject({ instances: [{ metadata: LARGEST_METADATA }] });
  });

  coordinationSuite({ name: NAME, connected: () => client, sees, ends });

  backupSuite(directory, ends);
}

function backupSuite(directory: string, ends: (() => unknown)[]): void {
  it("leaves a backup that today's command restores", async () => {
    const main = join(repositoryRoot(), 'apps/cli/bin/corral.js');
    const home = join(directory, 'restored');
    execFileSync(process.execPath, [main, 'restore', join(directory, 'backup'), '--data-dir', join(home, 'data')], {
      stdio: 'pipe',
    });
    const server = await startCorral({ directory: home, ports: PORTS });
    ends.push(() => server.stop('SIGKILL'));
    const reader = await Client.connect(`127.0.0.1:${server.clientPort}`);
    ends.push(() => reader.close());
    expect((await new ConfigStore(reader).effective(`${NAME}/cart`, { profiles: ['eu'] })).values).toEqual({ vat: 19 });
  });
}
