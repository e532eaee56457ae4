/** What the servers of a cluster use. */
import { setTimeout as delay } from 'node:timers/promises';
import { anonymousMemoryMb, threadTimeUs } from '../process-stats.js';
import type { Cluster, Server } from './cluster.js';

export const ROLES = ['leader', 'follower', 'platform'] as const;
export type Role = (typeof ROLES)[number];

/** Of one process: the mean of those with the same role. */
export interface Usage {
  /** Of one core. */
  readonly cpuPercent: number;
  readonly memoryMb: number;
}

/** Measures for `seconds`. Memory is the mean of a sample each second, because garbage collection moves it. */
export async function measureUsage(cluster: Cluster, seconds: number): Promise<Record<Role, Usage>> {
  const leader = await cluster.leader();
  const followers = cluster.members.filter((member) => member !== leader);
  const [ofLeader, follower, platform] = await Promise.all([
    usageOf([leader], seconds),
    usageOf(followers, seconds),
    usageOf(cluster.platforms, seconds),
  ]);
  return { leader: ofLeader, follower, platform };
}

/** The CPU time of the servers so far. */
export function cpuUsOf(servers: readonly Server[]): number {
  return servers.reduce((sum, { pid }) => sum + threadTimeUs(pid), 0);
}

async function usageOf(servers: readonly Server[], seconds: number): Promise<Usage> {
  const [startMs, startUs] = [performance.now(), cpuUsOf(servers)];
  let memoryMb = 0;
  for (let second = 0; second < seconds; second += 1) {
    await delay(1000);
    for (const { pid } of servers) memoryMb += anonymousMemoryMb(pid) / seconds / servers.length;
  }
  return { cpuPercent: (cpuUsOf(servers) - startUs) / (performance.now() - startMs) / 10 / servers.length, memoryMb };
}
