/** Carries a proposal over the releases that were made after it, as long as none of them has changed one of its keys. */
import { isDeepStrictEqual } from 'node:util';
import {
  applyChanges,
  changesBetween,
  type Draft,
  inlineOf,
  type PreparedChange,
  prepareWrite,
} from '../../plan/draft.js';
import { KeyReader } from '../../plan/key-reader.js';
import { placedKeysOf } from '../../plan/merge-keys.js';
import { valuesOf, WHOLE_DOCUMENT, withKeys } from '../../plan/restore-keys.js';
import { rewriteSecrets } from '../../records/offload.js';
import type { ReleaseRecord } from '../../records/record.js';
import type { DocumentKeyName } from '../../records/types.js';
import { budgetOf } from '../../values/background/run-in-background.js';
import type { EncryptableDocument } from '../../values/encryption/encrypted-document.js';
import { ConflictError } from '../../values/errors.js';
import { differingNames, isWithin } from '../../values/keys/key-names.js';
import { documentId } from '../../values/names.js';
import { planContextOf, type ReadContext, readIntact } from '../planning/stored-scope.js';

/** A list of proposals reads the keys of each. A proposal with more is outdated by any release. */
const KEYS_MAX = 100;

/** Returns the keys that a draft changes. A document that is removed, changes its form, or differs only in its comments counts as one key. */
export async function proposedKeys(
  base: ReleaseRecord,
  draft: Draft,
  context: ReadContext,
): Promise<DocumentKeyName[] | undefined> {
  const history = new KeyReader(planContextOf(context));
  const keys: DocumentKeyName[] = [];
  for (const document of changesBetween(base.documents, draft.documents).map(documentId)) {
    const [old, fresh] = [base, draft].map(({ documents }) => documents.find((each) => documentId(each) === document));
    const [before, after] = [await history.keysIn(base.release, document), await history.keysInDraft(draft, document)];
    const names = differingNames(before ?? new Map(), after);
    const isReshaped = old !== undefined && (old.format !== fresh?.format || old.encrypted !== fresh.encrypted);
    if (isReshaped || names.length === 0) names.push(WHOLE_DOCUMENT);
    for (const name of names) keys.push({ document, name });
  }
  return keys.length > 0 && keys.length <= KEYS_MAX ? keys : undefined;
}

/** Whether the releases from `base` to `current` have left the keys alone. A key counts in all documents, because they override each other. */
export async function areUntouched(
  keys: readonly DocumentKeyName[],
  { base, current }: Readonly<Record<'base' | 'current', number>>,
  context: ReadContext,
): Promise<boolean> {
  const [history, stored] = [
    new KeyReader(planContextOf(context)),
    new KeyReader(planContextOf({ ...context, keys: undefined })),
  ];
  let release = current;
  while (release > base) {
    const record = await context.reader.intactRecord(context.scope, release, context.signal);
    if (record === undefined) return false;
    // A key that has only been encrypted counts too, because the proposal would store it in plain text again, or with a retired key.
    const encrypted = (await stored.changedBy(record)).filter(({ name }) => name !== WHOLE_DOCUMENT);
    const changed = [...(await history.changedBy(record)), ...encrypted];
    const isTouched = ({ document, name }: DocumentKeyName): boolean =>
      name === WHOLE_DOCUMENT
        ? record.changes.some((each) => documentId(each) === document)
        : changed.some(
            (each) =>
              isWithin(each.name, name) ||
              isWithin(name, each.name) ||
              (each.name === WHOLE_DOCUMENT && each.document === document),
          );
    if (keys.some(isTouched)) return false;
    release = record.parent;
  }
  return release === base;
}

/** Returns the draft that gives the keys their proposed values in `current`. @throws ConflictError if a key cannot be edited alone */
export async function rebaseDraft(
  draft: Draft,
  keys: readonly DocumentKeyName[],
  { base, current }: Readonly<Record<'base' | 'current', ReleaseRecord>>,
  context: ReadContext,
): Promise<Draft> {
  const history = new KeyReader(planContextOf(context));
  const overtaken = changesBetween(base.documents, current.documents).map(documentId);
  const changes: PreparedChange[] = [];
  for (const id of new Set(keys.map(({ document }) => document))) {
    const entriesOf = ({ documents }: Pick<Draft, 'documents'>): Draft['documents'] =>
      documents.filter((each) => documentId(each) === id);
    if (entriesOf(draft).length === 0) {
      changes.push({ id, entry: undefined });
      continue;
    }
    const [proposed] = await readIntact(entriesOf(draft), { ...context, inline: inlineOf(draft) });
    let merged = proposed;
    if (overtaken.includes(id)) {
      const [present] = await readIntact(entriesOf(current), context);
      const own = keys.filter(({ document }) => document === id);
      merged = present && proposed && (await withProposed(present, proposed, own, context));
      const [expected, wanted] = [new Map(await history.keysOf(present)), await history.keysOf(proposed)];
      for (const { name } of own)
        if (wanted.has(name)) expected.set(name, wanted.get(name)!);
        else expected.delete(name);
      if (merged?.encrypted !== present?.encrypted || !isDeepStrictEqual(await history.keysOf(merged), expected))
        merged = undefined;
    }
    if (merged === undefined)
      throw new ConflictError(
        current.release,
        [id],
        `, and its change of ${id} cannot be merged with this one; propose the change again`,
      );
    const { content, encrypted, format, name, profile } = merged;
    const document = { name, ...(profile !== undefined && { profile }), format, content, encrypted };
    changes.push(await prepareWrite(document, context.scope, context.keys, budgetOf(context.scope)));
  }
  const { contents, ...rebased } = applyChanges(current, changes);
  if (draft.supply === undefined) return { ...rebased, contents };
  const all = new Map([...draft.contents, ...contents].map((each) => [each.ref.hash, each]));
  return { ...rebased, contents: [...all.values()], supply: draft.supply };
}

/** A single secret keeps its ciphertext, which fits the same path of the same document. */
async function withProposed(
  present: EncryptableDocument,
  proposed: EncryptableDocument,
  changed: readonly DocumentKeyName[],
  { keys, scope }: ReadContext,
): Promise<EncryptableDocument> {
  const open = async (one: EncryptableDocument): Promise<EncryptableDocument> =>
    one.encrypted ? rewriteSecrets('reveal', one, scope, keys) : one;
  const clear = await open(present);
  const [merged, wanted] = [
    placedKeysOf(await valuesOf(clear, scope)),
    placedKeysOf(await valuesOf(await open(proposed), scope)),
  ];
  for (const name of new Set([...merged.keys(), ...wanted.keys()])) {
    if (!changed.some((each) => isWithin(each.name, name))) continue;
    if (wanted.has(name)) merged.set(name, wanted.get(name)!);
    else merged.delete(name);
  }
  return rewriteSecrets('encrypt', await withKeys(clear, merged, scope), scope, keys);
}
