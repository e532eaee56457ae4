import { type Command, Option } from '@commander-js/extra-typings';
import { sourceFormatOf } from '@corral/importers';
import {
  checkScope,
  documentId,
  type DocumentInfo,
  isBlank,
  limits,
  SOURCE_FORMATS,
} from '@corral/live-config/internal';
import { notes } from '../../command-line/help-text.js';
import { CommandFailedError } from '../../command.js';
import { emergencyOption, keyFileOption, keyOf, ofScope, reapplyOption, releasing } from './document-options.js';
import { rememberedName } from './file-name.js';
import { readText } from './read-text.js';
import { dryRunOption, releaseChange } from './release-change.js';
import { isSectionOf, springSections } from './spring-sections.js';
import { withWritableStore } from './with-store.js';
import { warnOfDoubts } from './yaml-doubts.js';

export function definePublish(parent: Command): void {
  releasing(ofScope(parent, 'publish', 'release a file as a document'))
    .description(
      'Release what has changed in a file since it was last published from its path. Keys from other files and edits by hand stay.',
    )
    .argument('<file>', 'the document, or - for standard input')
    .option('--document <name>', 'its name', 'main')
    .option('--profile <name>', 'only applications with this profile see it')
    .addOption(new Option('--format <format>', 'inferred from the file name by default').choices(SOURCE_FORMATS))
    .addOption(reapplyOption())
    .addOption(dryRunOption())
    .addOption(emergencyOption())
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config publish shop/web web.yaml --comment "more workers"'] }))
    .action(async (scope, file, { document: name, format: given, profile, ...options }) => {
      const content = await readText(file);
      const format = given ?? (file === '-' ? 'yaml' : sourceFormatOf(file));
      const sizeBytes = Buffer.byteLength(content);
      if (sizeBytes > limits.documentBytesMax)
        throw new CommandFailedError(
          `${file} has ${sizeBytes} bytes, and a document may have at most ${limits.documentBytesMax}`,
        );
      // An empty file is more likely the result of a failed export than a request to remove the configuration.
      if (isBlank(format, content)) {
        throw new CommandFailedError(
          `${file} is empty; to remove the document, run: corral config delete ${scope} ${name}`,
        );
      }
      const key = keyOf(name, profile);
      const split =
        format === 'yaml' || format === 'properties' ? springSections(content, file, key, format) : undefined;
      const sections = split ?? [{ ...key, content }];
      const { documents: stored } = await withWritableStore(options, scope, (store) =>
        store.documents(checkScope(scope)),
      );
      if (given === undefined && format === 'text')
        checkIsText(
          file,
          stored.find((each) => documentId(each) === documentId(key)),
        );
      const written = new Set(sections.map(documentId));
      const outdated = stored.filter((each) => isSectionOf(key, each) && !written.has(documentId(each)));
      const changes = [
        ...sections.map((section) => ({ ...section, format })),
        ...outdated.map((each) => ({ name: each.name, profile: each.profile, delete: true })),
      ];
      // A split file needs no warning, because its sections have been rewritten to the values that Spring reads in them.
      if (split === undefined) warnOfDoubts(format, content, file);
      await releaseChange(scope, options, { changes, file: rememberedName(file), reapply: options.reapply });
    });
}

/** A file whose name tells no format is plain text, which has no values. @throws CommandFailedError if it would replace values */
function checkIsText(file: string, before: DocumentInfo | undefined): void {
  if (before === undefined)
    console.error(`corral: ${file} is published as plain text and gives no values; --format names another format`);
  if (before === undefined || before.format === 'text') return;
  throw new CommandFailedError(
    `the name of ${file} tells no format, and plain text would remove all values of ${documentId(before)}; name the format with --format`,
  );
}
