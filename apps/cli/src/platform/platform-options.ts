/** Options of the commands that also work through a platform. The token has no option of its own: every user of a machine can see a command line. */
import { type Command, Option, type OptionValues } from '@commander-js/extra-typings';
import { UsageError } from '../command.js';
import { connected, CONNECTION_HEADING, type ConnectionOptions, variablesOf } from '../ensemble/connection-options.js';

export type PlatformOptions = ConnectionOptions & {
  readonly url?: string | undefined;
  readonly tokenFile?: string | undefined;
};

const OPTIONS = [
  ['--url <urls>', 'use these platforms, not the ensemble [CORRAL_URL]'],
  ['--token-file <file>', 'their token [CORRAL_TOKEN_FILE], or [CORRAL_TOKEN]'],
] as const;

/** Adds the options of a command that works on the ensemble or through a platform. */
export function viaPlatform<Args extends unknown[], Own extends OptionValues, Global extends OptionValues>(
  command: Command<Args, Own, Global>,
): Command<Args, Own & PlatformOptions, Global> {
  for (const [flags, description] of OPTIONS) {
    command.addOption(new Option(flags, description).helpGroup(CONNECTION_HEADING));
  }
  return connected(command);
}

/** The platforms to use, or `undefined` for the ensemble. An option wins over a variable, and CORRAL_URL over CORRAL_SERVER. */
export function platformUrlsOf(
  { chosenContext, server, url }: PlatformOptions,
  environment: NodeJS.ProcessEnv = variablesOf({ chosenContext }),
): string[] | undefined {
  if (server !== undefined && url !== undefined) throw new UsageError('use either --url or --server');
  const text = url ?? (server === undefined ? environment['CORRAL_URL'] || undefined : undefined);
  return text?.split(',').map((part) => part.trim());
}
