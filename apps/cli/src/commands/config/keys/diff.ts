import type { Command } from '@commander-js/extra-typings';
import { checkScope, documentId } from '@corral/live-config/internal';
import { notes } from '../../../command-line/command-table.js';
import { listed, wholeNumber } from '../../../command-line/parsers.js';
import { UsageError } from '../../../command.js';
import { colouredDiff } from '../../../output/coloured-diff.js';
import { outputOption, show } from '../../../output/output-option.js';
import { flagLines } from '../as-code/plan-lines.js';
import { keyFileOption, ofScope } from '../document-options.js';
import { withStore } from '../with-store.js';
import { compareSides, differenceLines, sidesOf } from './comparison.js';

const EXAMPLES = [
  'corral config diff shop/web 1',
  'corral config diff shop/web 1 2',
  'corral config diff shop/web outlet/web',
];

const releaseOrScope = (text: string): number | string => (/^[-+\d.]*$/u.test(text) ? wholeNumber(text) : text);

export function defineDiff(parent: Command): void {
  ofScope(parent, 'diff', 'compare two releases, or two scopes')
    .description(
      'Compare two releases of a scope, or the effective keys of two scopes. A scope may begin with its context, as in staging:shop/web.',
    )
    .argument('<from>', 'another scope, or the number of a release; 0 is before the first', releaseOrScope)
    .argument('[to]', 'another release; the current one by default', wholeNumber)
    .option('--profiles <names>', 'compare scopes with these profiles', listed)
    .addOption(keyFileOption())
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: EXAMPLES }))
    .action(async (first, from, to, options) => {
      if (typeof from === 'string') {
        if (to !== undefined) throw new UsageError('give either two scopes, or one scope and its releases');
        const [left, right] = sidesOf([first, from], options);
        const { differences } = await compareSides(left!, right!, options.profiles);
        const rows = differences.map(({ heldBack, isNestedDifferently, name, source, target }) => ({
          name,
          source,
          target,
          heldBack,
          isNestedDifferently,
        }));
        return show(options, rows, () => differenceLines(left!, right!, differences));
      }
      const { options: connection, scope } = sidesOf([first], options)[0]!;
      const diff = await withStore(connection, async (store) =>
        store.diff({ ...checkScope(scope), from, to: to ?? (await store.status(checkScope(scope))).release }),
      );
      return show(options, diff, () =>
        diff.documents.flatMap((document) => [
          `${document.kind} ${documentId(document)}`,
          ...flagLines(document),
          ...colouredDiff(document.text),
        ]),
      );
    });
}
