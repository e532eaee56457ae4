import type { ZnodeRecord } from '@corral/znode';

/**
 * A cache of recently used records with a limit on the memory that it keeps alive. It has two generations: used records move to the young one; when
 * that is full, it replaces the old one. A hit relinks no list. A path is in at most one of them.
 */
export class RecordCache {
  #young = new CacheGeneration();
  #old = new CacheGeneration();
  readonly #generationBytesMax: number;

  constructor(bytesMax: number) {
    this.#generationBytesMax = bytesMax / 2;
  }

  get(path: string): ZnodeRecord | undefined {
    const young = this.#young.get(path);
    if (young !== undefined) return young;
    const old = this.#old.remove(path);
    return old === undefined ? undefined : this.add(path, old);
  }

  /** Adds a record that was read because it is not cached. Returns the cached record, which may be a copy. */
  add(path: string, record: ZnodeRecord): ZnodeRecord {
    this.#ageIfFull();
    return this.#young.add(path, record);
  }

  /** Replaces a record if it is cached. Others are not added, so that a bulk load does not evict the cache. */
  replace(path: string, record: ZnodeRecord): void {
    if (this.#young.replace(path, record)) this.#ageIfFull();
    else if (this.#old.remove(path) !== undefined) this.add(path, record);
  }

  delete(path: string): void {
    if (this.#young.remove(path) === undefined) this.#old.remove(path);
  }

  #ageIfFull(): void {
    if (this.#young.sizeBytes < this.#generationBytesMax) return;
    this.#old = this.#young;
    this.#young = new CacheGeneration();
  }
}

/** The memory of an entry without its bytes, measured and rounded up. */
const ENTRY_OVERHEAD_BYTES = 200;

/** Small records share blocks: memory of its own would cost each record another 250 bytes, and a call to `malloc`. */
const BLOCK_BYTES = 8 * 1024;
const SHARED_RECORD_BYTES_MAX = BLOCK_BYTES / 4;

/**
 * Cached records, and the memory that they keep alive.
 *
 * A record usually arrives as a slice of Node's buffer pool, between the bytes of requests and proposals, and would keep all of them alive. So it is
 * copied into a block that holds only cached records. A block counts in full until its last record is removed.
 */
class CacheGeneration {
  readonly #records = new Map<string, ZnodeRecord>();
  /** The number of records in each shared block; never 0. */
  readonly #recordCounts = new Map<ArrayBufferLike, number>();
  /** Its bytes are never used again, because callers may still read a removed record. */
  #block: ArrayBufferLike | undefined;
  #blockUsedBytes = 0;
  #sizeBytes = 0;

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get(path: string): ZnodeRecord | undefined {
    return this.#records.get(path);
  }

  /** Adds a record for a path that has none. Returns the cached record, which may be a copy. */
  add(path: string, record: ZnodeRecord): ZnodeRecord {
    const kept = this.#keep(record);
    this.#records.set(path, kept);
    this.#sizeBytes += path.length + ENTRY_OVERHEAD_BYTES;
    return kept;
  }

  /** Returns whether the path had a record; if not, nothing is added. */
  replace(path: string, record: ZnodeRecord): boolean {
    const known = this.#records.get(path);
    if (known === undefined) return false;
    if (known === record) return true;
    this.#records.set(path, this.#keep(record));
    this.#release(known);
    return true;
  }

  /** Returns the record that the path had. */
  remove(path: string): ZnodeRecord | undefined {
    const known = this.#records.get(path);
    if (known === undefined) return undefined;
    this.#records.delete(path);
    this.#sizeBytes -= path.length + ENTRY_OVERHEAD_BYTES;
    this.#release(known);
    return known;
  }

  #keep(record: ZnodeRecord): ZnodeRecord {
    const { length } = record;
    if (length > SHARED_RECORD_BYTES_MAX) {
      this.#sizeBytes += length;
      return record.buffer.byteLength === length ? record : filled(Buffer.allocUnsafeSlow(length), record);
    }
    if (this.#block === undefined || this.#blockUsedBytes + length > BLOCK_BYTES) {
      this.#block = Buffer.allocUnsafeSlow(BLOCK_BYTES).buffer;
      this.#blockUsedBytes = 0;
    }
    const copy = Buffer.from(this.#block, this.#blockUsedBytes, length);
    this.#blockUsedBytes += length;
    const count = this.#recordCounts.get(this.#block) ?? 0;
    this.#recordCounts.set(this.#block, count + 1);
    if (count === 0) this.#sizeBytes += BLOCK_BYTES;
    return filled(copy, record);
  }

  #release({ buffer, length }: ZnodeRecord): void {
    const count = this.#recordCounts.get(buffer);
    if (count === undefined) this.#sizeBytes -= length;
    else if (count > 1) this.#recordCounts.set(buffer, count - 1);
    else {
      this.#recordCounts.delete(buffer);
      this.#sizeBytes -= BLOCK_BYTES;
    }
  }
}

function filled(target: Buffer, record: ZnodeRecord): Buffer {
  target.set(record);
  return target;
}
