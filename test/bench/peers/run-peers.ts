/** Corral beside etcd, Consul and a bare Node server. One generator in Go drives them in turn, each through its native client. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { BenchOptions } from '../options.js';
import type { PeerSystem } from '../rows.js';
import { median } from '../statistics.js';
import type { Figure } from '../table.js';
import { buildGo, type RunningSystem, START } from './systems.js';

/** Node servers return the garbage of their start after 10 to 30 quiet seconds. An earlier reading would hide memory that the load adds. */
const IDLE_MS = 35_000;

interface Load {
  readonly name: string;
  /** The peers that have this kind of request, or the nearest to it, and `nest` where it has the routes. */
  readonly peers: readonly PeerSystem[];
  /** A long load takes minutes and measures no time, so it runs once, on new servers, and on all of them at the same time. */
  readonly isLong?: true;
  /** Consul's client calls both servers. Such loads have rounds of their own, so that the others measure a default platform. */
  readonly usesConsulApi?: true;
  /** `key` names the figure in the generator's output. `goal` is the highest ratio to the better peer. */
  readonly figures: readonly { key: string; title: string; unit: string; goal?: number }[];
}

const delivery = (name: string, peers: PeerSystem[], subscribers: string, goal: number): Load => ({
  name,
  peers,
  figures: [
    { key: 'p50Ms', title: `configuration to 1,000 ${subscribers}: p50`, unit: 'ms', goal },
    { key: 'p99Ms', title: 'the same: p99', unit: 'ms' },
    { key: 'cpuUs', title: 'the same: server CPU per delivery', unit: 'us' },
  ],
});

/** Leases come first, because they need a server that has done nothing yet. */
const LOADS: readonly Load[] = [
  {
    name: 'leases',
    peers: ['etcd', 'consul', 'nest'],
    figures: [
      { key: 'heartbeatUs', title: 'server CPU per heartbeat, 2,000 a second', unit: 'us', goal: 0.8 },
      { key: 'burstUs', title: 'the same at full speed', unit: 'us', goal: 0.8 },
      { key: 'registrationUs', title: 'server CPU per registration, after a start', unit: 'us', goal: 1 },
      { key: 'warmRegistrationUs', title: 'the same after 10,000 of them', unit: 'us', goal: 1 },
      { key: 'addedMb', title: 'memory added by 10,000 leased instances', unit: 'MB', goal: 2 },
      { key: 'loadedMb', title: 'the same with the idle server', unit: 'MB' },
    ],
  },
  {
    name: 'list',
    peers: ['etcd'],
    figures: [{ key: 'listUs', title: 'server CPU per gRPC list of 100 instances', unit: 'us', goal: 0.9 }],
  },
  delivery('poll', ['consul', 'nest'], 'long polls', 0.7),
  delivery('grpc', ['etcd'], 'gRPC streams', 0.8),
  delivery('sse', ['etcd', 'nest'], 'SSE streams (etcd: gRPC)', 0.5),
  { ...delivery('consul-blocking', ['consul'], "blocking queries of Consul's API", 0.8), usesConsulApi: true },
  {
    name: 'consul-health',
    peers: ['consul'],
    usesConsulApi: true,
    figures: [{ key: 'readUs', title: "Consul's API: CPU per health read of 100 instances", unit: 'us', goal: 0.1 }],
  },
  {
    name: 'consul-ttl',
    peers: ['consul'],
    usesConsulApi: true,
    figures: [{ key: 'reportUs', title: "Consul's API: CPU per passing TTL check of 1,000", unit: 'us', goal: 0.2 }],
  },
  {
    name: 'steady',
    peers: ['etcd', 'nest'],
    isLong: true,
    figures: [
      { key: 'addedMb', title: 'memory added by the instances, after three minutes', unit: 'MB', goal: 1.3 },
      { key: 'loadedMb', title: 'the same with the idle server', unit: 'MB' },
    ],
  },
];

interface Sample {
  readonly load: Load;
  readonly system: PeerSystem;
  readonly figures: Readonly<Record<string, number>>;
}

interface Run {
  readonly generator: string;
  readonly loads: readonly Load[];
  readonly options: BenchOptions;
  readonly progress: (line: string) => void;
}

const takesPart = (system: PeerSystem, { peers, usesConsulApi }: Load): boolean =>
  system === 'node' ? !usesConsulApi : ['corral', ...peers].includes(system);

/** Starts all servers anew, and gives each load to one after the other. */
async function measureRound({ generator, loads, options, progress }: Run): Promise<Sample[]> {
  const home = mkdtempSync(join(options.directory, 'corral-bench-peers-'));
  const running = new Map<PeerSystem, RunningSystem>();
  const servesConsul = loads.some(({ usesConsulApi }) => usesConsulApi);
  const samples: Sample[] = [];
  try {
    for (const system of options.systems.filter((each) => loads.some((load) => takesPart(each, load)))) {
      running.set(system, await START[system](mkdtempSync(join(home, system)), options.nodeArguments, servesConsul));
    }
    const idleAtMs = performance.now() + IDLE_MS;
    const measure = async (
      load: Load,
      [system, { http, grpc, consul = '', pid }]: [PeerSystem, RunningSystem],
    ): Promise<void> => {
      const readsMemory = load.figures.some(({ unit }) => unit === 'MB');
      if (readsMemory) await delay(Math.max(0, idleAtMs - performance.now()));
      const flags = Object.entries({ system, load: load.name, http, grpc, consul, pid }).map(
        (flag) => `-${flag.join('=')}`,
      );
      const { stdout } = await promisify(execFile)(generator, flags);
      progress(`${load.name} on ${system}: ${stdout.trim().replace(/(\.\d)\d+/g, '$1')}`);
      samples.push({ load, system, figures: JSON.parse(stdout) as Sample['figures'] });
    };
    for (const load of loads) {
      const servers = [...running].filter(([system]) => takesPart(system, load));
      if (load.isLong) await Promise.all(servers.map((server) => measure(load, server)));
      else for (const server of servers) await measure(load, server);
    }
    return samples;
  } finally {
    for (const system of running.values()) await system.stop();
    rmSync(home, { recursive: true, force: true });
  }
}

/** The first start of a build saves its compiled code, which takes CPU time and memory that later starts do not. */
async function startOnce({ directory, nodeArguments }: BenchOptions): Promise<void> {
  const home = mkdtempSync(join(directory, 'corral-bench-peers-'));
  try {
    await (await START.corral(home, nodeArguments)).stop();
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

/** The medians over the rounds. */
export async function measurePeers(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const loads = LOADS.filter(({ name }) => options.rows.includes(`peers-${name}`));
  if (loads.length === 0) return [];
  const run = { generator: buildGo('generator', '.'), options, progress };
  if (options.systems.includes('corral')) await startOnce(options);
  const samples: Sample[] = [];
  const short = [
    loads.filter(({ isLong, usesConsulApi }) => !isLong && !usesConsulApi),
    loads.filter(({ usesConsulApi }) => usesConsulApi),
  ];
  const rounds = [...Array.from({ length: options.rounds }, () => short).flat(), loads.filter(({ isLong }) => isLong)];
  for (const round of rounds) samples.push(...(await measureRound({ ...run, loads: round })));
  return loads.flatMap((load) =>
    load.figures.map(({ key, title, unit, goal }): Figure => {
      const of = (system: PeerSystem): number | undefined => {
        const own = samples.filter((sample) => sample.load === load && sample.system === system);
        return own.length === 0 ? undefined : median(own.map(({ figures }) => figures[key]!));
      };
      return {
        title,
        unit,
        corral: of('corral'),
        apache: undefined,
        etcd: of('etcd'),
        consul: of('consul'),
        bareNode: of('node'),
        bareNest: of('nest'),
        goal: goal === undefined ? undefined : { kind: 'ratio-at-most', bound: goal },
      };
    }),
  );
}
