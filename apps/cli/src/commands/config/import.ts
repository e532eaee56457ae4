import { type Command, Option } from '@commander-js/extra-typings';
import {
  type ApolloOptions,
  fromApollo,
  fromNacos,
  fromSpring,
  hasCopies,
  type ImportedDocument,
  type NacosOptions,
  type Preserved,
  preserveValues,
  readFiles,
  shareValues,
  some,
  type Source,
  type SourceFile,
  type SpringOptions,
  type StoredDocument,
} from '@corral/importers';
import { resolve } from 'node:path';
import { notes } from '../../command-line/command-table.js';
import { listed } from '../../command-line/parsers.js';
import { CommandFailedError } from '../../command.js';
import { readFolder } from './as-code/read-folder.js';
import { keepOption, reapplyOption, takeOption } from './document-options.js';
import { APPLY_EXIT_CODES } from './as-code/plan-and-apply.js';
import { importAll, importCommand, type ImportedScope, printNotes, refuseSkipping, showImport } from './import-all.js';
import { checkExisting } from './import-conflicts.js';
import { defineConsulImport } from './import-consul.js';
import { StoredScopes } from './stored-scopes.js';
import { withWritableStore } from './with-store.js';
import { warnOfDoubts } from './yaml-doubts.js';

type SourceOptions = ApolloOptions &
  NacosOptions &
  SpringOptions & { readonly profiles?: readonly (readonly string[])[]; readonly reapply?: boolean };

interface Importer {
  /** A description of the files that this importer reads, for the help text. */
  readonly what: string;
  /** Converts the files. Corral's own export has no such function, because its documents are taken as they are. */
  readonly read?: (files: readonly SourceFile[], options: SourceOptions) => Source;
  readonly options: () => Option[];
}

/** Maven and Gradle put this folder on the class path. */
const RESOURCES = /[\\/]src[\\/]main[\\/]resources(?:[\\/]config)?$/u;

const list = (flags: string, description: string) =>
  new Option(flags, description).argParser(listed) as unknown as Option;
const applications = () => list('--applications <names>', 'all applications; needed if a file name is ambiguous');

const IMPORTERS: Readonly<Record<string, Importer>> = {
  corral: { what: 'a directory that "corral config export" has written', options: () => [] },
  spring: {
    what: "a Spring Cloud Config directory, or an application's resources",
    read: fromSpring,
    options: () =>
      [
        applications(),
        list('--search-paths <patterns>', "the server's search-paths, such as {application}"),
        new Option('--profiles <names>', 'also preserve this combination of profiles; repeatable').argParser(
          (text, before: readonly (readonly string[])[] = []) => [...before, listed(text)],
        ),
      ] as Option[],
  },
  nacos: {
    what: "the unpacked export of Nacos's console",
    read: fromNacos,
    options: () => [applications(), new Option('--group <name>', 'import only this group')] as Option[],
  },
  apollo: {
    what: "the unpacked export of Apollo's portal",
    read: fromApollo,
    options: () =>
      [
        new Option('--env <name>', 'the environment, such as DEV'),
        new Option('--cluster <name>', 'import only this cluster; by default, clusters become profiles'),
        list('--order <namespaces>', "Apollo's namespaces, the strongest first"),
      ] as Option[],
  },
};

/** `corral config import corral|spring|nacos|apollo|consul PATH` */
export function defineImport(parent: Command): void {
  const group = parent.command('import').summary('import configuration from another store').helpCommand(false);
  for (const [name, { what, read, options: ownOptions }] of Object.entries(IMPORTERS)) {
    const command = importCommand(group, name, what, '')
      .requiredOption('--namespace <name>', 'target namespace')
      .addHelpText(
        'after',
        notes({
          examples: [`corral config import ${name} from-${name} --namespace shop --dry-run`],
          exitCodes: APPLY_EXIT_CODES,
        }),
      );
    for (const option of ownOptions()) command.addOption(option);
    if (read !== undefined) command.addOption(reapplyOption()).addOption(takeOption()).addOption(keepOption());
    command.action(async (path, options) => {
      const { namespace } = options;
      const own = options as SourceOptions;
      const source = read?.(readFiles(path), { ...own, isResources: RESOURCES.test(resolve(path)) });
      const preserved = source && preserveValues(source, own.profiles);
      const scopes = preserved === undefined ? readFolder(path) : byScope(preserved.documents);
      printNotes(preserved?.notes);
      for (const { application = '_defaults', content, format, name: document, profile } of preserved?.documents ?? [])
        warnOfDoubts(format, content, [application, profile, document].filter(Boolean).join('/'));
      if (scopes.length === 0)
        throw new CommandFailedError(
          `${path} has no configuration to import; check the options, and that it is ${what}`,
        );
      const skipped = source === undefined ? [] : skippedSummary(source);
      refuseSkipping(skipped, options);
      const results = await withWritableStore(options, namespace, async (store) => {
        const stored = new StoredScopes(store);
        const shared = source && (await withSharedValues(source, stored, namespace, own));
        printNotes(preserved && (await checkExisting(stored, namespace, shared ?? preserved)));
        const file = read && `the import from ${name}`;
        return importAll(stored, shared === undefined ? scopes : byScope(shared.documents), {
          ...options,
          file,
          comment: `imported from ${name}`,
        });
      });
      await showImport(options, results, skipped);
    });
  }
  defineConsulImport(group);
}

/**
 * Returns the documents with references in the place of the values that several applications get, or `undefined` if there are to be none.
 * The copies of an earlier import stay without `--reapply`, because each of their edits would conflict with its reference.
 */
async function withSharedValues(
  source: Source,
  scopes: StoredScopes,
  namespace: string,
  { profiles, reapply }: SourceOptions,
): Promise<Preserved | undefined> {
  if (source.parts.every(({ commonName }) => commonName === undefined)) return undefined;
  const stored: StoredDocument[] = [];
  for (const application of new Set([undefined, ...source.parts.map((part) => part.application)])) {
    const { documents } = await scopes.read({ namespace, application });
    stored.push(...documents.map((document) => ({ ...document, application })));
  }
  if (reapply !== true && hasCopies(source, stored)) return undefined;
  return preserveValues(shareValues(source, stored), profiles);
}

function byScope(documents: readonly ImportedDocument[]): ImportedScope[] {
  const applications = [...new Set(documents.map(({ application }) => application))];
  return applications.map((application) => ({
    application,
    documents: documents.filter((each) => each.application === application),
  }));
}

function skippedSummary({ skipped = [] }: Source): string[] {
  return skipped.length === 0 ? [] : [`${skipped.length} not imported: ${some(skipped)}`];
}
