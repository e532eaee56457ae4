import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { wholeNumber } from '../../command-line/parsers.js';
import { dataOf } from '../../data-of.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';

/** `corral set PATH DATA` */
export const set: DefineCommand = (command) =>
  connected(command)
    .argument('<path>', 'a znode')
    .argument('<data>', 'the text, or - to read it from standard input')
    .option('--version <n>', 'fail unless the znode has this version', wholeNumber)
    .addHelpText(
      'after',
      notes({ examples: ['corral set /shop/price 12', 'corral set /shop/price "12 euros" --version 1'] }),
    )
    .action(async (path, text, { version, ...options }) => {
      const data = await dataOf(text);
      await withClient(options, (client) => client.set(path, data, version === undefined ? {} : { version }));
    });
