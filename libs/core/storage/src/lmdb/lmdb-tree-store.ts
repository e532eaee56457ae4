/**
 * An acknowledged write must survive a crash, but syncing the tree for each write would be too slow. So the transaction log makes a write
 * durable, and the tree follows in occasional flushes. After a crash, a member opens the tree as it was last flushed, and replays the log
 * from there. The log is purged only up to the last flush, so the tree and the log together always have every acknowledged write.
 *
 * `flush.ts` writes the tree, and `../log/file-transaction-log.ts` the log. At a start, `../log/recover.ts` cuts off a torn end of the log,
 * which `../log/recovery-point.ts` tells from damage to synced entries. `../integrity/` finds damage in the tree. "Storage" in the
 * package's README lists the files, and explains snapshots and imports.
 */

import { type Logger, type SessionId, sessionIdOf, silentLogger, type Zxid } from '@corral/primitives';
import type { NewRecord, TreeState, TreeStore, ZnodeRecord } from '@corral/znode';
import type { RootDatabase } from 'lmdb';
import { Changes } from './changes.js';
import { closeEnvironment, type Environment, type OpenMode, readState } from './environment.js';
import { type TreeFileDamagedError, TreeStoreFailedError } from './errors.js';
import { writeChanges } from './flush.js';
import { KnownPaths } from './known-paths.js';
import { loadRecord } from './load-record.js';
import { openEnvironment } from './open-environment.js';
import { OutgoingSnapshot } from './outgoing-snapshot.js';
import { currentChildren } from './read-children.js';
import { entriesOf } from './read-entries.js';
import { RecordCache } from './record-cache.js';
import { SubtreeTotals } from './subtree-totals.js';
import { isLongPath, pathOfKey } from './tree-key.js';
import { ValueSlab } from './value-slab.js';

export interface LmdbTreeStoreOptions {
  /** The LMDB file; created if it is missing. */
  readonly file: string;
  readonly logger?: Logger;
  /** `durable` by default. */
  readonly mode?: OpenMode;
  /** Memory for recently used records. */
  readonly cacheBytesMax?: number;
  /** A flush begins when this many records have changed, … */
  readonly dirtyRecordsMax?: number;
  /** … when the changed records take this much memory, … */
  readonly dirtyBytesMax?: number;
  /** … or when this many transactions are in memory only. A restart after a crash replays them. */
  readonly unflushedTransactionsMax?: number;
  /** Called after each flush. The log may then be purged up to `flushedZxid`. */
  readonly onFlushed?: (durationMs: number, records: number) => void;
  /** Called after each flush with the age of the oldest read transaction, or 0. The file grows for as long as one stays open. */
  readonly onReaderAge?: (ageMs: number) => void;
  /** Called once, when a flush has failed. Reads still work; the owner must reject writes. */
  readonly onFailed?: (error: TreeStoreFailedError) => void;
  /** Called once, when a read or `scrub` finds damage, before it throws. Nothing is flushed afterwards; the owner must stop serving. */
  readonly onDamaged?: (error: TreeFileDamagedError) => void;
  /** For tests: a disk that fails. */
  readonly writeChanges?: typeof writeChanges;
}

const CACHE_BYTES_MAX = 24 * 1024 * 1024;
const DIRTY_RECORDS_MAX = 8_192;
const DIRTY_BYTES_MAX = 4 * 1024 * 1024;
/** The transactions of a tenth of a second under load. A restart replays them in about 60 ms. */
const UNFLUSHED_TRANSACTIONS_MAX = 49_152;
/**
 * The disk does not keep up when the changes during one flush exceed the limits this many times. The next flush copies them all at once, at 0.7 µs a
 * record, so this also bounds the longest pause of the event loop.
 */
const BEHIND_FACTOR = 3;

/**
 * The tree in LMDB, behind a write-back cache. Writes change memory only. A flush writes all changes and `appliedZxid` in one LMDB transaction, so the
 * file always contains exactly the transactions up to some zxid.
 */
export class LmdbTreeStore implements TreeStore {
  readonly state: TreeState;
  #isFileFuzzy: TreeState['isFuzzy'];
  readonly #environment: Environment;
  readonly #options: LmdbTreeStoreOptions;
  readonly #logger: Logger;
  readonly #dirtyRecordsMax: number;
  readonly #dirtyBytesMax: number;
  readonly #unflushedTransactionsMax: number;
  readonly #cache: RecordCache;
  readonly #oldestReader: OldestReader;
  /** Undefined until a path was looked up that no znode has. */
  #known: KnownPaths | undefined;
  #changes = new Changes(new ValueSlab());
  /** The empty slab of the last flush, to be used again. */
  #spareSlab: ValueSlab | undefined;
  /** The changes that a flush is writing. After a failed flush they stay here. */
  #flushing: Changes | undefined;
  #flushUnderWay: Promise<void> | undefined;
  #flushedZxid: Zxid;
  #longPathCount: number;
  #failure: TreeStoreFailedError | undefined;
  #isAbandoned = false;
  #closed: Promise<void> | undefined;

  private constructor(options: LmdbTreeStoreOptions) {
    this.#options = options;
    this.#logger = options.logger ?? silentLogger;
    this.#dirtyRecordsMax = options.dirtyRecordsMax ?? DIRTY_RECORDS_MAX;
    this.#dirtyBytesMax = options.dirtyBytesMax ?? DIRTY_BYTES_MAX;
    this.#unflushedTransactionsMax = options.unflushedTransactionsMax ?? UNFLUSHED_TRANSACTIONS_MAX;
    this.#cache = new RecordCache(options.cacheBytesMax ?? CACHE_BYTES_MAX);
    this.#environment = openEnvironment(options.file, options.mode, options.logger);
    this.#oldestReader = new OldestReader(this.#environment.root);
    this.#environment.verifier.onDamaged = (error) => {
      // A transaction may be half applied.
      this.#isAbandoned = true;
      options.onDamaged?.(error);
    };
    const { appliedZxid, znodeCount, dataSizeBytes, longPathCount, isFuzzy } = readState(this.#environment);
    this.state = { appliedZxid: appliedZxid as Zxid, znodeCount, dataSizeBytes, isFuzzy };
    this.#isFileFuzzy = isFuzzy;
    this.#flushedZxid = appliedZxid as Zxid;
    this.#longPathCount = longPathCount;
  }

  /**
   * Opens or creates the tree. Takes milliseconds, whatever its size, unless it migrates or compacts the file.
   * @throws TreeFileDamagedError, TreeStoreFormatError if a newer version of Corral has written it.
   */
  static open(options: LmdbTreeStoreOptions): LmdbTreeStore {
    return new LmdbTreeStore(options);
  }

  /** The newest transaction that survives a power failure without the log. */
  get flushedZxid(): Zxid {
    return this.#flushedZxid;
  }

  /** The error of the flush that failed, if one did. */
  get failure(): TreeStoreFailedError | undefined {
    return this.#failure;
  }

  /** Whether changes arrive faster than the disk can write them. The owner should then hold back writes until a flush has ended. */
  get isBehind(): boolean {
    return this.#flushing !== undefined && this.#overBound(BEHIND_FACTOR);
  }

  get isFlushing(): boolean {
    return this.#flushing !== undefined;
  }

  /** Changed records that wait for a flush. */
  get dirtyRecords(): number {
    return this.#changes.records.size;
  }

  get(path: string): ZnodeRecord | undefined {
    const cached = this.#cache.get(path);
    if (cached !== undefined) return cached;
    if (this.#known?.lacks(path) === true) return undefined;
    let record = this.#changes.get(path);
    if (record === undefined) record = this.#flushing?.get(path);
    if (record === undefined) record = loadRecord(this.#environment, path);
    if (record === undefined) this.#collectPaths();
    if (record === undefined || record === null) return undefined;
    return this.#cache.add(path, record);
  }

  insert(path: string, znode: NewRecord): void {
    this.#environment.verifier.coverPath(path);
    this.#changes.insert(path, znode);
    if (this.#known?.add(path) === false) this.#known = undefined;
    if (isLongPath(path)) this.#longPathCount++;
  }

  /** Another process may write a file that is only read here. The filter reads all keys, so they must be verified first. */
  #collectPaths(): void {
    if (this.#options.mode === 'read-only' || !this.#environment.verifier.isComplete) return;
    this.#known ??= new KnownPaths(this.#environment.scan, this.state.znodeCount, [this.#changes, this.#flushing]);
  }

  put(path: string, record: ZnodeRecord): void {
    this.#cache.replace(path, record);
    this.#changes.replace(path, record);
  }

  remove(path: string): void {
    this.#cache.delete(path);
    this.#changes.remove(path);
    if (isLongPath(path)) this.#longPathCount--;
  }

  childNames(parent: string): string[] {
    const znode = { path: parent, record: this.get(parent) };
    return currentChildren(this.#environment, znode, [this.#changes, this.#flushing], this.#longPathCount > 0);
  }

  countBelow(path: string): number {
    return this.#totalsBelow(path).count;
  }

  dataBytesBelow(path: string): number {
    return this.#totalsBelow(path).dataBytes;
  }

  #totalsBelow(path: string): SubtreeTotals {
    return new SubtreeTotals(this.#environment, path, [this.#changes, this.#flushing], this.#longPathCount > 0);
  }

  putSession(id: SessionId, timeoutMs: number): void {
    this.#changes.sessions.set(id, timeoutMs);
  }

  removeSession(id: SessionId): void {
    this.#changes.sessions.set(id, null);
  }

  *sessions(): Iterable<readonly [SessionId, number]> {
    const stored = new Map<SessionId, number | null>();
    for (const { key, value } of entriesOf(this.#environment, 'sessions')) {
      stored.set(sessionIdOf(key.readBigInt64BE(0)), value.readInt32BE(0));
    }
    yield* this.#merged(stored, 'sessions');
  }

  putOwned(path: string, owner: SessionId): void {
    this.#changes.owned.set(path, owner);
  }

  removeOwned(path: string): void {
    this.#changes.removeOwned(path);
  }

  *owned(): Iterable<readonly [string, SessionId]> {
    const stored = new Map<string, SessionId | null>();
    for (const { key, value } of entriesOf(this.#environment, 'owned')) {
      stored.set(pathOfKey(key) ?? value.toString('utf8', 8), sessionIdOf(value.readBigInt64BE(0)));
    }
    yield* this.#merged(stored, 'owned');
  }

  transactionApplied(): void {
    this.#changes.transactions++;
    this.#flushWhenDue();
  }

  #flushWhenDue(): void {
    // After a failure #flushing stays set, so that this never throws.
    if (this.#flushing !== undefined) return;
    if (this.#overBound(1) || this.#changes.transactions >= this.#unflushedTransactionsMax) this.flush();
  }

  /**
   * Starts a flush unless one is under way or nothing has changed. Call it between transactions, about once a second, so that a restart has little to
   * replay.
   * @throws TreeStoreFailedError if an earlier flush has failed.
   */
  flush(): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#flushing !== undefined || this.#isAbandoned || !this.#hasUnflushed()) return;
    const changes = this.#changes;
    this.#changes = new Changes(this.#spareSlab ?? new ValueSlab());
    this.#spareSlab = undefined;
    this.#flushing = changes;
    this.#flushUnderWay = this.#write(changes);
  }

  /** Makes all changes durable, unless the store is abandoned. @throws TreeStoreFailedError */
  async flushAll(): Promise<void> {
    do {
      this.flush();
      await this.#flushUnderWay;
    } while (!this.#isAbandoned && (this.#flushing !== undefined || this.#hasUnflushed()));
  }

  /**
   * Verifies the next part of the file, in a fraction of a millisecond unless values are large. Returns whether a pass over the whole file has ended.
   * @throws TreeFileDamagedError
   */
  scrub(): boolean {
    return !this.#isAbandoned && this.#environment.verifier.scrub();
  }

  /** The tree as of the last flush, for a learner. The caller closes it. */
  openSnapshot(): OutgoingSnapshot {
    return new OutgoingSnapshot(this.#environment);
  }

  /** Makes all changes durable and closes the file. @throws TreeStoreFailedError */
  async close(): Promise<void> {
    await this.flushAll();
    await this.abandon();
  }

  /** Closes the file without another flush: the tree is replaced, or was only read. A flush that is under way ends first. */
  async abandon(): Promise<void> {
    this.#isAbandoned = true;
    await this.#flushUnderWay;
    await (this.#closed ??= closeEnvironment(this.#environment));
  }

  async #write(changes: Changes): Promise<void> {
    const state = { ...this.state, longPathCount: this.#longPathCount };
    const startedAtMs = performance.now();
    try {
      await (this.#options.writeChanges ?? writeChanges)(this.#environment, changes, state);
    } catch (error) {
      this.#failure = new TreeStoreFailedError(this.#environment.file, error);
      this.#logger('error', this.#failure.message, { file: this.#environment.file });
      this.#flushUnderWay = undefined;
      this.#options.onFailed?.(this.#failure);
      return;
    }
    this.#flushing = undefined;
    this.#flushUnderWay = undefined;
    this.#spareSlab = changes.slab.clear();
    this.#flushedZxid = state.appliedZxid;
    this.#isFileFuzzy = state.isFuzzy;
    const readerAgeMs = this.#oldestReader.observe(performance.now());
    this.#options.onReaderAge?.(readerAgeMs);
    this.#options.onFlushed?.(performance.now() - startedAtMs, changes.records.size);
    this.#flushWhenDue();
  }

  #hasUnflushed(): boolean {
    const { appliedZxid, isFuzzy } = this.state;
    return !this.#changes.isEmpty || appliedZxid !== this.#flushedZxid || isFuzzy !== this.#isFileFuzzy;
  }

  #overBound(times: number): boolean {
    const { records, recordBytes } = this.#changes;
    return records.size >= this.#dirtyRecordsMax * times || recordBytes >= this.#dirtyBytesMax * times;
  }

  /** The entries in the file, updated by the unflushed changes. */
  *#merged<K, V>(stored: Map<K, V | null>, kind: 'sessions' | 'owned'): Iterable<readonly [K, V]> {
    for (const changes of [this.#flushing, this.#changes]) {
      if (changes === undefined) continue;
      for (const [key, value] of changes[kind] as unknown as Map<K, V | null>) stored.set(key, value);
    }
    for (const [key, value] of stored) if (value !== null) yield [key, value];
  }
}

/**
 * Follows the oldest read transaction in LMDB's own table of readers, which also has those of leaked cursors and of other processes. LMDB
 * reuses no page that was freed after that transaction began, so the file grows with every flush for as long as it lasts.
 */
class OldestReader {
  #oldest: { readonly transaction: number; readonly sinceMs: number } | undefined;

  constructor(private readonly root: Pick<RootDatabase, 'readerCheck' | 'readerList'>) {}

  /** Returns for how long the oldest reader has been seen, or 0 if there is none. `nowMs` is monotonic. */
  observe(nowMs: number): number {
    // A process that was killed while it read the file, such as an export, leaves its entry in the table.
    this.root.readerCheck();
    const transaction = Math.min(...readingTransactions(this.root));
    if (transaction === Infinity) this.#oldest = undefined;
    else if (transaction !== this.#oldest?.transaction) this.#oldest = { transaction, sinceMs: nowMs };
    return nowMs - (this.#oldest?.sinceMs ?? nowMs);
  }
}

/** Returns the commit that each reader sees. The table has a line for each slot, with a process, a thread, and a dash if it is idle. */
function readingTransactions(root: Pick<RootDatabase, 'readerList'>): number[] {
  return [...root.readerList().matchAll(/^\s*\d+ [0-9a-f]+ (\d+)$/gm)].map((match) => Number(match[1]));
}
