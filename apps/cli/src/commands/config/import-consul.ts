import { type Command, Option } from '@commander-js/extra-typings';
import { type ConfigApi, isProblem } from '@corral/api';
import { encodeKeyTable, isLooseScope, KEY_TABLE, parseAsTexts, placeOfKey, scopeOfKey } from '@corral/consul';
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
  type PresentDocument,
  PresentScope,
  readExports,
  readFiles,
  selectKeys,
  some,
  tableAfter,
} from '@corral/importers';
import type { DocumentKey, Scope } from '@corral/live-config';
import {
  checkScope,
  describeScope,
  ENCRYPT_MARK,
  hasEncryptedValues,
  levelsOf,
  type StoredDocument,
} from '@corral/live-config/internal';
import { notes } from '../../command-line/command-table.js';
import { listed } from '../../command-line/parsers.js';
import { CommandFailedError } from '../../command.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { APPLY_EXIT_CODES } from './as-code/plan-and-apply.js';
import { importAll, importCommand, type ImportedScope, printNotes, refuseSkipping, showImport } from './import-all.js';
import { checkExisting } from './import-conflicts.js';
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
    .addHelpText(
      'after',
      notes({ examples: ['corral config import consul keys.json --dry-run'], exitCodes: APPLY_EXIT_CODES }),
    )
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

/** Reads what the scopes have before an import of Consul's keys. Each scope is read once. */
class PresentScopes {
  /** The release that each scope had when it was read, by the scope's name. */
  readonly releases = new Map<string, number>();
  readonly #scopes = new Map<string, PresentScope>();

  constructor(private readonly stored: StoredScopes) {}

  async read(scope: Scope): Promise<PresentScope> {
    const name = describeScope(scope);
    if (!this.#scopes.has(name)) this.#scopes.set(name, await this.#load(scope));
    return this.#scopes.get(name)!;
  }

  async #load(scope: Scope): Promise<PresentScope> {
    const { store } = this.stored;
    const { documents: stored, release, schemas } = await this.stored.read(scope);
    this.releases.set(describeScope(scope), release);
    const documents: PresentDocument[] = [];
    for (const each of stored)
      documents.push(await readDocument(store, { ...scope, name: each.name, profile: each.profile }, each));
    const inherits = scope.application !== undefined && !isLooseScope(scope);
    const defaults = inherits ? await this.read({ namespace: scope.namespace }) : undefined;
    return new PresentScope(scope, documents, new Map(Object.entries(schemas)), defaults);
  }
}

async function readDocument(
  store: ConfigApi,
  key: DocumentKey & Scope,
  stored: StoredDocument,
): Promise<PresentDocument> {
  const revealed = hasEncryptedValues(stored.content) ? await reveal(store, key, stored) : stored;
  const clear =
    revealed === stored || stored.encrypted ? revealed.content : revealed.content.replaceAll(ENCRYPT_MARK, '');
  const level = levelsOf([{ ...stored, content: clear, encrypted: false }])[0]!;
  return {
    ...level,
    value: await parseAsTexts(level),
    typed: level.value,
    editable: stored.encrypted ? clear : stored.content,
    isEncrypted: stored.encrypted,
    stored: stored.content,
    revealed: revealed.content,
  };
}

/** Without a key ring, encrypted values keep their ciphertext, because an import that leaves them alone needs none. */
async function reveal(store: ConfigApi, key: DocumentKey & Scope, stored: StoredDocument): Promise<StoredDocument> {
  try {
    return await store.revealDocument(key);
  } catch (error) {
    if (stored.encrypted || !isProblem(error, 'key-missing')) throw error;
    return stored;
  }
}
