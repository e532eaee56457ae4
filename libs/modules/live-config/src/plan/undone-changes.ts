/**
 * A rollback leaves the memory of a source as it is, so an unchanged file does not bring the change back. If a later commit corrected one
 * key of that change, and only that key were released, a program would get half of the change, such as the old host with the new port. So a
 * commit that touches a key of an undone change releases all its keys.
 */
import type { ReleaseRecord, Supply } from '../records/record.js';
import type { DocumentKeyName } from '../values/names.js';
import type { LookUp, SecretsContext, State } from './inputs.js';
import type { PastRelease } from './lineage.js';
import { entryIn, sideOf } from './key-reader.js';
import type { PlacedValue } from './merge-keys.js';
import { CONTROLLER } from './supplies.js';
import { readChange } from './undo.js';

/** Each one keeps a few releases from the collector, so the oldest are given up. */
const UNDONE_MAX = 50;

export interface UndoneChange {
  readonly release: number;
  /** Its keys, each with the value that it had when the change had been undone. */
  readonly keys: readonly (DocumentKeyName & { readonly restored: PlacedValue | undefined })[];
}

export interface UndoneReleases {
  /** The newest release that was looked at. */
  readonly asOf: number;
  readonly releases: readonly PastRelease[];
}

/** Finds the releases of a source that are undone, and that it has not repeated since. */
export async function findUndoneReleases(
  id: string,
  { asOf = 0, formerIds = [], undone = [] }: Supply,
  lineage: ReturnType<LookUp['lineage']>,
): Promise<UndoneReleases> {
  const releases: PastRelease[] = [];
  let newest = 0;
  for await (const past of lineage) {
    const { isDisplaced, oldestUndone, record, undoneSince } = past;
    newest ||= record.release;
    if (record.release < Math.min(asOf, oldestUndone, ...undone) || releases.length === UNDONE_MAX) break;
    const isOwn = [id, ...formerIds].includes(record.file ?? '') && record.changes.length > 0;
    const isOpen = undoneSince !== undefined && (undoneSince > asOf || undone.includes(record.release));
    if (isOwn && isOpen && !isDisplaced) releases.push(past);
  }
  return { asOf: newest, releases };
}

/**
 * Returns the last release of an unchanged source, if that has failed and one of its keys is among those `kept`. The run that made it did
 * not succeed, so its repetition must not either. A rollback by a person is a decision, and no failure of the run.
 */
export async function findFailedRelease(
  id: string,
  supply: Supply,
  kept: readonly DocumentKeyName[],
  state: State,
): Promise<number | undefined> {
  if (kept.length === 0) return undefined;
  const [past] = (await findUndoneReleases(id, supply, state.lookUp.lineage(state.base.release))).releases;
  // 0.7.0 did not record when a source was last merged.
  if (past === undefined || past.record.release <= (supply.asOf ?? state.supplies.release - 1)) return undefined;
  const { release } = past.record;
  if (past.undoneBy !== release && (await state.lookUp.record(past.undoneBy!))?.author !== CONTROLLER) return undefined;
  const change = (await readChange(past.record, state)) ?? [];
  const isMissing = change.some((key) =>
    kept.some(({ document, name }) => document === key.document && name === key.name),
  );
  return isMissing ? release : undefined;
}

/** The release that has the values which replaced the undone ones. */
export const restoringRelease = ({ record, undoneBy }: PastRelease): number =>
  undoneBy === record.release ? record.parent : undoneBy!;

export async function readUndoneChange(past: PastRelease, context: SecretsContext): Promise<UndoneChange> {
  const restoring: ReleaseRecord | undefined = await context.lookUp.record(restoringRelease(past));
  const change = (await readChange(past.record, context)) ?? [];
  const keys: UndoneChange['keys'][number][] = [];
  for (const id of new Set(change.map(({ document }) => document))) {
    const restored = (await sideOf(entryIn(restoring, id), context)).keys;
    for (const { document, name } of change)
      if (document === id) keys.push({ document, name, restored: restored.get(name) });
  }
  return { release: past.record.release, keys };
}

/** Returns the changes that a commit repeats. Repeating one touches its keys, and thereby repeats the others that share one of them. */
export function repeatedChanges(
  undone: readonly UndoneChange[],
  isTouched: (key: DocumentKeyName) => boolean,
): UndoneChange[] {
  const placeOf = ({ document, name }: DocumentKeyName): string => `${document} ${name}`;
  const repeated = new Set(undone.filter(({ keys }) => keys.some(isTouched)));
  // A set also visits the items that are added meanwhile.
  for (const change of repeated) {
    const places = new Set(change.keys.map(placeOf));
    for (const other of undone) if (other.keys.some((key) => places.has(placeOf(key)))) repeated.add(other);
  }
  return undone.filter((change) => repeated.has(change));
}
