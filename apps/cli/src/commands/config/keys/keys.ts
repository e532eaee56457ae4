import type { Command } from '@commander-js/extra-typings';
import type { EffectiveKey, ListedDeclaredKey } from '@corral/live-config';
import { describeScope, documentId, type Referrer, SHARED_DOCUMENT } from '@corral/live-config/internal';
import { notes } from '../../../command-line/command-table.js';
import { listed } from '../../../command-line/parsers.js';
import { outputOption, show } from '../../../output/output-option.js';
import { viaPlatform } from '../../../platform/platform-options.js';
import { tableOf } from '../../../print-lines.js';
import {
  emergencyOption,
  keyFileOption,
  ofScope,
  printWarnings,
  releasing,
  sharedOption,
} from '../document-options.js';
import { dryRunOption, releaseChange } from '../release-change.js';
import { timed } from '../schedule.js';
import { withStore } from '../with-store.js';
import { cellOf, readKeys } from './comparison.js';

/** `corral config keys|search` */
export function defineKeyReads(parent: Command): void {
  ofScope(parent, 'keys', 'list the effective keys and their origins')
    .option('--profiles <names>', 'as instances with these profiles see them', listed)
    .addOption(keyFileOption())
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config keys shop/web'] }))
    .action(async (scope, options) => {
      const table = await readKeys({ scope, options }, options.profiles);
      const declared = new Map(table.declared?.map((key) => [key.name, key]));
      const rows = [
        ...table.keys.map((key) => rowOf(key, declared.get(key.name))),
        ...[...declared.values()].filter(({ isSet }) => !isSet).map(rowOfUnset),
      ];
      await show(options, table.keys, () => tableOf([['key', 'value', 'from', 'changed by', 'notes'], ...rows]));
    });
  viaPlatform(parent.command('search'))
    .summary('find a text in all keys and values')
    .description(
      'Search the names and values in all applications and profiles that you may read, ignoring case. Secrets are searched only if you may read them, and are never printed.',
    )
    .argument('<text>', 'such as a host name')
    .option('--namespace <name>', 'search only this namespace')
    .addOption(keyFileOption())
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config search db-1'] }))
    .action(async (text, { namespace, ...options }) => {
      const found = await withStore(options, (store) => store.searchKeys({ text, namespace }));
      const rows = found.matches.map(
        ({ document, isRollingOut, name = '', profile, referrers, scope, text: value }) => [
          describeScope(scope),
          documentId({ name: document, profile }) + (isRollingOut === true ? ' (rolling out)' : ''),
          name,
          referrers === undefined ? value : `${value} (${usedBy(referrers)})`,
        ],
      );
      await show(options, found, () =>
        rows.length === 0 ? ['no matches'] : tableOf([['scope', 'document', 'key', 'value'], ...rows]),
      );
      printWarnings([
        ...(found.total > rows.length
          ? [`these are ${rows.length} of ${found.total} matches; search for more text`]
          : []),
        ...(found.unsearchedSecrets === undefined
          ? []
          : [`secrets that were not searched: ${found.unsearchedSecrets}; that needs the role reader, or their key`]),
        ...found.unreadable.map((scope) => `${describeScope(scope)} cannot be read, and was not searched`),
      ]);
    });
}

const usedBy = (referrers: readonly Referrer[]): string =>
  `used by ${referrers.map(({ name, scope }) => `${name} in ${scope}`).join(', ')}`;

const rowOfUnset = ({ allowed, defaultText, name }: ListedDeclaredKey): string[] => [
  name,
  cellOf(defaultText),
  'the service',
  '',
  allowed,
];

function rowOf(key: EffectiveKey, declared: ListedDeclaredKey | undefined): string[] {
  const { awaitsRestart, changed, document, isEnvironmentKey, isInherited, isSecret, isUnread, name, profile, text } =
    key;
  return [
    name,
    cellOf(text),
    `${isInherited === true ? 'defaults, ' : ''}${documentId({ name: document, profile })}`,
    changed?.mayBeOlder === true
      ? `release ${changed.release} or earlier`
      : `${changed?.author} in release ${changed?.release}`,
    [
      isSecret && 'secret',
      key.isShared && 'shared',
      key.referrers && usedBy(key.referrers),
      isEnvironmentKey && 'environment',
      awaitsRestart && 'needs a restart',
      isUnread && 'no running replica reads it',
      declared?.allowed,
    ]
      .filter(Boolean)
      .join(', '),
  ];
}

export function defineUnset(parent: Command): void {
  releasing(timed(ofScope(parent, 'unset', 'remove keys from their documents')))
    .description(
      'Remove keys or sections, and publish the result. All other lines are kept. An inherited value then applies again.',
    )
    .argument('<key...>', 'such as server.port')
    .option('--document <name>', 'only from this document')
    .addOption(sharedOption())
    .option('--profile <name>', 'from the documents of a profile')
    .addOption(dryRunOption())
    .addOption(emergencyOption())
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config unset shop/web server.port'] }))
    .action((scope, names, { document, profile, shared, ...options }) =>
      releaseChange(scope, options, {
        edits: names.map((name) => ({ name, document: shared ? SHARED_DOCUMENT : document, profile, unset: true })),
      }),
    );
}
