import type { Command } from '@commander-js/extra-typings';
import type { ConfigApi } from '@corral/api';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import { Progress } from '../../output/progress.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { exportPathOf, schemaPathOf } from './as-code/read-folder.js';
import { contentsOf } from './stored-scopes.js';
import { withStore } from './with-store.js';

/** `corral config export NAMESPACE DIR` */
export function defineExport(parent: Command): void {
  viaPlatform(parent.command('export'))
    .summary('write the documents of a namespace to files')
    .description(
      'Write the documents of a namespace and their schemas to a new directory, for "corral config import corral" on another ensemble. Encrypted values stay encrypted, and need the same namespace and keys there.',
    )
    .argument('<namespace>', 'with all of its applications')
    .argument('<dir>', 'the new directory')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config export shop shop-config'] }))
    .action(async (namespace, directory, options) => {
      if (existsSync(directory) && readdirSync(directory).length > 0) {
        throw new CommandFailedError(`${directory} is not empty; name a new directory`);
      }
      const { documents, schemas } = await withStore(options, (store) => exportAll(store, namespace, directory));
      if (documents + schemas === 0)
        throw new CommandFailedError(`namespace ${namespace} has no documents; "corral config list" shows them`);
      await show(options, { directory, documents, schemas }, () => [
        `wrote ${directory}, documents: ${documents}, schemas: ${schemas}`,
      ]);
    });
}

interface Exported {
  readonly documents: number;
  readonly schemas: number;
}

async function exportAll(store: ConfigApi, namespace: string, directory: string): Promise<Exported> {
  const progress = new Progress('documents');
  const write = (path: string, text: string): void => {
    const file = join(directory, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { mode: 0o600 });
    progress.add();
  };
  const counts = { documents: 0, schemas: 0 };
  for await (const { application, documents, schemas: byName } of contentsOf(store, namespace)) {
    const [scope, schemas] = [{ namespace, application }, Object.entries(byName)];
    for (const document of documents) write(exportPathOf(scope, document), document.content);
    for (const [name, schema] of schemas) write(schemaPathOf(scope, name), `${JSON.stringify(schema, undefined, 2)}\n`);
    counts.documents += documents.length;
    counts.schemas += schemas.length;
  }
  progress.end();
  return counts;
}
