/** Database failover: Corral's agents beside Patroni and Redis Sentinel. */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Cluster, type Deployment } from '../databases/harness/cluster.js';
import { type Database, postgres, redis } from '../databases/harness/databases.js';
import { makeHome } from '../databases/harness/host.js';
import { measureOutage } from '../databases/harness/outages.js';
import { FASTEST_SESSION_TIMEOUT_MS, runRandomFaults } from '../databases/harness/random-faults.js';
import { startPatroni, startSentinel } from '../databases/harness/rivals.js';
import { TestProcess } from '../harness/test-process.js';
import type { BenchOptions } from './options.js';
import type { Goal } from './rows.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

type Progress = (line: string) => void;
type Options = Pick<BenchOptions, 'directory' | 'rounds' | 'faultCount' | 'contentionMinutes' | 'burnerCount'>;

const NONE: Goal = { kind: 'value-at-most', bound: 0 };
const DATABASES = [postgres, redis];

const startAgents = (database: Database, { directory }: Options): Promise<Cluster> =>
  Cluster.start({
    database,
    sessionTimeoutMs: FASTEST_SESSION_TIMEOUT_MS,
    hasPaths: false,
    parentDirectory: directory,
    // Off, as it is by default.
    settings: { failsafe: undefined },
  });

export async function measureDatabases(options: Options, progress: Progress): Promise<Figure[]> {
  return [
    ...(await compareOutages(options, progress)),
    ...(await countLosses(options, progress)),
    ...(await countFalseFailovers(options, progress)),
  ];
}

/** The two take turns, so that a change in the machine's load hits both. */
async function paired(
  starts: readonly [() => Promise<Deployment>, () => Promise<Deployment>],
  events: readonly ('crash' | 'switchover')[],
  { rounds }: Options,
  progress: Progress,
): Promise<number[][]> {
  const deployments: Deployment[] = [];
  try {
    for (const start of starts) deployments.push(await start());
    const medians: number[][] = [];
    for (const event of events) {
      const samples: number[][] = [[], []];
      for (let round = 1; round <= rounds; round += 1) {
        for (const [at, deployment] of deployments.entries()) samples[at]!.push(await measureOutage(deployment, event));
        const name = deployments[0]!.hosts[0]!.database.name;
        progress(
          `${name} ${event} ${round}/${rounds}: ${samples.map((each) => `${Math.round(each.at(-1)!)} ms`).join(' against ')}`,
        );
      }
      medians.push(samples.map(median));
    }
    return medians;
  } finally {
    for (const deployment of deployments) await deployment.stop();
  }
}

export async function compareOutages(options: Options, progress: Progress): Promise<Figure[]> {
  const tools = makeHome(options.directory);
  try {
    const program = process.env['CORRAL_PATRONI'] ?? installPatroni(tools);
    progress(execFileSync(program, ['--version'], { encoding: 'utf8' }).trim());
    const patroni = () => startPatroni({ program, synchronousMode: 'quorum', parentDirectory: options.directory });
    const sentinel = () => startSentinel(FASTEST_SESSION_TIMEOUT_MS, options.directory);
    const [crash, switchover] = await paired(
      [() => startAgents(postgres, options), patroni],
      ['crash', 'switchover'],
      options,
      progress,
    );
    const [ofRedis] = await paired([() => startAgents(redis, options), sentinel], ['crash'], options, progress);
    const figure = (title: string, [corral, rival]: number[] = [], bound = 1): Figure => ({
      title,
      unit: 'ms',
      corral,
      rival,
      apache: undefined,
      goal: { kind: 'ratio-at-most', bound },
    });
    return [
      figure("PostgreSQL: outage when the primary's host dies, against Patroni", crash, 1 / 3),
      figure('PostgreSQL: outage in a switchover, against Patroni', switchover, 1 / 2),
      figure("Redis: outage when the primary's host dies, against Sentinel", ofRedis, 1),
    ];
  } finally {
    rmSync(tools, { recursive: true, force: true });
  }
}

function installPatroni(directory: string): string {
  // The system's Python, because the user `postgres` may be unable to read another.
  execFileSync('/usr/bin/python3', ['-m', 'venv', directory]);
  execFileSync(join(directory, 'bin/pip'), ['install', '-q', 'patroni[zookeeper,psycopg2-binary]'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return join(directory, 'bin/patroni');
}

/** A database that does not rejoin by itself fails the run. */
async function countLosses({ directory, faultCount: count }: Options, progress: Progress): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const database of count > 0 ? DATABASES : []) {
    const { acknowledged, lost } = await runRandomFaults(
      { database, parentDirectory: directory },
      { count, seed: 1 },
      progress,
    );
    figures.push({
      title: `${database.name}: lost of ${acknowledged} acknowledged writes in ${count} faults`,
      unit: '',
      corral: lost,
      apache: undefined,
      goal: NONE,
    });
  }
  return figures;
}

export async function countFalseFailovers(options: Options, progress: Progress): Promise<Figure[]> {
  const { burnerCount = 2 * availableParallelism(), contentionMinutes } = options;
  if (contentionMinutes === 0) return [];
  const clusters: Cluster[] = [];
  const burners = [];
  try {
    for (const database of DATABASES) clusters.push(await startAgents(database, options));
    const timelines = (): Promise<number[]> =>
      Promise.all(clusters.map(async (cluster) => (await cluster.status()).replication?.timeline ?? 0));
    const before = await timelines();
    for (let count = 0; count < burnerCount; count += 1)
      burners.push(new TestProcess(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }));
    for (let minute = 1; minute <= contentionMinutes; minute += 1) {
      await delay(60_000);
      progress(
        `contention ${minute}/${contentionMinutes}: load ${loadavg()[0]!.toFixed(1)}, timelines ${(await timelines()).join(', ')}`,
      );
    }
    // Each promotion begins a timeline, also that of the same database after it was demoted.
    return (await timelines()).map((timeline, at) => ({
      title: `${DATABASES[at]!.name}: promotions in ${contentionMinutes} minutes of CPU contention`,
      unit: '',
      corral: timeline - before[at]!,
      apache: undefined,
      goal: NONE,
    }));
  } finally {
    for (const burner of burners) burner.signal('SIGKILL');
    for (const cluster of clusters) await cluster.stop();
  }
}
