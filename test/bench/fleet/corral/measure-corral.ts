/** Measures one build of Corral under one fleet. */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { FleetStorm } from '../../options.js';
import { diskUseMb } from '../../process-stats.js';
import { measureSteadyState, measureStorms, STEADY_SECONDS } from '../measure-fleet.js';
import { GOALS, type Report } from '../measurement.js';
import { saveCompiledCode } from '../server.js';
import { measureUsage, type Role, type Usage, usageOf } from '../usage.js';
import { CHANGE_SUBSCRIBERS, measureInstanceChange, measureRelease } from './change-cost.js';
import { type CorralFleet, type CorralFleetOptions, newCorralFleet } from './clients.js';
import { CorralCluster, type CorralClusterOptions } from './cluster.js';

/** A server compiles code and collects garbage for a while after its start. */
const STARTUP_MS = 25_000;

const SUBSCRIBERS_SECONDS = 5;

export interface CorralRun extends CorralFleetOptions, Omit<CorralClusterOptions, 'sessionTimeoutMs'> {
  readonly progress: (line: string) => void;
  readonly report: Report;
}

export interface CorralParts {
  readonly storms: readonly FleetStorm[];
  /** Whether to measure the idle servers and the cost of a change too, which takes two minutes. */
  readonly isComplete: boolean;
}

/** Starts servers and an empty fleet for `measure`, and stops both afterwards. */
export async function withCorralFleet(run: CorralRun, measure: (fleet: CorralFleet) => Promise<void>): Promise<void> {
  const cluster = await CorralCluster.start({ ...run, sessionTimeoutMs: run.times.sessionTimeoutMs });
  const fleet = newCorralFleet(cluster, run);
  try {
    await measure(fleet);
  } finally {
    await Promise.all([fleet.close(), cluster.stop()]);
  }
}

export function measureCorral(run: CorralRun, { isComplete, storms }: CorralParts): Promise<void> {
  const { progress, report } = run;
  return withCorralFleet(run, async (fleet) => {
    const { cluster } = fleet;
    if (storms.includes('restart')) await saveCompiledCode(cluster);
    const idle = isComplete ? await measureIdle(cluster, report) : undefined;
    await fleet.build(progress, () => measureWithoutInstances(cluster, report));
    const steady = await measureSteadyState(fleet, idle, report);
    const growthMax = GOALS.linearGrowth;
    const diskMb = diskUseMb(join(cluster.members[0]!.directory, 'data'));
    report({ title: 'disk of a member', value: diskMb, unit: 'MB', growthMax });
    report({ title: 'znodes', value: await cluster.znodeCount(), unit: '', growthMax });
    if (isComplete) await measureChanges(fleet, report);
    await measureStorms(fleet, storms, steady, report);
  });
}

async function measureIdle(cluster: CorralCluster, report: Report): Promise<Map<Role, Usage>> {
  await delay(STARTUP_MS);
  const idle = await measureUsage(cluster, STEADY_SECONDS);
  for (const [role, { cpuPercent }] of idle) {
    report({ title: `${role}, CPU without the fleet`, value: cpuPercent, unit: '% of a core' });
  }
  return idle;
}

/** No way of keeping instances can bring a platform below this figure. */
async function measureWithoutInstances({ platforms }: CorralCluster, report: Report): Promise<void> {
  const { memoryMb } = await usageOf(platforms, SUBSCRIBERS_SECONDS);
  report({ title: 'platform, memory with only the subscribers', value: memoryMb / platforms.length, unit: 'MB' });
}

async function measureChanges(fleet: CorralFleet, report: Report): Promise<void> {
  for (const [what, measure] of [
    ['an instance', measureInstanceChange],
    ['a release', measureRelease],
  ] as const) {
    const { cpuMs, latencyMs } = await measure(fleet);
    const title = `${what} to ${CHANGE_SUBSCRIBERS} subscribers`;
    report({ title: `${title}, CPU`, value: cpuMs, unit: 'ms', growthMax: GOALS.noGrowth });
    report({ title: `${title}, p50`, value: latencyMs, unit: 'ms', growthMax: GOALS.noGrowth });
  }
}
