import type { GroupOptions, ShardHandler, ShardWorker } from '@corral/sharding';
import type { Duty } from '../lifecycle/background-work.js';
import { chosenName } from '../lifecycle/corral-process.js';
import type { DutyContext } from './duty-context.js';

/** How long a shutdown waits for other workers to take the shards. After that, the worker gives them up. */
const DRAIN_MS_MAX = 5000;

export interface ServedGroup extends Duty {
  readonly group: string;
  readonly worker: ShardWorker;
}

/** Calls the handler for each shard that this process owns. @throws InvalidOptionError */
export function servedGroup(
  context: DutyContext,
  group: string,
  call: ShardHandler,
  options: GroupOptions | undefined,
): ServedGroup {
  const { coordination, log, role, uses } = context;
  const { weight, zone } = uses.registerService ?? {};
  const worker = coordination.shardWorker(group, { ...role, weight, zone, logger: log });
  return {
    group,
    worker,
    run: async (signal) => {
      try {
        // The group is declared first, so that the method is not called for shards of a group with an unexpected shard count.
        if (options !== undefined) await declare(context, group, options, signal);
      } finally {
        if (!signal.aborted) void worker.serve(call);
      }
    },
    failure: 'failed to declare group of shards',
    facts: { group },
    // An instance with a chosen name may restart and get its shards back. A random name never returns, so its shards move first.
    leave: () => (chosenName(uses) === undefined ? worker.drain({ moveTimeoutMs: DRAIN_MS_MAX }) : worker.stop()),
    stopMsMax: 10_000,
    stopFailure: 'failed to give up shards; they move when this worker times out',
  };
}

async function declare(
  { coordination, log }: DutyContext,
  group: string,
  options: GroupOptions,
  signal: AbortSignal,
): Promise<void> {
  const { change, refused } = await coordination.declareShards(group, options, { signal });
  if (change !== 'none')
    log('info', change === 'created' ? 'created group of shards' : 'added shards to group', { group });
  if (refused.length === 0) return;
  log('warn', 'refused options of shards that differ from the existing group, which is served as it is', {
    group,
    options: refused.join(','),
    remedy: 'declare what "corral shard status" shows, change the shards with "corral shard plan", or delete the group',
  });
}
