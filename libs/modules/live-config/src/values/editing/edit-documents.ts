/** Decides which document each key edit belongs in, and carries the edits out. The functions do no I/O. */
import type { DocumentFormat, DocumentWrite } from '../documents.js';
import { beginningsOf } from '../dotted-keys.js';
import { inMergeOrder } from '../effective.js';
import { InvalidInputError } from '../errors.js';
import { isFlagDefinition } from '../flags/definition.js';
import { parseContent } from '../formats/parse.js';
import { isWithin } from '../keys/key-names.js';
import type { KeyEdit } from '../keys/types.js';
import { valueAt } from '../look-up.js';
import { documentId } from '../names.js';
import { REMOVE_MARK } from '../removals.js';
import { type ConfigValue, isTree } from '../tree.js';
import { editText } from './edit-text.js';
import { findPath, isList, listNamesIn, valueAtPath } from './key-path.js';
import type { ValueEdit } from './tree-edits.js';
import { typedValueOf } from './typed-value.js';

const WARNINGS_MAX = 10;

export interface EditableDocument extends DocumentWrite {
  readonly format: DocumentFormat;
  /** The values of the content, if it has been parsed already. */
  readonly tree?: ConfigValue | undefined;
}

export interface EditTask {
  readonly kind: 'edit';
  /** All documents of the scope. One that is encrypted as a whole is in the clear. */
  readonly documents: readonly EditableDocument[];
  readonly edits: readonly KeyEdit[];
  readonly schemas: ReadonlyMap<string, unknown>;
  /** The values that the edited keys have in the defaults of the namespace. */
  readonly inherited: ReadonlyMap<string, ConfigValue>;
  /** For each edit, the type that the running replicas have declared for its key. */
  readonly declaredTypes?: readonly (string | undefined)[];
  /** For each edit of a part of a list, the list that is in force. */
  readonly lists?: readonly (ListInForce | undefined)[];
}

/** The edit that copies an inherited list. */
export interface ListInForce extends ValueEdit {
  readonly firstItem?: ConfigValue | undefined;
  /** Says why the list cannot be copied. */
  readonly obstacle?: string | undefined;
}

export interface EditedDocuments {
  readonly edited: readonly EditableDocument[];
  readonly warnings: readonly string[];
  /** For each edit, the values that it has replaced. */
  readonly replaced: readonly (readonly ConfigValue[])[];
}

/** A document with its values before the edits, and the edits that it gets. */
interface Target extends EditableDocument {
  readonly tree: ConfigValue;
  readonly edits: ValueEdit[];
}

const targetOf = (document: EditableDocument): Target => ({
  ...document,
  tree: document.tree ?? parseContent(document.format, document.content, documentId(document)),
  edits: [],
});

const has = ({ tree }: Target, name: string): boolean => valueAt(tree, name) !== undefined;

/** A name may have a value and keys below it, as a logger does. An edit then means the value. */
function hasValue({ tree }: Target, name: string): boolean {
  const path = findPath(tree, name);
  return path !== undefined && !isTree(valueAtPath(tree, path));
}

/** @throws InvalidInputError | ParseError */
export function editDocuments({
  declaredTypes,
  documents,
  edits,
  inherited,
  lists,
  schemas,
}: EditTask): EditedDocuments {
  const targets = documents.map(targetOf);
  const warnings: string[] = [];
  const replaced = edits.map((edit) =>
    candidatesOf(edit, targets)
      .map(({ tree }) => valueAt(tree, edit.name))
      .filter((value) => value !== undefined),
  );
  // The removals come first, so that a value can take the place of a section.
  for (const edit of edits.filter(({ text }) => text === undefined))
    for (const target of holdersOf(edit, targets)) target.edits.push({ name: edit.name });
  for (const [i, edit] of edits.entries()) {
    const { name, path, profile, text } = edit;
    if (text === undefined) continue;
    const target = chooseTarget(edit, targets);
    if (!targets.includes(target)) targets.push(target);
    const seen = [...inMergeOrder(targets, profile === undefined ? [] : [profile]), target];
    const holder = seen.findLast((each) => has(each, name));
    const json = typedValueOf(edit, text, {
      replaced: holder === undefined ? inherited.get(name) : valueAt(holder.tree, name),
      schemas: [schemas.get(target.name), schemas.get('*')],
      declaredType: declaredTypes?.[i],
      isUntyped: target.format === 'properties',
    });
    const list = lists?.[i];
    if (list !== undefined && text === REMOVE_MARK)
      throw new InvalidInputError(name, `is part of a list, where ${REMOVE_MARK} removes nothing; set the whole list`);
    if (list !== undefined && !has(target, list.name) && !target.edits.some((each) => each.name === list.name))
      warnings.push(overrideList(target, list, edits));
    target.edits.push({ name, path, json });
  }
  const edited = targets.filter((target) => target.edits.length > 0).map(rewrite);
  return { edited, warnings: [...new Set(warnings)].slice(0, WARNINGS_MAX), replaced };
}

/**
 * Lists replace each other whole, so a document needs a copy of an inherited list before a part of that can change. Edits that give
 * the whole first item spell out a new list instead. Returns the warning for the writer.
 */
function overrideList(
  target: Target,
  { firstItem, obstacle, ...copy }: ListInForce,
  edits: readonly KeyEdit[],
): string {
  const first = `${copy.name}[0]`;
  const names = edits.filter(({ profile }) => profile === target.profile).map(({ name }) => name);
  const isGiven = (part: string): boolean => names.some((name) => isWithin(name, part) || name.startsWith(`${part}[`));
  const isSpelledOut = isTree(firstItem)
    ? Object.keys(firstItem).every((key) => isGiven(`${first}.${key}`))
    : obstacle !== undefined && isGiven(first);
  if (names.includes(first) || isSpelledOut)
    return `${copy.name} now hides the inherited list with all its items, because lists replace each other whole; to keep some, set the whole list`;
  if (obstacle !== undefined)
    throw new InvalidInputError(
      copy.name,
      `is an inherited list that cannot be copied, because ${obstacle}; set the whole list, or edit it where it is set`,
    );
  target.edits.push(copy);
  return `${copy.name} is now a copy of the inherited list, and no longer follows its changes`;
}

function candidatesOf({ document, profile }: KeyEdit, targets: readonly Target[]): Target[] {
  return targets
    .filter((each) => each.profile === profile && each.name === (document ?? each.name))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

function holdersOf(edit: KeyEdit, targets: readonly Target[]): Target[] {
  const holders = candidatesOf(edit, targets).filter((each) => has(each, edit.name));
  const exact = holders.filter((each) => hasValue(each, edit.name));
  if (holders.length > 0) return exact.length > 0 ? exact : holders;
  const elsewhere = targets.filter((each) => has(each, edit.name)).map(documentId);
  throw new InvalidInputError(
    edit.name,
    elsewhere.length > 0
      ? `is set only in ${elsewhere.join(', ')}; choose that profile and document`
      : `is not set in this scope; to remove an inherited key, ${edit.name.includes('[') ? 'set its whole list' : `set it to ${REMOVE_MARK}, which also removes the keys below it`}`,
  );
}

function chooseTarget(edit: KeyEdit, targets: readonly Target[]): Target {
  const { document = 'main', name, profile } = edit;
  const candidates = candidatesOf(edit, targets);
  const exact = candidates.findLast((each) => hasValue(each, name));
  if (exact !== undefined) return exact;
  // A part of a list or of a flag belongs to that value, whereas a new key of a section does not depend on its neighbours.
  const isPartOf = ({ tree }: Target, above: string): boolean =>
    isList(valueAt(tree, above)) || isFlagDefinition(above, valueAt(tree, above));
  const wholes = [...beginningsOf(name), ...listNamesIn(name)];
  return (
    candidates.findLast((each) => has(each, name) || wholes.some((above) => isPartOf(each, above))) ??
    candidates.find((each) => each.name === document) ??
    targetOf({ name: document, profile, format: 'yaml', content: '' })
  );
}

function rewrite({ edits, tree, ...document }: Target): EditableDocument {
  const { format } = document;
  const field = `document ${documentId(document)}`;
  if (format === 'text')
    throw new InvalidInputError(
      field,
      'is plain text and has no keys; name another document, or use "corral config edit"',
    );
  try {
    return { ...document, ...editText(format, document.content, edits, tree) };
  } catch (error) {
    if (error instanceof RangeError) throw new InvalidInputError(field, `was not changed: ${error.message}`);
    throw error;
  }
}
