import { type Command, Option } from '@commander-js/extra-typings';
import { mergedValues, sourceFormatOf, type SpringDocument, springDocuments } from '@corral/importers';
import type { DocumentKey } from '@corral/live-config';
import {
  checkScope,
  documentId,
  type DocumentInfo,
  isBlank,
  limits,
  mergeOptionsOf,
  NAME_PATTERN,
  SOURCE_FORMATS,
} from '@corral/live-config/internal';
import { basename, resolve } from 'node:path';
import { notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { emergencyOption, keyFileOption, keyOf, merging, ofScope, releasing } from './document-options.js';
import { readText } from './read-spec.js';
import { dryRunOption, releaseChange } from './release-change.js';
import { withWritableStore } from './with-store.js';
import { warnOfDoubts } from './yaml-doubts.js';

export function definePublish(parent: Command): void {
  releasing(
    merging(ofScope(parent, 'publish', 'release a file as a document'), 'that of the file, without its directories'),
  )
    .description(
      'Release what has changed in a file since it was last published under its name. Keys from other files and edits by hand stay.',
    )
    .argument('<file>', 'the document, or - for standard input')
    .option('--document <name>', 'its name', 'main')
    .option('--profile <name>', 'only applications with this profile see it')
    .addOption(new Option('--format <format>', 'inferred from the file name by default').choices(SOURCE_FORMATS))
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
          content,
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
      await releaseChange(scope, options, {
        changes,
        file: options.source ?? pathOf(file),
        ...mergeOptionsOf(options),
        // A platform of 0.7.0 would take the file for a new one, and keep the keys that it deletes. This field makes it refuse the request.
        take: options.take ?? [],
      });
    });
}

/** A section, an object or an assignment. The files of nginx and HAProxy, XML and certificates begin with none of them. */
const START_OF_KEYS = /^\s*(?:[[{]|---\s*$|(?:export )?[\w.-]+\s*[=:])/u;

/** A file whose name tells no format is plain text, which has no values. @throws CommandFailedError if it seems to have or replace some */
function checkIsText(file: string, content: string, before: DocumentInfo | undefined): void {
  const firstLine = content.split('\n').find((line) => /^\s*[^\s#;]/u.test(line)) ?? '';
  if (before === undefined && !file.endsWith('.txt') && START_OF_KEYS.test(firstLine)) {
    throw new CommandFailedError(
      `the name of ${file} tells no format, and as plain text its keys would give no values; name the format with --format, convert an INI file to TOML, or pass --format text if programs read the file whole`,
    );
  }
  if (before === undefined)
    console.error(`corral: ${file} is published as plain text and gives no values; --format names another format`);
  if (before === undefined || before.format === 'text') return;
  throw new CommandFailedError(
    `the name of ${file} tells no format, and plain text would remove all values of ${documentId(before)}; name the format with --format`,
  );
}

/**
 * A pipe has no name. The platform takes the last part of a path for the name, and needs the rest only to tell apart the files of one name
 * that 0.7.0 has stored.
 */
function pathOf(file: string): string {
  if (file === '-' || /^\/(?:dev|proc)\/(?:stdin|fd|self)\b/u.test(file)) return '-';
  return resolve(file).slice(-limits.hostLengthMax);
}

// A Spring `application.yml` has sections, divided by `---`, or by `#---` in a properties file. A section may apply to some profiles only.
// Each section becomes a document.

const SPRING_FILE = /^(?:application|bootstrap)\b/u;
const IMPORT = 'corral config import spring takes such files';

interface Section extends DocumentKey {
  readonly content: string;
}

/** Whether the document has come from a section of the file that is published under this key. */
export const isSectionOf = ({ name, profile }: DocumentKey, document: DocumentKey): boolean =>
  document.name.startsWith(`${name}.section-`) &&
  (profile === undefined ? !document.name.includes('-of-') : document.name.endsWith(`-of-${profile}`));

/**
 * Splits a Spring file into its sections. Returns `undefined` for any other file, and for one without sections.
 * @throws CommandFailedError if Corral would merge them differently
 */
export function springSections(
  content: string,
  file: string,
  key: DocumentKey,
  format: 'properties' | 'yaml' = 'yaml',
): Section[] | undefined {
  if (!/[\n\r][#!]?---/u.test(content.trimStart())) return undefined;
  const documents = springDocuments(format, content, file);
  const hasProfiles = documents.some(({ activation }) => activation !== undefined);
  // A properties file without profiles is not split, because it means the same either way.
  if (documents.length < 2 || !(hasProfiles || (format === 'yaml' && SPRING_FILE.test(basename(file)))))
    return undefined;
  if (hasProfiles && key.profile !== undefined)
    throw new CommandFailedError(`${file} names its own profiles; publish it without --profile`);
  checkMergesAlike(documents, file);
  const sections = documents.flatMap(({ activation = [key.profile], content: text }, index) => {
    // The number is padded, because documents are merged in the order of their names.
    const section = `${key.name}.section-${String(index + 1).padStart(3, '0')}${key.profile === undefined ? '' : `-of-${key.profile}`}`;
    return activation.map((profile) => ({
      name: index === 0 && profile === key.profile ? key.name : section,
      profile,
      content: text,
    }));
  });
  return documents[0]!.activation === undefined
    ? sections
    : [{ ...key, content: format === 'yaml' ? '{}\n' : '' }, ...sections];
}

/**
 * Throws if Corral would merge the sections differently. In Corral, a profile's value always wins over a general one, whereas in Spring the
 * later section wins.
 */
function checkMergesAlike(documents: readonly SpringDocument[], file: string): void {
  const ofProfiles = new Set<string>();
  for (const document of documents) {
    const expression = document.activation?.find((each) => each === 'default' || !NAME_PATTERN.test(each));
    if (expression !== undefined)
      throw new CommandFailedError(`${file} has a section for "${expression}", which is no plain profile; ${IMPORT}`);
    for (const name of mergedValues([document]).keys()) {
      if (document.activation !== undefined) ofProfiles.add(name);
      else if (ofProfiles.has(name))
        throw new CommandFailedError(`${file} sets ${name} for all profiles after it has set it for one; ${IMPORT}`);
    }
  }
}
