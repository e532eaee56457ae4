/** Turns the key edits of a request into changes of documents, so that they take the same way as every other release. */
import { valueCache } from '../records/content-cache.js';
import { convertInBackground, rewriteSecrets } from '../records/offload.js';
import type { ReleaseRecord } from '../records/record.js';
import { workOf } from '../values/background/pace.js';
import { runWithin, type TimeBudget } from '../values/background/run-in-background.js';
import { checkOneOf, checkOptionNames } from '../values/check-value.js';
import type { DocumentChange } from '../values/documents.js';
import {
  type EditableDocument,
  editDocuments,
  type EditedDocuments,
  type EditTask,
  type ListInForce,
} from '../values/editing/edit-documents.js';
import { isList, listNamesIn, quotedPathIn } from '../values/editing/key-path.js';
import { InvalidInputError, KeyMissingError, TooLargeError } from '../values/errors.js';
import type { DeclaredKeys } from '../values/keys/declared-keys.js';
import { jsonIn } from '../values/keys/key-names.js';
import type { EffectiveKey, KeyEdit } from '../values/keys/types.js';
import { limits } from '../values/limits.js';
import { valueAt } from '../values/look-up.js';
import { checkName, checkText, documentId } from '../values/names.js';
import type { ConfigValue } from '../values/tree.js';
import type { SecretsContext } from './inputs.js';
import { effectiveKeysOf, type KeyLayer, revealedText } from './key-layers.js';

/** An edit parses its document about this often. */
const PARSES_PER_EDIT = 3;
const FLAG_NAME = /^flags\.(?!\$evaluators$)[^."[\]\p{Cc}]+$/u;

export interface ResolvedEdits extends Omit<EditedDocuments, 'edited'> {
  readonly changes: readonly DocumentChange[];
  /** The values of the edited documents by their contents, so that the release need not parse them again. */
  readonly parsed: ReadonlyMap<string, ConfigValue>;
}

/** Makes checked edits in the documents of `base`, after the request's own changes of documents. @throws InvalidInputError | KeyMissingError */
export async function resolveEdits(
  { changes, edits }: { readonly changes: readonly DocumentChange[]; readonly edits: readonly KeyEdit[] },
  base: ReleaseRecord,
  context: SecretsContext & { readonly declared: DeclaredKeys },
  budget: TimeBudget,
): Promise<ResolvedEdits> {
  // The defaults of a namespace serve many applications, so none of them decides their types.
  const declaredTypes = edits.map(({ name }) => context.scope.application && context.declared.byName.get(name)?.type);
  const documents = await readEditable(base, { changes, edits }, context, budget);
  const { edited, ...notes } = await editInBackground(
    {
      documents,
      edits,
      declaredTypes,
      lists: await readLists(edits, context),
      ...(await readTypeHints(base, edits, context)),
    },
    budget,
  );
  const ids = new Set(edited.map(documentId));
  const written = new Set(changes.map(documentId));
  return {
    ...notes,
    changes: [
      ...changes.filter((each) => !ids.has(documentId(each))),
      ...edited.map(({ tree: _tree, ...change }) => change),
    ],
    // A new document has to pass stricter checks than the editor makes.
    parsed: new Map(
      edited.filter((each) => !written.has(documentId(each))).map(({ content, tree }) => [content, tree!]),
    ),
  };
}

/** Runs `editDocuments`, in a worker thread if the documents are large. */
export async function editInBackground(input: Omit<EditTask, 'kind'>, budget: TimeBudget): Promise<EditedDocuments> {
  const { documents, edits } = input;
  const task = { kind: 'edit', ...input } as const;
  const texts = [...documents.map(({ content }) => content), ...edits.map(({ name, text = '' }) => name + text)];
  const work = PARSES_PER_EDIT * edits.length * texts.reduce((sum, text) => sum + workOf('yaml', text), 0);
  return work <= 1 ? editDocuments(task) : ((await runWithin(task, budget, 'edits')) as EditedDocuments);
}

/** Returns the edits with a path in place of the quotes in a name. @throws InvalidInputError | TooLargeError */
export function checkEdits(edits: readonly KeyEdit[]): KeyEdit[] {
  if (edits.length > limits.keysMax) throw new TooLargeError('number of edits', edits.length, limits.keysMax);
  return edits.map((edit, i) => checkEdit(edit, `edits[${i}]`));
}

function checkEdit(edit: KeyEdit, field: string): KeyEdit {
  const names = {
    name: true,
    path: true,
    profile: true,
    document: true,
    text: true,
    type: true,
    isNumber: true,
    unset: true,
    flag: true,
  } as const;
  const { document, flag, name, path, profile, text, type, unset } = checkOptionNames(edit, names, field);
  if (checkText(`${field}.name`, name, limits.keyLengthMax) === '')
    throw new InvalidInputError(`${field}.name`, 'must be a key such as db.pool');
  if (profile !== undefined) checkName(`${field}.profile`, profile);
  if (document !== undefined) checkName(`${field}.document`, document);
  if (flag !== undefined) {
    checkOptionNames(flag, { isNew: true, isOn: true, share: true, add: true, remove: true }, `${field}.flag`);
    if (!FLAG_NAME.test(name))
      throw new InvalidInputError(
        `${field}.name`,
        'must be a flag such as flags.new-checkout, whose name has no dot, quote or bracket',
      );
    if ((text ?? document ?? unset) !== undefined)
      throw new InvalidInputError(`${field}.flag`, 'cannot be combined with text, document or unset');
    return { name, profile, flag };
  }
  if (unset === true ? text !== undefined : typeof text !== 'string')
    throw new InvalidInputError(field, 'must have either a text or unset');
  if (type !== undefined) checkOneOf(`${field}.type`, type, ['json', 'string']);
  if (type === 'json' && jsonIn(text ?? '') === undefined)
    throw new InvalidInputError(`${field}.text`, 'is not JSON; put a string in double quotes, or give the type string');
  // Generated clients send an empty list for one that is not set.
  if (path === undefined || path.length === 0) {
    const quoted = quotedPathIn(name);
    return { ...edit, name: quoted?.join('.') ?? name, path: quoted };
  }
  if (Array.isArray(path) && path.join('.') === name) return { ...edit, path: path.map(String) };
  throw new InvalidInputError(
    `${field}.path`,
    'must be the steps of the name, so that joining them with dots gives it',
  );
}

async function readEditable(
  base: ReleaseRecord,
  { changes, edits }: { readonly changes: readonly DocumentChange[]; readonly edits: readonly KeyEdit[] },
  { keys, lookUp, scope }: SecretsContext,
  budget: TimeBudget,
): Promise<EditableDocument[]> {
  const replaced = new Set(changes.map(documentId));
  const documents: EditableDocument[] = [];
  for (const entry of base.documents.filter((each) => !replaced.has(documentId(each)))) {
    const { encrypted, format, name, profile } = entry;
    // A writer without keys may still edit the other documents.
    const isReached = edits.some((edit) => edit.profile === profile && (edit.document ?? name) === name);
    if (encrypted && keys === undefined && !isReached) continue;
    const stored = {
      ...entry,
      content: format === 'text' ? '' : await lookUp.content(entry),
    };
    const { content } =
      encrypted && format !== 'text' ? await rewriteSecrets('reveal', stored, scope, keys, budget) : stored;
    const tree = encrypted ? undefined : valueCache.get(entry.content.hash, format);
    documents.push({ name, profile, format, content, encrypted, tree });
  }
  for (const change of changes)
    if (change.delete !== true)
      documents.push({ ...change, ...(await convertInBackground(change, documentId(change), budget)) });
  return documents;
}

/** Reads what decides the type of a text. */
async function readTypeHints(
  base: ReleaseRecord,
  edits: readonly KeyEdit[],
  context: SecretsContext,
): Promise<Pick<EditTask, 'inherited' | 'schemas'>> {
  const hints = {
    schemas: await context.lookUp.schemas(base),
    inherited: new Map<string, ConfigValue>(),
  };
  for (const { tree } of await context.lookUp.defaultLayers([
    ...new Set(edits.flatMap(({ profile }) => profile ?? [])),
  ]))
    for (const { name } of edits) {
      const value = valueAt(tree, name);
      if (value !== undefined) hints.inherited.set(name, value);
    }
  return hints;
}

async function readLists(edits: readonly KeyEdit[], context: SecretsContext): Promise<(ListInForce | undefined)[]> {
  const { scope } = context;
  const ids = edits.map(({ name, profile = '' }) => listNamesIn(name).map((list) => `${profile} ${list}`));
  const wanted = new Set(ids.flat());
  if (wanted.size === 0) return [];
  const lists = new Map<string, ListInForce>();
  const inheritedProfiles = new Set((await context.lookUp.inherited()).flatMap(({ profile }) => profile ?? []));
  // An application's document without a profile hides the defaults of every profile, and one copy cannot stand for them all.
  for (const { document, keys } of await context.lookUp.defaultLayers([...inheritedProfiles]))
    for (const [name, value] of document.profile === undefined ? [] : keys)
      if (isList(value)) lists.set(` ${name}`, { name, obstacle: `the profile ${document.profile} has its own` });
  for (const profile of new Set(edits.filter((_edit, i) => ids[i]!.length > 0).map((edit) => edit.profile))) {
    const profiles = profile === undefined ? [] : [profile];
    const layers = await context.lookUp.layers(profiles);
    for (const [key, layer] of effectiveKeysOf([...(await context.lookUp.defaultLayers(profiles)), ...layers], scope)) {
      const id = `${profile ?? ''} ${key.name}`;
      if (!wanted.has(id) || !isList(key.value)) continue;
      const json = await copyList(key, layer, context);
      const hiding = key.isInherited === true ? lists.get(id)?.obstacle : undefined;
      const obstacle = hiding ?? (json === undefined ? 'it is encrypted' : undefined);
      lists.set(id, { name: key.name, path: key.path, firstItem: key.value[0], json, obstacle });
    }
  }
  return ids.map((each) => each.map((id) => lists.get(id)).find((list) => list !== undefined));
}

/** Only strings can be encrypted singly, so a copy from a document that is encrypted as a whole would expose its other values. */
async function copyList(key: EffectiveKey, layer: KeyLayer, { keys }: SecretsContext): Promise<string | undefined> {
  if (layer.document.encrypted) return undefined;
  try {
    return key.isSecret === true ? await revealedText(key, layer, keys) : key.text;
  } catch (error) {
    if (error instanceof KeyMissingError) return undefined;
    throw error;
  }
}
