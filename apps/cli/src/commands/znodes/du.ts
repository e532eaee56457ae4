import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { descendantsOf, readSubtree, type Subtree } from './read-subtree.js';

/** `corral du [PATH]` */
export const du: DefineCommand = (command) =>
  connected(command)
    .description('Show the znode count and data size of each child, largest first.')
    .argument('[path]', 'a znode', '/')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral du', 'corral du /shop --output json'] }))
    .action(async (path, options) => {
      const root = await withClient(options, (client) => readSubtree(client, path));
      const usages = [...root.children.map(usageOf).sort((a, b) => b.bytes - a.bytes), usageOf(root)];
      await show(options, usages, () =>
        tableOf([
          ['bytes', 'znodes', 'path'],
          ...usages.map((usage) => [String(usage.bytes), String(usage.znodes), usage.path]),
        ]),
      );
    });

interface Usage {
  readonly path: string;
  readonly znodes: number;
  readonly bytes: number;
}

/** A znode with everything below it. */
function usageOf(tree: Subtree): Usage {
  let [znodes, bytes] = [1, tree.stat.dataLength];
  for (const { stat } of descendantsOf(tree)) {
    znodes += 1;
    bytes += stat.dataLength;
  }
  return { path: tree.path, znodes, bytes };
}
