/** The rows of large requests: for how long one keeps the event loop of `corral serve` from turning, and how its cost grows. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { PlatformProcess } from '../system/e2e/platform/platform-process.js';
import type { BenchOptions } from './options.js';
import { cpuTimeUs, peakMemoryMb } from './process-stats.js';
import type { Figure } from './table.js';

const GOAL = { kind: 'value-at-most', bound: 100 } as const;
/** Stalls after an answer still belong to its request. */
const SETTLE_MS = 300;
const CONFIGURATION = `clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, http: { port: 0 }, grpc: { port: 0 } }
`;

type Request = readonly [title: string, method: string, path: string, body?: object | undefined, settleMs?: number];

type Progress = (line: string) => void;

const range = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index));
const lines = (count: number, value = 'v'): string =>
  range(count, (index) => ` k${index}: ${value}${index}\n`).join('');
const scope = (name: string): string => `/v1/config/namespaces/${name}/applications/web`;
const main = (content: string): object => ({ changes: [{ name: 'main', format: 'yaml', content }] });
const documents = (count: number, keys: number, value = 'v'): object => ({
  changes: range(count, (index) => ({
    name: `d${index}`,
    format: 'yaml',
    content: `d${index}:\n${lines(keys, value)}`,
  })),
});
const schema = (count: number, rule: (index: number) => object): object => ({
  schema: { properties: Object.fromEntries(range(count, (index) => [`k${index}`, rule(index)])) },
});

/** Loads the parsers and the schema compiler, which a process does once. */
const WARM_UP: readonly Request[] = [
  ['', 'PUT', `${scope('warm')}/schemas/main`, schema(1, () => ({ type: 'string' }))],
  ['', 'POST', `${scope('warm')}/releases`, main(lines(500))],
];

function requests(): Request[] {
  const pattern = (index: number): object => ({ type: 'string', pattern: `^a${index}` });
  const metadata = Object.fromEntries(range(500_000, (index) => [`k${index}`, 'v']));
  const secret = 'p: "{encrypt}x"\n';
  return [
    ['schema with 10,000 patterns', 'PUT', `${scope('a')}/schemas/main`, schema(10_000, pattern)],
    ['schema with 1,000 patterns', 'PUT', `${scope('a')}/schemas/main`, schema(1000, pattern)],
    ['200 YAML documents of 500 keys', 'POST', `${scope('b')}/releases`, documents(200, 500)],
    ['their effective values', 'GET', `${scope('b')}/effective`],
    ['200 YAML documents of 2,000 keys', 'POST', `${scope('c')}/releases`, documents(200, 2000)],
    ['2 MB of YAML with a secret', 'POST', `${scope('d')}/releases`, main(`${secret}l: [${'1,'.repeat(1e6)}1]`)],
    ['20,000 keys with a secret', 'POST', `${scope('e')}/releases`, main(`${secret}l:\n${lines(20_000)}`)],
    ['their effective values', 'GET', `${scope('e')}/effective`],
    ['20,000 changed keys', 'POST', `${scope('e')}/releases`, main(`${secret}l:\n${lines(20_000, 'w')}`)],
    ['their diff', 'GET', `${scope('e')}/diff?from=1&to=2`],
    [
      '500,000 metadata keys',
      'POST',
      '/v1/registry/services/web/instances',
      { address: '127.0.0.1', port: 1, metadata },
    ],
    ['100,000 shards with 100 replicas', 'PUT', '/v1/sharding/huge', { shards: 100_000, replicas: 100 }],
    ['100,000 shards with 10 replicas', 'PUT', '/v1/sharding/large', { shards: 100_000, replicas: 10 }],
    ['their first worker', 'POST', '/v1/sharding/large/workers', { id: 'w', ttlMs: 600_000 }, 8000],
    ['their status', 'GET', '/v1/sharding/large'],
    ['their plan', 'POST', '/v1/sharding/large/plan', {}],
  ];
}

async function send(
  { url }: PlatformProcess,
  [title, method, path, body]: Request,
  progress: Progress,
): Promise<number> {
  const sent = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
  const answer = await fetch(url + path, { method, ...sent });
  const text = await answer.text();
  progress(`${title || 'preparation'}: ${answer.status} ${answer.ok ? '' : text.slice(0, 250)}`);
  return answer.status;
}

export async function withServer<T>(
  options: BenchOptions,
  nodeArguments: readonly string[],
  use: (platform: PlatformProcess) => Promise<T>,
): Promise<T> {
  const directory = mkdtempSync(join(options.directory, 'corral-bench-stalls-'));
  writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
  const platform = await PlatformProcess.start({
    commandLine: ['serve', 'corral.yaml'],
    directory,
    environment: { CORRAL_CONFIG_KEYS: `k1:${Buffer.alloc(32, 7).toString('base64')}` },
    nodeArguments,
  });
  try {
    return await use(platform);
  } finally {
    await platform.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** CPU time of the main thread is measured, which other load on the machine changes less than wall time. */
export function measureStalls(options: BenchOptions, progress: Progress): Promise<Figure[]> {
  const measured = requests();
  return withServer(options, ['--import', new URL('./stall-meter.js', import.meta.url).href], async (platform) => {
    for (const request of WARM_UP) await send(platform, request, progress);
    await delay(SETTLE_MS);
    const figures: Figure[] = [];
    for (const request of measured) {
      const [title, , , , settleMs = SETTLE_MS] = request;
      const from = platform.output.length;
      const status = await send(platform, request, progress);
      await delay(settleMs);
      const stallsMs = [...platform.output.slice(from).matchAll(/stall-meter (\S+)/gu)].map(([, ms]) => Number(ms));
      const corral = Math.max(2, ...stallsMs);
      figures.push({ title: `longest stall, ${title} (${status})`, unit: 'ms', corral, apache: undefined, goal: GOAL });
    }
    return figures;
  });
}

/** Each kind of input at a size, under a name that makes it new to all caches. */
const GROWING: readonly (readonly [title: string, small: number, make: (size: number, name: string) => Request[]])[] = [
  [
    'YAML keys, published and read',
    5_000,
    (size, name) => [
      ['', 'POST', `${scope(name)}/releases`, main(`l:\n${lines(size, name)}`)],
      ['', 'GET', `${scope(name)}/effective`],
    ],
  ],
  [
    'documents of 200 keys, published and read',
    20,
    (size, name) => [
      ['', 'POST', `${scope(name)}/releases`, documents(size, 200, name)],
      ['', 'GET', `${scope(name)}/effective`],
    ],
  ],
  [
    'patterns in a schema',
    100,
    (size, name) => [
      [
        '',
        'PUT',
        `${scope(name)}/schemas/main`,
        schema(size, (index) => ({ type: 'string', pattern: `^${name}${index}` })),
      ],
    ],
  ],
  [
    'shards with 10 replicas, created and planned',
    10_000,
    (size, name) => [
      ['', 'PUT', `/v1/sharding/${name}`, { shards: size, replicas: 10 }],
      ['', 'POST', `/v1/sharding/${name}/plan`, {}],
    ],
  ],
];

/** CPU time of all threads, and peak memory above that of the started server, for an input and for ten times as much. */
export async function measureGrowth(options: BenchOptions, progress: Progress): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const [kind, small, make] of GROWING) {
    await withServer(options, [], async (platform) => {
      const startMb = peakMemoryMb(platform.pid);
      for (const request of make(small, 'warm')) await send(platform, request, progress);
      for (const size of [small, 10 * small]) {
        const beforeUs = cpuTimeUs(platform.pid);
        const statuses: number[] = [];
        for (const request of make(size, `n${size}`)) statuses.push(await send(platform, request, progress));
        const title = `${size.toLocaleString('en-US')} ${kind} (${statuses.join(', ')})`;
        const alone = { apache: undefined, goal: undefined };
        figures.push(
          { title: `${title}: CPU`, unit: 'ms', corral: (cpuTimeUs(platform.pid) - beforeUs) / 1000, ...alone },
          { title: `${title}: memory`, unit: 'MB', corral: peakMemoryMb(platform.pid) - startMb, ...alone },
        );
      }
    });
  }
  return figures;
}
