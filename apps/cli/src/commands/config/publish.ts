import { type Command, Option } from '@commander-js/extra-typings';
import type { ConfigApi } from '@corral/api';
import {
  copiesForGroups,
  findActiveFile,
  findUncopiedMember,
  type ImportedDocument,
  isSectionOf,
  sourceFormatOf,
  springFileDocuments,
} from '@corral/importers';
import type { DocumentKey, SourceFormat } from '@corral/live-config';
import {
  activeProfilesIn,
  checkScope,
  documentId,
  type DocumentInfo,
  isBlank,
  levelsOf,
  limits,
  mergeLevels,
  mergeOptionsOf,
  SOURCE_FORMATS,
  type StoredDocument,
} from '@corral/live-config/internal';
import { resolve } from 'node:path';
import { notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { emergencyOption, keyFileOption, keyOf, merging, ofScope, releasing } from './document-options.js';
import { readText } from './read-spec.js';
import { dryRunOption, releaseChange } from './release-change.js';
import { timed } from './schedule.js';
import { documentIfAny, withWritableStore } from './with-store.js';
import { warnOfDoubts } from './yaml-doubts.js';

export function definePublish(parent: Command): void {
  releasing(
    merging(
      timed(ofScope(parent, 'publish', 'release a file as a document')),
      'that of the file, without its directories',
    ),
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
      const key = keyOf(name, profile);
      if (isBlank(format, content)) {
        const before = await withWritableStore(options, scope, (store) => documentIfAny(store, scope, key));
        checkMayBeBlank({ file, format, content }, scope, before);
      }
      const maySpring = format === 'yaml' || format === 'properties';
      const split = maySpring ? springFileDocuments(format, content, file, key) : undefined;
      const { copies, stored } = await withWritableStore(options, scope, async (store) => {
        const { documents } = await store.documents(checkScope(scope));
        if (!maySpring) return { stored: documents, copies: [] };
        const known = {
          sections: split ?? [{ ...key, format, content }],
          stored: documents,
          force: options.force === true,
        };
        return { stored: documents, copies: await documentsOfGroups(store, scope, key, known) };
      });
      const sections = [...(split ?? [{ ...key, format, content }]), ...copies];
      if (given === undefined && format === 'text')
        checkIsText(
          file,
          content,
          stored.find((each) => documentId(each) === documentId(key)),
        );
      const written = new Set(sections.map(documentId));
      const outdated = stored.filter((each) => isSectionOf(key, each) && !written.has(documentId(each)));
      const changes = [
        ...sections,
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

/**
 * An empty file is more likely the result of a failed export than a request to remove the configuration. However, a `.env` file often has
 * only comments, and may be published where it replaces no values.
 * @throws CommandFailedError
 */
function checkMayBeBlank(
  { content, file, format }: { readonly content: string; readonly file: string; readonly format: SourceFormat },
  scope: string,
  before: StoredDocument | undefined,
): void {
  const losesNothing = before === undefined || (before.format === 'json' && before.content.trim() === '{}');
  if (format === 'env' && content.includes('#') && losesNothing) return;
  if (before === undefined) throw new CommandFailedError(`${file} is empty; give it values, or leave it out`);
  const profile = before.profile === undefined ? '' : ` --profile ${before.profile}`;
  throw new CommandFailedError(
    `${file} is empty; to remove the document, run: corral config delete ${scope} ${before.name}${profile}`,
  );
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

/**
 * A Spring group stands for several profiles, each of which may be published as a file of its own. Returns the copies that the groups need.
 * @throws CommandFailedError if a new group would lack the values of a stored profile, or a subscriber those of the active one
 */
async function documentsOfGroups(
  store: ConfigApi,
  scope: string,
  key: DocumentKey,
  {
    force,
    sections,
    stored,
  }: { sections: readonly ImportedDocument[]; stored: readonly DocumentKey[]; force: boolean },
): Promise<ImportedDocument[]> {
  if (key.profile === undefined) {
    const active = force ? undefined : findActiveFile(sections, key, stored);
    if (active !== undefined) await checkAllNameProfiles(store, scope, active);
    const member = force ? undefined : findUncopiedMember(sections, key, stored);
    if (member === undefined) return [];
    throw new CommandFailedError(
      `the file activates the profile ${member} for others, which would not get its stored values; pass --force, and then publish the file of ${member} again`,
    );
  }
  const general = stored.filter(
    ({ name, profile }) => profile === undefined && (name === key.name || isSectionOf({ name: key.name }, { name })),
  );
  const documents = await Promise.all(general.map(({ name }) => store.document({ ...checkScope(scope), name })));
  const levels = levelsOf(documents.filter(({ content, encrypted }) => !encrypted && content.includes('profiles')));
  const { values } = mergeLevels([levels], []);
  const copies = copiesForGroups(sections, key, values);
  const written = [key, ...copies].map(({ profile }) => profile);
  const active = activeProfilesIn(values).find((profile) => written.includes(profile));
  if (active !== undefined && !force && !written.includes(undefined)) await checkAllNameProfiles(store, scope, active);
  return copies;
}

/**
 * The file of the active profile is not copied for subscribers without a profile, because such a copy would miss later edits and secrets.
 * @throws CommandFailedError if one of them is present
 */
async function checkAllNameProfiles(store: ConfigApi, scope: string, active: string): Promise<void> {
  const { subscribers } = await store.subscribers(checkScope(scope));
  const unnamed = subscribers.find(({ profiles }) => profiles.length === 0);
  if (unnamed === undefined) return;
  throw new CommandFailedError(
    `spring.profiles.active names ${active}, but ${unnamed.instanceId} names no profile and would not get the file of ${active}; start it with CORRAL_PROFILES=${active}, delete the published documents and use "corral config import spring", or pass --force`,
  );
}
