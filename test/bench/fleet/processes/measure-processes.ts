/** The row "processes": one system under the fleet that users of the SDK have. */
import { setTimeout as delay } from 'node:timers/promises';
import type { FleetStorm } from '../../options.js';
import { reportRecovery, reportTraffic, startCpuMeter, STEADY_SECONDS } from '../measure-fleet.js';
import { GOALS, type Report } from '../measurement.js';
import { type Cluster, killAll, type Server, startAll } from '../server.js';
import { STORMS } from '../storms.js';
import { measureUsage } from '../usage.js';
import type { GeneratorSetup } from './generator-protocol.js';
import { Generators } from './generators.js';

export interface ProcessesRun extends Omit<GeneratorSetup, 'ports' | 'team'> {
  readonly storms: readonly FleetStorm[];
  readonly report: Report;
}

/** Builds the fleet on a running cluster, measures it, and stops both. */
export async function measureProcesses(
  cluster: Cluster,
  { processes, report, rules, storms, times }: ProcessesRun,
): Promise<void> {
  const ports = (rules === undefined ? cluster.members : cluster.platforms).map(({ port }) => port);
  const generators = new Generators({ ports, processes, rules, times });
  try {
    await generators.run('build');
    await delay(times.heartbeatMs);
    for (const [role, { cpuPercent, memoryMb }] of await measureUsage(cluster, STEADY_SECONDS)) {
      report({ title: `${role}, CPU`, value: cpuPercent, unit: '% of a core' });
      report({ title: `${role}, memory`, value: memoryMb, unit: 'MB' });
    }
    for (const storm of storms.filter((each) => each !== 'redeploy')) {
      const reportOfStorm: Report = (figure) => report({ ...figure, title: `${STORMS[storm].title}, ${figure.title}` });
      if (storm !== 'restart') await startAll(cluster.servers.filter(({ isRunning }) => !isRunning));
      const before = await generators.run('settle');
      await delay(1000);
      const victims = await victimsOf(cluster, storm);
      const [startMs, readCpu] = [performance.now(), startCpuMeter(cluster, generators.pids)];
      await killAll(victims);
      if (storm === 'restart') for (const server of victims) server.start();
      const killMs = performance.now() - startMs;
      const { consumersMs } = await generators.run(storm === 'restart' ? 'recoverFromRestart' : 'recover');
      const recovery = { consumersMs: killMs + consumersMs, convergedMs: performance.now() - startMs };
      reportRecovery(storm, { ...recovery, ...readCpu() }, { etcdRatioMax: GOALS.recoveryToEtcd }, reportOfStorm);
      // A lease that was mishandled ends up to one TTL later.
      await delay(Math.max(0, startMs + recovery.consumersMs + times.ttlMs - performance.now()));
      reportTraffic(cluster, storm, [before.counts, (await generators.run('count')).counts], reportOfStorm);
    }
  } finally {
    generators.stop();
    await cluster.stop();
  }
}

async function victimsOf(cluster: Cluster, storm: FleetStorm): Promise<readonly Server[]> {
  if (storm === 'restart') return cluster.servers;
  const leader = await cluster.leader();
  return storm === 'leader' ? [leader] : [cluster.platforms[0] ?? cluster.members.find((each) => each !== leader)!];
}
