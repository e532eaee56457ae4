/**
 * A source is a file or a folder, and only its name identifies it. The id under which it is remembered is `DOCUMENT:NAME` for a file,
 * `folder` for the folder without a name, and `/NAME` for any other folder.
 *
 * The ids that 0.7.0 has stored have a repository and a path in place of the name. They stay as they are, so that a server of 0.7.0 still
 * finds them, and the last part of the path is their name.
 */
import type { Supply } from '../records/record.js';
import type { ReleaseRequest } from '../records/types.js';
import { isSame } from '../values/diff/masked-diff.js';
import { InvalidInputError } from '../values/errors.js';
import { checkName, documentId } from '../values/names.js';
import type { PreparedChange } from './draft.js';
import type { Change, State } from './inputs.js';
import { entryIn, reveal, sideOf } from './key-reader.js';
import { sourcesInForce, type Supplies } from './supplies.js';

const FOLDER = 'folder';
const STANDARD_INPUT = 'stdin';
const FORMER_IDS_MAX = 10;
/** Standard input and a file of `mktemp` have no name of their own. 0.7.0 has added a hash to the former. */
const NAMELESS = /^-(?::\/[\da-f]{8})?$|(?:^|[:/])tmp\.[A-Za-z\d]{10}(?:\.\w+)?$/u;

export interface Source {
  readonly id: string;
  readonly isFolder: boolean;
  /** The path of a file as it was given, or its name if it was given one. */
  readonly path?: string | undefined;
  /** The id of the source that this one takes over. */
  readonly renames?: string | undefined;
}

export const comesFromSource = ({
  changes,
  file,
  source,
}: Pick<ReleaseRequest, 'changes' | 'file' | 'source'>): boolean =>
  source !== undefined || (file !== undefined && changes.length > 0);

export const folderIdOf = (name = FOLDER): string => (name === FOLDER ? FOLDER : `/${checkName('source', name)}`);

const isFolderId = (id: string): boolean => !id.includes(':');
const pathOf = (id: string): string => id.slice(id.indexOf(':') + 1);
const stepsOf = (path: string): string[] => path.split(/[:/\\]/u);
const nameOfPath = (path: string): string => (NAMELESS.test(path) ? STANDARD_INPUT : stepsOf(path).at(-1)!);
export const nameOfSource = (id: string): string => nameOfPath(pathOf(id));

/** Whether a file has a name that somebody has chosen, in place of a path. */
export const isPlainName = (path: string): boolean => stepsOf(path).length === 1 && !NAMELESS.test(path);

/** The path from which a file last came. The ids of 0.7.0 have it in place of the name. */
export const lastPathOf = ({ id }: Source, last: Supply): string => last.path ?? pathOf(id);

/** Returns the name of a file's directory, without what differs between the runs of a pipeline. */
export const directoryOf = (path: string): string | undefined =>
  path
    .split(':')
    .at(-1)!
    .split(/[/\\]/u)
    .at(-2)
    ?.replace(/^tmp\.\w+$|[\da-f]*\d[\da-f]*/gu, '');

/** Returns the words by which `renamedFrom` finds a source. Only among the namesakes of 0.7.0 is that more than its name. */
export function describeSource(id: string, { byId }: Pick<Supplies, 'byId'>): string {
  const hasNamesake = sourcesInForce({ byId }).some(
    ([other]) => other !== id && other.split(':')[0] === id.split(':')[0] && nameOfSource(other) === nameOfSource(id),
  );
  return hasNamesake ? id : nameOfSource(id);
}

/** `written` are the changes of the request, which must come from a source. @throws InvalidInputError */
export async function identifySource(
  { changes, file, renamedFrom, source }: Change,
  written: readonly PreparedChange[],
  state: State,
): Promise<Source> {
  const { supplies } = state;
  const isFolder = file === undefined || changes.length === 0;
  const documents = written.map(({ id }) => id);
  const id = isFolder ? folderIdOf(source?.name) : await identifyFile(file, written, state);
  const renames = findRenamed(renamedFrom, id, isFolder ? undefined : documents, supplies);
  return { id, isFolder, renames, path: isFolder ? undefined : file };
}

/** A name that is not known is ignored, so that the step of a rename may stay in a pipeline. `documents` is absent for a folder. */
export function findRenamed(
  name: string | undefined,
  own: string,
  documents: readonly string[] | undefined,
  supplies: Supplies,
): string | undefined {
  const isMeant = ([id, supply]: [string, Supply]): boolean =>
    id !== own &&
    (id === name || nameOfSource(id) === nameOfPath(name!)) &&
    // A file cannot stand for the other documents of a folder.
    (documents === undefined || (!isFolderId(id) && hasAnyOf(supply, documents)));
  return name === undefined ? undefined : sourcesInForce(supplies).findLast(isMeant)?.[0];
}

/** Returns what a source has supplied, under its present name and under the one that it gives up. */
export function supplyOf({ id, renames }: Pick<Source, 'id' | 'renames'>, { byId }: Supplies): Supply | undefined {
  const [own, former] = [byId[id], renames === undefined ? undefined : byId[renames]];
  if (former === undefined) return own;
  const inherited = former.documents.filter((each) => entryIn(own, documentId(each)) === undefined);
  return {
    ...former,
    documents: [...inherited, ...(own?.documents ?? [])],
    schemas: { ...former.schemas, ...own?.schemas },
    formerIds: [renames!, ...(former.formerIds ?? [])].slice(0, FORMER_IDS_MAX),
  };
}

const hasAnyOf = ({ documents }: Supply, ids: readonly string[]): boolean =>
  documents.some((each) => ids.includes(documentId(each)));

/** Files of one name are separate sources in separate documents, as `eu/app.yaml` and `us/app.yaml` are in their profiles. */
async function identifyFile(path: string, written: readonly PreparedChange[], state: State): Promise<string> {
  const { byId } = state.supplies;
  const [name, documents] = [nameOfPath(path), written.map(({ id }) => id)];
  const namesakes = Object.keys(byId).filter(
    (id) => !isFolderId(id) && nameOfSource(id) === name && hasAnyOf(byId[id]!, documents),
  );
  if (namesakes.length <= 1) return namesakes[0] ?? `${documents[0]!}:${name}`;
  const inForce = new Map(sourcesInForce(state.supplies));
  const closest = bestOf(namesakes, (id) => commonEndOf(pathOf(id), path));
  const candidates = bestOf(closest, (id) => Number(inForce.has(id)));
  if (candidates.length === 1) return candidates[0]!;
  for (const id of candidates) if (await isUnchanged(byId[id]!, written, state)) return id;
  throw new InvalidInputError(
    name,
    `may be any of the sources ${candidates.join(', ')}; give it a name of its own with --source NAME --renamed-from, followed by one of those`,
  );
}

function bestOf(ids: readonly string[], scoreOf: (id: string) => number): string[] {
  const best = Math.max(...ids.map(scoreOf));
  return ids.filter((id) => scoreOf(id) === best);
}

/** Counts the last steps in which two paths agree. A stored path that agrees from the root of its repository on counts for more. */
function commonEndOf(stored: string, given: string): number {
  const [one, other] = [stepsOf(stored).reverse(), stepsOf(given).reverse()];
  const differing = one.findIndex((step, i) => step !== other[i]);
  const count = differing < 0 ? one.length : differing;
  return count + (count >= stepsOf(stored.split(':').at(-1)!).length ? 0.5 : 0);
}

async function isUnchanged(supply: Supply, written: readonly PreparedChange[], state: State): Promise<boolean> {
  for (const change of written) {
    const own = await reveal(change.entry && change.stored, state);
    if (!isSame(own.document, (await sideOf(entryIn(supply, change.id), state)).document)) return false;
  }
  return true;
}
