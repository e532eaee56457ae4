/** The rows of leases and subscriptions: what 10,000 instances cost a Corral server. `peers` has the comparison with etcd and Consul. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PlatformProcess } from '../system/e2e/platform/platform-process.js';
import type { LeaseLoadResult } from './leases/lease-load.js';
import type { BenchOptions } from './options.js';
import { LEASE_GOALS } from './rows.js';
import { runProgram } from './run-program.js';
import type { Figure } from './table.js';

/** Any free ports, and no limit for one caller, since all requests come from one. */
export const CONFIGURATION = `clients: { port: 0 }
admin: { port: 0 }
platform:
  enabled: true
  http: { port: 0 }
  grpc: { port: 0 }
  limits: { readsPerSecondMax: 0, writesPerSecondMax: 0 }
`;

export async function measureLeases(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  progress('leases of 10,000 instances and 1,000 subscribers');
  const directory = mkdtempSync(join(options.directory, 'corral-bench-leases-'));
  try {
    return leaseFigures(await measureCorral(directory, options.nodeArguments));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function measureCorral(directory: string, nodeArguments: readonly string[]): Promise<LeaseLoadResult> {
  writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
  const platform = await PlatformProcess.start({ commandLine: ['serve', 'corral.yaml'], directory, nodeArguments });
  try {
    const { url, grpcAddress, pid } = platform;
    const flags = ['--http', new URL(url).host, '--grpc', grpcAddress, '--pid', `${pid}`];
    return await runProgram<LeaseLoadResult>('leases/lease-load', flags);
  } finally {
    await platform.stop();
  }
}

function leaseFigures(result: LeaseLoadResult): Figure[] {
  const figure = (title: string, unit: string, corral: number, goal?: Figure['goal']): Figure => ({
    title: `leases, 10,000 instances: ${title}`,
    unit,
    corral,
    apache: undefined,
    goal,
  });
  return [
    figure('server CPU per heartbeat', 'us', result.heartbeatCpuUs),
    figure('server CPU per heartbeat, 100 in a request', 'us', result.batchedHeartbeatCpuUs),
    figure('server CPU per registration', 'us', result.registrationCpuUs),
    figure('memory beyond the idle server', 'MB', result.memoryMb, LEASE_GOALS.memoryMb),
    ...Object.entries(result.pushes).flatMap(([kind, { p50Ms, cpuUs }]) => [
      figure(`change to 1,000 subscribers, ${kind}: p50`, 'ms', p50Ms, LEASE_GOALS.pushMs),
      figure(`change to 1,000 subscribers, ${kind}: server CPU each`, 'us', cpuUs),
    ]),
  ];
}
