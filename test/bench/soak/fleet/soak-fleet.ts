/** A fleet under churn and backups. It fails if a server's use of a resource grows after the warm-up, or if a live instance or a lock is lost. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Client } from '@corral/client';
import { corralProgram } from '../../corral-program.js';
import { newCorralFleet } from '../../fleet/corral/clients.js';
import { CorralCluster } from '../../fleet/corral/cluster.js';
import type { Server } from '../../fleet/server.js';
import { anonymousMemoryMb, cpuTimeUs, diskUseMb } from '../../process-stats.js';
import { Prng } from '../../../harness/prng.js';
import { churn } from './churn.js';
import { judge, type Resource } from './flatness.js';

/** These times are long enough for a machine that runs other tests at the same time. */
const TIMES = { ttlMs: 60_000, heartbeatMs: 10_000, sessionTimeoutMs: 40_000 };
const SAMPLES = 120;
const BACKUPS = 12;

export interface FleetSoakOptions {
  readonly minutes: number;
  readonly instances: number;
  /** Multiplies the rate of the churn. */
  readonly pace: number;
  readonly seed: number;
}

interface Series {
  readonly server: Server;
  readonly resource: Resource;
  readonly read: () => number | Promise<number>;
  readonly samples: number[];
}

/** @returns whether it passed. After a failure the servers' data and logs stay. */
export async function soakFleet({ instances, minutes, pace, seed }: FleetSoakOptions): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), 'corral-soak-fleet-'));
  console.log(`fleet of ${instances} instances for ${minutes} minutes, seed ${seed}, in ${directory}`);
  const nodeArguments = ['--import', new URL('report-memory.js', import.meta.url).href];
  // The platforms inherit this variable. The timeline must reach its bound within the first third of the run, or it would count as growth.
  process.env['CORRAL_PLATFORM_EVENTS_SIZE_BYTES_MAX'] = '131072';
  const cluster = await CorralCluster.start({
    directory,
    sessionTimeoutMs: TIMES.sessionTimeoutMs,
    node: process.execPath,
    nodeArguments,
    program: corralProgram(),
  });
  const prng = new Prng(seed);
  const fleet = newCorralFleet(cluster, { instances, heartbeats: 'batched', times: TIMES, random: () => prng.next() });
  let hasPassed: boolean;
  try {
    await fillLog(cluster);
    await fleet.build(console.log);
    const series = seriesOf(cluster);
    console.log(
      `columns: ${cluster.servers.map(({ name }) => name).join(', ')}; ${(await cluster.leader()).name} leads`,
    );
    const durationMs = minutes * 60_000;
    const pids = [process.pid, ...cluster.servers.map(({ pid }) => pid)];
    const cpuUs = (): number => pids.reduce((sum, pid) => sum + cpuTimeUs(pid), 0);
    const startUs = cpuUs();
    const [counts] = await Promise.all([
      churn(fleet, performance.now() + durationMs, pace),
      sample(series, cluster.servers, durationMs),
      takeBackups(cluster, join(directory, 'backups'), durationMs),
    ]);
    console.log(
      `\nCPU of the servers and the generator: ${((cpuUs() - startUs) / durationMs / 10).toFixed(0)} % of a core`,
    );
    console.log([...counts].map(([name, count]) => `${count} ${name}`).join(', '));
    const isFlat = printVerdicts(series);
    await fleet.converged(performance.now());
    const faults = Object.entries(fleet.faults) as [string, string[]][];
    for (const [kind, names] of faults) console.log(`${kind}: ${names.length} ${names.slice(0, 10).join(' ')}`);
    hasPassed = isFlat && faults.every(([, names]) => names.length === 0);
  } finally {
    await fleet.close();
    await cluster.stop();
  }
  if (hasPassed) rmSync(directory, { recursive: true, force: true });
  console.log(`soak: the fleet ${hasPassed ? 'passed' : 'FAILED'}`);
  return hasPassed;
}

/** Members keep the last 64 MiB of their log. The churn alone would need two hours to reach that bound. */
async function fillLog({ connect }: CorralCluster): Promise<void> {
  const client = await Client.connect({ connect, sessionTimeoutMs: TIMES.sessionTimeoutMs });
  const data = Buffer.alloc(512 * 1024);
  await client.create('/filler');
  for (let written = 0; written < 72 * 1024 * 1024; written += data.length) await client.set('/filler', data);
  await client.delete('/filler');
  await client.close();
}

async function takeBackups({ connect }: CorralCluster, directory: string, durationMs: number): Promise<void> {
  const startMs = performance.now();
  for (let index = 0; index < BACKUPS; index += 1) {
    await delay(Math.max(0, startMs + (durationMs * index) / BACKUPS - performance.now()));
    const command = [corralProgram(), 'backup', directory, '--keep', '7d', '--server', connect];
    await promisify(execFile)(process.execPath, command);
  }
}

/** The size of a server's printed output, which does not count towards the disk use of its data. */
function outputMb(directory: string): number {
  return (statSync(join(directory, 'server.log')).blocks * 512) / 1e6;
}

const memoryUsageIn = (directory: string): NodeJS.MemoryUsage =>
  JSON.parse(readFileSync(`${directory}.memory`, 'utf8')) as NodeJS.MemoryUsage;

function seriesOf(cluster: CorralCluster): Series[] {
  const of = (servers: readonly Server[], resource: Resource, read: (server: Server) => number | Promise<number>) =>
    servers.map((server): Series => ({ server, resource, read: () => read(server), samples: [] }));
  return [
    ...of(cluster.servers, 'memory MB', ({ pid }) => anonymousMemoryMb(pid)),
    ...of(cluster.servers, 'heap MB', ({ directory }) => memoryUsageIn(directory).heapUsed / 1e6),
    ...of(cluster.servers, 'descriptors', ({ pid }) => readdirSync(`/proc/${pid}/fd`).length),
    ...of(cluster.members, 'znodes', (member) => cluster.znodeCount(member)),
    ...of(cluster.servers, 'disk MB', ({ directory }) => diskUseMb(directory) - outputMb(directory)),
  ];
}

/** Prints a line for each sample: the members' figures, then the platforms'. */
async function sample(series: readonly Series[], servers: readonly Server[], durationMs: number): Promise<void> {
  const startMs = performance.now();
  for (let index = 1; index <= SAMPLES; index += 1) {
    await delay(Math.max(0, startMs + (durationMs * index) / SAMPLES - performance.now()));
    let line = `${((performance.now() - startMs) / 60_000).toFixed(1).padStart(5)} min`;
    for (const [at, { read, resource, samples }] of series.entries()) {
      // A log segment may be deleted between listing and measuring it.
      const value = await Promise.resolve().then(read).catch(read);
      samples.push(value);
      line += `${series[at - 1]?.resource === resource ? '' : ` | ${resource}`} ${Math.abs(value).toFixed(0)}`;
    }
    console.log(`${line} | ${memoryParts(servers)}`);
  }
}

/**
 * Describes the heap and the buffers of each server. These figures are not judged, but show where memory grows. The rest is native memory.
 */
function memoryParts(servers: readonly Server[]): string {
  const usages = servers.map(({ directory }) => memoryUsageIn(directory));
  const figures = (part: keyof NodeJS.MemoryUsage): string =>
    usages.map((usage) => (usage[part] / 1e6).toFixed(0)).join(' ');
  return `reserved heap MB ${figures('heapTotal')} | buffers MB ${figures('arrayBuffers')}`;
}

function printVerdicts(series: readonly Series[]): boolean {
  console.log(
    '\n| Process | Resource | Second third | Last third | Limit | Flat |\n| --- | --- | ---: | ---: | ---: | --- |',
  );
  const flat = series.map(({ resource, samples, server }) => {
    const { early, isFlat, late, limit } = judge(resource, samples);
    const figures = [early, late, limit].map((value) => Math.abs(value).toFixed(0)).join(' | ');
    console.log(`| ${server.name} | ${resource} | ${figures} | ${isFlat ? 'yes' : 'NO'} |`);
    return isFlat;
  });
  return flat.every(Boolean);
}
