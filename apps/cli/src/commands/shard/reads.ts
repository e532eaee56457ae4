import type { Command } from '@commander-js/extra-typings';
import { CommandFailedError, Exit } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { statusLines } from './status-lines.js';
import { ofGroup, onGroup } from './with-group.js';

export function defineReads(parent: Command): void {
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
