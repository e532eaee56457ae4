import type { Command } from '@commander-js/extra-typings';
import { InvalidOptionError } from '@corral/client';
import { PlanOutdatedError, UnknownGroupError } from '@corral/sharding';
import { CommandFailedError } from '../../command.js';
import { durationMs } from '../../command-line/parsers.js';
import { type PlatformOptions, viaPlatform } from '../../platform/platform-options.js';
import { isProblem } from '../../platform/problems.js';
import { withEither } from '../../platform/with-either.js';
import { platformShards } from './platform-shards.js';
import { ensembleShards, type ShardPort } from './shard-port.js';

const TIMEOUT_MS = 30_000;

/** A command about one group of shards. */
export const ofGroup = (parent: Command, name: string, summary: string) =>
  viaPlatform(parent.command(name))
    .summary(summary)
    .argument('<group>', 'a shard group')
    .option('--timeout <duration>', 'maximum time to wait', durationMs, TIMEOUT_MS);

/** Runs with the group. Its errors are complete for an operator. */
export async function withGroup<T>(
  options: PlatformOptions & { readonly timeout: number },
  name: string,
  run: (group: ShardPort) => Promise<T>,
): Promise<T> {
  const explained = async (group: ShardPort): Promise<T> => {
    try {
      return await run(group);
    } catch (error) {
      if (error instanceof UnknownGroupError || isProblem(error, 'not-found')) {
        const advice = `"corral shard list" shows them, "corral shard create ${name} 64" makes it`;
        throw new CommandFailedError(`there is no group of shards ${name}; ${advice}`, { cause: error });
      }
      if (error instanceof InvalidOptionError) {
        // The argument of a command has another name than the option of the library.
        const sentence = error.message
          .replace(/^(?:without|pin\.worker): must/, 'the worker must')
          .replace(/^(?:pin\.shard|unpin|split\.shard): must/, 'the shard must');
        throw new CommandFailedError(sentence, { cause: error });
      }
      if (error instanceof PlanOutdatedError) throw new CommandFailedError(error.message, { cause: error });
      throw error;
    }
  };
  return withEither(options, {
    ensemble: (client) => explained(ensembleShards(client, name, options.timeout)),
    platform: (platform) => explained(platformShards(platform, name, options.timeout)),
  });
}

/** A number of shards, or their names with commas between them. */
export const divisionOf = (text: string): number | readonly string[] =>
  /^\d+$/.test(text) ? Number(text) : text.split(',');
