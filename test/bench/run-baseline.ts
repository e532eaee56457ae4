/**
 * `--baseline`: the CPU time of this build against another one. Both servers run the same number of operations at the same time, so that whatever else happens
 * on the machine affects both. The result is the median of the ratios of these pairs.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { repositoryRoot } from '../harness/repository.js';
import { type BenchOptions, BenchUsageError } from './options.js';
import { cpuTimeUs } from './process-stats.js';
import { LEASES_ROW_NAME, LOAD_ROWS, type LoadRow, MILLION_ROW_NAME } from './rows.js';
import { comparePlatforms } from './run-baseline-platform.js';
import { BENCH_PORT } from './run-load.js';
import { type RunningServer, type RunningServers, type ServerStart, startServer, startServers } from './servers.js';
import { median } from './statistics.js';
import { compileZkload, runZkload } from './zkload.js';

const PROGRAM = 'apps/cli/dist/main.js';
const THROUGHPUT_BUDGET = 1.05;
const RESTART_BUDGET = 1.2;
const LOAD_SECONDS_MAX = 600;
const PIPELINED = ['-c', '15', '-w', '32', '-s', '100'];
/** `--seconds` and `--warmup` become numbers of operations at these nominal rates, so that a busy machine does not shorten the warm-up. */
const NOMINAL_RATE = 100_000;
const NOMINAL_RATE_SINGLE = 3_000;
/** Above the ports of three members. */
const PORT_DISTANCE = 40;

type Pair<T> = readonly [baseline: T, current: T];

export interface Comparison {
  readonly title: string;
  readonly pairs: readonly Pair<number>[];
  /** The highest acceptable ratio. */
  readonly budget: number;
}

interface Bench {
  readonly options: BenchOptions;
  readonly zkload: string;
  /** Runs `measure` with a new data directory for each build. */
  readonly withStarts: <T>(measure: (starts: Pair<ServerStart>) => Promise<T>) => Promise<T>;
}

const both = <T, R>(pair: Pair<T>, run: (each: T) => Promise<R>): Promise<Pair<R>> =>
  Promise.all([run(pair[0]), run(pair[1])]);

export async function compareWithBaseline(
  baseline: string,
  options: BenchOptions,
  progress: (line: string) => void,
): Promise<Comparison[]> {
  const programs = [resolve(baseline, PROGRAM), join(repositoryRoot(), PROGRAM)] as const;
  if (!existsSync(programs[0])) throw new BenchUsageError(`--baseline: ${programs[0]} is missing; build that checkout`);
  const home = mkdtempSync(join(options.directory, 'corral-bench-baseline-'));
  const withStarts: Bench['withStarts'] = (measure) => {
    const directory = mkdtempSync(join(home, 'run-'));
    const startOf = (at: 0 | 1): ServerStart => {
      const place = { directory: join(directory, String(at)), port: BENCH_PORT + at * PORT_DISTANCE };
      return { ...options, ...place, kind: 'corral', program: programs[at] };
    };
    return measure([startOf(0), startOf(1)]).finally(() => rmSync(directory, { recursive: true, force: true }));
  };
  try {
    const bench = { options, withStarts, zkload: await compileZkload(home, { tls: false }) };
    const comparisons: Comparison[] = [];
    for (const row of LOAD_ROWS.filter(({ counts, name }) => counts === 'operations' && options.rows.includes(name))) {
      const pairs: Pair<number>[] = [];
      for (let round = 1; round <= options.rounds; round += 1) {
        pairs.push(await measureLoad(bench, row));
        progress(
          `${row.name} ${round}/${options.rounds}: ${pairs
            .at(-1)!
            .map((us) => us.toFixed(2))
            .join(' and ')} us`,
        );
      }
      comparisons.push({ title: `${row.title}: us of CPU each`, pairs, budget: THROUGHPUT_BUDGET });
    }
    if (options.rows.includes(MILLION_ROW_NAME)) comparisons.push(...(await measureRestarts(bench)));
    if (options.rows.includes(LEASES_ROW_NAME))
      comparisons.push(...(await comparePlatforms(programs, options, progress)));
    return comparisons;
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

function measureLoad({ options, withStarts, zkload }: Bench, row: LoadRow): Promise<Pair<number>> {
  return withStarts(async (starts) => {
    const servers = await both(starts, (start) => startServers(start, options.members));
    const run = async (server: RunningServers, seconds: number): Promise<number> => {
      const count = Math.ceil(seconds * (row.name === 'single' ? NOMINAL_RATE_SINGLE : NOMINAL_RATE));
      const load = [...row.zkloadArguments, '-n', String(count)];
      return (await runZkload(zkload, server, load, LOAD_SECONDS_MAX)).cpuUsPerOperation;
    };
    try {
      await both(servers, (server) => run(server, options.warmupSeconds));
      return await both(servers, (server) => run(server, options.measureSeconds));
    } finally {
      await both(servers, (server) => server.stop());
    }
  });
}

/** Restarts on a large tree. */
function measureRestarts({ options, withStarts, zkload }: Bench): Promise<Comparison[]> {
  return withStarts(async (starts) => {
    let servers: Pair<RunningServer> = await both(starts, startServer);
    const restart = async (signal: NodeJS.Signals): Promise<Pair<number>> => {
      await both(servers, (server) => server.stop(signal));
      const started = await both(starts, async (start) => {
        const server = await startServer(start);
        return { server, cpuMs: cpuTimeUs(server.pid) / 1000 };
      });
      servers = [started[0].server, started[1].server];
      return [started[0].cpuMs, started[1].cpuMs];
    };
    const load = (...more: string[]): Promise<unknown> =>
      both(servers, (server) => runZkload(zkload, server, [...PIPELINED, ...more], LOAD_SECONDS_MAX));
    const [stopped, killed]: [Pair<number>[], Pair<number>[]] = [[], []];
    try {
      await load('-m', 'create', '-n', String(options.znodeCount));
      for (let round = 1; round <= options.rounds; round += 1) {
        stopped.push(await restart('SIGTERM'));
        await load('-m', 'set', '-p', '/more', '-n', '30000');
        killed.push(await restart('SIGKILL'));
      }
    } finally {
      await both(servers, (server) => server.stop('SIGKILL'));
    }
    const title = `${options.znodeCount.toLocaleString('en-US')} znodes: ms of CPU to the first session after`;
    return [
      { title: `${title} a stop`, pairs: stopped, budget: RESTART_BUDGET },
      { title: `${title} kill -9`, pairs: killed, budget: RESTART_BUDGET },
    ];
  });
}

export function renderComparisons(comparisons: readonly Comparison[]): string {
  const rows = comparisons.map(({ budget, pairs, title }) => {
    const ratios = pairs.map(([baseline, current]) => current / baseline);
    const medians = [0, 1].map((at) => median(pairs.map((pair) => pair[at]!)).toFixed(2));
    const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
    return [title, ...medians, median(ratios).toFixed(3), range, budget, median(ratios) <= budget ? 'yes' : 'NO'];
  });
  const header = ['', 'baseline', 'this build', 'ratio', 'range of ratios', 'budget', 'met'];
  return [header, header.map((_, at) => (at === 0 ? '---' : '---:')), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}
