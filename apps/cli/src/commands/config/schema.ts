import type { Command } from '@commander-js/extra-typings';
import { checkScope } from '@corral/live-config/internal';
import { notes } from '../../command-line/command-table.js';
import { UsageError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import { parseSchema } from './as-code/read-folder.js';
import { ofScope } from './document-options.js';
import { readText } from './read-spec.js';
import { releaseChange } from './release-change.js';
import { withStore } from './with-store.js';

const DESCRIPTION = `Print the JSON Schema of a document, or bind a file to it as its schema. From
then on, a release that breaks the schema is rejected. Binding is a release, too: the document has
to satisfy the schema already.`;

/** `corral config schema SCOPE DOCUMENT [FILE]` */
export function defineSchema(parent: Command): void {
  ofScope(parent, 'schema', 'print or bind the JSON Schema of a document')
    .description(DESCRIPTION)
    .argument('<document>', 'its name, or "*" for the merged configuration')
    .argument('[file]', 'the schema, or - for standard input')
    .option('--delete', 'remove the schema')
    .option('-m, --comment <text>', 'comment for the history')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral config schema shop/web main web.schema.json', 'corral config schema shop/web main'],
      }),
    )
    .action(async (scope, name, file, { comment = `schema of ${name}`, delete: isDeleted, ...options }) => {
      if (file === undefined && isDeleted !== true) {
        const schema = await withStore(options, (store) => store.schema({ ...checkScope(scope), name }));
        return show(options, schema, () => [JSON.stringify(schema, undefined, 2)]);
      }
      if (file !== undefined && isDeleted === true) throw new UsageError('--delete takes no file');
      const schema = file === undefined ? null : parseSchema(file, await readText(file));
      if (file !== undefined && schema === null)
        throw new UsageError(`${file} holds null, which is no schema; to remove the schema, use --delete`);
      return releaseChange(scope, { ...options, comment }, { schemas: { [name]: schema } });
    });
}
