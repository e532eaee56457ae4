import { TreeFileDamagedError, TreeStoreFormatError } from '../lmdb/errors.js';
import type { ReadTransactions } from '../lmdb/read-transactions.js';
import { FORMAT, parseState } from '../lmdb/stored-state.js';
import { KEY_BYTES_MAX, type KeyRange, writeTreeKey } from '../lmdb/tree-key.js';
import { type Damaged, DATABASE_BYTES, type DatabaseRoot, PageFile, readDatabaseRoot } from './page-file.js';
import { CHECKSUM_BYTES, isIntact } from './record-checksum.js';
import { type Commit, verifyRecords, walkDatabase, walkLeaves } from './walk-leaves.js';

/** Verified when the file is opened. Little, because this code is not compiled yet and a restart waits for it. */
const OPEN_BYTES = 32 * 1024;
/** One step of a scrub; a fraction of a millisecond. */
const STEP_BYTES = 64 * 1024;
/** 4 MB, which are all branches of a file of about 200 MB. */
const BRANCHES_MAX = 1024;

/** A commit whose catalog has been read. */
interface OpenCommit extends Commit {
  readonly catalog: Catalog;
}

const keyBytes = Buffer.allocUnsafeSlow(KEY_BYTES_MAX);

/**
 * Verifies the pages and records of an open tree file. LMDB never reads a range of keys before this class has verified it: a scrub proceeds in key
 * order, and a request ahead of it verifies its own pages first. So a start need not read the whole file, and damage cannot hide a znode meanwhile.
 *
 * Every method throws `TreeFileDamagedError` when it finds damage.
 */
export class TreeVerifier {
  /** False for formats 1 and 2, of which only the structure can be verified. */
  hasChecksums = true;
  /** Called once, before the first error is thrown. */
  onDamaged: ((error: TreeFileDamagedError) => void) | undefined;
  readonly #path: string;
  readonly #root: ReadTransactions;
  readonly #file: PageFile;
  /** The keys that were verified since the file was opened; undefined once all were. */
  #verified: KeyRanges | undefined = new KeyRanges();
  /** Where the scrub continues; undefined between two passes. */
  #scrubAt: string | undefined;
  #hasScrubbed = false;
  /** What the last request has read on the way to its leaf. A restart replays thousands of writes, each to another leaf. */
  #lastCommit: Required<OpenCommit> | undefined;
  #damage: TreeFileDamagedError | undefined;

  constructor(path: string, root: ReadTransactions) {
    this.#path = path;
    this.#root = root;
    this.#file = new PageFile(path, this.damaged);
  }

  readonly damaged: Damaged = (problem) => {
    if (this.#damage === undefined) {
      this.#damage = new TreeFileDamagedError(this.#path, problem);
      this.onDamaged?.(this.#damage);
    }
    throw this.#damage;
  };

  /** Whether every key was verified since the file was opened. */
  get isComplete(): boolean {
    return this.#verified === undefined;
  }

  /** Verifies what LMDB reads when it opens the databases. @throws TreeStoreFormatError */
  open(): void {
    const isShort = this.#inCommit((commit, catalog) => {
      const meta = readMeta(commit, catalog);
      const format = Number(meta.get('format') ?? (meta.has('state') ? 1 : FORMAT));
      if (format > FORMAT) throw new TreeStoreFormatError(this.#path, format, FORMAT);
      this.hasChecksums = format === FORMAT;
      parseState(meta.get('state'), this.hasChecksums, this.damaged);
      if (!meta.has('state') && catalog.tree.entries > 0) this.damaged('has no state record');
      this.#verifyBesideTree(commit, catalog);
      return this.#file.sizeBytes < (commit.header.lastPage + 1) * this.#file.pageBytes;
    });
    // LMDB does not write free pages at the end, so only the references show whether a short file was truncated.
    this.#verifyLeaves('', isShort ? Infinity : OPEN_BYTES);
  }

  /** Call it before LMDB reads or writes the record of a path. */
  coverPath(path: string): void {
    if (this.#verified === undefined) return;
    const key = keyBytes.toString('latin1', 0, writeTreeKey(path, keyBytes, 0));
    if (this.#verified.firstMissingFrom(key) === key) this.#verifyLeaves(key, 1, END_OF_KEYS, true);
  }

  /** Call it before LMDB reads a range. */
  coverRange({ start, end }: KeyRange): void {
    if (this.#verified === undefined) return;
    const endKey = end.toString('latin1');
    const from = this.#verified.firstMissingFrom(start.toString('latin1'));
    if (from <= endKey) this.#verifyLeaves(from, Infinity, endKey);
  }

  /** Verifies some of the keys that were not verified yet. */
  coverMore(bytes = STEP_BYTES): void {
    if (this.#verified !== undefined) this.#verifyLeaves(this.#verified.firstMissingFrom(''), bytes);
  }

  /** Verifies a range, even if it was intact before. */
  verifyRange({ start, end }: KeyRange): void {
    this.#verifyLeaves(start.toString('latin1'), Infinity, end.toString('latin1'));
  }

  /** One step of a pass over the whole file. Returns whether it was the last one; the next call then begins another pass. */
  scrub(): boolean {
    if (this.#scrubAt === undefined) {
      this.#verifyCount();
      // `open` has just verified the rest.
      if (this.#hasScrubbed) this.#inCommit(this.#verifyBesideTree.bind(this));
      this.#hasScrubbed = true;
    }
    const next = this.#verifyLeaves(this.#scrubAt ?? '', STEP_BYTES);
    this.#scrubAt = next === END_OF_KEYS ? undefined : next;
    return this.#scrubAt === undefined;
  }

  /** Finds records that are missing from otherwise valid pages. */
  #verifyCount(): void {
    this.#inCommit((commit, catalog) => {
      const { znodeCount } = parseState(readMeta(commit, catalog).get('state'), this.hasChecksums, this.damaged);
      const { entries } = catalog.tree;
      if (entries !== znodeCount) this.damaged(`has ${String(entries)} records for ${String(znodeCount)} znodes`);
    });
  }

  /** Verifies a value that LMDB returned, and returns its end without the checksum. */
  contentEnd(keyChecksum: number, value: Uint8Array, end: number): number {
    if (!this.hasChecksums) return end;
    if (!isIntact(keyChecksum, value, 0, end)) this.damaged('has a record with a wrong checksum');
    return end - CHECKSUM_BYTES;
  }

  close(): void {
    this.#file.close();
  }

  #verifyBesideTree(commit: Commit, { owned, sessions }: Catalog): void {
    walkDatabase(commit, commit.header.free, (page) => verifyRecords(page, false));
    for (const root of [owned, sessions]) walkDatabase(commit, root, (page) => verifyRecords(page, this.hasChecksums));
  }

  /** Verifies the leaves from the one of `from` on, until `bytesMax` are read or `through` is passed. Returns the next key. */
  #verifyLeaves(from: string, bytesMax: number, through = END_OF_KEYS, isCached = false): string {
    let start: string | undefined;
    let end = END_OF_KEYS;
    this.#inCommit((commit, { tree }) => {
      let readBytes = 0;
      // The loop ends one leaf late, which validates the structure of the sibling that a cursor or a rebalancing may touch.
      for (const { page, low, high } of walkLeaves(commit, tree, Buffer.from(from, 'latin1'))) {
        start ??= low?.toString('latin1') ?? '';
        if (readBytes >= bytesMax || (readBytes > 0 && end > through)) return;
        readBytes += verifyRecords(page, this.hasChecksums);
        end = high?.toString('latin1') ?? END_OF_KEYS;
      }
    }, isCached);
    this.#verified?.add(start ?? '', end);
    if (this.#verified?.firstMissingFrom('') === END_OF_KEYS) this.#verified = this.#lastCommit = undefined;
    return end;
  }

  /** The read transaction protects the pages of its own commit and of all later ones. */
  #inCommit<T>(read: (commit: Commit, catalog: Catalog) => T, isCached = false): T {
    if (this.#damage !== undefined) throw this.#damage;
    const transaction = this.#root.useReadTransaction();
    try {
      const commit = { file: this.#file, header: this.#file.header() };
      if (!isCached) return read(commit, readCatalog(commit));
      const cached = this.#cached(commit);
      return read(cached, cached.catalog);
    } finally {
      transaction.done();
    }
  }

  #cached(commit: Commit): OpenCommit {
    const last = this.#lastCommit;
    if (last?.header.transaction === commit.header.transaction && last.branches.size < BRANCHES_MAX) return last;
    return (this.#lastCommit = { ...commit, catalog: readCatalog(commit), branches: new Map() });
  }
}

const NAMES = ['tree', 'owned', 'sessions', 'meta'] as const;
const EMPTY: DatabaseRoot = { flags: 0, depth: 0, entries: 0, page: 0 };

/** The databases of a tree's file. One that a new file does not have yet is empty. */
type Catalog = Readonly<Record<(typeof NAMES)[number], DatabaseRoot>>;

function readCatalog(commit: Commit): Catalog {
  const catalog = { tree: EMPTY, owned: EMPTY, sessions: EMPTY, meta: EMPTY };
  walkDatabase(commit, commit.header.main, (page) => {
    for (let index = 0; index < page.count; index += 1) {
      const key = page.key(index).toString('latin1');
      const name = NAMES.find((known) => key === known || key === `${known}\0`);
      if (name === undefined || !page.isDatabase(index) || page.valueBytes(index) !== DATABASE_BYTES)
        return page.damaged('an invalid list of databases');
      catalog[name] = readDatabaseRoot(page.bytes, page.keyEnd(index));
      if (catalog[name].flags !== 0) page.damaged('an invalid list of databases');
    }
  });
  return catalog;
}

/** The entries of the database `meta`. */
function readMeta(commit: Commit, { meta }: Catalog): ReadonlyMap<string, string> {
  const entries = new Map<string, string>();
  walkDatabase(commit, meta, (page) => {
    for (let index = 0; index < page.count; index += 1)
      entries.set(page.key(index).toString(), page.value(index).toString());
  });
  return entries;
}

/** Above every key in Latin-1. */
const END_OF_KEYS = '\u0100';

/** A set of keys, as disjoint ranges. Keys are Latin-1 strings, which compare as their bytes do. */
export class KeyRanges {
  /** Ascending: the start of each range, then its end (exclusive). */
  readonly #limits: string[] = [];

  /** The first key from `key` on that is not in the set; `END_OF_KEYS` if there is none. */
  firstMissingFrom(key: string): string {
    const at = this.#countUpTo(key);
    return at % 2 === 1 ? this.#limits[at]! : key;
  }

  add(start: string, end: string): void {
    let first = this.#countUpTo(start);
    if (this.#limits[first - 1] === start) first -= 1;
    const last = this.#countUpTo(end);
    this.#limits.splice(first, last - first, ...(first % 2 === 0 ? [start] : []), ...(last % 2 === 0 ? [end] : []));
  }

  /** The number of limits that are not above `key`. It is odd for a key in the set. */
  #countUpTo(key: string): number {
    let low = 0;
    let high = this.#limits.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#limits[middle]! <= key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
