/** Turns the key edits of a request into changes of documents, so that they take the same way as every other release. */
import { ErrorCode } from '@corral/model';
import { convertInBackground, rewriteSecrets } from '../background/offload.js';
import { workOf } from '../background/pace.js';
import { runWithin, type TimeBudget } from '../background/run-in-background.js';
import { checkOneOf } from '../check-value.js';
import type { DocumentChange } from '../documents.js';
import {
  type EditableDocument,
  editDocuments,
  type EditedDocuments,
  type EditTask,
} from '../editing/edit-documents.js';
import { listNameIn, quotedPathIn } from '../editing/key-path.js';
import { isAmbiguous } from '../editing/typed-value.js';
import { valueCache } from '../ensemble/content-cache.js';
import { hasCode } from '../ensemble/client-port.js';
import { InvalidInputError, TooLargeError } from '../errors.js';
import type { ReleaseRecord } from '../layout/record.js';
import { limits } from '../limits.js';
import { checkName, checkText, documentId } from '../names.js';
import { checkOptionNames } from '../option-names.js';
import type { SecretsContext } from '../store/publishing/secret-holders.js';
import { valueAt } from '../values/look-up.js';
import type { ConfigValue } from '../values/tree.js';
import { jsonIn } from './key-names.js';
import { readLayers } from './read-layers.js';
import type { KeyEdit } from './types.js';

/** An edit parses its document about this often. */
const PARSES_PER_EDIT = 3;

export interface ResolvedEdits extends Omit<EditedDocuments, 'edited'> {
  readonly changes: readonly DocumentChange[];
  /** The values of the edited documents by their contents, so that the release need not parse them again. */
  readonly parsed: ReadonlyMap<string, ConfigValue>;
}

/** Makes checked edits in the documents of `base`, after the request's own changes of documents. @throws InvalidInputError | KeyMissingError */
export async function resolveEdits(
  { changes, edits }: { readonly changes: readonly DocumentChange[]; readonly edits: readonly KeyEdit[] },
  base: ReleaseRecord,
  context: SecretsContext,
  budget: TimeBudget,
): Promise<ResolvedEdits> {
  const documents = await readEditable(base, { changes, edits }, context, budget);
  const { edited, ...notes } = await editInBackground(
    { documents, edits, ...(await readTypeHints(base, edits, context)) },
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
  } as const;
  const { document, name, path, profile, text, type, unset } = checkOptionNames(edit, names, field);
  if (checkText(`${field}.name`, name, limits.keyLengthMax) === '')
    throw new InvalidInputError(`${field}.name`, 'must be a key such as db.pool');
  if (profile !== undefined) checkName(`${field}.profile`, profile);
  if (document !== undefined) checkName(`${field}.document`, document);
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
  { inline, keys, reader, scope, signal }: SecretsContext,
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
      content: format === 'text' ? '' : await reader.content(scope, entry.content, inline, signal),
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

/** Reads what decides the type of a text that could be JSON, and the inherited lists whose items are edited. */
async function readTypeHints(
  base: ReleaseRecord,
  edits: readonly KeyEdit[],
  { keys: ring, reader, scope, signal }: SecretsContext,
): Promise<Pick<EditTask, 'inherited' | 'schemas'>> {
  const ambiguous = edits.filter(({ name, text = '' }) => isAmbiguous(text) || listNameIn(name) !== undefined);
  const hints = { schemas: new Map<string, unknown>(), inherited: new Map<string, ConfigValue>() };
  if (ambiguous.length === 0) return hints;
  for (const [name, ref] of Object.entries(base.schemas))
    hints.schemas.set(name, JSON.parse(await reader.content(scope, ref, {}, signal)));
  if (scope.application === undefined) return hints;
  const profiles = [...new Set(ambiguous.flatMap(({ profile }) => profile ?? []))];
  try {
    for (const { tree } of (await readLayers({ reader, ring }, { namespace: scope.namespace }, profiles, signal))
      .layers)
      for (const name of ambiguous.flatMap((edit) => [edit.name, listNameIn(edit.name) ?? edit.name])) {
        const value = valueAt(tree, name);
        if (value !== undefined) hints.inherited.set(name, value);
      }
  } catch (error) {
    // ACLs may confine a publisher to its application.
    if (!hasCode(error, ErrorCode.noAuth)) throw error;
  }
  return hints;
}
