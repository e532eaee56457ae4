import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { Zxid } from '@corral/primitives';
import { inspectLog, inspectTree } from '@corral/storage';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { wholeNumber } from '../../command-line/parsers.js';
import { CommandFailedError } from '../../command.js';
import { outputOption, type OutputOptions, showEvent } from '../../output/output-option.js';
import { printLines } from '../../print-lines.js';

const HOW = 'Only reads, and may run beside the server. Prints the length of data, not the data.';

/** `corral inspect log|tree DIR` */
export const inspect: DefineCommand = (group) => {
  group
    .command('log')
    .summary('print the transaction log')
    .description(`Print the transaction log of Corral or Apache ZooKeeper. ${HOW}`)
    .argument('<dir>', 'the dataDir, or the dataLogDir')
    .option('--path <path>', 'only this znode and those below it')
    .option('--limit <n>', 'maximum number of transactions', wholeNumber)
    .option('--after <zxid>', 'only transactions after this one (0x... or decimal)', parseZxid)
    .option('--through <zxid>', 'only transactions up to this one', parseZxid)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral inspect log data --path /shop --limit 10'] }))
    .action((dir, { output, ...part }) => print({ output }, (json) => inspectLog(dir, { ...part, json })));
  group
    .command('tree')
    .summary('print the tree on disk')
    .description(`Print the tree on disk. ${HOW}`)
    .argument('<dir>', 'the dataDir')
    .option('--path <path>', 'only this znode and those below it')
    .option('--limit <n>', 'maximum number of znodes', wholeNumber)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral inspect tree data --limit 20'] }))
    .action((dir, { output, ...part }) => print({ output }, (json) => inspectTree(dir, { ...part, json })));
};

async function print(options: OutputOptions, read: (json: boolean) => Iterable<string>): Promise<void> {
  try {
    if (options.output !== 'yaml') return await printLines(read(options.output === 'json'));
    for (const line of read(true)) await showEvent(options, JSON.parse(line), () => []);
  } catch (error) {
    // There is no data, and the message names the directory.
    if (error instanceof RangeError) throw new CommandFailedError(error.message, { cause: error });
    throw error;
  }
}

function parseZxid(text: string): Zxid {
  const zxid = /^(0x[0-9a-f]{1,14}|\d{1,16})$/i.test(text) ? Number(text) : NaN;
  if (Number.isSafeInteger(zxid)) return zxid as Zxid;
  throw new InvalidArgumentError('It must be a zxid such as 0x100000003.');
}
