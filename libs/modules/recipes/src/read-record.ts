import type { Znode } from '@corral/client';
import { decodeRecord, newerRecordError } from '@corral/primitives';
import { ForeignZnodeError } from './contenders/contender.js';

/** Reads the JSON object that a recipe has written; `undefined` if there is no znode. @throws ForeignZnodeError if it lacks one of the keys, NewerRecordError */
export function readRecord<T extends object>(
  path: string,
  znode: Pick<Znode, 'data'> | undefined,
  keys: readonly (keyof T & string)[],
): T | undefined {
  if (znode === undefined) return undefined;
  const text = znode.data.toString();
  const record = decodeRecord(text);
  if (record === undefined)
    throw newerRecordError(path, text) ?? new ForeignZnodeError(path, 'its data is not a JSON object');
  const missing = keys.find((key) => !(key in record));
  if (missing === undefined) return record as T;
  throw new ForeignZnodeError(path, `its data has no ${missing}`);
}
