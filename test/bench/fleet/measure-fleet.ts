/** The figures that every system has: what a built fleet costs while nothing changes, and how it gets through storms. */
import { setTimeout as delay } from 'node:timers/promises';
import type { FleetStorm } from '../options.js';
import { cpuTimeUs, peakMemoryMb } from '../process-stats.js';
import type { Fleet } from './fleet.js';
import { GOALS, type Measurement, type Report } from './measurement.js';
import type { NetworkCounts } from './network.js';
import { type Cluster, type Server, startAll } from './server.js';
import { observe, recover, type Recovery, STORMS } from './storms.js';
import { measureUsage, type Role, type Usage, usageOf } from './usage.js';

/** About a multiple of the periods of heartbeats, which are 5 s and 12 s. */
export const STEADY_SECONDS = 24;
const CALM_SAMPLE_SECONDS = 2;
const CALM_SECONDS_MAX = 30;

/** Reports the usage of each role, and with `idle` also what the fleet adds to that. */
export async function measureSteadyState(
  { clients, cluster }: Fleet,
  idle: ReadonlyMap<Role, Usage> | undefined,
  report: Report,
): Promise<Map<Role, Usage>> {
  // Platforms ask each other about a new lease within its first TTL, and one heartbeat interval of that has passed since the build.
  await delay(clients.times.ttlMs - clients.times.heartbeatMs);
  const [startMs, startUsage] = [performance.now(), process.cpuUsage()];
  const steady = await measureUsage(cluster, STEADY_SECONDS);
  const { system, user } = process.cpuUsage(startUsage);
  const growthMax = GOALS.linearGrowth;
  for (const [role, usage] of steady) {
    for (const [key, what, unit] of [
      ['cpuPercent', 'CPU', '% of a core'],
      ['memoryMb', 'memory', 'MB'],
    ] as const) {
      const value = usage[key];
      const goal = key === 'memoryMb' ? GOALS.platformMemoryToBaseline : GOALS.platformCpuToBaseline;
      const baselineRatioMax = role === 'platform' ? goal : undefined;
      report({ title: `${role}, ${what}`, value, unit, growthMax, baselineRatioMax });
      const idleValue = idle?.get(role)?.[key];
      if (idleValue === undefined) continue;
      report({ title: `${role}, ${what} above idle`, value: value - idleValue, unit, growthMax });
    }
  }
  const generatorPercent = (system + user) / (performance.now() - startMs) / 10;
  report({ title: 'load generator, CPU', value: generatorPercent, unit: '% of a core' });
  return steady;
}

/** Runs the storms in turn. Each begins when the servers are about as calm as `steady` says. */
export async function measureStorms(
  fleet: Fleet,
  storms: readonly FleetStorm[],
  steady: ReadonlyMap<Role, Usage>,
  report: Report,
): Promise<void> {
  const { disappeared, expired, lostLocks } = fleet.faults;
  const lost = disappeared.length + expired.length + lostLocks.length;
  report({ title: 'instances and locks lost before the storms', value: lost, unit: '', valueMax: 0 });
  for (const storm of storms) {
    // A full restart begins with killing every server, so it need not wait for one that the storm before it has killed.
    if (storm !== 'restart') await startAll(fleet.cluster.servers.filter(({ isRunning }) => !isRunning));
    fleet.clients.settle();
    await untilCalm(fleet, steady.get('all servers')!.cpuPercent);
    const { title } = STORMS[storm];
    await measureStorm(fleet, storm, (figure) => report({ ...figure, title: `${title}, ${figure.title}` }));
  }
}

async function untilCalm(fleet: Fleet, steadyPercent: number): Promise<void> {
  const running = fleet.cluster.servers.filter(({ isRunning }) => isRunning);
  for (let seconds = 0; seconds < CALM_SECONDS_MAX; seconds += CALM_SAMPLE_SECONDS) {
    const { cpuPercent } = await usageOf(running, CALM_SAMPLE_SECONDS);
    if (cpuPercent <= 1.3 * steadyPercent + 10) break;
  }
  await fleet.converged(0);
}

async function measureStorm(fleet: Fleet, storm: FleetStorm, report: Report): Promise<void> {
  const { locks, network, times } = fleet.clients;
  const before = network.counts;
  if (locks !== undefined) locks.longestGapMs = 0;
  const readCpu = startCpuMeter(fleet.cluster, [process.pid]);
  const damage = await STORMS[storm].strike(fleet);
  const recovery = await recover(fleet, damage);
  const goals = storm === 'platform' || storm === 'restart' ? { baselineRatioMax: GOALS.recoveryToBaseline } : {};
  reportRecovery(storm, { ...recovery, ...readCpu() }, goals, report);
  const dead = await observe(fleet, damage, recovery);
  reportTraffic(fleet.cluster, storm, [before, network.counts], report);
  if (dead !== undefined) {
    const valueMax = (GOALS.deadListedTtls * times.ttlMs) / 1000;
    const value = dead.listedMs / 1000;
    report({ title: 'a dead instance is listed for', value, unit: 's', isLowerBound: !dead.hasLeft, valueMax });
  }
  if (locks !== undefined) {
    report({ title: 'locks lost', value: network.counts.lostLocks - before.lostLocks, unit: '', valueMax: 0 });
    report({ title: 'longest gap between renewals of a lock', value: locks.longestGapMs / 1000, unit: 's' });
  }
}

function reportRecovery(
  storm: FleetStorm,
  { allUs, consumersMs, convergedMs, platformsUs }: Recovery & CpuTimes,
  goals: Partial<Measurement>,
  report: Report,
): void {
  report({ title: 'consumers current after', value: consumersMs / 1000, unit: 's' });
  report({ title: 'converged after', value: convergedMs / 1000, unit: 's', ...goals });
  report({ title: 'CPU time until then, with the generator', value: allUs / 1e6, unit: 's' });
  const baselineRatioMax = storm === 'restart' ? GOALS.platformCpuToBaseline : undefined;
  if (platformsUs > 0)
    report({ title: 'CPU time of the platforms', value: platformsUs / 1e6, unit: 's', baselineRatioMax });
}

export function reportTraffic(
  cluster: Cluster,
  storm: FleetStorm,
  [before, after]: readonly [NetworkCounts, NetworkCounts],
  report: Report,
): void {
  const added = (count: keyof NetworkCounts): { value: number; unit: string } => ({
    value: after[count] - before[count],
    unit: '',
  });
  const baselineRatioMax = storm === 'restart' ? GOALS.restartConnectionsToBaseline : undefined;
  report({ title: 'connections opened', ...added('connections'), baselineRatioMax });
  report({ title: 'live instances lost by watchers', ...added('disappeared'), valueMax: 0 });
  report({ title: 'live leases expired', ...added('expired'), valueMax: 0 });
  const platforms = cluster.platforms.filter(({ isRunning }) => isRunning);
  if (platforms.length === 0) return;
  report({ title: 'requests timed out', ...added('timeouts') });
  report({ title: 'responses with 5xx', ...added('serverErrors'), valueMax: 0 });
  report({ title: 'responses with 429', ...added('tooManyRequests') });
  const peakMb = Math.max(...platforms.map(({ pid }) => peakMemoryMb(pid)));
  report({ title: 'peak memory of a platform', value: peakMb, unit: 'MB' });
}

interface CpuTimes {
  readonly allUs: number;
  readonly generatorsUs: number;
  readonly platformsUs: number;
}

/** The returned function reads the CPU time that the running servers and the generators have used since this call. */
export function startCpuMeter(cluster: Cluster, generatorPids: readonly number[]): () => CpuTimes {
  const pidsOf = (servers: readonly Server[]): number[] =>
    servers.filter(({ isRunning }) => isRunning).map(({ pid }) => pid);
  const allPids = (): number[] => [...generatorPids, ...pidsOf(cluster.servers)];
  const before = new Map(allPids().map((pid) => [pid, cpuTimeUs(pid)]));
  const usedUs = (pids: readonly number[]): number =>
    pids.reduce((sum, pid) => sum + cpuTimeUs(pid) - (before.get(pid) ?? 0), 0);
  return () => ({
    allUs: usedUs(allPids()),
    generatorsUs: usedUs(generatorPids),
    platformsUs: usedUs(pidsOf(cluster.platforms)),
  });
}
