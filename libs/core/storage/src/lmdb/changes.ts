import { nodeName, parentPath, ROOT_PATH } from '@corral/model';
import type { SessionId } from '@corral/primitives';
import { type NewRecord, newRecord, type ZnodeRecord } from '@corral/znode';
import { allocate } from '../allocate.js';
import { newRecordBytesMax } from './packed-record.js';
import { isLongPath } from './tree-key.js';
import type { ValueSlab } from './value-slab.js';

/** The memory of an entry beside its record. */
const ENTRY_OVERHEAD_BYTES = 150;

/** The position in the slab of a packed record: that of a znode created since the last flush. */
type PackedRecord = number;

/**
 * The changes since the last flush. Null stands for a deleted znode. The record of a new znode is packed at once: most are not read before the flush,
 * and an object for each would keep the garbage collector busy.
 */
export class Changes {
  readonly slab: ValueSlab;
  readonly records = new Map<string, ZnodeRecord | PackedRecord | null>();
  readonly sessions = new Map<SessionId, number | null>();
  readonly owned = new Map<string, SessionId | null>();
  readonly children = new ChangedChildren(this.records);
  /** Upper bound of the memory that the records take. A flush begins when it is too large. */
  recordBytes = 0;
  /** The number of transactions that made these changes. */
  transactions = 0;
  #hasRemoved = false;

  /** The slab must be empty. */
  constructor(slab: ValueSlab) {
    this.slab = slab;
  }

  get isEmpty(): boolean {
    return this.records.size === 0 && this.sessions.size === 0 && this.owned.size === 0;
  }

  /** The changed record; null if the znode was deleted, undefined if it has not changed. */
  get(path: string): ZnodeRecord | null | undefined {
    const found = this.records.get(path);
    return typeof found === 'number' ? this.slab.unpack(found) : found;
  }

  /** Adds a new znode. */
  insert(path: string, znode: NewRecord): void {
    // A value under a long key begins with its path, and is assembled by the flush.
    const isPacked = !isLongPath(path) && !(this.#hasRemoved && this.records.has(path));
    this.records.set(path, isPacked ? this.slab.pack(znode) : newRecord(znode, allocate));
    // A replaced record stays in the slab until the flush, so its size still counts.
    this.recordBytes += newRecordBytesMax(znode) + path.length + ENTRY_OVERHEAD_BYTES;
    if (path !== ROOT_PATH) this.children.add(path);
  }

  /** Replaces a record. */
  replace(path: string, record: ZnodeRecord): void {
    const known = this.records.get(path);
    if (known === record) return;
    this.records.set(path, record);
    this.recordBytes += record.length - objectBytesOf(known);
    if (known === undefined) this.recordBytes += path.length + ENTRY_OVERHEAD_BYTES;
  }

  remove(path: string): void {
    const known = this.records.get(path);
    // A znode that was created and deleted between two flushes, such as that of a lock, is never written.
    if (typeof known === 'number') this.records.delete(path);
    else {
      this.records.set(path, null);
      this.#hasRemoved = true;
    }
    this.recordBytes -= objectBytesOf(known);
    if (known === undefined) this.recordBytes += path.length + ENTRY_OVERHEAD_BYTES;
    this.children.add(path);
  }

  /** Call this before `remove`. */
  removeOwned(path: string): void {
    if (typeof this.records.get(path) === 'number') this.owned.delete(path);
    else this.owned.set(path, null);
  }
}

/** The bytes that replacing a record frees: none if it is packed, because the slab keeps it until the flush. */
function objectBytesOf(record: ZnodeRecord | PackedRecord | null | undefined): number {
  return typeof record === 'object' && record !== null ? record.length : 0;
}

const NONE: ReadonlyMap<string, string> = new Map();

/**
 * Paths that were created or deleted since the last flush, by parent. A create only appends its path. Paths are sorted by parent when a client
 * lists children, and only the new ones since the last listing, because clients create far more znodes than they list.
 */
class ChangedChildren {
  readonly #changed: Pick<ReadonlyMap<string, unknown>, 'has'>;
  #unsorted: string[] = [];
  readonly #byParent = new Map<string, Map<string, string>>();

  /** `changed`: the paths that differ from the last flush. One that was created and deleted again does not. */
  constructor(changed: Pick<ReadonlyMap<string, unknown>, 'has'>) {
    this.#changed = changed;
  }

  /** Records that the znode at a path was created or deleted. */
  add(path: string): void {
    this.#unsorted.push(path);
  }

  /** The changed children of a znode: the path of each by its name. */
  of(parent: string): ReadonlyMap<string, string> {
    if (this.#unsorted.length > 0) {
      for (const path of this.#unsorted) this.#sort(path);
      this.#unsorted = [];
    }
    return this.#byParent.get(parent) ?? NONE;
  }

  #sort(path: string): void {
    const parent = parentPath(path);
    const children = this.#byParent.get(parent);
    if (!this.#changed.has(path)) children?.delete(nodeName(path));
    else if (children === undefined) this.#byParent.set(parent, new Map([[nodeName(path), path]]));
    else children.set(nodeName(path), path);
  }
}
