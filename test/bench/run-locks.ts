/** The rows of the locks: `@corral/recipes` on Corral beside Curator on Apache ZooKeeper, and kazoo on Corral. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { PYTHON } from '../ecosystem/programs/foreign/support/tools.js';
import { compileJava, javaCommand } from '../ecosystem/programs/foreign/support/java.js';
import type { LockBenchResult } from './lock-bench.js';
import type { BenchOptions } from './options.js';
import { LOCK_GOALS } from './rows.js';
import { BENCH_PORT } from './run-load.js';
import { runProgram } from './run-program.js';
import { type ServerKind, startServers } from './servers.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

const WAITER_COUNT = 100;
const TIMEOUT_MS = 120_000;
/** A sync costs nothing in this directory. On a disk, the two syncs of each turn take most of its time on both servers. */
const MEMORY_DIRECTORY = '/dev/shm';

const KAZOO_PROGRAM = fileURLToPath(new URL('../../ecosystem/programs/foreign/kazoo/lock_bench.py', import.meta.url));

/** The library that takes the locks. `SERVERS` says which server it uses. */
type Subject = 'corral' | 'curator' | 'kazoo';

const SERVERS: Readonly<Record<Subject, ServerKind>> = { corral: 'corral', curator: 'apache', kazoo: 'corral' };

async function run(command: string, programArguments: readonly string[]): Promise<LockBenchResult> {
  const { stdout } = await promisify(execFile)(command, [...programArguments], { timeout: TIMEOUT_MS });
  return JSON.parse(stdout) as LockBenchResult;
}

async function measureOn(subject: Subject, options: BenchOptions): Promise<LockBenchResult> {
  const kind = SERVERS[subject];
  const directory = mkdtempSync(join(options.directory, `corral-bench-${kind}-`));
  const server = await startServers({ ...options, kind, directory, port: BENCH_PORT }, options.members);
  const addresses = server.ports.map((port) => `127.0.0.1:${port}`).join(',');
  const programArguments = [addresses, String(options.measureSeconds), String(WAITER_COUNT)];
  try {
    if (subject === 'corral') return await runProgram<LockBenchResult>('lock-bench', programArguments);
    if (subject === 'kazoo') return await run(PYTHON, [KAZOO_PROGRAM, ...programArguments]);
    const java = javaCommand(compileJava(['lock-bench']), 'LockBench', programArguments, TIMEOUT_MS);
    return await run(java.command, java.arguments);
  } finally {
    await server.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The median of each figure. */
function medians(results: readonly LockBenchResult[] = []): LockBenchResult | undefined {
  const [first] = results;
  if (first === undefined) return undefined;
  const names = Object.keys(first) as (keyof LockBenchResult)[];
  const middle = names.map((name) => [name, median(results.map((result) => result[name]!))]);
  return Object.fromEntries(middle) as LockBenchResult;
}

/** Measures a lock that is free, one that passes round, and a leader that resigns: on each server in turn, in rounds. */
export async function measureLocks(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const results = new Map<string, LockBenchResult[]>();
  const measure = async (name: string, subject: Subject, directory: string): Promise<void> => {
    const result = await measureOn(subject, { ...options, directory });
    results.set(name, [...(results.get(name) ?? []), result]);
    progress(`locks, ${name}: ${Math.round(result.cyclesPerSecond)}/s, next waiter ${result.handoverMs.toFixed(1)} ms`);
  };
  const subjects = (['corral', 'curator', 'kazoo'] as const).filter(
    (subject) => options.servers.includes(SERVERS[subject]) && (subject !== 'kazoo' || hasKazoo()),
  );
  for (let round = 1; round <= options.rounds; round += 1) {
    for (const subject of subjects) await measure(subject, subject, options.directory);
    for (const subject of subjects) {
      if (subject !== 'kazoo') await measure(`${subject} in memory`, subject, MEMORY_DIRECTORY);
    }
  }
  return lockFigures((name) => medians(results.get(name)));
}

/** The rows of the table. */
function lockFigures(measured: (name: string) => LockBenchResult | undefined): Figure[] {
  const [corral, curator, kazoo] = [measured('corral'), measured('curator'), measured('kazoo')];
  const [corralInMemory, curatorInMemory] = [measured('corral in memory'), measured('curator in memory')];
  const figure = (title: string, unit: string, name: keyof LockBenchResult, goal?: Figure['goal']): Figure[] => {
    const beside = { title: `lock, Curator on Apache: ${title}`, corral: corral?.[name], apache: curator?.[name] };
    const figures: Figure[] = [{ ...beside, unit, goal }];
    if (kazoo !== undefined) figures.push(corralOnly(`lock, kazoo on Corral: ${title}`, unit, kazoo[name]));
    return figures;
  };
  const figureInMemory = (title: string, unit: string, name: keyof LockBenchResult): Figure => ({
    title: `lock, Curator on Apache: ${title}, data in memory`,
    unit,
    corral: corralInMemory?.[name],
    apache: curatorInMemory?.[name],
    goal: undefined,
  });
  const toNextWaiter = `to the next of ${WAITER_COUNT} waiters`;
  return [
    ...figure('acquire and release', '/s', 'cyclesPerSecond', LOCK_GOALS.cyclesPerSecond),
    figureInMemory('acquire and release', '/s', 'cyclesPerSecond'),
    ...figure('acquire and release, p99', 'ms', 'cycleP99Ms'),
    corralOnly('lock: acquire and release, without waiting for the release', '/s', corral?.overlappingCyclesPerSecond),
    ...figure(toNextWaiter, 'ms', 'handoverMs', LOCK_GOALS.handoverMs),
    figureInMemory(toNextWaiter, 'ms', 'handoverMs'),
    ...figure('from a leader that resigns to the next', 'ms', 'electionMs'),
  ];
}

const corralOnly = (title: string, unit: string, corral: number | undefined): Figure => {
  return { title, unit, corral, apache: undefined, goal: undefined };
};

function hasKazoo(): boolean {
  return spawnSync(PYTHON, ['-c', 'import kazoo']).status === 0;
}
