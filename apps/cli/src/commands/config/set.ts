import { type Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { KeyEdit } from '@corral/live-config';
import { SHARED_DOCUMENT } from '@corral/live-config/internal';
import { notes } from '../../command-line/command-table.js';
import { emergencyOption, keyFileOption, keyOf, ofScope, releasing, sharedOption } from './document-options.js';
import { dryRunOption, releaseChange } from './release-change.js';
import { timed } from './schedule.js';

const DESCRIPTION = `Set keys in the documents that have them, and publish the result. Other values and
comments are kept. The text is read as the type that the key has, or is refused; --type changes
the type. For a new key, it is read as JSON if possible. A value that is encrypted stays encrypted. {corral:ref:KEY} refers to another key, and {corral:shared:KEY} to a shared value. Put a step with dots in quotes: 'limits."api.example.com"=5'.`;

export function defineSet(parent: Command): void {
  releasing(timed(ofScope(parent, 'set', 'set values in a document')))
    .description(DESCRIPTION)
    .argument('<name=value...>', 'such as currency=EUR, server.port=8080 or hosts[1]=b', assignments)
    .addOption(
      new Option('--type <type>', 'how the values are read, whatever they replace').choices([
        'json',
        'string',
      ] as const),
    )
    .option('--document <name>', 'created if missing; by default the one that has the key, or else main')
    .addOption(sharedOption())
    .option('--profile <name>', 'the document of a profile')
    .addOption(dryRunOption())
    .addOption(emergencyOption())
    .addOption(keyFileOption())
    .addHelpText(
      'after',
      notes({ examples: ['corral config set shop/web currency=EUR', 'corral config set shop/web server.port=8080'] }),
    )
    .action((scope, values, { document: named, profile, shared, type, ...options }) => {
      const document = shared ? SHARED_DOCUMENT : named;
      const key = document === undefined ? { name: undefined, profile } : keyOf(document, profile);
      const edits = values.map((value) => ({ ...value, type, document: key.name, profile: key.profile }));
      return releaseChange(scope, options, { edits });
    });
}

function assignments(given: string, before: readonly KeyEdit[] = []): readonly KeyEdit[] {
  const [, name, text] = /^([^=]+)=([^]*)$/.exec(given) ?? [];
  if (name === undefined || text === undefined) throw new InvalidArgumentError('Write it as currency=EUR.');
  return [...before, { name, text }];
}
