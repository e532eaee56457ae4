/** Finds the emergencies that a rollback would undo. */
import { isDeepStrictEqual } from 'node:util';
import type { OutsideEdit } from '../records/types.js';
import type { FlatKeys } from '../values/keys/key-names.js';
import { releasesBackwards } from '../znodes/withdrawals.js';
import type { KeyReader } from './key-reader.js';

const EDITS_MAX = 20;
const NAMES_MAX = 10;

interface Change {
  readonly base: number;
  /** Returns the keys that a document has after the change. */
  readonly keysAfter: (id: string) => Promise<FlatKeys>;
}

/** Returns the emergencies after `target` that a rollback to it undoes. */
export async function undoneEmergencies(
  { base, keysAfter }: Change,
  target: number,
  history: KeyReader,
): Promise<OutsideEdit[]> {
  const { reader, scope, signal } = history.context;
  const edits: OutsideEdit[] = [];
  let count = 0;
  for await (const { record, withdrawal } of releasesBackwards(reader, scope, signal)) {
    if (withdrawal !== undefined) continue;
    if (record.release <= target || (record.emergency === true && (count += 1) > EDITS_MAX)) break;
    if (record.emergency !== true) continue;
    const { author, comment, release } = record;
    const keys = new Set<string>();
    for (const { document, name } of await history.changedBy(record)) {
      const after = (await keysAfter(document)).get(name);
      const others = [await history.keysIn(base, document), await history.keysIn(release, document)];
      if (others.every((each) => !isDeepStrictEqual(each?.get(name), after))) keys.add(name || document);
    }
    const more = keys.size > NAMES_MAX ? [`${keys.size - NAMES_MAX} more`] : [];
    if (keys.size > 0) edits.push({ release, author, comment, keys: [...[...keys].slice(0, NAMES_MAX), ...more] });
  }
  return edits;
}
