/** What the servers of a cluster use. */
import { setTimeout as delay } from 'node:timers/promises';
import { anonymousMemoryMb, cpuTimeUs, threadTimeUs } from '../process-stats.js';
import type { Cluster, Server } from './server.js';

export type Role = 'leader' | 'follower' | 'platform' | 'all servers';

/** The usage of one process, as the mean of the processes with the same role. For `all servers` it is their sum. */
export interface Usage {
  /** The CPU usage, in percent of one core. */
  readonly cpuPercent: number;
  readonly memoryMb: number;
}

/** Measures for `seconds`. Memory is the mean of a sample each second, because garbage collection moves it. */
export async function measureUsage(cluster: Cluster, seconds: number): Promise<Map<Role, Usage>> {
  const leader = await cluster.leader();
  const groups: readonly (readonly [Role, readonly Server[]])[] = [
    ['leader', [leader]],
    ['follower', cluster.members.filter((member) => member !== leader)],
    ['platform', cluster.platforms],
    ['all servers', cluster.servers],
  ];
  const usages = groups
    .filter(([, servers]) => servers.length > 0)
    .map(async ([role, servers]) => {
      const { cpuPercent, memoryMb } = await usageOf(servers, seconds);
      const count = role === 'all servers' ? 1 : servers.length;
      return [role, { cpuPercent: cpuPercent / count, memoryMb: memoryMb / count }] as const;
    });
  return new Map(await Promise.all(usages));
}

/** The CPU time of the servers so far, to the microsecond. */
export function cpuUsOf(servers: readonly Server[]): number {
  return servers.reduce((sum, { pid }) => sum + threadTimeUs(pid), 0);
}

/** The sum over the servers. */
export async function usageOf(servers: readonly Server[], seconds: number): Promise<Usage> {
  const cpuUs = (): number => servers.reduce((sum, { pid }) => sum + cpuTimeUs(pid), 0);
  const [startMs, startUs] = [performance.now(), cpuUs()];
  let memoryMb = 0;
  for (let second = 0; second < seconds; second += 1) {
    await delay(1000);
    for (const server of servers) {
      server.checkAlive();
      memoryMb += anonymousMemoryMb(server.pid) / seconds;
    }
  }
  return { cpuPercent: (cpuUs() - startUs) / (performance.now() - startMs) / 10, memoryMb };
}
