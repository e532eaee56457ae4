import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';
import { descendantsOf, readSubtree } from './read-subtree.js';

/** `corral ls [PATH]` */
export const ls: DefineCommand = (command) =>
  connected(command)
    .argument('[path]', 'a znode', '/')
    .option('-r, --recursive', 'list all descendants with their paths')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({ examples: ['corral ls /', 'corral ls /shop --recursive', 'corral ls /shop -o json'] }),
    )
    .action(async (path, options) => {
      const names = await withClient(options, async (client) =>
        options.recursive === true
          ? Array.from(descendantsOf(await readSubtree(client, path)), (znode) => znode.path)
          : client.children(path),
      );
      await show(options, names, () => names);
    });
