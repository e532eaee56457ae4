/**
 * Decides which remembered file a change continues. A known name decides. Otherwise the content does, as when git finds a rename.
 * A wrong guess would delete the keys of another file, so a doubtful case is refused.
 */
import { InvalidInputError } from '../values/errors.js';
import { documentId } from '../values/names.js';
import type { ConfigValue } from '../values/tree.js';
import type { PreparedChange } from './draft.js';
import type { Change, State } from './inputs.js';
import { reveal, type Side, sideOf } from './key-reader.js';
import { isSameValue } from './merge-keys.js';
import { filesInForce, FOLDER } from './supplies.js';

/** Standard input, an absolute path and a file of `mktemp` may be another file, or have another name, in each run of a pipeline. */
const TEMPORARY = /:(?:-$|\/)|[:/]tmp\.[A-Za-z\d]{10}\b/u;
/** A name that a person has chosen, such as `prod.yaml`, is the same in each run, even if its folder is not. */
const CHOSEN_NAME = /\/(?!te?mp)[a-z][a-z._-]*$/u;
const NAMES_MAX = 5;

/** How a file compares with a remembered one. */
interface Likeness {
  readonly name: string;
  /** The numbers of keys that both have, that have the same value in both, and that only the new file has. */
  readonly counts: Readonly<Record<'added' | 'equal' | 'shared', number>>;
  /** The keys that only the remembered file has. */
  readonly missing: readonly string[];
}

/** Returns the name under which the file is remembered. @throws InvalidInputError */
export async function identifyFile(
  file: string,
  changes: readonly PreparedChange[],
  { force = false, reapply = false }: Change,
  state: State,
): Promise<string> {
  if (file === FOLDER || file in state.supplies.byFile) return file;
  const written = changes.filter((each) => each.entry !== undefined);
  // A name begins with the file's first document, which changes when an export gains or loses a document.
  const known = filesInForce(state.supplies).find(
    ([name, { documents }]) =>
      pathOf(name) === pathOf(file) && documents.some((each) => written.some(({ id }) => id === documentId(each))),
  );
  if (known !== undefined) return known[0];
  const own = new Map<string, ConfigValue>();
  for (const { id, stored } of written) addKeys(own, id, await reveal(stored, state));
  const isInput = file.endsWith(':-');
  const newName = isInput ? `${file}:/${written[0]?.entry.content.hash.slice(0, 8)}` : file;
  const like = await findMostAlike(file, own, state);
  if (like === undefined) return newName;
  const { counts, missing, name } = like;
  const areTemporary = mayBeTwoRuns(file, name);
  const isAlike = areTemporary
    ? counts.shared >= missing.length
    : counts.equal > counts.shared - counts.equal + missing.length;
  if (!isAlike) return newName;
  if (missing.length === 0) return areTemporary ? name : newName;
  // A second file that only repeats values of the first would have no purpose.
  const isClear =
    counts.equal === own.size || counts.equal > missing.length + counts.added || (!isInput && areNamesakes(file, name));
  if (areTemporary && (isClear || reapply)) return name;
  if (force || reapply) return newName;
  throw new InvalidInputError(
    inWords(file),
    `resembles ${inWords(name)}, but lacks ${missing.slice(0, NAMES_MAX).join(', ')}; to replace that file and any edits by hand, pass --reapply, and to add it as another file, --force`,
  );
}

const pathOf = (name: string): string => name.slice(name.indexOf(':') + 1);
const inWords = (name: string): string =>
  name.endsWith(':-') ? 'standard input' : name.includes(':-:/') ? 'an earlier input' : pathOf(name);
const baseOf = (name: string): string => name.replace(/:\/.*\//u, ':');

/** A folder that a person has chosen is part of the name, so `base/app.yaml` and `prod/app.yaml` are two files. */
function areNamesakes(one: string, other: string): boolean {
  const folders = [one, other].map((name) => CHOSEN_NAME.exec(name.replace(/\/[^/]*$/u, ''))?.[0]);
  return baseOf(one) === baseOf(other) && folders[0] === folders[1];
}

/** Whether two runs of a pipeline may have given one file these two names. */
const mayBeTwoRuns = (one: string, other: string): boolean =>
  [one, other].every((name) => TEMPORARY.test(name) && (areNamesakes(one, other) || !hasChosenName(name)));
const hasChosenName = (name: string): boolean => !name.includes(':-') && CHOSEN_NAME.test(name);

function addKeys(all: Map<string, ConfigValue>, id: string, { keys }: Side): void {
  for (const [name, { value }] of keys) all.set(name === '' ? id : `${name} in ${id}`, value);
}

async function findMostAlike(
  file: string,
  own: ReadonlyMap<string, ConfigValue>,
  state: State,
): Promise<Likeness | undefined> {
  const all: Likeness[] = [];
  for (const [name, { documents }] of filesInForce(state.supplies)) {
    if (!name.startsWith(file.slice(0, file.indexOf(':') + 1))) continue;
    const keys = new Map<string, ConfigValue>();
    for (const entry of documents) addKeys(keys, documentId(entry), await sideOf(entry, state));
    const missing = [...keys.keys()].filter((key) => !own.has(key));
    const shared = keys.size - missing.length;
    const equal = [...keys].filter(([key, value]) => isSameValue(value, own.get(key))).length;
    if (shared > 0) all.push({ name, missing, counts: { shared, equal, added: own.size - shared } });
  }
  const scoreOf = ({ counts, missing }: Likeness): number => counts.equal - counts.added - missing.length;
  const namesakes = all.filter(({ name }) => areNamesakes(name, file));
  return (namesakes.length > 0 ? namesakes : all).sort((a, b) => scoreOf(b) - scoreOf(a))[0];
}
