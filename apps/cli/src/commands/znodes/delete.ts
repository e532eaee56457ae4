import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { wholeNumber } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';

/** `corral delete PATH` */
export const deleteCommand: DefineCommand = (command) =>
  connected(command)
    .argument('<path>', 'a znode')
    .option('-r, --recursive', 'also delete its descendants')
    .option('--version <n>', 'fail unless the znode has this version', wholeNumber)
    .addHelpText('after', notes({ examples: ['corral delete /shop/price', 'corral delete /shop --recursive'] }))
    .action(async (path, { recursive, version, ...options }) => {
      if (path === '/') throw new UsageError('the root cannot be deleted; name a znode below it');
      if (recursive === true && version !== undefined) {
        throw new UsageError('--recursive cannot be combined with --version');
      }
      await withClient(options, (client) =>
        recursive === true
          ? client.deleteRecursive(path)
          : client.delete(path, version === undefined ? {} : { version }),
      );
    });
