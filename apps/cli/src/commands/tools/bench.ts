import type { Client } from '@corral/client';
import { randomUUID } from 'node:crypto';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { wholeNumber } from '../../command-line/parsers.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';
import { Progress } from '../../output/progress.js';
import { tableOf } from '../../print-lines.js';

const DESCRIPTION = `Measure how fast an ensemble answers one client: creates, reads, changes and deletes
znodes below a path of its own, and removes it. Other clients notice the load.`;

/** `corral bench` */
export const bench: DefineCommand = (command) =>
  connected(command)
    .description(DESCRIPTION)
    .option('-n, --requests <n>', 'requests per operation', wholeNumber, 10_000)
    .option('-c, --concurrency <n>', 'concurrent requests', wholeNumber, 100)
    .option('--bytes <n>', 'data size of each znode', wholeNumber, 100)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral bench --requests 1000'] }))
    .action(async ({ bytes, concurrency, requests, ...options }) => {
      const results = await withClient(options, (client) => measureAll(client, { bytes, concurrency, requests }));
      await show(options, results, () =>
        tableOf([
          ['operation', 'requests/s', 'median ms', '99 % ms'],
          ...results.map((row) => [
            row.operation,
            String(row.perSecond),
            row.medianMs.toFixed(2),
            row.p99Ms.toFixed(2),
          ]),
        ]),
      );
    });

interface Load {
  readonly requests: number;
  readonly concurrency: number;
  readonly bytes: number;
}

interface Result {
  readonly operation: string;
  readonly perSecond: number;
  readonly medianMs: number;
  readonly p99Ms: number;
}

async function measureAll(client: Client, load: Load): Promise<Result[]> {
  const root = `/corral-bench-${randomUUID()}`;
  const data = Buffer.alloc(load.bytes, 'x');
  const operations: Readonly<Record<string, (path: string) => Promise<unknown>>> = {
    create: (path) => client.create(path, data),
    get: (path) => client.get(path),
    set: (path) => client.set(path, data),
    delete: (path) => client.delete(path),
  };
  const progress = new Progress('requests', load.requests * Object.keys(operations).length);
  await client.create(root);
  try {
    const results: Result[] = [];
    for (const [operation, send] of Object.entries(operations)) {
      results.push(await measure(operation, (i) => send(`${root}/${i}`), load, progress));
    }
    return results;
  } finally {
    progress.end();
    await client.deleteRecursive(root);
  }
}

async function measure(
  operation: string,
  send: (i: number) => Promise<unknown>,
  { concurrency, requests }: Load,
  progress: Progress,
): Promise<Result> {
  const latenciesMs: number[] = [];
  let next = 0;
  const startMs = performance.now();
  const work = async (): Promise<void> => {
    while (next < requests) {
      const sentAtMs = performance.now();
      await send(next++);
      latenciesMs.push(performance.now() - sentAtMs);
      progress.add();
    }
  };
  await Promise.all(Array.from({ length: Math.min(concurrency, requests) }, work));
  const seconds = (performance.now() - startMs) / 1000;
  latenciesMs.sort((a, b) => a - b);
  const at = (share: number): number => latenciesMs[Math.floor(latenciesMs.length * share)] ?? 0;
  return { operation, perSecond: Math.round(requests / seconds), medianMs: at(0.5), p99Ms: at(0.99) };
}
