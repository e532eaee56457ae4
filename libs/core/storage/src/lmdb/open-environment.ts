import { type Logger, silentLogger } from '@corral/primitives';
import { rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { renameDurably, syncDirectory, syncFile } from '../file-system.js';
import { CHECKSUM_BYTES } from '../integrity/record-checksum.js';
import { closeEnvironment, type Environment, openFile, type OpenMode, readState } from './environment.js';
import { TreeFileDamagedError, TreeStoreFailedError } from './errors.js';
import { entriesOf } from './read-entries.js';
import { FORMAT, formatState, type StoredState } from './stored-state.js';
import { ValueSlab } from './value-slab.js';

/** A file is compacted if that frees this much, and three quarters of it. A tree that merely has slack starts without the delay of a copy. */
const COMPACTION_GAIN_BYTES_MIN = 32 * 1024 * 1024;
const COMPACTION_USED_SHARE_MAX = 0.25;

/**
 * Opens the tree's file. Unless the mode is read-only, it creates a missing file, migrates one of an older format, and compacts one whose
 * pages are mostly free, because LMDB never shrinks a file.
 * @throws TreeFileDamagedError, TreeStoreFormatError if a newer version of Corral has written it, TreeStoreFailedError if the migration fails.
 */
export function openEnvironment(file: string, mode: OpenMode = 'durable', logger: Logger = silentLogger): Environment {
  let environment = openFile(file, mode);
  if (mode === 'read-only') return environment;
  if (!environment.verifier.hasChecksums) {
    logger('info', 'migrating tree to add checksums', { file, format: FORMAT });
    rewriteTree(environment);
    environment = openFile(file, mode);
  } else if (mode === 'durable' && isMostlyFree(environment)) {
    compact(environment, logger);
    environment = openFile(file, mode);
  }
  if (mode === 'durable') makeDurable(environment);
  else environment.meta.putSync('format', String(FORMAT));
  return environment;
}

/** LMDB's type declarations leave out the fields of a database's statistics. */
type PageCounts = Record<'pageSize' | 'treeBranchPageCount' | 'treeLeafPageCount' | 'overflowPages', number>;

function isMostlyFree({ file, owned, sessions, tree }: Environment): boolean {
  const fileBytes = statSync(file).size;
  if (fileBytes < COMPACTION_GAIN_BYTES_MIN) return false;
  const usedBytes = [tree, owned, sessions]
    .map((database) => database.getStats() as PageCounts)
    .reduce((sum, of) => sum + of.pageSize * (of.treeBranchPageCount + of.treeLeafPageCount + of.overflowPages), 0);
  return fileBytes - usedBytes >= COMPACTION_GAIN_BYTES_MIN && usedBytes <= fileBytes * COMPACTION_USED_SHARE_MAX;
}

/** Closes the file in any case. The member can serve from the large file, so a disk without room for the copy does not fail its start. */
function compact(environment: Environment, logger: Logger): void {
  const { file } = environment;
  const beforeBytes = statSync(file).size;
  try {
    rewriteTree(environment);
    logger('info', 'compacted tree', { file, beforeBytes, afterBytes: statSync(file).size });
  } catch (error) {
    if (!(error instanceof TreeStoreFailedError)) throw error;
    logger('warn', 'failed to compact tree; the next start tries again', { cause: error.message });
  }
}

/**
 * Makes the newest commits durable: after `kill -9` they may exist in the page cache only. The log is purged up to the state that is read here.
 * A synced commit covers all before it.
 */
function makeDurable({ file, root, meta }: Environment): void {
  root.transactionSync(() => {
    meta.putSync('format', String(FORMAT));
    meta.putSync('opened', new Date().toISOString());
  });
  // LMDB may just have created the file.
  syncDirectory(dirname(file));
}

/** A transaction keeps its pages in memory. */
const TRANSACTION_BYTES = 8 * 1024 * 1024;
const APPEND = { append: true };

/**
 * Replaces the file by a copy that has the current format and no free pages, and closes it. That migrates the formats 1 and 2, which lack
 * checksums, and it shrinks a file. A crash before the rename leaves the old file as it was.
 */
function rewriteTree(old: Environment): void {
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
