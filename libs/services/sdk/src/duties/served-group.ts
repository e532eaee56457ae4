import type { GroupOptions, ShardHandler, ShardWorker } from '@corral/sharding';
import { onAbort } from '@corral/timing';
import { SHUTDOWN_TIMEOUT_MS_DEFAULT } from '../corral-options.js';
import type { Duty } from '../lifecycle/background-work.js';
import { chosenName } from '../lifecycle/corral-process.js';
import type { DutyContext } from './duty-context.js';

/** Shards move one by one for this share of a shutdown's time limit. The handlers of the remaining ones then get the rest of it. */
const MOVE_SHARE = 0.25;
/** Shards that stay in place for a worker's return never move, so a long time limit must not lengthen the wait. */
const MOVE_MS_MAX = 3000;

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
  const { coordination, log, role, state, uses } = context;
  const { weight, zone } = uses.registerService ?? {};
  const worker = coordination.shardWorker(group, { ...role, weight, zone, logger: log });
  const handler: ShardHandler = (owned) => state.handlers.during(() => call(owned));
  let isDeclared = false;
  const serve = (signal: AbortSignal): void => {
    let wasReady = true;
    const report = (): void => {
      const isReady = state.notReadyReason === undefined;
      if (isReady !== wasReady) worker.update({ readiness: isReady ? undefined : 'not-ready' });
      wasReady = isReady;
    };
    report();
    onAbort(signal, state.onChange(report));
    const onMissingGroup = async (): Promise<void> => {
      if (isDeclared && options !== undefined) await declare(context, group, options, signal);
    };
    void worker.serve(handler, { condition: state, onMissingGroup });
  };
  let isServing = false;
  return {
    group,
    worker,
    run: async (signal) => {
      try {
        // The group is declared first, so that the method is not called for shards of a group with an unexpected shard count.
        if (options !== undefined) await declare(context, group, options, signal);
        isDeclared = true;
      } finally {
        if (!signal.aborted && !isServing) serve(signal);
        isServing = !signal.aborted;
      }
    },
    failure: 'failed to declare group of shards',
    facts: { group },
    leave: () => {
      if (!isServing) return worker.stop();
      const { shutdownTimeoutMs = SHUTDOWN_TIMEOUT_MS_DEFAULT } = uses;
      const moveTimeoutMs = Math.min(MOVE_MS_MAX, shutdownTimeoutMs * MOVE_SHARE);
      // An instance with a chosen name may restart and get its shards back. A random name never returns.
      return worker.drain({ moveTimeoutMs, mayReturn: chosenName(uses) !== undefined });
    },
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
