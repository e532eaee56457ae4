import type { DocumentFormat } from '../documents.js';
import { isEncrypted, MASK, maskTokens } from '../encryption/encrypted-value.js';
import { flagChangesOf } from '../flags/changes.js';
import type { FlagChange } from '../flags/types.js';
import { parseContent } from '../formats/parse.js';
import { byId, documentId, type DocumentKey } from '../names.js';
import { type ConfigValue, leavesOf } from '../tree.js';
import { unifiedDiff } from './lines.js';

/** One value that differs. */
export interface ValueChange {
  /** JSON pointer within the document. */
  readonly path: string;
  readonly kind: 'added' | 'changed' | 'removed';
  readonly before?: ConfigValue;
  readonly after?: ConfigValue;
}

/** How one document differs between two releases. */
export interface DocumentDiff extends DocumentKey {
  readonly kind: 'added' | 'changed' | 'removed';
  /** By path; empty for `text`, and when only layout or comments differ. */
  readonly values: readonly ValueChange[];
  /** The feature flags among those values, in words. It is absent if no definition differs. */
  readonly flags?: readonly FlagChange[] | undefined;
  /** By line, as `diff -u` shows it. */
  readonly text: string;
}

/** How two releases differ. Encrypted values are shown as `{encrypted}`. */
export interface ReleaseDiff {
  readonly from: number;
  readonly to: number;
  readonly documents: readonly DocumentDiff[];
}

/** What a difference is made of. */
export interface DiffableDocument extends DocumentKey {
  readonly format: DocumentFormat;
  readonly content: string;
  /** SHA-256 of the content as it is stored. */
  readonly hash: string;
}

/** The differences between two sets of documents, in the order of their ids. */
export function diffDocuments(before: readonly DiffableDocument[], after: readonly DiffableDocument[]): DocumentDiff[] {
  const old = byId(before);
  const fresh = byId(after);
  const ids = [...new Set([...old.keys(), ...fresh.keys()])].sort();
  return ids.flatMap((id) => diffDocument(old.get(id), fresh.get(id)) ?? []);
}

function diffDocument(
  before: DiffableDocument | undefined,
  after: DiffableDocument | undefined,
): DocumentDiff | undefined {
  const { name, profile } = (after ?? before)!;
  if (before?.content === after?.content && before?.format === after?.format) return undefined;
  const old = valuesIn(before);
  const fresh = valuesIn(after);
  const values = diffValues(leavesIn(old), leavesIn(fresh));
  return {
    ...(profile === undefined ? {} : { profile }),
    name,
    kind: before === undefined ? 'added' : after === undefined ? 'removed' : 'changed',
    values,
    ...flagChangesOf(old, fresh, values, (value) => hide(value) === MASK),
    // Masked afterwards, so that a secret that has changed is a line that has changed.
    text: maskTokens(unifiedDiff(before?.content ?? '', after?.content ?? '')),
  };
}

export const leavesIn = (values: ConfigValue | undefined): Map<string, ConfigValue> =>
  new Map(values === undefined ? [] : leavesOf(values));

export function valuesIn(document: Omit<DiffableDocument, 'hash'> | undefined): ConfigValue | undefined {
  if (document === undefined || document.format === 'text' || isEncrypted(document.content)) return undefined;
  return parseContent(document.format, document.content, documentId(document));
}

export function diffValues(
  before: ReadonlyMap<string, ConfigValue>,
  after: ReadonlyMap<string, ConfigValue>,
): ValueChange[] {
  const paths = [...new Set([...before.keys(), ...after.keys()])].sort();
  return paths.flatMap((path): ValueChange[] => {
    const old = before.get(path);
    const fresh = after.get(path);
    // Leaves are scalars, or empty lists and trees: their JSON says whether they are the same.
    if (JSON.stringify(old) === JSON.stringify(fresh)) return [];
    if (old === undefined) return [{ path, kind: 'added', after: hide(fresh!) }];
    if (fresh === undefined) return [{ path, kind: 'removed', before: hide(old) }];
    return [{ path, kind: 'changed', before: hide(old), after: hide(fresh) }];
  });
}

function hide(value: ConfigValue): ConfigValue {
  return typeof value === 'string' && isEncrypted(value) ? MASK : value;
}
