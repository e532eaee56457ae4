import { rmSync } from 'node:fs';
import { renameDurably, syncFile } from '../file-system.js';
import { CHECKSUM_BYTES } from '../integrity/record-checksum.js';
import { closeEnvironment, type Environment, openFile, readState } from './environment.js';
import { TreeFileDamagedError, TreeStoreFailedError } from './errors.js';
import { entriesOf } from './read-entries.js';
import { FORMAT, formatState, type StoredState } from './stored-state.js';
import { ValueSlab } from './value-slab.js';

/** A transaction keeps its pages in memory. */
const TRANSACTION_BYTES = 8 * 1024 * 1024;
const APPEND = { append: true };

/**
 * Replaces the file by a copy that has the current format and no free pages, and closes it. That migrates the formats 1 and 2, which lack
 * checksums, and it shrinks a file. A crash before the rename leaves the old file as it was.
 */
export function rewriteTree(old: Environment): void {
  const draft = `${old.file}.migrating`;
  const removeDraft = (): void => {
    for (const path of [draft, `${draft}-lock`]) rmSync(path, { force: true });
  };
  const state = readState(old);
  let copy: Environment | undefined;
  try {
    removeDraft();
    copy = openFile(draft, 'unsynced');
    copy.meta.putSync('format', String(FORMAT));
    copyWithChecksums(old, copy, state);
    syncFile(draft);
  } catch (error) {
    if (copy !== undefined) removeDraft();
    throw error instanceof TreeFileDamagedError ? error : new TreeStoreFailedError(draft, error);
  } finally {
    // Neither has asynchronous writes, so both close at once.
    if (copy !== undefined) void closeEnvironment(copy);
    void closeEnvironment(old);
  }
  rmSync(`${old.file}-lock`, { force: true });
  renameDurably(draft, old.file);
  removeDraft();
}

function copyWithChecksums(from: Environment, to: Environment, state: StoredState): void {
  while (!from.verifier.isComplete) from.verifier.coverMore();
  const znodeCount = copyDatabase(from, to, 'tree');
  if (from.verifier.hasChecksums && znodeCount !== state.znodeCount)
    from.verifier.damaged(`has ${String(znodeCount)} records for ${String(state.znodeCount)} znodes`);
  copyDatabase(from, to, 'owned');
  copyDatabase(from, to, 'sessions');
  // The count was only a statistic in older formats. From now on a wrong one means that records are missing.
  to.meta.putSync('state', formatState({ ...state, znodeCount }));
}

function copyDatabase(from: Environment, to: Environment, name: 'tree' | 'owned' | 'sessions'): number {
  const slab = new ValueSlab();
  const entries = entriesOf(from, name)[Symbol.iterator]();
  let count = 0;
  const copySome = (): boolean => {
    for (let sizeBytes = 0; sizeBytes < TRANSACTION_BYTES; count += 1) {
      const entry = entries.next();
      if (entry.done === true) return false;
      const { key, value } = entry.value;
      slab.clear().reserve(value.length);
      to[name].putSync(key, slab.add(value).sealed(key), APPEND);
      sizeBytes += key.length + value.length + CHECKSUM_BYTES;
    }
    return true;
  };
  try {
    while (to.root.transactionSync(copySome));
  } finally {
    entries.return?.();
  }
  return count;
}
