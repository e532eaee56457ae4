/** What `CorralModule` adds to a NestJS service on Fastify: CPU time for each request, and memory. Only the service's process counts. */
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startCorral, TestProcess } from '../harness/index.js';
import { type SecuredPlatform, startSecuredPlatform } from '../system/e2e/nest/secured-platform.js';
import type { BenchOptions } from './options.js';
import { threadTimeUs } from './process-stats.js';
import { NEST_GOALS } from './rows.js';
import { measureNestCosts } from './run-nest-costs.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

const SERVICE = fileURLToPath(new URL('../system/e2e/nest/priced-service.js', import.meta.url));
const CONNECTIONS = 16;
const WARMUP_REQUESTS = 24_000;
const SAMPLE_REQUESTS = 4000;
const SAMPLES_PER_ROUND = 10;
const REQUEST = 'GET /price HTTP/1.1\r\nHost: bench\r\nUser-Agent: bench\r\n\r\n';

interface Variant {
  readonly title: string;
  readonly program: TestProcess;
  readonly url: URL;
  readonly samplesUs: number[];
}

/** Sends requests one after the other. An answer is so short that it arrives in one piece, so each piece counts as one answer. */
function sendOnOneConnection(url: URL, count: number): Promise<void> {
  return new Promise((resolve, reject) => {
    let left = count;
    const socket = connect(Number(url.port), url.hostname, () => socket.write(REQUEST)).on('error', reject);
    socket.on('data', (answer: Buffer) => {
      if (answer.toString('latin1', 9, 12) !== '200') socket.destroy(new Error(`unexpected answer: ${String(answer)}`));
      else if ((left -= 1) > 0) socket.write(REQUEST);
      else socket.end(() => resolve());
    });
  });
}

/** Resolves with the CPU time of one request. */
async function sample({ program, url }: Variant, count: number): Promise<number> {
  const beforeUs = threadTimeUs(program.pid);
  await Promise.all(Array.from({ length: CONNECTIONS }, () => sendOnOneConnection(url, count / CONNECTIONS)));
  return (threadTimeUs(program.pid) - beforeUs) / count;
}

async function memoryOf({ url }: Variant): Promise<{ readonly heapMb: number; readonly residentMb: number }> {
  const { external, heapUsed, rss } = (await (await fetch(new URL('/memory', url))).json()) as NodeJS.MemoryUsage;
  return { heapMb: (heapUsed + external) / 1e6, residentMb: rss / 1e6 };
}

async function figuresOf(variant: Variant, bare: Variant, hasGoals: boolean): Promise<Figure[]> {
  const [own, base] = [await memoryOf(variant), await memoryOf(bare)];
  const ratio = median(variant.samplesUs.map((us, index) => us / bare.samplesUs[index]!));
  const figure = (what: string, unit: string, corral: number, goal?: Figure['goal']): Figure => ({
    title: `${variant.title}: ${what}`,
    unit,
    corral,
    apache: undefined,
    goal: hasGoals ? goal : undefined,
  });
  return [
    figure('CPU of a request, against bare Nest', '%', ratio * 100, NEST_GOALS.cpuPercent),
    figure('added heap and buffers', 'MB', own.heapMb - base.heapMb),
    figure('added resident memory', 'MB', own.residentMb - base.residentMb, NEST_GOALS.memoryMb),
  ];
}

async function compare(
  variants: readonly Variant[],
  rounds: number,
  progress: (line: string) => void,
): Promise<Figure[]> {
  for (const variant of variants) await sample(variant, WARMUP_REQUESTS);
  for (let index = 0; index < rounds * SAMPLES_PER_ROUND; index += 1) {
    // The order alternates, so that a drift of the machine's speed favours no variant.
    for (const variant of index % 2 === 0 ? variants : [...variants].reverse())
      variant.samplesUs.push(await sample(variant, SAMPLE_REQUESTS));
  }
  const [bare, ...others] = variants;
  progress(`a request of bare Nest takes ${median(bare!.samplesUs).toFixed(1)} µs of CPU`);
  const figures: Figure[] = [];
  for (const variant of others) figures.push(...(await figuresOf(variant, bare!, variant !== others[0])));
  return figures;
}

/** A second bare service shows how much two equal processes differ. */
export async function measureNest(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  progress('a NestJS service with and without CorralModule');
  const folder = mkdtempSync(join(options.directory, 'corral-bench-nest-'));
  const server = await startCorral();
  const members = `127.0.0.1:${server.clientPort}`;
  const programs: TestProcess[] = [];
  let platform: SecuredPlatform | undefined;
  const start = async (
    title: string,
    name: string,
    environment: Readonly<Record<string, string>> = {},
  ): Promise<Variant> => {
    const program = new TestProcess(process.execPath, ['--expose-gc', SERVICE, name], { environment });
    programs.push(program);
    const [, url] = await program.untilOutput(/listening at (\S+)/);
    return { title, program, url: new URL(url!), samplesUs: [] };
  };
  try {
    platform = await startSecuredPlatform(members, folder);
    const costs = await measureNestCosts(folder, platform.variables, options.rounds);
    const variants = [
      await start('bare Nest', 'bare'),
      await start('bare Nest again', 'bare'),
      await start('Nest with connect', 'pricing', { CORRAL_SERVER: members }),
      await start('Nest with url', 'pricing', platform.variables),
    ];
    return [...costs, ...(await compare(variants, options.rounds, progress))];
  } finally {
    for (const program of [...programs, platform?.program]) await program?.kill();
    await server.stop();
    rmSync(folder, { recursive: true });
  }
}
