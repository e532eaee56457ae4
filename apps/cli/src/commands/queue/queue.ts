import type { Command } from '@commander-js/extra-typings';
import { namesBelow } from '@corral/api/internal';
import { CallTimeoutError } from '@corral/client';
import { PriorityQueue } from '@corral/recipes';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { durationMs, wholeNumber } from '../../command-line/parsers.js';
import { CommandFailedError, ExitCode } from '../../command.js';
import { dataOf } from '../../data-of.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { dataInWords } from '../znodes/get.js';

const ROOT = '/queues';

const pathOf = (name: string): string => (name.startsWith('/') ? name : `${ROOT}/${name}`);

const ofQueue = (group: Command, name: string, summary: string) =>
  connected(group.command(name))
    .summary(summary)
    .argument('<queue>', `a znode below ${ROOT}, or a path that begins with /`);

/** `corral queue list|status|put|take` */
export const queue: DefineCommand = (group) => {
  connected(group.command('list'))
    .summary('list the queues')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral queue list'] }))
    .action(async (options) => {
      const names = await withClient(options, (client) => namesBelow(client, ROOT));
      await show(options, names, () => names);
    });
  ofQueue(group, 'status', 'show how many messages there are')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral queue status mails'] }))
    .action(async (name, options) => {
      const counts = await withClient(options, async (client) => {
        const count = async (part: string): Promise<number> =>
          (await namesBelow(client, `${pathOf(name)}/${part}`)).length;
        const [messages, taken, dead] = await Promise.all([count('entries'), count('locks'), count('dead')]);
        return { messages, taken, dead };
      });
      await show(options, counts, () => tableOf([Object.keys(counts), Object.values(counts).map(String)]));
    });
  ofQueue(group, 'put', 'add a message')
    .argument('<data>', 'the text, or - to read it from standard input')
    .option('--priority <n>', 'from 0, which is delivered first, to 999; 100 by default', wholeNumber)
    .addHelpText('after', notes({ examples: ['corral queue put mails "to: ada"'] }))
    .action(async (name, text, { priority, ...options }) => {
      const data = await dataOf(text);
      const how = priority === undefined ? {} : { priority };
      await withClient(options, (client) => new PriorityQueue(client, pathOf(name)).put(data, how));
    });
  defineTake(group);
};

function defineTake(group: Command): void {
  ofQueue(group, 'take', 'take a message and print it')
    .description('Wait for a message, print it, and remove it from the queue.')
    .option('--timeout <duration>', 'maximum time to wait', durationMs)
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral queue take mails --timeout 1s'],
        exitCodes: { [ExitCode.waitTimeout]: 'timed out waiting' },
      }),
    )
    .action((name, { timeout: timeoutMs, ...options }) =>
      withClient(options, async (client) => {
        try {
          const message = await new PriorityQueue(client, pathOf(name)).take({ timeoutMs });
          if (options.output === 'table') process.stdout.write(Buffer.concat([message.data, Buffer.from('\n')]));
          else await show(options, dataInWords(message.data), () => []);
          await message.acknowledge();
        } catch (error) {
          if (!(error instanceof CallTimeoutError)) throw error;
          const why = `no message came to ${name} in ${timeoutMs} ms`;
          throw new CommandFailedError(why, { cause: error, exitCode: ExitCode.waitTimeout });
        }
      }),
    );
}
