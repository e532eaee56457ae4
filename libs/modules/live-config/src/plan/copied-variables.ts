/**
 * Up to 0.7.0, `${NAME}` in a `.env` file was stored as a copy, and now it is a reference. A pipeline that has not changed must not notice
 * that, so this file says where a variable is still copied.
 */
import type { Ack } from '../records/ack.js';
import { convertInBackground } from '../records/offload.js';
import type { Supply } from '../records/record.js';
import type { TimeBudget } from '../values/background/run-in-background.js';
import type { DocumentChange, DocumentWrite } from '../values/documents.js';
import { documentId } from '../values/names.js';
import { type PreparedChange, type PreparedWrite, prepareWrite } from './draft.js';
import type { Change, State } from './inputs.js';
import { entryIn, sideOf } from './key-reader.js';
import { isSameValue, placedKeysOf } from './merge-keys.js';
import { valuesOf, withKeys } from './restore-keys.js';

/** Whether a subscriber gets its values from a library or a platform of 0.7.0. */
export const runsMarks = ({ resolvesReferences }: Ack): boolean => resolvesReferences !== true;

/** Whether a change is a `.env` file that may refer to one of its variables. */
export const mayHaveVariables = (change: DocumentChange): change is DocumentWrite =>
  change.delete !== true &&
  change.format === 'env' &&
  typeof change.content === 'string' &&
  change.content.includes('$');

/** While such a subscriber runs, a `.env` file gets a copy of each variable in place of a reference. @throws ParseError */
export async function copyVariablesForOldSubscribers(
  changes: readonly DocumentChange[],
  readSubscribers: () => Promise<readonly Ack[]>,
  budget: TimeBudget,
): Promise<readonly DocumentChange[]> {
  if (!changes.some(mayHaveVariables) || !(await readSubscribers()).some(runsMarks)) return changes;
  const copied: DocumentChange[] = [];
  for (const change of changes) {
    if (!mayHaveVariables(change)) copied.push(change);
    else copied.push({ ...change, ...(await convertInBackground(change, documentId(change), budget, 'copy')) });
  }
  return copied;
}

/**
 * A key that a file has last supplied as a copy stays one until the file gives it another value. The merge would otherwise take the reference
 * for a change, and an unchanged file would undo a person's edit of that key, or let it follow an edit of the variable.
 */
export async function keepSuppliedCopies(
  written: readonly PreparedChange[],
  last: Supply | undefined,
  change: Change,
  state: State,
  budget: TimeBudget,
): Promise<readonly PreparedChange[]> {
  if (last === undefined || change.reapply === true) return written;
  const result: PreparedChange[] = [];
  for (const [i, each] of written.entries()) {
    const file = change.changes[i]!;
    const isPlain = each.entry === undefined || !mayHaveVariables(file);
    result.push(isPlain ? each : await withCopies(each, file, { last, take: change.take ?? [], state, budget }));
  }
  return result;
}

interface CopyContext {
  readonly last: Supply;
  /** These keys become references. */
  readonly take: readonly string[];
  readonly state: State;
  readonly budget: TimeBudget;
}

async function withCopies(write: PreparedWrite, file: DocumentWrite, context: CopyContext): Promise<PreparedWrite> {
  const { budget, last, state, take } = context;
  const { given, id } = write;
  const { keys: ring, scope } = state;
  // A writer who may not read secrets must not learn whether a text equals one.
  const supplied = await sideOf(entryIn(last, id), state.isBlind === true ? { ...state, keys: undefined } : state);
  const keys = placedKeysOf(await valuesOf(given, scope));
  const isNews = (name: string): boolean => !isSameValue(keys.get(name)?.value, supplied.keys.get(name)?.value);
  const changed = [...keys.keys()].filter((name) => supplied.keys.has(name) && isNews(name) && !take.includes(name));
  if (changed.length === 0) return write;
  const copied = await convertInBackground(file, id, budget, 'copy');
  const copies = placedKeysOf(await valuesOf({ ...given, ...copied }, scope));
  const names = changed.filter((name) => isSameValue(copies.get(name)?.value, supplied.keys.get(name)!.value));
  if (names.length === 0) return write;
  for (const name of names) keys.set(name, copies.get(name)!);
  const prepared = await prepareWrite(await withKeys(given, keys, [given], scope), scope, ring, budget);
  const note = `${id} keeps the variables in ${names.join(', ')} as copies, because the file gives the same values as before; to make them references, pass --take ${names.join()} once`;
  return { ...prepared, inheritsEncryption: write.inheritsEncryption, warnings: [...prepared.warnings, note] };
}
