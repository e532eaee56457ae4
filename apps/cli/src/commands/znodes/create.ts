import type { CreateMode } from '@corral/client';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { durationMs } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { dataOf } from '../../data-of.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';

/** `corral create PATH [DATA]` */
export const create: DefineCommand = (command) =>
  connected(command)
    .description('Create a znode, and print its path.')
    .argument('<path>', 'the new znode')
    .argument('[data]', 'the text, or - to read it from standard input', '')
    .option('-p, --parents', 'create missing parents too')
    .option('--sequential', 'append a sequence number to the name')
    .option('--container', 'delete it automatically after its last child')
    .option('--ttl <duration>', 'delete it automatically this long after its last change', durationMs)
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: [
          'corral create /shop/price 10 --parents',
          'corral create /jobs/job- --sequential --parents',
          'corral create /offers "until midnight" --ttl 1h',
        ],
      }),
    )
    .action(async (path, text, { container, parents, sequential, ttl, ...options }) => {
      if (container === true && (sequential === true || ttl !== undefined)) {
        throw new UsageError('--container cannot be combined with --sequential or --ttl');
      }
      const mode = container === true ? 'container' : modeOf(ttl !== undefined, sequential === true);
      const how = { mode, createParents: parents === true, ...(ttl !== undefined && { ttlMs: ttl }) };
      const data = await dataOf(text);
      const created = await withClient(options, (client) => client.create(path, data, how));
      await show(options, { path: created }, () => [created]);
    });

const modeOf = (hasTtl: boolean, isSequential: boolean): CreateMode =>
  hasTtl ? (isSequential ? 'ttl-sequential' : 'ttl') : isSequential ? 'persistent-sequential' : 'persistent';
