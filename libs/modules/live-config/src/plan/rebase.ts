/** Carries a proposal over the releases that were made after it. */
import { isDeepStrictEqual } from 'node:util';
import { rewriteSecrets } from '../records/offload.js';
import { budgetOf } from '../values/background/run-in-background.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { ConflictError } from '../values/errors.js';
import { isWithin } from '../values/keys/key-names.js';
import { documentId, type DocumentKeyName } from '../values/names.js';
import { applyChanges, changesBetween, type Draft, inlineOf, type PreparedChange, prepareWrite } from './draft.js';
import type { Proposed, SecretsContext, State } from './inputs.js';
import { KeyReader } from './key-reader.js';
import { placedKeysOf } from './merge-keys.js';
import { valuesOf, withKeys } from './restore-keys.js';

/** Returns the draft that gives the proposed keys their values in the present release. @throws ConflictError if a key cannot be edited alone */
export async function planProposed({ base: release, draft, keys }: Proposed, context: State): Promise<Draft> {
  const { base: current, lookUp } = context;
  if (current.release === release || keys === undefined) return draft;
  const base = await lookUp.record(release);
  if (base === undefined) throw new ConflictError(current.release, [], '; propose the change again');
  const history = new KeyReader(context);
  const overtaken = changesBetween(base.documents, current.documents).map(documentId);
  const changes: PreparedChange[] = [];
  for (const id of new Set(keys.map(({ document }) => document))) {
    const entriesOf = ({ documents }: Pick<Draft, 'documents'>): Draft['documents'] =>
      documents.filter((each) => documentId(each) === id);
    if (entriesOf(draft).length === 0) {
      changes.push({ id, entry: undefined });
      continue;
    }
    const [proposed] = await lookUp.intact(entriesOf(draft), inlineOf(draft));
    let merged = proposed;
    if (overtaken.includes(id)) {
      const [present] = await lookUp.intact(entriesOf(current));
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
  const { contents, ...rebased } = { ...applyChanges(current, changes), narrowsFlags: draft.narrowsFlags };
  if (draft.supply === undefined) return { ...rebased, contents, revertOf: draft.revertOf };
  const all = new Map([...draft.contents, ...contents].map((each) => [each.ref.hash, each]));
  return { ...rebased, contents: [...all.values()], supply: draft.supply };
}

/** A single secret keeps its ciphertext, which fits the same path of the same document. */
async function withProposed(
  present: EncryptableDocument,
  proposed: EncryptableDocument,
  changed: readonly DocumentKeyName[],
  { keys, scope }: SecretsContext,
): Promise<EncryptableDocument> {
  const open = async (one: EncryptableDocument): Promise<EncryptableDocument> =>
    one.encrypted ? rewriteSecrets('reveal', one, scope, keys) : one;
  const clear = await open(present);
  const origin = await open(proposed);
  const merged = placedKeysOf(await valuesOf(clear, scope));
  const wanted = placedKeysOf(await valuesOf(origin, scope));
  for (const name of new Set([...merged.keys(), ...wanted.keys()])) {
    if (!changed.some((each) => isWithin(each.name, name))) continue;
    if (wanted.has(name)) merged.set(name, wanted.get(name)!);
    else merged.delete(name);
  }
  return rewriteSecrets('encrypt', await withKeys(clear, merged, [clear, origin], scope), scope, keys);
}
