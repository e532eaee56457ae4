/**
 * A source changes only what has changed in it. Its documents are merged with the stored ones as in git, and the common ancestor is what the
 * source has last supplied. `supplies.ts` remembers that, `merge-keys.ts` has the rules for one key, and `undone-changes.ts` adds the keys
 * that a rollback has taken back.
 */
import { rewriteSecrets } from '../records/offload.js';
import type { DocumentEntry, Supply } from '../records/record.js';
import { budgetOf } from '../values/background/run-in-background.js';
import { isSame } from '../values/diff/masked-diff.js';
import { hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import { InvalidInputError } from '../values/errors.js';
import { documentId, type DocumentKeyName } from '../values/names.js';
import { type Conflict, conflictError } from './conflicts.js';
import { type PreparedChange, prepareWrite } from './draft.js';
import type { Change, State } from './inputs.js';
import { entryIn, reveal, type Side, sideOf } from './key-reader.js';
import {
  type ForeignValue,
  isCompound,
  isSameValue,
  type KeyConflict,
  mergeKeys,
  type PlacedKeys,
  type PlacedValue,
  type Resolution,
  WHOLE_DOCUMENT,
} from './merge-keys.js';
import { haveSameValues, withKeys, withSpellings } from './restore-keys.js';
import { unlessUnreadable } from './secret-holders.js';
import { checkIsNoNamesake, checkIsNoRename, checkIsSameSource, checkMixesNoProfiles } from './source-doubts.js';
import { describeSource, type Source } from './sources.js';
import { sourcesInForce } from './supplies.js';
import { findUndoneReleases, readUndoneChange, repeatedChanges, type UndoneChange } from './undone-changes.js';

export interface MergedFile extends Pick<Supply, 'asOf' | 'undone'> {
  readonly changes: readonly PreparedChange[];
  readonly kept: readonly DocumentKeyName[];
  /** The documents that differ from what is remembered of the source. */
  readonly news: readonly PreparedChange[];
  /** The keys that the source has changed to the value that they have already. */
  readonly confirmed: readonly DocumentKeyName[];
}

/** The versions of one document. */
export interface Versions extends Readonly<Record<'file' | 'present' | 'supplied', Side>> {
  readonly id: string;
  /** It is absent for a document that takes part only because an undone change is repeated in it. */
  readonly change: PreparedChange | undefined;
  /** How the document is remembered. */
  readonly entry: DocumentEntry | undefined;
  /** What the other sources have supplied to the document, by their ids. */
  readonly others: ReadonlyMap<string, PlacedKeys>;
}

/** `changes` are documents of the source, and the deletions of those that it no longer has. @throws InvalidInputError */
export async function mergeFile(
  source: Source,
  last: Supply | undefined,
  changes: readonly PreparedChange[],
  change: Change,
  state: State,
): Promise<MergedFile> {
  const { force = false, reapply = false } = change;
  const all: Versions[] = [];
  for (const each of changes) all.push(await readVersions(each.id, each, source, last, state));
  const news: PreparedChange[] = [];
  for (const each of all)
    if (source.renames !== undefined || !(await isRemembered(each, last, state))) news.push(each.change!);
  if (!reapply) checkIsSameSource(source, all, last, state);
  if (!reapply) checkIsNoNamesake(source, all, last);
  if (!force) for (const each of all) checkMixesNoProfiles(source, each);
  if (!reapply && !force) for (const each of all) checkIsNoRename(source, each, state);
  for (const each of reapply ? [] : all) await completeAncestorOf060(each, last, state);
  const { repeated, ...memory } = await findRepeated(source, last, all, { hasNews: news.length > 0, reapply }, state);
  const repeatedKeys = repeated.flatMap(({ keys }) => keys);
  for (const id of new Set(repeatedKeys.map(({ document }) => document)))
    if (all.every((each) => each.id !== id)) all.push(await readVersions(id, undefined, source, last, state));
  const merged = { changes: [] as PreparedChange[], kept: [] as DocumentKeyName[] };
  const conflicts: Conflict[] = [];
  for (const each of all) {
    const { file, id, present, supplied } = each;
    const others = foreignValuesOf(each, source, state);
    const sides = {
      file: file.keys,
      supplied: supplied.keys,
      present: present.keys,
      others,
      repeated: new Map(repeatedKeys.filter((key) => key.document === id).map((key) => [key.name, key.restored])),
      unreadable: unreadableKeysOf(each, state),
    };
    const result = mergeKeys(sides, resolutionOf(each, all, change));
    conflicts.push(...result.conflicts.map((one) => describedConflict(one, each, others.get(one.name))));
    const isMixed = result.keys.has(WHOLE_DOCUMENT) && result.keys.size > 1;
    if (isMixed && !reapply)
      throw new InvalidInputError(
        id,
        'cannot hold both a plain text and keys; name another document with --document, or replace it with --reapply',
      );
    if (!isMixed) merged.kept.push(...result.kept.map((name) => ({ document: id, name })));
    if (conflicts.length === 0)
      merged.changes.push(...(await changesOf(each, isMixed ? file.keys : result.keys, reapply, state)));
  }
  if (source.isFolder && last !== undefined && conflicts.length === 0)
    merged.changes = await adoptEdits(merged.changes, all, { source, last, change, conflicts }, state);
  if (conflicts.length > 0) throw conflictError(source, conflicts);
  return { ...merged, ...memory, news, confirmed: all.flatMap(confirmedKeysOf) };
}

function confirmedKeysOf({ file, id, present, supplied }: Versions): DocumentKeyName[] {
  const isAsIn = ({ keys }: Side, name: string): boolean =>
    isSameValue(keys.get(name)?.value, file.keys.get(name)?.value);
  const names = [...new Set([...file.keys.keys(), ...supplied.keys.keys()])];
  return names
    .filter((name) => !isAsIn(supplied, name) && isAsIn(present, name))
    .map((name) => ({ document: id, name }));
}

async function readVersions(
  id: string,
  change: PreparedChange | undefined,
  source: Source,
  last: Supply | undefined,
  state: State,
): Promise<Versions> {
  const entry = entryIn(last, id);
  const supplied = await sideOf(entry, state);
  const file = await (change === undefined ? sideOf(entry, state) : reveal(change.entry && change.stored, state));
  const others = new Map<string, PlacedKeys>();
  for (const [other, supply] of sourcesInForce(state.supplies)) {
    if (other === source.id) continue;
    const { keys } = await sideOf(entryIn(supply, id), state);
    if (other !== source.renames) others.set(other, keys);
    // A source may have been published under both names before it was renamed.
    else for (const [name, value] of keys) if (!supplied.keys.has(name)) supplied.keys.set(name, value);
  }
  return { id, change, entry, supplied, file, present: await sideOf(entryIn(state.base, id), state), others };
}

/** Of several other sources of a key, the one that was first published last counts. */
function foreignValuesOf({ others }: Versions, source: Source, { supplies }: State): Map<string, ForeignValue> {
  const order = Object.keys(supplies.byId);
  const values = new Map<string, ForeignValue>();
  for (const [id, keys] of others) {
    const origin = {
      source: describeSource(id, supplies),
      isLater: order.indexOf(id) > order.indexOf(source.renames ?? source.id),
    };
    for (const [name, value] of keys) values.set(name, { ...value, ...origin });
  }
  return values;
}

function resolutionOf(
  { change, entry, file, id, present }: Versions,
  all: readonly Versions[],
  { keep = [], reapply = false, take = [] }: Change,
): Resolution {
  // A key that moves to another file with its present value loses nothing.
  const movesWithEdit = (name: string): boolean =>
    !file.keys.has(name) &&
    all.some(
      (other) =>
        other.file.document?.profile === present.document?.profile &&
        !other.supplied.keys.has(name) &&
        isSameValue(other.file.keys.get(name)?.value, present.keys.get(name)?.value),
    );
  return {
    // A deletion of what the source has never supplied is meant for the whole document.
    reapply: reapply || (change !== undefined && change.entry === undefined && entry === undefined),
    sideOf: (name) => {
      if (take.includes(name || id) || (name !== WHOLE_DOCUMENT && movesWithEdit(name))) return 'file';
      return keep.includes(name || id) ? 'present' : undefined;
    },
  };
}

function describedConflict(
  conflict: KeyConflict,
  { file, id, present, supplied }: Versions,
  other?: ForeignValue,
): Conflict {
  return {
    ...conflict,
    document: id,
    wanted: file.keys.get(conflict.name)?.value,
    now: present.keys.get(conflict.name)?.value,
    other,
    isConcealed: [file, present, supplied].some(({ document }) => document?.encrypted === true),
  };
}

/** Finds the undone changes that the source touches, and what must be remembered of the others. */
async function findRepeated(
  source: Source,
  last: Supply | undefined,
  all: readonly Versions[],
  { hasNews, reapply }: Readonly<Record<'hasNews' | 'reapply', boolean>>,
  state: State,
): Promise<Pick<Supply, 'asOf' | 'undone'> & { readonly repeated: readonly UndoneChange[] }> {
  if (last === undefined) return { repeated: [], asOf: state.base.release };
  if (!hasNews && !reapply) return { repeated: [], asOf: last.asOf, undone: last.undone };
  const { asOf, releases } = await findUndoneReleases(source.id, last, state.lookUp.lineage(state.base.release));
  if (reapply) return { repeated: [], asOf };
  const undone: UndoneChange[] = [];
  for (const past of releases) undone.push(await readUndoneChange(past, state));
  const valueOf = (
    side: 'file' | 'present' | 'supplied',
    { document, name }: DocumentKeyName,
  ): PlacedValue | undefined => all.find(({ id }) => id === document)?.[side].keys.get(name);
  const isTouched = (key: DocumentKeyName): boolean =>
    !isSameValue(valueOf('file', key)?.value, valueOf('supplied', key)?.value);
  // 0.7.0 did not record which changes a source had repeated, so a key counts only while it has the value of the rollback.
  const isStillUndone = (key: UndoneChange['keys'][number]): boolean =>
    last.asOf !== undefined || isSameValue(valueOf('present', key)?.value, key.restored?.value);
  const open = undone.filter(({ keys }) => keys.length > 0 && keys.every(isStillUndone));
  const repeated = repeatedChanges(open, isTouched);
  const left = open.filter((each) => !repeated.includes(each)).map(({ release }) => release);
  return { repeated, asOf, ...(left.length > 0 && { undone: left }) };
}

/** Returns the change that gives a document the merged keys, unless it has them already. */
async function changesOf(each: Versions, keys: PlacedKeys, reapply: boolean, state: State): Promise<PreparedChange[]> {
  const { change, file, present, supplied } = each;
  const isAsWritten = haveSameValues(keys, file.keys);
  const isUntouched = isSame(file.document, present.document) || (!reapply && isSame(file.document, supplied.document));
  const keepsText = async (): Promise<boolean> => isUntouched || (!isAsWritten && !(await respellsValue(each, state)));
  if (haveSameValues(keys, present.keys) && (await keepsText())) return [];
  if (!isAsWritten || change === undefined) return [await writeKeys(each, keys, state)];
  return change.entry === undefined && present.document === undefined ? [] : [change];
}

/** Whether the file writes a present value differently, as after `no` has got quotes, which changes what a program reads. */
async function respellsValue({ file, present }: Versions, { scope }: State): Promise<boolean> {
  if (present.document === undefined || present.keys.has(WHOLE_DOCUMENT)) return false;
  return (await withSpellings(present.document, [file.document], scope)).content !== present.document.content;
}

interface Adoption {
  readonly source: Source;
  readonly last: Supply;
  readonly change: Change;
  /** Receives the conflicts. */
  readonly conflicts: Conflict[];
}

/** An edit puts a new key into `main`. Once another file of the folder gains that key, it leaves `main`, where it would outlive the file's. */
async function adoptEdits(
  changes: PreparedChange[],
  all: readonly Versions[],
  { change: { keep = [], reapply = false, take = [] }, conflicts, last, source }: Adoption,
  state: State,
): Promise<PreparedChange[]> {
  let result = changes;
  for (const profile of new Set(all.map(({ file }) => file.document?.profile))) {
    const id = documentId({ name: 'main', profile });
    const gained = all
      .filter((each) => each.id !== id && each.file.document?.profile === profile)
      .flatMap((each) => [...each.file.keys].map(([name, { value }]) => ({ name, value, holder: each })))
      .filter(({ holder, name }) => name !== WHOLE_DOCUMENT && !holder.supplied.keys.has(name));
    if (gained.length === 0) continue;
    const main = all.find((each) => each.id === id) ?? (await readVersions(id, undefined, source, last, state));
    const change = changes.find((each) => each.id === id);
    const present = change === undefined ? main.present : await reveal(change.entry && change.stored, state);
    const keys = new Map(present.keys);
    const holders = [main.file.keys, ...main.others.values()];
    for (const { holder, name, value } of gained) {
      const now = keys.get(name)?.value;
      if (now === undefined || keep.includes(name) || holders.some((each) => each.has(name))) continue;
      const isContested = [now, value].some(isCompound) && !isSameValue(now, value);
      if (isContested && !reapply && !take.includes(name))
        conflicts.push(describedConflict({ name, kind: 'changed' }, { ...main, file: holder.file }));
      keys.delete(name);
    }
    if (keys.size < present.keys.size)
      result = [...result.filter((each) => each.id !== id), await writeKeys({ ...main, present }, keys, state)];
  }
  return result;
}

/** The memory is renewed after a rotation of the encryption key too, because it would be unreadable once the old key is retired. */
async function isRemembered(
  { entry, file, id, supplied }: Versions,
  supply: Supply | undefined,
  state: State,
): Promise<boolean> {
  if (!isSame(file.document, supplied.document) || supply?.unknown?.some(({ document }) => document === id))
    return false;
  const stored = entry && (await state.lookUp.intact([entry]))[0];
  if (stored === undefined || state.keys === undefined) return (stored === undefined) === (entry === undefined);
  const renewed = await rewriteSecrets('reencrypt', stored, state.scope, state.keys).catch(unlessUnreadable);
  return renewed?.content === stored.content;
}

/** The remembered document may be damaged, or encrypted with a key that has been retired. */
function unreadableKeysOf({ entry, file, supplied }: Versions, state: State): Set<string> {
  if (state.keys === undefined || entry === undefined) return new Set();
  if (supplied.document === undefined || isEncrypted(supplied.document.content)) return new Set(file.keys.keys());
  if (!hasEncryptedValues(supplied.document.content)) return new Set();
  const isSealed = (name: string): boolean => hasEncryptedValues(JSON.stringify(supplied.keys.get(name)?.value ?? ''));
  return new Set([...file.keys.keys()].filter(isSealed));
}

/** 0.6.0 did not remember a file, so a value that the document has had before counts as supplied, and does not replace a later one. */
async function completeAncestorOf060(
  { entry, file, id, supplied }: Versions,
  supply: Supply | undefined,
  state: State,
): Promise<void> {
  const earlier: Side[] = [];
  for (const each of entry === undefined ? state.supplies.earlier : [])
    if (documentId(each) === id) earlier.push(await sideOf(each, state));
  const unknown = (supply?.unknown ?? []).filter(({ document }) => document === id).map(({ name }) => name);
  for (const name of unknown) if (!file.keys.has(name)) supplied.keys.delete(name);
  for (const [name, wanted] of file.keys)
    if (unknown.includes(name) || earlier.some(({ keys }) => isSameValue(keys.get(name)?.value, wanted.value)))
      supplied.keys.set(name, wanted);
}

/** The file gives the layout, unless the stored document has another format. Properties cannot hold the types of other formats. */
async function writeKeys(
  { file, id, present }: Pick<Versions, 'file' | 'id' | 'present'>,
  keys: PlacedKeys,
  { keys: ring, scope }: State,
): Promise<PreparedChange> {
  if (keys.size === 0 && (file.document === undefined || present.document === undefined))
    return { id, entry: undefined };
  const [own, stored] = [file.document, present.document];
  const takesStored = own === undefined || (stored && stored.format !== own.format && stored.format !== 'properties');
  const { format, name, profile, content } = await withKeys((takesStored ? stored : own)!, keys, [own, stored], scope);
  const encrypted = own?.encrypted === true || stored?.encrypted === true;
  return prepareWrite(
    { name, ...(profile !== undefined && { profile }), format, content, encrypted },
    scope,
    ring,
    budgetOf(scope),
  );
}
