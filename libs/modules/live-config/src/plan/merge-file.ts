/**
 * A file changes only what has changed in that file. Its documents are merged with the stored ones as in git, and the common ancestor is
 * what the file has last supplied. `supplies.ts` remembers that, and `merge-keys.ts` has the rule for one key.
 */
import { rewriteSecrets } from '../records/offload.js';
import type { DocumentEntry, Supply } from '../records/record.js';
import type { DocumentKeyName } from '../records/types.js';
import { budgetOf } from '../values/background/run-in-background.js';
import { isSame } from '../values/diff/masked-diff.js';
import { hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import { InvalidInputError } from '../values/errors.js';
import { describeScope, documentId } from '../values/names.js';
import { type PreparedChange, type PreparedWrite, prepareWrite } from './draft.js';
import type { Change, State } from './inputs.js';
import { reveal, type Side, sideOf } from './key-reader.js';
import { isSameValue, mergeKeys, type PlacedKeys } from './merge-keys.js';
import { haveSameValues, WHOLE_DOCUMENT, withKeys } from './restore-keys.js';
import { unlessUnreadable } from './secret-holders.js';
import { filesInForce, FOLDER } from './supplies.js';

export interface MergedFile {
  readonly changes: readonly PreparedChange[];
  readonly kept: readonly DocumentKeyName[];
  /** The documents that differ from what is remembered of the file. */
  readonly news: readonly PreparedChange[];
  readonly replaces: Supply['replaces'];
  /** A release with exactly this file that Corral has taken back. */
  readonly failedRelease: number | undefined;
}

/** The versions of one document. */
interface Versions extends Readonly<Record<'file' | 'present' | 'supplied', Side>> {
  readonly id: string;
  readonly change: PreparedChange;
  /** How the document is remembered. */
  readonly entry: DocumentEntry | undefined;
}

/** Another file, with the keys that it has supplied to each document. */
interface Neighbour {
  readonly name: string;
  readonly documents: ReadonlyMap<string, PlacedKeys>;
  /** A file that was first published after this one is its overlay. */
  readonly isOverlay: boolean;
  /** Whether it was taken for a new name of this file. */
  readonly isCopy: boolean;
}

/** `changes` are documents of the file, and the deletions of those that it no longer has. @throws InvalidInputError */
export async function mergeFile(
  file: string,
  changes: readonly PreparedChange[],
  { force = false, reapply = false }: Change,
  state: State,
): Promise<MergedFile> {
  const { byFile } = state.supplies;
  const all: Versions[] = [];
  for (const change of changes) {
    const { id } = change;
    const entry = entryIn(byFile[file], id);
    const [supplied, present] = [await sideOf(entry, state), await sideOf(entryIn(state.base, id), state)];
    all.push({ id, change, entry, supplied, present, file: await reveal(change.entry && change.stored, state) });
  }
  const news: PreparedChange[] = [];
  for (const each of all) if (!(await isRemembered(each, byFile[file], state))) news.push(each.change);
  if (!reapply) checkIsSameFile(all, byFile[file], state);
  // A moved key is taken out of its old document, so the stored keys are copied first.
  const stored = new Map(all.map(({ id, present }) => [id, new Map(present.keys)]));
  if (!reapply) for (const each of all) await completeAncestor(each, all, byFile[file], state);
  const files = await neighboursOf(file, state);
  const predecessors = files.filter((each) => isPredecessor(each, all));
  const isTakeover = reapply && !(file in byFile);
  const neighbours = files.filter((each) => !isTakeover || !predecessors.includes(each));
  if (!reapply && !force) for (const each of all) respectOverrides(each, neighbours);
  const merged = { changes: [] as PreparedChange[], kept: [] as DocumentKeyName[] };
  for (const each of all) {
    const { change, entry, file: wanted, id, present, supplied } = each;
    const others = new Map(neighbours.flatMap(({ documents }) => [...(documents.get(id) ?? [])]));
    // A key that comes from another file with the same value has only moved, as in a rename, so an edit by hand stays.
    for (const [name, other] of present.document ? others : [])
      if (!supplied.keys.has(name) && isSameValue(other.value, wanted.keys.get(name)?.value))
        supplied.keys.set(name, other);
    // A deletion of what the file has never supplied is meant for the whole document.
    const isWhole = entry === undefined && change.entry === undefined;
    const sides = { file: wanted.keys, supplied: supplied.keys, present: present.keys, others };
    const { kept, keys } = mergeKeys(sides, reapply || isWhole);
    const isMixed = keys.has(WHOLE_DOCUMENT) && keys.size > 1;
    if (isMixed && !reapply)
      throw new InvalidInputError(
        id,
        'cannot hold both a plain text and keys; name another document with --document, or replace it with --reapply',
      );
    if (!isMixed) merged.kept.push(...kept.map((name) => ({ document: id, name })));
    const isAsWritten = isMixed || (kept.length === 0 && haveSameValues(keys, wanted.keys));
    const isUntouched =
      isSame(wanted.document, present.document) || (!reapply && isSame(wanted.document, supplied.document));
    if (haveSameValues(keys, stored.get(id)!) && (isUntouched || !isAsWritten)) continue;
    if (isAsWritten) merged.changes.push(...(change.entry === undefined && !present.document ? [] : [change]));
    else merged.changes.push(await writeKeys(each, keys, state));
  }
  if (file === FOLDER && file in byFile) merged.changes = await adoptEdits(merged.changes, all, neighbours, state);
  const replaces = [
    ...(byFile[file]?.replaces ?? []).filter((name) => name in byFile),
    ...predecessors.map(({ name }) => name),
  ];
  const failedRelease = reapply ? undefined : await findFailure(file, all, news, state);
  return { ...merged, news, replaces, failedRelease };
}

/** Returns the other files that hold keys in the scope, with the strongest one last. */
async function neighboursOf(file: string, state: State): Promise<Neighbour[]> {
  const order = Object.keys(state.supplies.byFile);
  const neighbours: Neighbour[] = [];
  for (const [name, supply] of filesInForce(state.supplies)) {
    if (name === file) continue;
    const documents = new Map<string, PlacedKeys>();
    for (const entry of supply.documents) documents.set(documentId(entry), (await sideOf(entry, state)).keys);
    const isOverlay = order.includes(file) && order.indexOf(name) > order.indexOf(file);
    neighbours.push({ name, documents, isOverlay, isCopy: supply.replaces?.includes(file) === true });
  }
  return neighbours;
}

/** Nobody tells Corral that a file has gone, so it recognizes a rename as git does: the new file has more than half of the old one. */
function isPredecessor({ documents }: Neighbour, all: readonly Versions[]): boolean {
  const matches = [...documents].flatMap(([id, keys]) => {
    const own = all.find((each) => each.id === id)?.file.keys;
    return [...keys].map(([name, { value }]) => isSameValue(value, own?.get(name)?.value));
  });
  return matches.filter(Boolean).length * 2 > matches.length;
}

/**
 * The other file has not changed, so it would never bring its value back. A new key goes beneath an overlay that has it, and the change of
 * an overridden key is refused. @throws InvalidInputError
 */
function respectOverrides({ file, id, present, supplied }: Versions, neighbours: readonly Neighbour[]): void {
  for (const { documents } of neighbours.filter(({ isOverlay }) => isOverlay))
    for (const name of documents.get(id)?.keys() ?? [])
      if (file.keys.has(name) && present.keys.has(name) && !supplied.keys.has(name))
        supplied.keys.set(name, file.keys.get(name)!);
  for (const [name, { value: last }] of supplied.keys) {
    const [wanted, now] = [file, present].map(({ keys }) => keys.get(name)?.value);
    if (wanted === undefined || now === undefined) continue;
    if (isSameValue(wanted, last) || isSameValue(now, wanted)) continue;
    const other = neighbours.find(({ documents, isCopy, isOverlay }) => {
      const own = documents.get(id)?.get(name)?.value;
      const [isInForce, isOwnInForce] = [isSameValue(now, last), isSameValue(now, own)];
      // An overlay also holds a key that it repeats, or that was edited since, until `--force` puts this file's value in force.
      return isOverlay && !isCopy && own !== undefined ? isOwnInForce || !isInForce : isOwnInForce && !isInForce;
    });
    if (other !== undefined)
      throw new InvalidInputError(
        name || id,
        `is overridden by ${other.name}; remove the key from one of the two, or replace the override with --force`,
      );
  }
}

/** An edit puts a new key into `main`. Once another file of the folder gains that key, it leaves `main`, where it would outlive the file's. */
async function adoptEdits(
  changes: PreparedChange[],
  all: readonly Versions[],
  neighbours: readonly Neighbour[],
  state: State,
): Promise<PreparedChange[]> {
  let result = changes;
  for (const profile of new Set(all.map(({ file }) => file.document?.profile))) {
    const id = documentId({ name: 'main', profile });
    const gained = all
      .filter((each) => each.id !== id && each.file.document?.profile === profile)
      .flatMap(({ file, supplied }) =>
        [...file.keys.keys()].filter((name) => name !== WHOLE_DOCUMENT && !supplied.keys.has(name)),
      );
    if (gained.length === 0) continue;
    const file =
      all.find((each) => each.id === id)?.file ?? (await sideOf(entryIn(state.supplies.byFile[FOLDER], id), state));
    const change = changes.find((each) => each.id === id);
    const present = await (change
      ? reveal(change.entry && change.stored, state)
      : sideOf(entryIn(state.base, id), state));
    const holders = [file.keys, ...neighbours.map(({ documents }) => documents.get(id))];
    const edited = gained.filter((name) => present.keys.has(name) && holders.every((keys) => keys?.has(name) !== true));
    if (edited.length === 0) continue;
    for (const name of edited) present.keys.delete(name);
    result = [...result.filter((each) => each.id !== id), await writeKeys({ id, file, present }, present.keys, state)];
  }
  return result;
}

const entryIn = (holder: Pick<Supply, 'documents'> | undefined, id: string): DocumentEntry | undefined =>
  holder?.documents.find((each) => documentId(each) === id);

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

/** A wrong folder, or another file of the same name, looks like one that has deleted everything. `{}` asks for that. */
function checkIsSameFile(all: readonly Versions[], supply: Supply | undefined, { scope }: State): void {
  if (supply === undefined || supply.documents.length > all.filter(({ entry }) => entry).length) return;
  const [before, after] = (['supplied', 'file'] as const).map((side) =>
    all.flatMap((each) => [...each[side].keys.keys()]),
  );
  const stays = all.filter(({ entry, file }) => entry && file.document);
  const isRewritten = stays.length > 0 && (before!.length === 1 || after!.length === 0);
  const names = new Set(after);
  if (before!.length === 0 || isRewritten || before!.some((name) => names.has(name))) return;
  throw new InvalidInputError(
    describeScope(scope),
    'would lose every key that the file or folder has supplied, so it may be the wrong one; if it is right, pass --reapply',
  );
}

/** Fills in what the remembered document does not say about a key. @throws InvalidInputError if that cannot be known */
async function completeAncestor(
  { entry, file, id, present, supplied }: Versions,
  all: readonly Versions[],
  supply: Supply | undefined,
  state: State,
): Promise<void> {
  const earlier: Side[] = [];
  for (const each of entry === undefined ? state.supplies.earlier : [])
    if (documentId(each) === id) earlier.push(await sideOf(each, state));
  const unknown = (supply?.unknown ?? []).filter(({ document }) => document === id).map(({ name }) => name);
  for (const name of unknown) if (!file.keys.has(name)) supplied.keys.delete(name);
  const isLost = entry !== undefined && (supplied.document === undefined || isEncrypted(supplied.document.content));
  for (const [name, wanted] of file.keys) {
    const origin = all.find(
      (other) =>
        other.entry?.profile === file.document!.profile && other.supplied.keys.has(name) && !other.file.keys.has(name),
    );
    if (origin !== undefined && !supplied.keys.has(name) && name !== WHOLE_DOCUMENT) {
      // The key has moved between two files of a folder, and an edit by hand moves with it.
      const edited = origin.present.keys.get(name);
      supplied.keys.set(name, origin.supplied.keys.get(name)!);
      if (edited !== undefined) present.keys.set(name, edited);
    } else if (unknown.includes(name) || earlier.some(({ keys }) => isSameValue(keys.get(name)?.value, wanted.value))) {
      supplied.keys.set(name, wanted);
    } else if (state.keys !== undefined && !isSameValue(wanted.value, present.keys.get(name)?.value)) {
      if (isLost || hasEncryptedValues(JSON.stringify(supplied.keys.get(name)?.value ?? '')))
        throw new InvalidInputError(
          name || id,
          'differs from the file, and what the file has last supplied can no longer be read; to release the values of the file, pass --reapply',
        );
    }
  }
}

/** The file gives the layout, unless the stored document has another format. Properties cannot hold the types of other formats. */
async function writeKeys(
  { file, id, present }: Pick<Versions, 'file' | 'id' | 'present'>,
  keys: PlacedKeys,
  { keys: ring, scope }: State,
): Promise<PreparedChange | PreparedWrite> {
  if (keys.size === 0 && (file.document === undefined || present.document === undefined))
    return { id, entry: undefined };
  const [own, stored] = [file.document, present.document];
  const takesStored = own === undefined || (stored && stored.format !== own.format && stored.format !== 'properties');
  const { format, name, profile, content } = await withKeys((takesStored ? stored : own)!, keys, scope);
  const encrypted = own?.encrypted === true || stored?.encrypted === true;
  return prepareWrite(
    { name, ...(profile !== undefined && { profile }), format, content, encrypted },
    scope,
    ring,
    budgetOf(scope),
  );
}

async function findFailure(
  file: string,
  all: readonly Versions[],
  news: readonly PreparedChange[],
  state: State,
): Promise<number | undefined> {
  const failed = state.supplies.failed.find((record) => record.file === file);
  if (failed === undefined || news.length === 0) return undefined;
  // A document that is not among the changes is as it is remembered, so it has been corrected if the failed release had another.
  const supplies = [failed.supplied![file], state.supplies.byFile[file]];
  const others = supplies
    .flatMap((each) => each?.documents.map(documentId) ?? [])
    .filter((id) => all.every((each) => each.id !== id));
  if (others.some((id) => entryIn(supplies[0], id)?.content.hash !== entryIn(supplies[1], id)?.content.hash))
    return undefined;
  for (const each of all)
    if (!isSame(each.file.document, (await sideOf(entryIn(failed.supplied![file], each.id), state)).document))
      return undefined;
  return failed.release;
}
