/** What a start costs: a member, the whole server, and three members after a power cut. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestProcess } from '../harness/test-process.js';
import { corralProgram } from './corral-program.js';
import type { BenchOptions } from './options.js';
import { anonymousMemoryMb, cpuTimeUs, settled } from './process-stats.js';
import { START_GOALS } from './rows.js';
import { BENCH_PORT } from './run-load.js';
import { type ServerKind, startMembers, startServer } from './servers.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

type Measure = (kind: ServerKind, directory: string, options: BenchOptions) => Promise<number>;

/** Measures in turn on both servers; each figure is the median of the rounds. */
export async function measureStart(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const rounds = async (title: string, kind: ServerKind, measure: Measure): Promise<number> => {
    const values: number[] = [];
    // The first one does not count: compiled code is on disk after it, as everywhere but at the first start.
    for (let round = 0; round <= options.rounds; round += 1) {
      const directory = mkdtempSync(join(options.directory, `corral-bench-${kind}-`));
      const value = await measure(kind, directory, options).finally(() => rmSync(directory, { recursive: true }));
      progress(`start, ${title}, ${kind} ${round}/${options.rounds}: ${Math.round(value)} ms`);
      if (round > 0) values.push(value);
    }
    return median(values);
  };
  const both = async (title: string, measure: Measure, goal: Figure['goal']): Promise<Figure> => {
    const measured = new Map<ServerKind, number>();
    for (const kind of options.servers) measured.set(kind, await rounds(title, kind, measure));
    return { title, unit: 'ms', corral: measured.get('corral'), apache: measured.get('apache'), goal };
  };
  const figures = [
    await both('a member: CPU until the first session', memberCpuMs, START_GOALS.memberCpuMs),
    await both('three members after a power cut: all serve', backMs, START_GOALS.backMs),
  ];
  if (!options.servers.includes('corral')) return figures;
  let memoryMb = 0;
  const cpuMs = await rounds('server with platform', 'corral', async (_kind, directory) => {
    const whole = await startWhole(directory, options);
    memoryMb = whole.memoryMb;
    return whole.cpuMs;
  });
  const whole = (title: string, unit: string, corral: number, goal: Figure['goal']): Figure => ({
    title: `a server with its platform: ${title}`,
    unit,
    corral,
    apache: undefined,
    goal,
  });
  return [
    ...figures,
    whole('CPU until all ports serve', 'ms', cpuMs, START_GOALS.wholeCpuMs),
    whole('anonymous memory at rest', 'MB', memoryMb, START_GOALS.wholeMemoryMb),
  ];
}

const memberCpuMs: Measure = async (kind, directory, options) => {
  const server = await startServer({ ...options, kind, directory, port: BENCH_PORT });
  const cpuMs = cpuTimeUs(server.pid) / 1000;
  await server.stop();
  return cpuMs;
};

/** The time until the last one grants a session. */
const backMs: Measure = async (kind, directory, options) => {
  const start = { ...options, kind, directory, port: BENCH_PORT };
  const before = await startMembers(start);
  await Promise.all(before.map((server) => server.stop('SIGKILL')));
  const back = await startMembers(start);
  await Promise.all(back.map((server) => server.stop()));
  return Math.max(...back.map(({ startMs }) => startMs));
};

async function startWhole(
  directory: string,
  { nodeArguments }: BenchOptions,
): Promise<{ cpuMs: number; memoryMb: number }> {
  const configuration = join(directory, 'corral.yaml');
  mkdirSync(join(directory, 'data'));
  writeFileSync(
    configuration,
    `data: { directory: ${join(directory, 'data')} }
clients: { port: ${BENCH_PORT} }
admin: { port: ${BENCH_PORT + 1} }
platform: { enabled: true, http: { port: ${BENCH_PORT + 2} }, grpc: { port: ${BENCH_PORT + 3} } }
`,
  );
  // As `npm start` does.
  const command = ['--max-semi-space-size=32', ...nodeArguments, corralProgram(), 'serve', configuration];
  const server = new TestProcess(process.execPath, command);
  try {
    await server.untilOutput(/platform at/);
    const { pid } = server;
    const cpuMs = cpuTimeUs(pid) / 1000;
    // A server that is quiet for ten seconds gives back what its start has left.
    return { cpuMs, memoryMb: await settled(() => anonymousMemoryMb(pid), 12) };
  } finally {
    await server.stop();
  }
}
