import type { Command } from '@commander-js/extra-typings';
import { CommandFailedError, Exit } from '../../command.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../table.js';
import { keyFileOption } from './document-options.js';
import type { ImportResult } from './import-all.js';

/**
 * Prints the table of releases, and then the warnings, because the table alone would suggest that everything was imported.
 * @throws Exit if a release failed
 */
export async function showImport(
  options: Parameters<typeof show>[0],
  results: readonly ImportResult[],
  warnings: readonly string[],
): Promise<void> {
  await show(options, results, () =>
    tableOf([
      ['scope', 'documents', 'result'],
      ...results.map((row) => [row.scope, row.documents.join(' '), row.result]),
    ]),
  );
  printNotes(warnings);
  if (results.some(({ isFailed }) => isFailed)) throw new Exit();
}

export function printNotes(lines: readonly string[] = []): void {
  for (const line of lines) console.error(`corral: ${withoutControls(line)}`);
}

/** Defines an import with the flags that all have. */
export const importCommand = (group: Command, name: string, what: string, description: string) =>
  viaPlatform(group.command(name))
    .summary(what)
    .description(`Release ${what}, one release for each application. ${description}Unchanged documents are skipped.`)
    .argument('<path>', what)
    .option('--dry-run', 'preview without publishing')
    .option('--force', 'import although some keys or files are skipped, or running replicas reject the result')
    .addOption(keyFileOption())
    .addOption(outputOption());

/** @throws CommandFailedError if an import would leave something out, and its user has not accepted that */
export function refuseSkipping(
  skipped: readonly string[],
  options: { readonly dryRun?: boolean; readonly force?: boolean },
): void {
  if (skipped.length > 0 && options.force !== true && options.dryRun !== true)
    throw new CommandFailedError(
      withoutControls(`${skipped.join('; ')}; nothing was released. To import the rest, pass --force`),
    );
}
