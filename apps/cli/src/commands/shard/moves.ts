import type { Command } from '@commander-js/extra-typings';
import { notes } from '../../command-line/help-text.js';
import { changeGroup, ofGroup, onGroup } from './with-group.js';

/** Changes that take effect at once. */
export function defineMoves(parent: Command): void {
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
