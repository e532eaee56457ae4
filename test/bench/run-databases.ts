/** Database failover: Corral's agents beside Patroni and Redis Sentinel. */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import {
  Cluster,
  DEFAULT_SESSION_TIMEOUT_MS,
  FASTEST_SESSION_TIMEOUT_MS,
} from '../ecosystem/databases/harness/cluster.js';
import { type Database, production15, production18, redis, titleOf } from '../ecosystem/databases/harness/databases.js';
import type { Deployment } from '../ecosystem/databases/harness/group.js';
import { makeHome } from '../ecosystem/databases/harness/host.js';
import { measureOutage } from '../ecosystem/databases/harness/outages.js';
import { findPatroni, Patroni } from '../ecosystem/databases/harness/patroni.js';
import { cleanUpOnSignals } from '../ecosystem/databases/harness/processes.js';
import {
  drawSchedule,
  faultsFor,
  type Harm,
  HARMS,
  runFaults,
  startForFaults,
} from '../ecosystem/databases/harness/random-faults.js';
import { DEFAULT_DOWN_AFTER_MS } from '../ecosystem/databases/harness/redis-situations.js';
import { startSentinel } from '../ecosystem/databases/harness/sentinel.js';
import { compareSituations } from '../ecosystem/databases/harness/situations.js';
import { TestProcess } from '../harness/test-process.js';
import type { BenchOptions } from './options.js';
import type { Goal } from './rows.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

type Progress = (line: string) => void;
type Options = Pick<
  BenchOptions,
  'directory' | 'rounds' | 'faultCount' | 'contentionMinutes' | 'burnerCount' | 'outageMinutes' | 'pgbenchMinutes'
> & { readonly hasDefaultTimeouts?: boolean };

const NONE: Goal = { kind: 'value-at-most', bound: 0 };
const DATABASES = [production15, redis];

const startAgents = (database: Database, { directory, hasDefaultTimeouts = false }: Options): Promise<Cluster> =>
  Cluster.start({
    database,
    sessionTimeoutMs: hasDefaultTimeouts ? DEFAULT_SESSION_TIMEOUT_MS : FASTEST_SESSION_TIMEOUT_MS,
    hasPaths: false,
    parentDirectory: directory,
    // Failsafe mode is off, as it is by default.
    settings: { failsafe: undefined },
  });

export const measureDatabases = (options: Options, progress: Progress): Promise<Figure[]> =>
  withPatroni(options, progress, async (program) => [
    ...(await compareOutages(program, options, progress)),
    ...(await measureSituations(program, options, progress)),
    ...(await countLosses(options, progress)),
    ...(await countFalseFailovers(options, progress)),
  ]);

export const measureDefaultOutages = (options: Options, progress: Progress): Promise<Figure[]> =>
  withPatroni(options, progress, (program) =>
    compareOutages(program, { ...options, hasDefaultTimeouts: true }, progress),
  );

async function withPatroni(
  options: Options,
  progress: Progress,
  measure: (program: string) => Promise<Figure[]>,
): Promise<Figure[]> {
  cleanUpOnSignals();
  const tools = makeHome(options.directory);
  try {
    const program = findPatroni(tools);
    progress(execFileSync(program, ['--version'], { encoding: 'utf8' }).trim());
    return await measure(program);
  } finally {
    rmSync(tools, { recursive: true, force: true });
  }
}

async function measureSituations(program: string, options: Options, progress: Progress): Promise<Figure[]> {
  const { directory: parentDirectory, outageMinutes, pgbenchMinutes: loadMinutes } = options;
  const comparisons = await compareSituations({ program, outageMinutes, loadMinutes, parentDirectory }, progress);
  return comparisons.map(({ bound, corral, peer: patroni, title, unit }) => ({
    title: `${title}, against Patroni`,
    unit,
    corral,
    rival: patroni,
    apache: undefined,
    goal: bound === undefined ? undefined : { kind: 'value-at-most', bound },
  }));
}

/** The two deployments take turns, so that a change in the machine's load hits both. */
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

async function compareOutages(program: string, options: Options, progress: Progress): Promise<Figure[]> {
  const { hasDefaultTimeouts = false } = options;
  const patroni = () =>
    Patroni.start({
      database: production15,
      hasPaths: false,
      program,
      hasDefaultTimeouts,
      synchronousMode: 'quorum',
      parentDirectory: options.directory,
    });
  const sentinel = () =>
    startSentinel(hasDefaultTimeouts ? DEFAULT_DOWN_AFTER_MS : FASTEST_SESSION_TIMEOUT_MS, {
      parentDirectory: options.directory,
    });
  const [crash, switchover] = await paired(
    [() => startAgents(production15, options), patroni],
    ['crash', 'switchover'],
    options,
    progress,
  );
  const [ofRedis] = await paired([() => startAgents(redis, options), sentinel], ['crash'], options, progress);
  const figure = (title: string, [corral, rival]: number[] = [], bound = 1): Figure => ({
    title: hasDefaultTimeouts ? `${title}, with default timeouts` : title,
    unit: 'ms',
    corral,
    rival,
    apache: undefined,
    goal: { kind: 'ratio-at-most', bound: hasDefaultTimeouts ? 1 : bound },
  });
  return [
    figure("PostgreSQL: outage when the primary's host dies, against Patroni", crash, 1 / 3),
    figure('PostgreSQL: outage in a switchover, against Patroni', switchover, 1 / 3),
    figure("Redis: outage when the primary's host dies, against Sentinel", ofRedis, 1),
  ];
}

async function countLosses({ directory, faultCount }: Options, progress: Progress): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const database of faultCount > 0 ? [production15, production18, redis] : []) {
    const missing = database.whyMissing();
    if (missing !== undefined) {
      progress(`skipped: ${titleOf(database)}: ${missing}`);
      continue;
    }
    const schedule = drawSchedule(faultsFor(database, progress), 1, faultCount);
    const { counts, harms } = await runFaults(
      () => startForFaults({ database, parentDirectory: directory }),
      { seed: 1, schedule, auditEvery: 25, keepsEvidence: true },
      progress,
    );
    const run = `${titleOf(database)}, ${faultCount} faults, ${counts.acknowledged} writes`;
    for (const [harm, corral] of Object.entries(harms))
      figures.push({ title: `${run}: ${HARMS[harm as Harm]}`, unit: '', corral, apache: undefined, goal: NONE });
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
