import { type Database, open, type RootDatabase, type Transaction } from 'lmdb';
import { statSync } from 'node:fs';
import { type Damaged, type FileHeader, PageFile } from '../integrity/page-file.js';
import { TreeVerifier } from '../integrity/tree-verifier.js';
import { TreeFileDamagedError } from './errors.js';
import { parseState, type StoredState } from './stored-state.js';
import { type TreeKey, writeTreeKey } from './tree-key.js';
import { TreeScan } from './tree-scan.js';
import { slabEncoding, type ValueSlab } from './value-slab.js';

/** Address space, neither memory nor disk. LMDB extends it for a larger tree. */
const MAP_BYTES = 64 * 1024 ** 3;

/** The databases in the tree's file. Each value of `tree`, `owned` and `sessions` ends with a checksum. */
export interface Environment {
  readonly file: string;
  readonly root: RootDatabase<string, string>;
  /** Packed records by path. Under a long key the value begins with the path. */
  readonly tree: Database<ValueSlab | Buffer, TreeKey>;
  /** Iterates over `tree`. */
  readonly scan: TreeScan;
  /** Owner fields by path: int64, then the path if the key is long. */
  readonly owned: Database<ValueSlab | Buffer, TreeKey>;
  /** Timeouts in ms (int32) by session id (int64). */
  readonly sessions: Database<ValueSlab | Buffer, TreeKey>;
  /** Format and state, as JSON. */
  readonly meta: Database<string, string>;
  readonly verifier: TreeVerifier;
  /** Open read transactions. */
  readonly readers: Set<{ close(): void }>;
}

/**
 * `durable` is for a member's tree. `read-only` works while a server writes the file. `unsynced` builds a file that the caller syncs once it is
 * complete.
 */
export type OpenMode = 'durable' | 'read-only' | 'unsynced';

/** Opens the file as it is. @throws TreeFileDamagedError, TreeStoreFormatError */
export function openFile(file: string, mode: OpenMode): Environment {
  const header = checkTreeFile(file);
  if (header === undefined && mode === 'read-only') throw new TreeFileDamagedError(file, 'is missing or empty');
  const root = open<string, string>({
    path: file,
    mapSize: MAP_BYTES,
    maxDbs: 8,
    // With `overlappingSync` lmdb-js never reports a failed sync. Older releases wrote with it, and only this mode rolls back their unsynced commits.
    overlappingSync: mode === 'durable' && header?.isSynced === false,
    noSync: mode === 'unsynced',
    readOnly: mode === 'read-only',
    // A batch is a transaction of its own; a turn's worth of writes is not.
    eventTurnBatching: false,
    encoding: 'string',
  });
  const verifier = new TreeVerifier(file, root);
  try {
    verifier.open();
  } catch (error) {
    verifier.close();
    void root.close();
    throw error;
  }
  const bytesByPath = {
    encoder: slabEncoding as never,
    keyEncoder: { writeKey: writeTreeKey, readKey: readKeyBytes },
  };
  return {
    file,
    root,
    tree: root.openDB<ValueSlab | Buffer, TreeKey>({ name: 'tree', ...bytesByPath }),
    scan: new TreeScan(root, verifier),
    owned: root.openDB<ValueSlab | Buffer, TreeKey>({ name: 'owned', ...bytesByPath }),
    sessions: root.openDB<ValueSlab | Buffer, TreeKey>({ name: 'sessions', ...bytesByPath }),
    meta: root.openDB<string, string>({ name: 'meta', encoding: 'string' }),
    verifier,
    readers: new Set(),
  };
}

/** Ends all read transactions and closes the file. LMDB crashes if one of them ends later. */
export async function closeEnvironment({ readers, root, verifier }: Environment): Promise<void> {
  for (const reader of readers) reader.close();
  verifier.close();
  await root.close();
}

/** The state of the last flush; all zero in a new file. Within a read transaction, the state that it shows. */
export function readState(environment: Environment, transaction?: Transaction): StoredState {
  const text = environment.meta.get('state', transaction === undefined ? {} : { transaction });
  const { damaged, hasChecksums } = environment.verifier;
  return parseState(text, hasChecksums, damaged);
}

/** Returns keys as bytes. The callers decode the part that they need. */
function readKeyBytes(target: Buffer, start: number, end: number): Buffer {
  return Buffer.from(target.subarray(start, end));
}

/**
 * Checks whether a file is an LMDB file before LMDB maps it, because LMDB crashes the process on other files.
 * @returns undefined for a missing or empty file.
 * @throws TreeFileDamagedError
 */
function checkTreeFile(file: string): FileHeader | undefined {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined || (found.isFile() && found.size === 0)) return undefined;
  const damaged: Damaged = (problem) => {
    throw new TreeFileDamagedError(file, problem);
  };
  if (!found.isFile()) damaged('is not a file');
  const pages = new PageFile(file, damaged);
  try {
    return pages.header();
  } finally {
    pages.close();
  }
}
