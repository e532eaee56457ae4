/** The row "fleet": what a large fleet costs, how that grows with its size, and how it gets through storms. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type BenchOptions, FLEET_STORMS, type FleetStorm } from '../options.js';
import { diskUseMb, peakMemoryMb } from '../process-stats.js';
import type { Goal } from '../rows.js';
import type { Figure } from '../table.js';
import { CHANGE_SUBSCRIBERS, measureInstanceChange, measureRelease } from './change-cost.js';
import { Cluster } from './cluster.js';
import { Fleet } from './fleet.js';
import { KILL_LEADER, KILL_PLATFORM, REDEPLOY, RESTART_ALL, runStorm, type Storm } from './storms.js';
import { measureUsage, type Role, ROLES, type Usage } from './usage.js';

const SIZES = [10_000, 100_000];
/** The defaults of platforms and clients. */
const TIMES = { ttlMs: 15_000, heartbeatMs: 5000, sessionTimeoutMs: 10_000 };
/** A server compiles code and collects garbage for a while after its start, and after the fleet has been built. */
const STARTUP_MS = 25_000;
const SETTLE_MS = 10_000;
/** Multiples of the periods of heartbeats (5 s) and of the platforms' reviews (10 s). */
const IDLE_SECONDS = 20;
const STEADY_SECONDS = 30;
const STORMS: Record<FleetStorm, Storm> = {
  leader: KILL_LEADER,
  redeploy: REDEPLOY,
  platform: KILL_PLATFORM,
  restart: RESTART_ALL,
};
const SIGNIFICANT = 0.5;
const NONE: Goal = { kind: 'value-at-most', bound: 0 };
const LINEAR: Goal = { kind: 'value-at-most', bound: 12 };
/** A cost that does not depend on the fleet, with room for noise. */
const CONSTANT: Goal = { kind: 'value-at-most', bound: 1.5 };

interface Measurement {
  readonly title: string;
  readonly value: number;
  readonly unit: string;
  readonly goal?: Goal;
  /** Set if the figure is compared between the sizes. */
  readonly growthGoal?: Goal;
}

type Report = (measurement: Measurement) => void;

/** Servers without a fleet are the same for every size, so they are measured once. */
interface Baseline {
  idle?: Record<Role, Usage>;
}

export async function measureFleet(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const sizes = options.instanceCount === undefined ? SIZES : [options.instanceCount];
  const figures: Figure[] = [];
  const runs: Measurement[][] = [];
  const baseline: Baseline = {};
  for (const instances of sizes) {
    const name = `fleet of ${instances.toLocaleString('en-US')}`;
    const run: Measurement[] = [];
    const tell = (line: string): void => progress(`${Math.round(process.uptime())} s, ${name}: ${line}`);
    await measureSize(instances, options, baseline, tell, (measurement) => {
      const { title, value, unit, goal } = measurement;
      tell(`${title}: ${value.toFixed(1)} ${unit}`);
      run.push(measurement);
      figures.push({ title: `${name}: ${title}`, unit, corral: value, apache: undefined, goal });
    });
    runs.push(run);
  }
  const [small = [], large = []] = runs;
  for (const { title, value, growthGoal: goal } of large) {
    const base = small.find((each) => each.title === title)!.value;
    // Members use no more CPU for a quiet fleet than when idle, and a ratio of two such differences is noise.
    const corral = base < SIGNIFICANT ? undefined : value / base;
    if (goal) figures.push({ title: `ten times the fleet: ${title}`, unit: 'times', corral, apache: undefined, goal });
  }
  return figures;
}

/** After a failure the directory stays, with the servers' logs. */
async function measureSize(
  instances: number,
  { directory: parent, nodeArguments, storm }: BenchOptions,
  baseline: Baseline,
  progress: (line: string) => void,
  report: Report,
): Promise<void> {
  const directory = mkdtempSync(join(parent, 'corral-bench-fleet-'));
  progress(`starting servers in ${directory}`);
  const cluster = await Cluster.start({ directory, nodeArguments, sessionTimeoutMs: TIMES.sessionTimeoutMs });
  const fleet = new Fleet(cluster, { instances, ...TIMES, random: Math.random });
  try {
    if (storm === undefined) baseline.idle ??= await measureIdle(cluster, report);
    await fleet.build(progress);
    if (baseline.idle !== undefined) {
      await measureSteadyState(fleet, baseline.idle, report);
      await measureChanges(fleet, report);
    }
    await measureStorms(fleet, storm === undefined ? FLEET_STORMS : [storm], report);
  } finally {
    await fleet.close();
    await cluster.stop();
  }
  rmSync(directory, { recursive: true, force: true });
}

async function measureIdle(cluster: Cluster, report: Report): Promise<Record<Role, Usage>> {
  await delay(STARTUP_MS);
  const idle = await measureUsage(cluster, IDLE_SECONDS);
  for (const role of ROLES) {
    report({ title: `${role}, CPU without the fleet`, value: idle[role].cpuPercent, unit: '% of a core' });
  }
  return idle;
}

async function measureSteadyState(fleet: Fleet, idle: Record<Role, Usage>, report: Report): Promise<void> {
  const { cluster } = fleet;
  await delay(SETTLE_MS);
  const steady = await measureUsage(cluster, STEADY_SECONDS);
  for (const role of ROLES) {
    for (const [key, what, unit] of [
      ['cpuPercent', 'CPU', '% of a core'],
      ['memoryMb', 'memory', 'MB'],
    ] as const) {
      const value = steady[role][key];
      report({ title: `${role}, ${what}`, value, unit, growthGoal: LINEAR });
      report({ title: `${role}, ${what} above idle`, value: value - idle[role][key], unit, growthGoal: LINEAR });
    }
  }
  const diskMb = diskUseMb(join(cluster.members[0]!.directory, 'data'));
  report({ title: 'disk of a member', value: diskMb, unit: 'MB', growthGoal: LINEAR });
  report({ title: 'znodes', value: await cluster.znodeCount(), unit: '', growthGoal: LINEAR });
}

async function measureChanges(fleet: Fleet, report: Report): Promise<void> {
  for (const [what, measure] of [
    ['an instance', measureInstanceChange],
    ['a release', measureRelease],
  ] as const) {
    const { cpuMs, latencyMs } = await measure(fleet);
    const title = `${what} to ${CHANGE_SUBSCRIBERS} subscribers`;
    report({ title: `${title}, CPU`, value: cpuMs, unit: 'ms', growthGoal: CONSTANT });
    report({ title: `${title}, p50`, value: latencyMs, unit: 'ms', growthGoal: CONSTANT });
  }
}

async function measureStorms(fleet: Fleet, storms: readonly FleetStorm[], report: Report): Promise<void> {
  const { disappeared, expired, lostLocks } = fleet.faults;
  const faults = disappeared.length + expired.length + lostLocks.length;
  report({ title: 'instances and locks lost before the storms', value: faults, unit: '', goal: NONE });
  for (const storm of storms.map((name) => STORMS[name])) {
    const { name } = storm;
    const result = await runStorm(fleet, storm, TIMES.ttlMs + (storm === KILL_PLATFORM ? TIMES.sessionTimeoutMs : 0));
    report({ title: `${name}, consumers current after`, value: result.consumersMs / 1000, unit: 's' });
    report({ title: `${name}, all leases renewed after`, value: result.convergedMs / 1000, unit: 's' });
    report({ title: `${name}, live instances lost by watchers`, value: result.disappeared, unit: '', goal: NONE });
    report({ title: `${name}, live leases expired`, value: result.expired, unit: '', goal: NONE });
    report({ title: `${name}, locks lost`, value: result.lostLocks, unit: '', goal: NONE });
    report({ title: `${name}, longest gap between renewals of a lock`, value: result.lockGapMs / 1000, unit: 's' });
    report({ title: `${name}, responses with 429 or 5xx`, value: result.refusals, unit: '' });
    const peakMb = Math.max(...fleet.cluster.platforms.map(({ pid }) => peakMemoryMb(pid)));
    report({ title: `${name}, peak memory of a platform`, value: peakMb, unit: 'MB' });
  }
}
