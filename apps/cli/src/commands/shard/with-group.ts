import type { Command } from '@commander-js/extra-typings';
import { isProblem, type RequestOf, type ResultOf, type ShardingApi } from '@corral/api';
import { CommandFailedError, UsageError } from '../../command.js';
import { durationMs } from '../../command-line/parsers.js';
import { type PlatformOptions, viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';

const TIMEOUT_MS = 30_000;
/** The fields of a change, as the command line knows them. */
const ARGUMENTS = new Map<string, string>([
  ...['with', 'without', 'pin.worker'].map((field) => [field, 'the worker'] as const),
  ['reassign', 'reassign'],
  ...['unpin', 'pin.shard', 'split.shard'].map((field) => [field, 'the shard'] as const),
]);

/** A command about one group of shards. */
export const ofGroup = (parent: Command, name: string, summary: string) =>
  viaPlatform(parent.command(name))
    .summary(summary)
    .argument('<group>', 'a shard group')
    .option('--timeout <duration>', 'maximum time to wait', durationMs, TIMEOUT_MS);

type GroupOptions = PlatformOptions & { readonly timeout: number };
type GroupOperation = Exclude<keyof ShardingApi, 'list'>;

/** Runs one operation on a group within `--timeout`. */
export function onGroup<Name extends GroupOperation>(
  options: GroupOptions,
  operation: Name,
  request: RequestOf<ShardingApi[Name]>,
): Promise<ResultOf<ShardingApi[Name]>> {
  const { group } = request;
  // A move has the time in its request, and must be able to answer after it.
  const call = { timeoutMs: operation === 'move' ? undefined : options.timeout };
  return withApi(options, ({ sharding }) =>
    (sharding[operation](request as never, call) as Promise<ResultOf<ShardingApi[Name]>>).catch((error: unknown) => {
      const invalid = isProblem(error, 'invalid-input') ? error.extras.errors?.[0] : undefined;
      if (invalid?.field === 'group') throw new UsageError((error as Error).message);
      const argument = invalid && ARGUMENTS.get(invalid.field);
      if (argument !== undefined) throw new CommandFailedError(`${argument} ${invalid!.message}`, { cause: error });
      if (!isProblem(error, 'not-found') || error.extras.members?.reason !== undefined) throw error;
      const advice = `"corral shard list" shows them, "corral shard create ${group} 64" makes it`;
      throw new CommandFailedError(`there is no group of shards ${group}; ${advice}`, { cause: error });
    }),
  );
}

/** Makes a change that needs no plan. */
export async function changeGroup(options: GroupOptions, change: RequestOf<ShardingApi['apply']>): Promise<void> {
  await onGroup(options, 'apply', change);
}

/** A number of shards, or their names with commas between them. */
export function divisionOf(text: string | undefined): { readonly shards?: number; readonly names?: readonly string[] } {
  if (text === undefined) return {};
  return /^\d+$/.test(text) ? { shards: Number(text) } : { names: text.split(',') };
}
