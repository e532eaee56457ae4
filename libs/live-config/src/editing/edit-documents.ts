/** Decides which document each key edit belongs in, and carries the edits out. The functions do no I/O. */
import type { DocumentFormat, DocumentWrite } from '../documents.js';
import { inMergeOrder, overridesDocument, overrideWarning } from '../effective.js';
import { InvalidInputError } from '../errors.js';
import type { KeyEdit } from '../keys/types.js';
import { documentId } from '../names.js';
import { beginningsOf } from '../values/dotted-keys.js';
import { valueAt } from '../values/look-up.js';
import { REMOVE_MARK } from '../values/removals.js';
import type { ConfigValue } from '../values/tree.js';
import { numberTypeFor } from './number-type.js';
import { type Assignment, setKeys } from './set-keys.js';
import { unsetKey } from './unset-key.js';
import { parseEdited } from './parse-edited.js';

const WARNINGS_MAX = 10;

export interface EditableDocument extends DocumentWrite {
  readonly format: DocumentFormat;
}

export interface EditTask {
  readonly kind: 'edit';
  /** All documents of the scope. One that is encrypted as a whole is in the clear. */
  readonly documents: readonly EditableDocument[];
  readonly edits: readonly KeyEdit[];
  readonly schemas: ReadonlyMap<string, unknown>;
  /** The values that the edited keys have in the defaults of the namespace. */
  readonly inherited: ReadonlyMap<string, ConfigValue>;
}

export interface EditedDocuments {
  readonly edited: readonly EditableDocument[];
  readonly warnings: readonly string[];
}

/** A document with its values before the edits, and the edits that it gets. */
interface Target extends EditableDocument {
  readonly tree: ConfigValue;
  readonly assignments: Assignment[];
  readonly unsets: string[];
}

const targetOf = (document: EditableDocument): Target => ({
  ...document,
  tree: parseEdited(document.format, document.content, documentId(document)),
  assignments: [],
  unsets: [],
});

const has = ({ tree }: Target, name: string): boolean => valueAt(tree, name) !== undefined;

/** @throws InvalidInputError | ParseError */
export function editDocuments({ documents, edits, inherited, schemas }: EditTask): EditedDocuments {
  const targets = documents.map(targetOf);
  const warnings: string[] = [];
  for (const edit of edits) {
    const { isNumber, name, profile, text } = edit;
    if (text === undefined) {
      for (const target of holdersOf(edit, targets)) target.unsets.push(name);
      continue;
    }
    const target = chooseTarget(edit, targets);
    if (!targets.includes(target)) targets.push(target);
    const holder = inMergeOrder(targets, profile === undefined ? [] : [profile]).findLast((each) => has(each, name));
    const replaced = holder === undefined ? inherited.get(name) : valueAt(holder.tree, name);
    const type =
      isNumber === true ? 'number' : numberTypeFor(name, [schemas.get(target.name), schemas.get('*')], replaced);
    target.assignments.push({ name, text, type });
    for (const other of targets) {
      if (overridesDocument(other, target) && has(other, name)) warnings.push(overrideWarning(other, name));
    }
  }
  const edited = targets.filter(({ assignments, unsets }) => assignments.length + unsets.length > 0).map(rewrite);
  return { edited, warnings: warnings.slice(0, WARNINGS_MAX) };
}

function candidatesOf({ document, profile }: KeyEdit, targets: readonly Target[]): Target[] {
  return targets
    .filter((each) => each.profile === profile && each.name === (document ?? each.name))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

function holdersOf(edit: KeyEdit, targets: readonly Target[]): Target[] {
  const holders = candidatesOf(edit, targets).filter((each) => has(each, edit.name));
  if (holders.length > 0) return holders;
  const elsewhere = targets.filter((each) => has(each, edit.name)).map(documentId);
  throw new InvalidInputError(
    edit.name,
    elsewhere.length > 0
      ? `is set only in ${elsewhere.join(', ')}; choose that profile and document`
      : `is not set in this scope; to remove an inherited key, set it to ${REMOVE_MARK}`,
  );
}

function chooseTarget(edit: KeyEdit, targets: readonly Target[]): Target {
  const { document = 'main', name, profile } = edit;
  const candidates = candidatesOf(edit, targets);
  for (const section of [name, ...beginningsOf(name).toReversed()]) {
    const holder = candidates.findLast((each) => has(each, section));
    if (holder !== undefined) return holder;
  }
  return (
    candidates.find((each) => each.name === document) ??
    targetOf({ name: document, profile, format: 'yaml', content: '' })
  );
}

function rewrite({ assignments, tree: _tree, unsets, ...document }: Target): EditableDocument {
  const { format } = document;
  const field = `document ${documentId(document)}`;
  if (format === 'text') throw new InvalidInputError(field, 'is plain text and has no keys; name another document');
  try {
    const without = unsets.reduce((content, name) => unsetKey(content, name, format), document.content);
    return { ...document, content: setKeys(without, assignments, format) };
  } catch (error) {
    if (error instanceof RangeError) throw new InvalidInputError(field, `was not changed: ${error.message}`);
    throw error;
  }
}
