import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';
import { statInWords } from './stat.js';

/** `corral get PATH` */
export const get: DefineCommand = (command) =>
  connected(command)
    .argument('<path>', 'a znode')
    .option('--raw', 'omit the trailing newline')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral get /shop/price', 'corral get /shop/price --output json'] }))
    .action(async (path, options) => {
      const { data, stat } = await withClient(options, (client) => client.get(path));
      if (options.output !== 'table')
        return show(options, { path, ...dataInWords(data), stat: statInWords(stat) }, () => []);
      process.stdout.write(data);
      if (options.raw !== true) process.stdout.write('\n');
    });

/** Bytes that are no text would be lost in JSON. */
export function dataInWords(data: Buffer): { readonly data: string } | { readonly base64: string } {
  const text = data.toString();
  return Buffer.from(text).equals(data) ? { data: text } : { base64: data.toString('base64') };
}
