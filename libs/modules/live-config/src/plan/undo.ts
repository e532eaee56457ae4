/** Plans the two ways back. A revert undoes the keys of one release, and a rollback returns to the documents of one. */
import { reencodeContent } from '../records/content.js';
import type { ReleaseRecord } from '../records/record.js';
import { budgetOf } from '../values/background/run-in-background.js';
import { isSame } from '../values/diff/masked-diff.js';
import type { DocumentChange } from '../values/documents.js';
import { type EncryptableDocument, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import { InvalidInputError, NotFoundError } from '../values/errors.js';
import { describeScope, documentId, type DocumentKeyName } from '../values/names.js';
import { type ConfigValue, leavesOf } from '../values/tree.js';
import { listKeys } from './conflicts.js';
import { applyChanges, changesBetween, type Draft, inlineOf, type PreparedChange, prepareWrite } from './draft.js';
import type { Rollback, SecretsContext, State } from './inputs.js';
import { checkRestoredKeys, keepRestoredSecrets } from './keep-secrets.js';
import { type KeyChange, keysOfChange, revertKeys } from './key-changes.js';
import { entryIn, reveal, type Side, sideOf } from './key-reader.js';
import { isSameValue, isSecret, type PlacedKeys, WHOLE_DOCUMENT } from './merge-keys.js';
import { withKeys } from './restore-keys.js';

type Sides = ReadonlyMap<string, Side>;

async function readSides(record: ReleaseRecord, ids: readonly string[], context: SecretsContext): Promise<Sides> {
  const sides = new Map<string, Side>();
  for (const id of ids) sides.set(id, await sideOf(entryIn(record, id), context));
  return sides;
}

const keysIn = (sides: Sides): Map<string, PlacedKeys> => new Map([...sides].map(([id, { keys }]) => [id, keys]));

/** Reads the documents that a release has changed. The result is `undefined` if a version of one is no longer kept, or is damaged. */
async function readVersions(
  record: ReleaseRecord,
  context: SecretsContext,
): Promise<Readonly<Record<'after' | 'before', Sides>> | undefined> {
  const parent = await context.lookUp.record(record.parent);
  if (parent === undefined) return undefined;
  const ids = record.changes.map(documentId);
  const [before, after] = [await readSides(parent, ids, context), await readSides(record, ids, context)];
  const isWhole = (holder: ReleaseRecord, sides: Sides): boolean =>
    ids.every((id) => entryIn(holder, id) === undefined || sides.get(id)!.document !== undefined);
  return isWhole(parent, before) && isWhole(record, after) ? { before, after } : undefined;
}

/** Returns the keys that a release has changed, or `undefined` if they can no longer be read. */
export async function readChange(record: ReleaseRecord, context: SecretsContext): Promise<KeyChange[] | undefined> {
  const versions = await readVersions(record, context);
  return versions && keysOfChange(keysIn(versions.before), keysIn(versions.after));
}

/** Says whether a revert leaves out one key of one of its releases. */
export type KeyFilter = (release: number, key: DocumentKeyName) => boolean;

/** Reads several releases as one change. Each key has its value from before the first release that touches it, and from after the last. */
async function readAsOneChange(
  releases: readonly number[],
  state: State,
  isLeftOut: KeyFilter,
): Promise<{ readonly before: Sides; readonly after: Sides; readonly change: KeyChange[] }> {
  const { scope } = state;
  const before = new Map<string, Side>();
  const after = new Map<string, Side>();
  const byKey = new Map<string, KeyChange>();
  for (const release of releases) {
    const record = await state.lookUp.record(release);
    if (record === undefined) throw new NotFoundError(`release ${release} of ${describeScope(scope)}`);
    const versions = await readVersions(record, state);
    if (versions === undefined)
      throw new NotFoundError(
        `intact release ${record.parent} of ${describeScope(scope)}, with the values to restore,`,
      );
    for (const [id, side] of versions.before) if (!before.has(id)) before.set(id, side);
    for (const [id, side] of versions.after) after.set(id, side);
    for (const key of keysOfChange(keysIn(versions.before), keysIn(versions.after))) {
      if (isLeftOut(release, key)) continue;
      const place = `${key.document} ${key.name}`;
      byKey.set(place, { ...key, before: (byKey.get(place) ?? key).before });
    }
  }
  return { before, after, change: [...byKey.values()] };
}

/** Returns the changes of documents that undo the keys of some releases, which are oldest first. @throws NotFoundError | InvalidInputError */
export async function resolveRevert(
  releases: number | readonly number[],
  state: State,
  isLeftOut: KeyFilter = () => false,
): Promise<DocumentChange[]> {
  const all = [releases].flat();
  const release = all.at(-1)!;
  const { after, before, change } = await readAsOneChange(all, state, isLeftOut);
  const present = await readSides(state.base, [...before.keys()], state);
  const { conflicts, documents } = revertKeys(change, keysIn(present));
  const mixed = [...documents].filter(([, keys]) => keys.has(WHOLE_DOCUMENT) && keys.size > 1);
  const changedSince = [...conflicts, ...mixed.map(([document]) => ({ document, name: WHOLE_DOCUMENT }))];
  if (changedSince.length > 0)
    throw new InvalidInputError(
      `release ${release}`,
      `cannot be reverted, because a later release has changed ${listKeys(changedSince)}; revert that release first, or set the values that you want`,
    );
  const changes: DocumentChange[] = [];
  for (const [id, keys] of documents) {
    const [old, now] = [before.get(id)!.document, present.get(id)!.document];
    const { name, profile } = (now ?? old)!;
    // The earlier text has the earlier comments too, but would also undo any later change of the document.
    const isEarlierText = isSame(now, after.get(id)!.document) || keys.has(WHOLE_DOCUMENT) || now === undefined;
    const layout = (isEarlierText ? old : undefined) ?? now!;
    if (old === undefined && keys.size === 0) changes.push({ name, profile, delete: true });
    else
      changes.push({
        ...(await documentWith(layout, keys, [layout, now, old], state)),
        encrypted: old?.encrypted === true || undefined,
      });
  }
  return changes;
}

async function documentWith(
  layout: EncryptableDocument,
  keys: PlacedKeys,
  origins: readonly (EncryptableDocument | undefined)[],
  { scope }: SecretsContext,
): Promise<EncryptableDocument> {
  const { content, encrypted, format, name, profile } = keys.has(WHOLE_DOCUMENT)
    ? layout
    : await withKeys(layout, keys, origins, scope);
  return { name, ...(profile !== undefined && { profile }), format, content, encrypted };
}

/** @throws KeyMissingError | IntegrityError */
export async function planRollback(rollback: Rollback, state: State): Promise<Draft> {
  const { mayEncrypt, target, withSchemas = false, withSecrets = false } = rollback;
  const { base, lookUp } = state;
  const changed = new Set(changesBetween(base.documents, target.documents).map(documentId));
  const entries = target.documents.filter((entry) => changed.has(documentId(entry)));
  const contents = await Promise.all(
    entries.map(async (entry) => reencodeContent(entry.content, await lookUp.content(entry))),
  );
  const whole: Draft = {
    documents: target.documents,
    schemas: (withSchemas ? target : base).schemas,
    contents: contents.flatMap((content) => content ?? []),
    ...(target.release > 0 && { rollbackOf: target.release, sources: [target.release] }),
  };
  await checkRestoredKeys(whole, base, state);
  const encrypted = await keepRestoredSecrets(whole, base, { ...state, keys: mayEncrypt ? state.keys : undefined });
  const newer = withSecrets ? undefined : await keepNewerSecrets(encrypted.draft, rollback, state);
  const warnings = [...encrypted.warnings];
  if (newer !== undefined)
    warnings.push(
      `this keeps the secrets that were changed after release ${target.release}: ${listKeys(newer.kept)}; to restore them too, pass --with-secrets`,
    );
  return { ...(newer?.draft ?? encrypted.draft), findings: { warnings, keptSecrets: newer?.kept } };
}

/** A secret is usually replaced because the old one is revoked or has leaked, so going back for another reason must not restore it. */
async function keepNewerSecrets(
  draft: Draft,
  rollback: Rollback,
  state: State,
): Promise<{ readonly draft: Draft; readonly kept: readonly DocumentKeyName[] } | undefined> {
  const { blamesNext = false, target } = rollback;
  const secrets = await findReplacedSecrets(target, state);
  const undone = secrets.length === 0 ? [] : await findUndoneChanges(target, state);
  // The secrets of the change that the rollback is meant for go back, because they may be the harm.
  const cause = blamesNext || undone.length === 1 ? undone.at(-1) : undefined;
  const meant = (cause && (await readChange(cause, state))) ?? [];
  const kept = secrets.filter(
    ({ after, name }) =>
      !meant.some((key) => key.name === name && (blamesNext || isSameValue(key.after?.value, after!.value))),
  );
  if (kept.length === 0) return undefined;
  const changes: PreparedChange[] = [];
  for (const id of new Set(kept.map(({ document }) => document))) {
    const [stored] = await state.lookUp.intact([entryIn(draft, id)!], inlineOf(draft));
    const [{ document, keys }, now] = [await reveal(stored, state), await sideOf(entryIn(state.base, id), state)];
    for (const { after, name } of kept.filter((key) => key.document === id)) keys.set(name, after!);
    const restored = await documentWith(keys.has(WHOLE_DOCUMENT) ? now.document! : document!, keys, [document], state);
    // The values of a document that is encrypted as a whole have no marks of their own.
    const encrypted = restored.encrypted || now.document?.encrypted === true;
    const isAsNow = isSame({ ...restored, encrypted }, now.document);
    const written = isAsNow ? (await state.lookUp.intact([entryIn(state.base, id)!]))[0]! : { ...restored, encrypted };
    changes.push(await prepareWrite(written, state.scope, state.keys, budgetOf(state.scope)));
  }
  const { contents, documents } = applyChanges({ ...target, documents: draft.documents }, changes);
  const used = new Set(documents.map(({ content }) => content.hash));
  return {
    draft: { ...draft, documents, contents: [...draft.contents, ...contents].filter(({ ref }) => used.has(ref.hash)) },
    kept: kept.map(({ document, name }) => ({ document, name })),
  };
}

/** Returns the keys of the target whose present value is another one, and is secret. It may be in another document of their profile now. */
async function findReplacedSecrets(target: ReleaseRecord, state: State): Promise<KeyChange[]> {
  const { base, lookUp } = state;
  const changed = new Set(changesBetween(target.documents, base.documents).map(documentId));
  const stored = await lookUp.intact(base.documents.filter((each) => changed.has(documentId(each))));
  const holders = stored.filter(({ content }) => hasEncryptedValues(content));
  const secrets: KeyChange[] = [];
  for (const holder of holders) {
    const { keys } = await reveal(holder, state);
    for (const entry of target.documents) {
      const id = documentId(entry);
      if (entry.profile !== holder.profile || !changed.has(id)) continue;
      const isOwn = id === documentId(holder);
      const [old, now] = [await sideOf(entry, state), await sideOf(entryIn(base, id), state)];
      for (const [name, after] of keys) {
        const before = old.keys.get(name);
        if (before === undefined || isSameValue(before.value, after.value)) continue;
        // A ciphertext fits only its own document, so only a revealed secret can be moved.
        const hasMoved = !now.keys.has(name) && name !== WHOLE_DOCUMENT && hasLeaf(after.value, isSecret);
        const isSecretHere = holder.encrypted || hasLeaf(after.value, (leaf) => isSecret(leaf) || isCiphertext(leaf));
        if (isOwn ? isSecretHere : hasMoved) secrets.push({ document: id, name, before, after });
      }
    }
  }
  return secrets;
}

const isCiphertext = (leaf: ConfigValue): boolean => typeof leaf === 'string' && isEncrypted(leaf);
const hasLeaf = (value: ConfigValue, test: (leaf: ConfigValue) => boolean): boolean =>
  [...leavesOf(value)].some(([, leaf]) => test(leaf));

/** Returns the changes that a rollback undoes, newest first. */
async function findUndoneChanges(target: ReleaseRecord, { base, lookUp }: State): Promise<ReleaseRecord[]> {
  const changes: ReleaseRecord[] = [];
  for await (const { record, undoneBy } of lookUp.lineage(base.release)) {
    if (record.release <= target.release) break;
    // A release that only takes back others after the target is no change of its own.
    const takesBack = (record.rollbackOf ?? -1) >= target.release || (record.revertOf ?? 0) > target.release;
    if (undoneBy !== undefined || takesBack || record.changes.length === 0) continue;
    changes.push(record);
  }
  return changes;
}
