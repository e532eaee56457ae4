import { type Command, Option } from '@commander-js/extra-typings';
import { encodeKeyTable, KEY_TABLE, placeOfKey, scopeOfKey } from '@corral/consul';
import {
  CONSUL_FORMATS,
  type ConsulOptions,
  type Conversion,
  convertKeys,
  editedDocuments,
  editsFor,
  type ExportedKey,
  type ImportedDocument,
  keysByScope,
  type PresentScope,
  readExports,
  readFiles,
  selectKeys,
  some,
  tableAfter,
} from '@corral/importers';
import { checkScope, describeScope } from '@corral/live-config/internal';
import { notes } from '../../command-line/help-text.js';
import { listed } from '../../command-line/parsers.js';
import { CommandFailedError } from '../../command.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { importAll, type ImportedScope } from './import-all.js';
import { checkExisting } from './import-conflicts.js';
import { importCommand, printNotes, refuseSkipping, showImport } from './import-output.js';
import { PresentScopes } from './present-scopes.js';
import { StoredScopes } from './stored-scopes.js';
import { withWritableStore } from './with-store.js';

const WHAT = 'the output of "consul kv export"';
const DESCRIPTION = "Consul's clients read every key under its own name, with the same bytes and flags. ";

/** `corral config import consul PATH` */
export function defineConsulImport(group: Command): void {
  importCommand(group, 'consul', WHAT, DESCRIPTION)
    .option('--namespace <name>', 'import only the keys below the prefix, with this name in its place')
    .option('--applications <names>', 'all applications; needed if a file name is ambiguous', listed)
    .option('--prefix <folder>', 'import only this folder; inferred if --namespace is given')
    .addOption(
      new Option('--format <format>', 'the format that Spring reads; inferred by default').choices(CONSUL_FORMATS),
    )
    .addHelpText('after', notes({ examples: ['corral config import consul keys.json --dry-run'] }))
    .action(async (path, options) => {
      const { prefix, selected, skipped } = selectKeys(readExports(readFiles(path)), options);
      const remedy = 'omit --namespace and --prefix to import every key';
      if (selected.length === 0) {
        const reason = prefix === '' ? '' : ` below ${withoutControls(prefix)}; ${remedy}`;
        throw new CommandFailedError(`${path} has no keys to import${reason}`);
      }
      const namespace = options.namespace ?? scopeOfKey(selected[0]!.key).namespace;
      const warnings: string[] = [];
      const left =
        skipped.length === 0
          ? []
          : [`${skipped.length} not imported: ${some(skipped)}; they are not below ${prefix}, so ${remedy}`];
      // A prefix that the user has named says that the other keys are not wanted.
      if (options.prefix === undefined) refuseSkipping(left, options);
      const results = await withWritableStore(options, namespace, async (store) => {
        checkScope(namespace);
        const stored = new StoredScopes(store);
        const imported = await planImport(stored, selected, options, warnings);
        return importAll(stored, imported, { ...options, namespace, comment: 'imported from consul' });
      });
      await showImport(options, results, [...warnings, ...left]);
    });
}

async function planImport(
  stored: StoredScopes,
  keys: readonly ExportedKey[],
  options: ConsulOptions,
  warnings: string[],
): Promise<ImportedScope[]> {
  const byScope = keysByScope(keys);
  const imported: ImportedScope[] = [];
  const scopes = new PresentScopes(stored);
  for (const namespace of new Set([...byScope.keys()].map((name) => checkScope(name).namespace))) {
    const names = [...byScope.keys()].filter((name) => checkScope(name).namespace === namespace);
    const edited = new Map<string, ImportedDocument[]>();
    for (const name of names) {
      const edits = await editsFor(await scopes.read(checkScope(name)), byScope.get(name)!);
      if (edits !== undefined) edited.set(name, edits);
    }
    const convertible = names.filter((name) => !edited.has(name)).flatMap((name) => byScope.get(name)!);
    const conversion = convertKeys(namespace, convertible, options);
    warnings.push(...conversion.notes);
    const editedNames = [...edited.keys()]
      .flatMap((name) => byScope.get(name)!)
      .flatMap(({ key }) => placeOfKey(key).property ?? []);
    printNotes(await checkExisting(stored, namespace, conversion, editedNames));
    const converted = conversion.documents.map(({ application }) => describeScope({ namespace, application }));
    for (const name of new Set([...names, ...converted])) {
      const [scope, own] = [checkScope(name), byScope.get(name) ?? []];
      const present = await scopes.read(scope);
      const edits = edited.get(name);
      const yielded = conversion.documents.filter(({ application }) => application === scope.application);
      const added =
        edits === undefined ? convertedDocuments(present, own, conversion) : editedDocuments(present, edits, yielded);
      // The table of keys is rewritten as a whole, so a key that is written meanwhile must make the release fail.
      imported.push({ ...scope, documents: added, expectedRelease: scopes.releases.get(name) });
    }
  }
  return imported;
}

function convertedDocuments(
  present: PresentScope,
  keys: readonly ExportedKey[],
  conversion: Conversion,
): ImportedDocument[] {
  const { release, scope } = present;
  if (release.documents.has(KEY_TABLE))
    throw new CommandFailedError(`the document ${KEY_TABLE} of ${describeScope(scope)} is no table of keys; rename it`);
  const own = conversion.documents.filter(({ application }) => application === scope.application);
  const table = encodeKeyTable(scope, tableAfter(present, keys, conversion));
  return [...own.map((document) => present.merge(document)), { name: KEY_TABLE, format: 'text', content: table }];
}
