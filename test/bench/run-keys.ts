/** What a write through Consul's API costs beside the other keys of its scope. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_PORT_RANGE, takeFreePorts, TestProcess } from '../harness/index.js';
import { until } from '../harness/until.js';
import { corralProgram } from './corral-program.js';
import type { BenchOptions } from './options.js';
import { cpuTimeUs, peakMemoryMb } from './process-stats.js';
import type { Figure } from './table.js';

const CHART_MEMORY_MB = 1073;
const SIMULTANEOUS_COUNT = 190;
/** This many files come within 2 % of the 8 MiB that a scope may have. */
const FILES_AT_LIMIT = 1220;
const KEYS_PER_TRANSACTION = 55;

const setting = (): string => randomBytes(12).toString('hex');
const file = (): string => Array.from({ length: 170 }, (_, at) => `setting_${at} = ${setting()}`).join('\n');

function figure(title: string, unit: Figure['unit'], corral: number, bound?: number): Figure {
  const goal = bound === undefined ? undefined : ({ kind: 'value-at-most', bound } as const);
  return { title: `keys: ${title}`, unit, corral, apache: undefined, goal };
}

async function put(url: string, body: string): Promise<void> {
  const response = await fetch(url, { method: 'PUT', body });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${text}`);
}

/** Fills a new scope, and returns the URL of its keys. */
async function fill(api: string, count: number, value: () => string): Promise<string> {
  const scope = `config/${value.name}-${count}`;
  for (let from = 0; from < count; from += KEYS_PER_TRANSACTION) {
    const operations = Array.from({ length: Math.min(KEYS_PER_TRANSACTION, count - from) }, (_, at) => ({
      KV: { Verb: 'set', Key: `${scope}/keys/k${from + at}`, Value: btoa(value()) },
    }));
    await put(`${api}/txn`, JSON.stringify(operations));
  }
  return `${api}/kv/${scope}`;
}

async function measure(api: string, pid: number): Promise<Figure[]> {
  // No value repeats, because a content that is stored already would cost less.
  const writeMs = async (keys: string, count: number): Promise<number> => {
    const beforeUs = cpuTimeUs(pid);
    for (let each = 0; each < count; each += 1) await put(`${keys}/flag`, String(each));
    return (cpuTimeUs(pid) - beforeUs) / 1000 / count;
  };
  await writeMs(await fill(api, 200, setting), 100);
  const figures: Figure[] = [];
  for (const [value, few, writes] of [[setting, 100, 50] as const, [file, 30, 20] as const]) {
    const fewMs = await writeMs(await fill(api, few, value), writes);
    const manyMs = await writeMs(await fill(api, 10 * few, value), writes);
    figures.push(
      figure(`CPU of a write beside ${few} ${value.name}s`, 'ms', fewMs),
      figure(`CPU of a write beside ${10 * few} ${value.name}s`, 'ms', manyMs),
      figure(`${10 * few} ${value.name}s over ${few}`, 'times', manyMs / fewMs, 2),
    );
  }
  const full = await fill(api, FILES_AT_LIMIT, file);
  figures.push(figure('CPU of a write at the limit of 8 MiB', 'ms', await writeMs(full, 10)));
  const startMs = performance.now();
  const burst = await Promise.allSettled(
    Array.from({ length: SIMULTANEOUS_COUNT }, (_, at) => put(`${full}/new/k${at}`, '1')),
  );
  return [
    ...figures,
    figure(`${SIMULTANEOUS_COUNT} simultaneous writes at the limit`, 'ms', performance.now() - startMs),
    figure(
      'share of those that failed',
      '%',
      (100 * burst.filter(({ status }) => status === 'rejected').length) / burst.length,
      0,
    ),
    figure('peak memory at the limit', 'MB', peakMemoryMb(pid), CHART_MEMORY_MB),
  ];
}

export async function measureKeys(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  progress("writes of Consul's keys");
  const directory = mkdtempSync(join(options.directory, 'corral-bench-keys-'));
  const [member, http, consul] = await takeFreePorts(DEFAULT_PORT_RANGE, 3);
  const [settings, off] = [join(directory, 'corral.yaml'), { enabled: false }];
  const platform = {
    enabled: true,
    http: { port: http },
    grpc: off,
    dns: off,
    consul: { enabled: true, port: consul },
  };
  const data = { directory: join(directory, 'data') };
  writeFileSync(settings, JSON.stringify({ data, clients: { port: member }, admin: off, platform }));
  const server = new TestProcess(process.execPath, [...options.nodeArguments, corralProgram(), 'serve', settings]);
  try {
    await until(
      'the platform is ready',
      () => fetch(`http://127.0.0.1:${http}/health/ready`),
      ({ ok }) => ok,
    );
    return await measure(`http://127.0.0.1:${consul}/v1`, server.pid);
  } finally {
    await server.stop();
    rmSync(directory, { recursive: true });
  }
}
