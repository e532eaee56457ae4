/** The rows of sharding: runs shard-plans.ts and shard-handover.ts in processes of their own and reads their lines. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { BenchOptions } from './options.js';
import { SHARDING_GOALS } from './rows.js';
import { BENCH_PORT } from './run-load.js';
import { runProgram } from './run-program.js';
import { type ServerKind, startServer } from './servers.js';
import type { ShardHandoverResult } from './shard-handover.js';
import type { ShardPlansResult } from './shard-plans.js';
import type { Figure } from './table.js';

async function measureHandover(kind: ServerKind, options: BenchOptions): Promise<ShardHandoverResult> {
  const directory = mkdtempSync(join(options.directory, `corral-bench-${kind}-`));
  const server = await startServer({ ...options, kind, directory, port: BENCH_PORT });
  try {
    return await runProgram<ShardHandoverResult>('shard-handover', [`127.0.0.1:${server.port}`]);
  } finally {
    await server.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Measures the planner, and workers on both servers. There is nothing in Apache ZooKeeper to compare with; `helix/run.sh` measures Apache Helix. */
export async function measureSharding(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  progress('sharding: plans for 10,000 shards on 100 workers');
  const result = await runProgram<ShardPlansResult>('shard-plans', [], options.nodeArguments);
  const handovers = new Map<ServerKind, ShardHandoverResult>();
  for (const kind of options.servers) {
    progress(`sharding: 100 workers on ${kind}, of which one is lost`);
    handovers.set(kind, await measureHandover(kind, options));
  }
  const [onCorral, onApache] = [handovers.get('corral'), handovers.get('apache')];
  const figure = (title: string, unit: string, corral: number, goal?: Figure['goal']): Figure => ({
    title: `sharding, ${title}`,
    unit,
    corral,
    apache: undefined,
    goal,
  });
  return [
    ...result.groups.flatMap((group) => [
      figure(
        `${group.title}: one worker lost, moved beyond its own`,
        '%',
        group.movedBeyondPercent,
        SHARDING_GOALS.movedBeyondPercent,
      ),
      figure(`${group.title}: the same, planned in`, 'ms', group.planMs, SHARDING_GOALS.planMs),
      figure(`${group.title}: load beside the share`, '%', group.offSharePercent, SHARDING_GOALS.offSharePercent),
      figure(
        `${group.title}: one more worker, moved / its share`,
        '',
        group.movedForOneMore,
        SHARDING_GOALS.movedForOneMore,
      ),
      figure(`${group.title}: one more worker, imbalance`, '%', group.offShareForOneMorePercent),
      figure(`${group.title}: one more worker, CPU`, 'ms', group.cpuForOneMoreMs),
    ]),
    {
      title: 'sharding, one of 100 workers lost: all shards served again, and known',
      unit: 'ms',
      corral: onCorral?.servedAgainMs,
      apache: onApache?.servedAgainMs,
      goal: SHARDING_GOALS.servedAgainMs,
    },
    {
      title: 'sharding, owner of a key',
      unit: '/s',
      corral: onCorral?.ownersPerSecond,
      apache: onApache?.ownersPerSecond,
      goal: SHARDING_GOALS.keysPerSecond,
    },
    figure('shard of a key', '/s', result.keysPerSecond, SHARDING_GOALS.keysPerSecond),
    figure('100,000 shards: largest znode', 'kB', result.largestZnodeKb, SHARDING_GOALS.largestZnodeKb),
    figure(`100,000 shards: written of ${result.znodes} znodes when one moves`, '', result.znodesWritten),
  ];
}
