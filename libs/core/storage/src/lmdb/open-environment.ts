import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Logger, silentLogger } from '@corral/primitives';
import { syncDirectory } from '../file-system.js';
import { type Environment, openFile, type OpenMode } from './environment.js';
import { TreeStoreFailedError } from './errors.js';
import { rewriteTree } from './rewrite-tree.js';
import { FORMAT } from './stored-state.js';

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
