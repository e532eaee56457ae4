import { type Command, Option, type OptionValues } from '@commander-js/extra-typings';
import type { ScheduledChange } from '@corral/live-config';
import { checkScope, describeScope, utcText } from '@corral/live-config/internal';
import { notes } from '../../command-line/command-table.js';
import { durationText, lifetimeMs } from '../../command-line/parsers.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { diffLines, printable } from './as-code/plan-lines.js';
import { ofScope } from './document-options.js';
import { withStore } from './with-store.js';

const KEYS_SHOWN_MAX = 5;

export interface TimeFlags {
  readonly at?: string | undefined;
  readonly for?: number | undefined;
}

/** Adds the flags of `TimeFlags` to a command that ends in `releaseChange`. */
export function timed<Args extends unknown[], Own extends OptionValues>(
  command: Command<Args, Own>,
): Command<Args, Own & Pick<TimeFlags, 'at' | 'for'>> {
  const at = new Option('--at <time>', 'release it later, as at "2027-03-01 18:00 Europe/Berlin" or "18:00 UTC"');
  const lasting = new Option('--for <duration>', 'revert its keys afterwards, unless someone has changed them since');
  return command
    .addOption(at.conflicts(['emergency', 'wait', 'confirmed']))
    .addOption(lasting.argParser(lifetimeMs)) as never;
}

/** `corral config scheduled|cancel` */
export function defineSchedule(parent: Command): void {
  ofScope(parent, 'scheduled', 'list the changes that have a time')
    .description('List the changes and reverts that wait for their time, and then those that have ended.')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config scheduled shop/web'] }))
    .action(async (scope, options) => {
      const { changes } = await withStore(options, (store) => store.scheduledChanges(checkScope(scope)));
      await show(options, changes, () =>
        changes.length === 0 ? [`${scope} has no scheduled changes`] : tableOf([COLUMNS, ...changes.map(rowOf)]),
      );
    });
  ofScope(parent, 'cancel', 'cancel a scheduled change')
    .description('Cancel a scheduled change, or dismiss its failure. Cancelling a revert keeps the temporary values.')
    .argument('<id>', 'as "corral config scheduled" lists it')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config cancel shop/web ID'] }))
    .action(async (scope, id, options) => {
      const change = await withStore(options, (store) => store.cancelScheduled({ ...checkScope(scope), id }));
      await show(options, change, () => [`${change.status === 'failed' ? 'dismissed' : 'cancelled'} ${id}`]);
    });
}

const COLUMNS = ['id', 'due', 'status', 'author', 'change', 'note'];

function rowOf({ atMs, author, comment, forMs, id, keys, outcome, reverts, status }: ScheduledChange): string[] {
  const names = keys.slice(0, KEYS_SHOWN_MAX).map(({ document, name }) => name || document);
  if (keys.length > KEYS_SHOWN_MAX) names.push(`and ${keys.length - KEYS_SHOWN_MAX} more`);
  return [
    id,
    atMs === undefined ? 'when approved' : utcText(atMs),
    outcome?.release === undefined ? status : `released as ${outcome.release}`,
    author,
    `${reverts === undefined ? '' : 'revert '}${names.join(' ')}${lastingText(forMs)}`,
    outcome?.reason ?? (outcome?.by === undefined ? comment : `by ${outcome.by}`),
  ];
}

export const lastingText = (forMs: number | undefined): string =>
  forMs === undefined ? '' : ` for ${durationText(forMs)}`;

export function scheduledLines({ atMs, documents, forMs, id, scope }: ScheduledChange): string[] {
  const changes = documents.length === 0 ? ['it has these values now'] : diffLines(documents);
  return [
    `scheduled ${describeScope(scope)} ${id} at ${utcText(atMs!)}${lastingText(forMs)}`,
    ...changes.map((line) => printable(`  ${line}`)),
  ];
}
