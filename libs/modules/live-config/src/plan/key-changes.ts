/**
 * A change is a set of keys, and is undone as one, on top of the present values. Restoring whole documents would also undo what others have
 * done since. These functions are pure, and see secrets in the clear. `undo.ts` reads their arguments from releases.
 */
import type { DocumentKeyName } from '../values/names.js';
import { isSameValue, type PlacedKeys, type PlacedValue, withoutFilledSections } from './merge-keys.js';

/** The keys of several documents, by the id of each. */
export type KeysByDocument = ReadonlyMap<string, PlacedKeys>;

/** What a change has done to one key. A side is `undefined` if the key was absent there. */
export interface KeyChange extends DocumentKeyName {
  readonly before: PlacedValue | undefined;
  readonly after: PlacedValue | undefined;
}

export interface Reverted {
  /** The new keys of the documents that the revert changes. It is empty if there is a conflict, because half a change is never undone. */
  readonly documents: KeysByDocument;
  /** The keys that have had another change since. */
  readonly conflicts: readonly DocumentKeyName[];
}

export function keysOfChange(before: KeysByDocument, after: KeysByDocument): KeyChange[] {
  const changes: KeyChange[] = [];
  for (const document of new Set([...before.keys(), ...after.keys()])) {
    const [old, fresh] = [before.get(document), after.get(document)];
    for (const name of new Set([...(old?.keys() ?? []), ...(fresh?.keys() ?? [])])) {
      const change = { document, name, before: old?.get(name), after: fresh?.get(name) };
      if (!isSameValue(change.before?.value, change.after?.value)) changes.push(change);
    }
  }
  return changes;
}

/** Gives the keys of a change their earlier values. A key that has its earlier value already is no conflict. */
export function revertKeys(change: readonly KeyChange[], present: KeysByDocument): Reverted {
  const documents = new Map<string, Map<string, PlacedValue>>();
  const conflicts: DocumentKeyName[] = [];
  for (const { after, before, document, name } of change) {
    const now = present.get(document)?.get(name);
    if (isSameValue(now?.value, before?.value)) continue;
    if (!isSameValue(now?.value, after?.value)) conflicts.push({ document, name });
    const keys = documents.get(document) ?? new Map(present.get(document));
    if (before === undefined) keys.delete(name);
    else keys.set(name, before);
    documents.set(document, keys);
  }
  const reverted = new Map<string, PlacedKeys>();
  for (const [document, all] of documents) {
    const { clashes, keys } = withoutFilledSections(all);
    for (const [name] of clashes) conflicts.push({ document, name });
    reverted.set(document, keys);
  }
  return { documents: conflicts.length > 0 ? new Map() : reverted, conflicts };
}
