/** Measures how the cost of a search of keys grows with the applications, and what it does to heartbeats. */
import { setTimeout as delay } from 'node:timers/promises';
import type { PlatformProcess } from '../system/e2e/platform/platform-process.js';
import type { BenchOptions } from './options.js';
import { threadTimeUs } from './process-stats.js';
import { withServer } from './run-stalls.js';
import { median, percentile } from './statistics.js';
import type { Figure } from './table.js';

const ROUNDS = 9;
const HEARTBEATS = 300;
const INSTANCES = '/v1/registry/services/web/instances';

async function send({ url }: PlatformProcess, method: string, path: string, body?: object): Promise<unknown> {
  const sent = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
  const answer = await fetch(url + path, { method, ...sent });
  if (!answer.ok) throw new Error(`${method} ${path} has failed: ${await answer.text()}`);
  return answer.status === 204 ? undefined : answer.json();
}

function publish(platform: PlatformProcess, namespace: string, index: number, keyCount: number): Promise<unknown> {
  const content = Array.from({ length: keyCount }, (_, key) => `key${key}: host-${key}.${namespace}-${index}\n`).join(
    '',
  );
  return send(platform, 'POST', `/v1/config/namespaces/${namespace}/applications/app-${index}/releases`, {
    changes: [{ name: 'main', format: 'yaml', content }],
  });
}

/** Returns the CPU time of a search that has one match in each application. */
async function searchMs(platform: PlatformProcess, count: number): Promise<number> {
  const beforeUs = threadTimeUs(platform.pid);
  const { total } = (await send(platform, 'GET', `/v1/config/search?text=host-7.&namespace=n${count}`)) as {
    total: number;
  };
  if (total !== count) throw new Error(`the search has found ${total} keys in ${count} applications`);
  return (threadTimeUs(platform.pid) - beforeUs) / 1000;
}

async function durationMs(request: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await request();
  return performance.now() - startMs;
}

async function heartbeatP99Ms(platform: PlatformProcess): Promise<number> {
  const times: number[] = [];
  for (let i = 0; i < HEARTBEATS; i += 1) {
    times.push(await durationMs(() => send(platform, 'PUT', `${INSTANCES}/one/heartbeat`, {})));
    await delay(10);
  }
  return percentile(times, 99);
}

const figure = (title: string, unit: Figure['unit'], corral: number, bound?: number): Figure => ({
  title: `config keys: ${title}`,
  unit,
  corral,
  apache: undefined,
  goal: bound === undefined ? undefined : { kind: 'value-at-most', bound },
});

export function measureKeySearch(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  progress('a search of 100 and of 1,000 applications');
  return withServer(options, options.nodeArguments, async (platform) => {
    for (const count of [100, 1000]) for (let i = 0; i < count; i += 1) await publish(platform, `n${count}`, i, 50);
    await send(platform, 'POST', INSTANCES, { id: 'one', address: '127.0.0.1', port: 1, ttlMs: 120_000 });
    const quietMs = await heartbeatP99Ms(platform);
    let isBeating = true;
    const beating = heartbeatP99Ms(platform).finally(() => (isBeating = false));
    while (isBeating) await searchMs(platform, 1000);
    const [few, many]: [number[], number[]] = [[], []];
    for (let round = 0; round < ROUNDS; round += 1) {
      few.push(await searchMs(platform, 100));
      many.push(await searchMs(platform, 1000));
    }
    await publish(platform, 'large', 0, 5000);
    const large = '/v1/config/namespaces/large/applications/app-0';
    const plansMs: number[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const edits = [{ name: 'key7', text: `other-${round}` }];
      plansMs.push(await durationMs(() => send(platform, 'POST', `${large}/release-plan`, { edits })));
    }
    return [
      figure('CPU to search 100 applications', 'ms', median(few)),
      figure('CPU to search 1,000 applications', 'ms', median(many)),
      figure('1,000 over 100', 'times', median(many) / median(few), 12),
      figure('heartbeat p99 without a search', 'ms', quietMs),
      figure('heartbeat p99 during searches', 'ms', await beating, 50),
      figure('list 5,000 keys', 'ms', await durationMs(() => send(platform, 'GET', `${large}/keys`))),
      figure('plan an edit among 5,000 keys', 'ms', median(plansMs), 500),
    ];
  });
}
