/** Turns the key edits of a request into changes of documents, so that they take the same way as every other release. */
import { ErrorCode } from '@corral/model';
import { convertInBackground, rewriteSecrets } from '../background/offload.js';
import { workOf } from '../background/pace.js';
import { runWithin, type TimeBudget } from '../background/run-in-background.js';
import type { DocumentChange } from '../documents.js';
import {
  type EditableDocument,
  editDocuments,
  type EditedDocuments,
  type EditTask,
} from '../editing/edit-documents.js';
import { isNumeral } from '../editing/set-value.js';
import { hasCode } from '../ensemble/client-port.js';
import { ConflictError, InvalidInputError, TooLargeError } from '../errors.js';
import type { ReleaseRecord } from '../layout/record.js';
import { limits } from '../limits.js';
import { checkName, checkText, documentId } from '../names.js';
import { checkOptionNames } from '../option-names.js';
import type { SecretsContext } from '../store/publishing/secret-holders.js';
import type { ReleaseRequest } from '../store/types.js';
import type { ConfigValue } from '../values/tree.js';
import { readLayers } from './read-layers.js';
import type { KeyEdit } from './types.js';

/** An edit parses its document about this often. */
const PARSES_PER_EDIT = 4;

export interface ResolvedEdits {
  readonly changes: readonly DocumentChange[];
  /** The release whose documents were edited. Publishing on any other would undo what that one has changed. */
  readonly expectedRelease: number;
  /** Names the keys, for a release that has no comment. */
  readonly summary: string;
  readonly warnings: readonly string[];
}

/** The edits apply after the request's own changes of documents. @throws InvalidInputError | ConflictError | KeyMissingError */
export async function resolveEdits(
  { changes, edits = [], expectedRelease }: ReleaseRequest,
  context: SecretsContext,
  budget: TimeBudget,
): Promise<ResolvedEdits> {
  const { reader, scope, signal } = context;
  if (edits.length > limits.keysMax) throw new TooLargeError('number of edits', edits.length, limits.keysMax);
  edits.forEach((edit, i) => checkEdit(edit, `edits[${i}]`));
  await reader.sync(scope, signal);
  const { inline, stable } = (await reader.current(scope, signal)).current;
  const base = await reader.record(scope, stable, inline, signal);
  if ((expectedRelease ?? base.release) !== base.release) throw new ConflictError(base.release);
  const documents = await readEditable(base, changes, { ...context, inline }, budget);
  const task: EditTask = { kind: 'edit', documents, edits, ...(await readTypeHints(base, edits, context)) };
  const texts = [...documents.map(({ content }) => content), ...edits.map(({ name, text = '' }) => name + text)];
  const work = PARSES_PER_EDIT * edits.length * texts.reduce((sum, text) => sum + workOf('yaml', text), 0);
  const { edited, warnings } =
    work <= 1 ? editDocuments(task) : ((await runWithin(task, budget, 'edits')) as EditedDocuments);
  const others = edits.length + changes.length - 1;
  const ids = new Set(edited.map(documentId));
  return {
    changes: [...changes.filter((each) => !ids.has(documentId(each))), ...edited],
    expectedRelease: base.release,
    summary: `changed ${edits[0]?.name}${others > 0 ? ` and ${others} more` : ''}`,
    warnings,
  };
}

function checkEdit(edit: KeyEdit, field: string): void {
  const names = { name: true, profile: true, document: true, text: true, isNumber: true, unset: true } as const;
  const { document, name, profile, text, unset } = checkOptionNames(edit, names, field);
  if (checkText(`${field}.name`, name, limits.keyLengthMax) === '')
    throw new InvalidInputError(`${field}.name`, 'must be a key such as db.pool');
  if (profile !== undefined) checkName(`${field}.profile`, profile);
  if (document !== undefined) checkName(`${field}.document`, document);
  if (unset === true ? text !== undefined : typeof text !== 'string')
    throw new InvalidInputError(field, 'must have either a text or unset');
}

async function readEditable(
  base: ReleaseRecord,
  changes: readonly DocumentChange[],
  { inline, keys, reader, scope, signal }: SecretsContext,
  budget: TimeBudget,
): Promise<EditableDocument[]> {
  const replaced = new Set(changes.map(documentId));
  const documents: EditableDocument[] = [];
  for (const entry of base.documents.filter((each) => !replaced.has(documentId(each)))) {
    const { encrypted, format, name, profile } = entry;
    const stored = {
      ...entry,
      content: format === 'text' ? '' : await reader.content(scope, entry.content, inline, signal),
    };
    const { content } =
      encrypted && format !== 'text' ? await rewriteSecrets('reveal', stored, scope, keys, budget) : stored;
    documents.push({ name, profile, format, content, encrypted });
  }
  for (const change of changes)
    if (change.delete !== true)
      documents.push({ ...change, ...(await convertInBackground(change, documentId(change), budget)) });
  return documents;
}

/** Reads what decides whether a numeral is a number or a string. */
async function readTypeHints(
  base: ReleaseRecord,
  edits: readonly KeyEdit[],
  { keys: ring, reader, scope, signal }: SecretsContext,
): Promise<Pick<EditTask, 'inherited' | 'schemas'>> {
  const numerals = edits.filter(({ text = '' }) => isNumeral(text));
  const hints = { schemas: new Map<string, unknown>(), inherited: new Map<string, ConfigValue>() };
  if (numerals.length === 0) return hints;
  for (const [name, ref] of Object.entries(base.schemas))
    hints.schemas.set(name, JSON.parse(await reader.content(scope, ref, {}, signal)));
  if (scope.application === undefined) return hints;
  const profiles = [...new Set(numerals.flatMap(({ profile }) => profile ?? []))];
  try {
    for (const { keys } of (await readLayers({ reader, ring }, { namespace: scope.namespace }, profiles, signal))
      .layers)
      for (const { name } of numerals) if (keys.has(name)) hints.inherited.set(name, keys.get(name)!);
  } catch (error) {
    // ACLs may confine a publisher to its application.
    if (!hasCode(error, ErrorCode.noAuth)) throw error;
  }
  return hints;
}
