import type { Command } from '@commander-js/extra-typings';
import type { GroupStatus, WorkerStatus } from '@corral/sharding';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError, Exit } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import { withProcessColumns } from '../../output/process-columns.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { tableOf } from '../../print-lines.js';
import { defineCreate } from './create.js';
import { definePlans } from './plans.js';
import { changeGroup, ofGroup, onGroup } from './with-group.js';

/** `corral shard list|status|create|plan|…` */
export const shard: DefineCommand = (group) => {
  defineReads(group);
  defineCreate(group);
  definePlans(group);
  defineMoves(group);
};

/** Changes that take effect at once. */
function defineMoves(parent: Command): void {
  ofGroup(parent, 'move', 'move a shard once, and wait until it is assigned')
    .argument('<shard>', 'its name')
    .argument('<worker>', 'where it goes')
    .addHelpText('after', notes({ examples: ['corral shard move indexer 3 w1'] }))
    .action((name, shard, worker, options) =>
      onGroup(options, 'move', { group: name, shard, worker, timeoutMs: options.timeout }),
    );
  ofGroup(parent, 'pin', 'pin a shard to a worker')
    .argument('<shard>', 'its name')
    .argument('<worker>', 'where it stays')
    .addHelpText('after', notes({ examples: ['corral shard pin indexer 3 w1'] }))
    .action((name, shard, worker, options) => changeGroup(options, { group: name, pin: { shard, worker } }));
  ofGroup(parent, 'unpin', 'remove the pin of a shard')
    .argument('<shard>', 'its name')
    .addHelpText('after', notes({ examples: ['corral shard unpin indexer 3'] }))
    .action((name, shard, options) => changeGroup(options, { group: name, unpin: shard }));
  ofGroup(parent, 'pause', 'pause all moves, even from lost workers')
    .addHelpText('after', notes({ examples: ['corral shard pause indexer'] }))
    .action((name, options) => changeGroup(options, { group: name, isPaused: true }));
  ofGroup(parent, 'resume', 'resume moves')
    .addHelpText('after', notes({ examples: ['corral shard resume indexer'] }))
    .action((name, options) => changeGroup(options, { group: name, isPaused: false }));
  ofGroup(parent, 'split', 'split a key range')
    .argument('<shard>', 'the shard that has the range')
    .argument('<key>', 'the lowest key of the upper part')
    .addHelpText('after', notes({ examples: ['corral shard split names 1 k'] }))
    .action((name, shard, at, options) => changeGroup(options, { group: name, split: { shard, at } }));
  ofGroup(parent, 'merge', 'merge two adjacent key ranges')
    .argument('<shard>', 'one of them')
    .argument('<other>', 'the other one')
    .addHelpText('after', notes({ examples: ['corral shard merge names 3 4'] }))
    .action((name, shard, other, options) => changeGroup(options, { group: name, merge: [shard, other] }));
}

function defineReads(parent: Command): void {
  viaPlatform(parent.command('list'))
    .summary('list the groups')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral shard list'] }))
    .action(async (options) => {
      const { groups: names } = await withApi(options, (api) => api.sharding.list());
      await show(options, names, () => names);
    });
  ofGroup(parent, 'status', 'show workers, shards and problems')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral shard status indexer'],
        exitCodes: { 0: 'every shard is served', 1: 'some are not' },
      }),
    )
    .action(async (name, options) => {
      const status = await onGroup(options, 'status', { group: name });
      await show(options, status, () => statusLines(status));
      if (status.unserved.length > 0) throw new Exit();
    });
  ofGroup(parent, 'owner', 'print the owner of a key')
    .argument('<key>', 'a key, or the name of a named shard')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral shard owner indexer customer-4711'] }))
    .action(async (name, key, options) => {
      const { owners, shard } = await onGroup(options, 'findOwner', { group: name, key });
      const owner = owners[0]?.instance;
      if (owner === undefined) throw new CommandFailedError(`shard ${shard} has no owner now`);
      await show(options, { key, shard, owner }, () => [owner]);
    });
}

const SHARDS_MAX = 10;

/** A group as an operator reads it: its workers, then what is wrong. */
function statusLines({
  isPaused,
  maintenance,
  movingCount,
  pins,
  unserved,
  workers,
  ...status
}: GroupStatus): string[] {
  const problems = workers.flatMap(({ id, problems }) =>
    Object.entries(problems).map(([shard, problem]) => `${id}, shard ${shard}: ${problem}`),
  );
  const short = status.shortages.map(({ shard }) => shard).filter((shard) => !unserved.includes(shard));
  const notes = [
    workers.length === 0 && 'no worker has joined the group yet',
    isPaused && 'paused: nothing moves (corral shard resume)',
    maintenance &&
      `maintenance: ${maintenance.lostWorkers.length} workers are lost, and keep their shards for now (corral shard reassign)`,
    movingCount > 0 && `moving: ${movingCount} shards`,
    unserved.length > 0 && `not served: ${listOf(unserved)}`,
    short.length > 0 && `too few replicas: ${listOf(short)}`,
    pins.length > 0 && `pinned: ${pins.map(({ shard, worker }) => `${shard} to ${worker}`).join(', ')}`,
    ...problems,
  ].filter((note) => typeof note === 'string');
  if (workers.length === 0) return notes;
  const table = tableOf(
    withProcessColumns([['worker', 'state', 'shards', 'zone', 'weight'], ...workers.map(rowOf)], workers),
  );
  return notes.length === 0 ? table : [...table, '', ...notes];
}

function rowOf({
  awaySinceMs,
  id,
  isDraining = false,
  readiness,
  shardCount,
  weight = 1,
  zone = '',
}: WorkerStatus): string[] {
  const state =
    awaySinceMs === undefined
      ? isDraining
        ? 'draining'
        : (readiness ?? 'serving')
      : `away since ${new Date(awaySinceMs).toISOString()}`;
  return [id, state, String(shardCount), zone, String(weight)];
}

function listOf(shards: readonly string[]): string {
  const more = shards.length - SHARDS_MAX;
  return shards.slice(0, SHARDS_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
