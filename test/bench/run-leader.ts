/** Compares three secured hosts with three members of etcd, both with their defaults: a silent leader, and elections under load. */
import { Client, connectOptionsFromEnvironment } from '@corral/client';
import { epochOf, silentLogger } from '@corral/primitives';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { repositoryRoot } from '../harness/repository.js';
import { TestProcess } from '../harness/test-process.js';
import { until } from '../harness/until.js';
import { MEMBER_PORT, SecuredCluster } from './fleet/corral/secured-cluster.js';
import { EtcdCluster } from './fleet/etcd/cluster.js';
import type { Server } from './fleet/server.js';
import type { BenchOptions } from './options.js';
import { LOAD_ELECTIONS_ROW_NAME, SILENT_LEADER_ROW_NAME } from './rows.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

const WRITE_EVERY_MS = 20;
const WRITE_MS_MAX = 5000;
const SETTLE_MS = 5000;
const DISK_LOAD = `const fs = require('fs'), file = fs.openSync(process.argv[1], 'w'), block = require('crypto').randomBytes(2 ** 26);
  for (let at = 0; ; at += 1) { fs.writeSync(file, block, 0, block.length, (at % 8) * block.length); fs.fsyncSync(file); }`;

interface System {
  readonly name: 'corral' | 'etcd';
  readonly servers: readonly Server[];
  leader(): Promise<Server>;
  /** Writes through one server, and resolves with the leader's term, which each election raises. */
  write(server: Server): Promise<number>;
  stop(): Promise<void>;
}

export async function measureLeader(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const [isSilenced, isLoaded] = [SILENT_LEADER_ROW_NAME, LOAD_ELECTIONS_ROW_NAME].map((name) =>
    options.rows.includes(name),
  );
  if (!isSilenced && !isLoaded) return [];
  const directory = mkdtempSync(join(options.directory, 'corral-bench-leader-'));
  const systems: System[] = [];
  const figures: Figure[] = [];
  try {
    systems.push(await startHosts(directory));
    if (options.etcd !== undefined) systems.push(await startEtcd(options.etcd, directory));
    if (isSilenced) {
      const medians: number[] = [];
      for (const system of systems) {
        const pausesMs: number[] = [];
        while (pausesMs.length < options.rounds) pausesMs.push(await silenceLeader(system));
        progress(`${system.name}: writes paused for ${pausesMs.map(Math.round).join(', ')} ms`);
        medians.push(median(pausesMs));
      }
      const [corral, etcd] = medians;
      figures.push({
        title: 'a silent leader: next acknowledged write',
        unit: 'ms',
        corral,
        etcd,
        apache: undefined,
        goal: { kind: 'ratio-at-most', bound: 1 },
      });
    }
    if (isLoaded) figures.push(...(await measureUnderLoad(systems, directory, options)));
    return figures;
  } finally {
    for (const system of systems) await system.stop();
    rmSync(directory, { recursive: true });
  }
}

/** SIGSTOP closes no socket, like a power cut. Writes overlap, so that one which is lost with the leader does not count its timeout. */
async function silenceLeader(system: System): Promise<number> {
  await delay(SETTLE_MS + 1000 * Math.random());
  const leader = await system.leader();
  const survivor = system.servers.find((server) => server !== leader)!;
  const term = await system.write(survivor);
  process.kill(leader.pid, 'SIGSTOP');
  const startMs = performance.now();
  let pauseMs: number | undefined;
  const note = (later: number): void => {
    if (later > term) pauseMs ??= performance.now() - startMs;
  };
  while (pauseMs === undefined) {
    if (performance.now() - startMs > 60_000) throw new Error(`${system.name} has elected no leader within a minute`);
    system.write(survivor).then(note, () => undefined);
    await delay(WRITE_EVERY_MS);
  }
  process.kill(leader.pid, 'SIGCONT');
  return pauseMs;
}

/** Both systems run at the same time, so that they meet the same stalls. */
async function measureUnderLoad(
  systems: readonly System[],
  directory: string,
  options: BenchOptions,
): Promise<Figure[]> {
  const { burnerCount = 4 * availableParallelism(), loadMinutes } = options;
  const readTerms = (): Promise<number[]> =>
    Promise.all(systems.map((system) => until('a write succeeds', () => system.write(system.servers[0]!), Boolean)));
  await delay(SETTLE_MS);
  const before = await readTerms();
  const load = [
    ...Array.from({ length: burnerCount }, () => ['for (;;);']),
    ...(burnerCount === 0 ? [] : ['a', 'b']).map((name) => [DISK_LOAD, join(directory, `load-${name}`)]),
  ].map((args) => new TestProcess(process.execPath, ['-e', ...args]));
  const endMs = performance.now() + loadMinutes * 60_000;
  const failures = await Promise.all(
    systems.map(async (system) => {
      let count = 0;
      for (let turn = 0; performance.now() < endMs; turn += 1) {
        await system.write(system.servers[turn % system.servers.length]!).catch(() => (count += 1));
        await delay(WRITE_EVERY_MS);
      }
      return count;
    }),
  );
  const ended = load.find(({ end }) => end !== undefined);
  await Promise.all(load.map((each) => each.kill()));
  if (ended !== undefined) throw new Error(`the load has ended early: ${ended.output}`);
  const [corral, etcd] = (await readTerms()).map((term, at) => term - before[at]!);
  const title = `${loadMinutes} min of CPU and disk load`;
  return [
    {
      title: `${title}: elections`,
      unit: '',
      corral,
      etcd,
      apache: undefined,
      goal: { kind: 'value-at-most', bound: etcd ?? 0 },
    },
    {
      title: `${title}: failed writes`,
      unit: '',
      corral: failures[0],
      etcd: failures[1],
      apache: undefined,
      goal: undefined,
    },
  ];
}

async function startHosts(directory: string): Promise<System> {
  const program = join(repositoryRoot(), 'apps/cli/bin/corral.js');
  const cluster = await SecuredCluster.start({ directory, node: process.execPath, nodeArguments: [], program });
  const { servers, variables } = cluster;
  const options = connectOptionsFromEnvironment(variables);
  const clients = new Map(
    servers.map((server) => [
      server,
      new Client({ ...options, connect: `${server.name}:${MEMBER_PORT}`, logger: silentLogger }),
    ]),
  );
  await clients.get(servers[0]!)!.create('/probe');
  return {
    name: 'corral',
    servers,
    leader: () => cluster.leader(),
    write: async (server) =>
      epochOf((await clients.get(server)!.set('/probe', 'x', { timeoutMs: WRITE_MS_MAX })).mzxid),
    stop: async () => {
      await Promise.all([...clients.values()].map((client) => client.close()));
      await cluster.stop();
    },
  };
}

async function startEtcd(program: string, directory: string): Promise<System> {
  const cluster = await EtcdCluster.start(program, directory);
  const body = JSON.stringify({ key: btoa('probe'), value: btoa('x') });
  return {
    name: 'etcd',
    servers: cluster.servers,
    leader: () => cluster.leader(),
    write: async ({ port }) => {
      const response = await fetch(`http://127.0.0.1:${port}/v3/kv/put`, {
        method: 'POST',
        body,
        signal: AbortSignal.timeout(WRITE_MS_MAX),
      });
      if (!response.ok) throw new Error(await response.text());
      return Number(((await response.json()) as { header: { raft_term: string } }).header.raft_term);
    },
    stop: () => cluster.stop(),
  };
}
