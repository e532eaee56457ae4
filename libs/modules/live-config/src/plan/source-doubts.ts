/** A name can be wrong: two files may share it, and one file may have got a new one. These guesses only refuse, and never decide a result. */
import type { Supply } from '../records/record.js';
import { overridesDocument } from '../values/effective.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { InvalidInputError } from '../values/errors.js';
import { describeScope, documentId, type DocumentKeyName } from '../values/names.js';
import { listKeys } from './conflicts.js';
import type { State } from './inputs.js';
import { entryIn, reveal, type Side, sideOf } from './key-reader.js';
import { isSameValue, type PlacedKeys, WHOLE_DOCUMENT } from './merge-keys.js';
import { describeSource, directoryOf, isPlainName, lastPathOf, nameOfSource, type Source } from './sources.js';
import { TRAFFIC_APPLICATION } from './traffic/traffic-documents.js';

/** The keys of one document in a merge. */
interface Versions extends Readonly<Record<'file' | 'supplied', Side>> {
  readonly id: string;
  readonly entry: unknown;
  readonly others: ReadonlyMap<string, PlacedKeys>;
}

/** Another source of the same name looks like one that has deleted everything. `{}` asks for that. @throws InvalidInputError */
export function checkIsSameSource(
  source: Source,
  all: readonly Versions[],
  last: Supply | undefined,
  { scope }: State,
): void {
  if (last === undefined || last.documents.length > all.filter(({ entry }) => entry).length) return;
  // The plan of the whole folder decides whether it may delete its defaults.
  if (source.isFolder && scope.application === undefined && all.every(({ file }) => !file.document)) return;
  const before = all.flatMap(({ supplied }) => [...supplied.keys.keys()]);
  const after = new Set(all.flatMap(({ file }) => [...file.keys.keys()]));
  const keepsDocument = all.some(({ entry, file }) => entry && file.document);
  const isRewritten = keepsDocument && (before.length === 1 || after.size === 0);
  if (before.length === 0 || isRewritten || before.some((name) => after.has(name))) return;
  throw new InvalidInputError(
    describeScope(scope),
    `would lose every key of the source ${nameOfSource(source.id)}, so this may be the wrong one; if it is another source, name it with --source, and if it is right, pass --reapply`,
  );
}

/**
 * Two files of one name may share some keys, as `common/app.yaml` and `web/app.yaml` do, and each would then delete the rest of the other.
 * One sign of that is ordinary for a single file too, so it takes two. A file that comes from the same path as before, or that was given
 * its name, may delete what it likes. @throws InvalidInputError
 */
export function checkIsNoNamesake(source: Source, all: readonly Versions[], last: Supply | undefined): void {
  const { path, renames } = source;
  if (last === undefined || path === undefined || renames !== undefined || isPlainName(path)) return;
  const earlier = lastPathOf(source, last);
  if (path === earlier && path !== '-') return;
  const onlyIn = (one: 'file' | 'supplied', other: 'file' | 'supplied'): DocumentKeyName[] =>
    all.flatMap((each) =>
      [...each[one].keys.keys()]
        .filter((name) => !each[other].keys.has(name))
        .map((name) => ({ document: each.id, name })),
    );
  const dropped = onlyIn('supplied', 'file');
  if (dropped.length === 0) return;
  const hasOwnKeys = onlyIn('file', 'supplied').length > 0;
  const dropsHalf = dropped.length * 2 >= all.reduce((sum, { supplied }) => sum + supplied.keys.size, 0);
  const [from, to] = [directoryOf(earlier), directoryOf(path)];
  const hasMoved = from !== undefined && to !== undefined && from !== to;
  // An overlay lists only what differs, so it repeats no value of the file that it overrides.
  const seemsOverlay = hasMoved && !all.some(repeatsAnyValue);
  if (!seemsOverlay && [hasMoved, hasOwnKeys, dropsHalf].filter(Boolean).length < 2) return;
  const name = nameOfSource(source.id);
  throw new InvalidInputError(
    `source ${name}`,
    `would lose ${listKeys(dropped)}, and last came from ${earlier === '-' ? 'standard input too' : earlier}, so this may be another file; if it is, give it a name of its own with --source, and if it is the same, pass --source ${name}`,
  );
}

const repeatsAnyValue = ({ file, supplied }: Versions): boolean =>
  [...file.keys].some(([name, { value }]) => isSameValue(value, supplied.keys.get(name)?.value));

/**
 * Nobody tells Corral that a file has gone, so after a rename its old name would hold on to the keys that the file deletes. The doubt ends
 * with the step of a rename, or once the other source has dropped the keys that both have. @throws InvalidInputError
 */
export function checkIsNoRename(source: Source, { entry, file, id, others, supplied }: Versions, state: State): void {
  for (const [other, keys] of others) {
    const own = entry === undefined ? file.keys : supplied.keys;
    const shared = [...keys].filter(([name, { value }]) => isSameValue(value, own.get(name)?.value));
    // A file that sets a key differently is an overlay of 0.7.0, or is refused for that.
    const differs = [...keys].some(([name, { value }]) => own.has(name) && !isSameValue(value, own.get(name)!.value));
    if (differs || shared.length * 2 <= keys.size) continue;
    const dropped = [...keys.keys()].filter((name) => !file.keys.has(name) && (entry === undefined || own.has(name)));
    if (dropped.length === 0) continue;
    const name = describeSource(other, state.supplies);
    throw new InvalidInputError(
      `source ${nameOfSource(source.id)}`,
      `repeats most of the source ${name}, which would keep ${listKeys(dropped.map((each) => ({ document: id, name: each })))}; after a rename, pass --renamed-from ${name}, and if both are in use, --force`,
    );
  }
}

const SPRING_FILE = /^application(?:-([\w.-]+))?\.(?:ya?ml|properties)$/u;

/**
 * Spring takes the profile of `application-test.yml` from its name, but Corral does not. Beside another of Spring's files, a new one would
 * therefore give the values of its profile to every subscriber. @throws InvalidInputError
 */
export function checkMixesNoProfiles(source: Source, { entry, file, id, others }: Versions): void {
  const own = SPRING_FILE.exec(nameOfSource(source.id));
  if (own === null || entry !== undefined || file.document?.profile !== undefined) return;
  for (const other of others.keys()) {
    const beside = SPRING_FILE.exec(nameOfSource(other));
    if (beside === null || beside[1] === own[1] || others.get(other)!.size === 0) continue;
    const [name, profile] = own[1] === undefined ? beside : own;
    throw new InvalidInputError(
      `source ${own[0]}`,
      `would share ${id} with ${beside[0]}, so every subscriber would get the values of the profile ${profile!}; publish ${name} only with --profile ${profile!}, or pass --force if all should get them`,
    );
  }
}

/** Returns the number that states the place of a file, as in `10-base.yaml`. The sections of a Spring file are in their own order. */
const placeOf = ({ name }: EncryptableDocument): number => Number(/^\d+/u.exec(name)?.[0] ?? NaN);
const isOrderStated = (weaker: EncryptableDocument, stronger: EncryptableDocument): boolean =>
  placeOf(weaker) < placeOf(stronger) || stronger.name.startsWith(`${weaker.name.split('.section-')[0]!}.section-`);

/**
 * The files of one layer are merged by name, so `test.json` would win over `production.json` by the accident of the alphabet. Two files that
 * differ already in the stored documents do not block a change. `documents` are all those of the folder. @throws InvalidInputError
 */
export async function checkOrderIsStated(
  documents: readonly EncryptableDocument[],
  changed: ReadonlySet<string>,
  state: State,
): Promise<void> {
  // Each traffic document is read alone.
  if (state.scope.application === TRAFFIC_APPLICATION) return;
  const layers = new Set(documents.filter((each) => changed.has(documentId(each))).map(({ profile }) => profile));
  for (const profile of layers) {
    const layer = documents.filter((each) => each.profile === profile && each.format !== 'text');
    const holders = new Map<string, { readonly document: EncryptableDocument; readonly keys: PlacedKeys }>();
    for (const document of layer.length > 1 ? layer.sort((a, b) => (overridesDocument(a, b) ? 1 : -1)) : []) {
      const { keys } = await reveal(document, state);
      for (const [name, { value }] of keys) {
        const weaker = holders.get(name);
        holders.set(name, { document, keys });
        if (weaker === undefined || name === WHOLE_DOCUMENT || isSameValue(weaker.keys.get(name)!.value, value))
          continue;
        if (isOrderStated(weaker.document, document)) continue;
        const pair = [weaker.document, document].map(documentId);
        if (await differAlready(pair, name, state)) continue;
        throw new InvalidInputError(
          pair.join(' and '),
          `set ${name} differently, and only the alphabet would let ${pair[1]!} win; to make a file a profile, move it to a folder of that name, as in ${document.name}/main.${document.format}; to state their order, begin the names with numbers, as in 10-${weaker.document.name} and 20-${document.name}`,
        );
      }
    }
  }
}

async function differAlready(ids: readonly string[], name: string, state: State): Promise<boolean> {
  const [one, other] = await Promise.all(
    ids.map(async (id) => (await sideOf(entryIn(state.base, id), state)).keys.get(name)),
  );
  return one !== undefined && other !== undefined && !isSameValue(one.value, other.value);
}
