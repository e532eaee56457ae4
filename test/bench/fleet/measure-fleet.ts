/** The figures that every system has: what a built fleet costs while nothing changes, and how it gets through storms. */
import { setTimeout as delay } from 'node:timers/promises';
import type { FleetStorm } from '../options.js';
import { cpuTimeUs, peakMemoryMb } from '../process-stats.js';
import type { Fleet } from './fleet.js';
import { GOALS, type Report } from './measurement.js';
import { startAll } from './server.js';
import { observe, recover, STORMS } from './storms.js';
import { measureUsage, type Role, type Usage, usageOf } from './usage.js';

/** A multiple of the periods of heartbeats (5 s) and of the platforms' reviews (10 s). */
export const STEADY_SECONDS = 20;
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
      const baselineRatioMax = role === 'platform' && key === 'memoryMb' ? GOALS.platformMemoryToBaseline : undefined;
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
  const { locks, times } = fleet.clients;
  const before = countsOf(fleet);
  if (locks !== undefined) locks.longestGapMs = 0;
  const cpuBefore = cpuUsByProcess(fleet);
  const damage = await STORMS[storm].strike(fleet);
  const recovery = await recover(fleet, damage);
  const cpuUs = [...cpuUsByProcess(fleet)].reduce((sum, [pid, us]) => sum + us - (cpuBefore.get(pid) ?? 0), 0);
  const dead = await observe(fleet, damage, recovery);
  const after = countsOf(fleet);
  const added = (count: keyof typeof after): { value: number; unit: string } => ({
    value: after[count] - before[count],
    unit: '',
  });
  const goals = storm !== 'redeploy' && {
    baselineRatioMax: GOALS.recoveryToBaseline,
    etcdRatioMax: GOALS.recoveryToEtcd,
  };
  report({ title: 'consumers current after', value: recovery.consumersMs / 1000, unit: 's' });
  report({ title: 'converged after', value: recovery.convergedMs / 1000, unit: 's', ...goals });
  report({ title: 'CPU time until then, with the generator', value: cpuUs / 1e6, unit: 's' });
  report({ title: 'live instances lost by watchers', ...added('disappeared'), valueMax: 0 });
  report({ title: 'live leases expired', ...added('expired'), valueMax: 0 });
  if (dead !== undefined) {
    const valueMax = (GOALS.deadListedTtls * times.ttlMs) / 1000;
    const value = dead.listedMs / 1000;
    report({ title: 'a dead instance is listed for', value, unit: 's', isLowerBound: !dead.hasLeft, valueMax });
  }
  if (locks !== undefined) {
    report({ title: 'locks lost', ...added('lostLocks'), valueMax: 0 });
    report({ title: 'longest gap between renewals of a lock', value: locks.longestGapMs / 1000, unit: 's' });
  }
  const platforms = fleet.cluster.platforms.filter(({ isRunning }) => isRunning);
  if (platforms.length === 0) return;
  report({ title: 'responses with 5xx', ...added('serverErrors'), valueMax: 0 });
  report({ title: 'responses with 429', ...added('tooManyRequests') });
  const peakMb = Math.max(...platforms.map(({ pid }) => peakMemoryMb(pid)));
  report({ title: 'peak memory of a platform', value: peakMb, unit: 'MB' });
}

/** The CPU time so far of each running server and of the generator, by process id. */
function cpuUsByProcess({ cluster }: Fleet): Map<number, number> {
  const pids = [process.pid, ...cluster.servers.filter(({ isRunning }) => isRunning).map(({ pid }) => pid)];
  return new Map(pids.map((pid) => [pid, cpuTimeUs(pid)]));
}

function countsOf({
  clients,
  faults,
}: Fleet): Record<keyof Fleet['faults'] | 'serverErrors' | 'tooManyRequests', number> {
  return {
    ...clients.network.refusals,
    disappeared: faults.disappeared.length,
    expired: faults.expired.length,
    lostLocks: faults.lostLocks.length,
  };
}
