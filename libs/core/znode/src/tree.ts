import {
  type Acl,
  CONTAINER_OWNER,
  ErrorCode,
  EventType,
  type NodeChange,
  OpCode,
  OPEN_ACL,
  parentPath,
  READ_ACL,
  ROOT_PATH,
  type Transaction,
  type TransactionHeader,
  ttlOwner,
} from '@corral/model';
import { assert, NO_SESSION, type SessionId, type Zxid, ZXID_ZERO } from '@corral/primitives';
import type { AclCodec } from './acl-codec.js';
import { FuzzyTree } from './fuzzy-tree.js';
import { OwnedZnodes } from './owned-znodes.js';
import { QUOTA_ROOT, QuotaTracker } from './quotas.js';
import * as records from './record.js';
import { setChildCount, stampAcl } from './record.js';
import { CONFIG_PATH, SYSTEM_ROOT } from './system-paths.js';
import type { TreeStore } from './tree-store.js';
import { type DeliverEvent, WatchTable } from './watches.js';

export interface TreeOptions<W extends object> {
  readonly store: TreeStore;
  readonly aclCodec: AclCodec;
  readonly allocate: records.Allocate;
  /** Receives watch events, in order. */
  readonly deliver: DeliverEvent<W>;
}

/** The changed record, valid until the next change, or the error code in a failed multi. */
export type ChangeResult = records.ZnodeRecord | ErrorCode | undefined;

/**
 * The replicated tree of znodes. Applies committed transactions, which cannot fail, and answers reads.
 * Applying triggers watches. `W` is the type of a watcher; in the server it is a connection.
 */
export class Tree<W extends object = object> {
  readonly dataWatches = new WatchTable<W>();
  readonly childWatches = new WatchTable<W>();
  readonly owned: OwnedZnodes;
  readonly #store: TreeStore;
  readonly #aclCodec: AclCodec;
  readonly #allocate: records.Allocate;
  readonly #deliver: DeliverEvent<W>;
  readonly #quotas: QuotaTracker;
  readonly #fuzzy: FuzzyTree;
  /** Its memory is used again by the next reply. */
  readonly #allocateReply: records.Allocate;

  constructor(options: TreeOptions<W>) {
    this.#store = options.store;
    this.#aclCodec = options.aclCodec;
    this.#allocate = options.allocate;
    this.#allocateReply = records.reusedMemory(options.allocate);
    this.#deliver = options.deliver;
    if (this.#store.get(ROOT_PATH) === undefined) createInitialZnodes(this.#store, this.#aclCodec);
    this.owned = new OwnedZnodes(this.#store);
    this.#quotas = new QuotaTracker(this.#store, this.#allocate);
    this.#fuzzy = new FuzzyTree(this.#store, this.#delete.bind(this));
  }

  /** The newest applied transaction. */
  get appliedZxid(): Zxid {
    return this.#store.state.appliedZxid;
  }

  get znodeCount(): number {
    return this.#store.state.znodeCount;
  }

  /** Bytes of all paths and data. */
  get dataSizeBytes(): number {
    return this.#store.state.dataSizeBytes;
  }

  /** The record at a path, read-only. As in ZooKeeper, the empty path is the root. */
  get(path: string): records.ZnodeRecord | undefined {
    return this.#store.get(path === '' ? ROOT_PATH : path);
  }

  /** The ACL of a record. */
  aclOf(record: records.ZnodeRecord): readonly Acl[] {
    return records.hasOpenAcl(record) ? OPEN_ACL : this.#aclCodec.decode(records.aclBytesOf(record));
  }

  childNames(path: string): string[] {
    return this.#store.childNames(path === '' ? ROOT_PATH : path);
  }

  /** The number of znodes below a path. */
  countBelow(path: string): number {
    return path === ROOT_PATH || path === '' ? this.znodeCount - 1 : this.#store.countBelow(path);
  }

  /** The nearest path with a quota, at or above this one. */
  quotaPathOf(path: string): string | undefined {
    return this.#quotas.covering(path);
  }

  sessions(): Iterable<readonly [SessionId, number]> {
    return this.#store.sessions();
  }

  /**
   * Applies a committed transaction. Transactions arrive in zxid order. Already applied ones are skipped, so that a log may be
   * replayed from any earlier entry.
   * @returns the result of each change: an array for a multi.
   */
  apply({ header, change }: Transaction): ChangeResult | ChangeResult[] {
    const { state } = this.#store;
    if (header.zxid <= state.appliedZxid) return undefined;
    let result: ChangeResult | ChangeResult[];
    switch (change.type) {
      case OpCode.multi: {
        result = this.#applyMulti(header, change.changes);
        break;
      }
      case OpCode.createSession:
        this.#store.putSession(header.sessionId, change.timeoutMs);
        break;
      case OpCode.closeSession:
        this.#closeSession(header, change.paths);
        break;
      default:
        result = this.#applyChange(header, change);
    }
    state.appliedZxid = header.zxid;
    this.#store.transactionApplied();
    return result;
  }

  /** A multi is atomic. Apache logs a failed one as a list of errors, which changes nothing. */
  #applyMulti(header: TransactionHeader, changes: readonly NodeChange[]): ChangeResult[] {
    const failed = changes.some((change) => change.type === OpCode.error);
    return changes.map((change) => {
      if (change.type === OpCode.error) return change.code;
      if (failed) return ErrorCode.ok;
      const result = this.#applyChange(header, change, true);
      // A later change in the same multi may modify the record in place, so the result is a copy.
      return typeof result === 'object' ? this.#copy(result) : result;
    });
  }

  #copy(record: records.ZnodeRecord): records.ZnodeRecord {
    const copy = this.#allocate(record.length);
    copy.set(record);
    return copy;
  }

  /** The answer to a plain create has no stat, but the same change inside a multi may stand for a create2. */
  #applyChange(header: TransactionHeader, change: NodeChange, isInMulti = false): ChangeResult {
    if (this.#store.state.isFuzzy === true && !this.#fuzzy.prepare(header.zxid, change)) return undefined;
    switch (change.type) {
      case OpCode.create:
      case OpCode.create2: {
        const owner = change.ephemeral ? header.sessionId : NO_SESSION;
        return this.#create(header, change, owner, isInMulti || change.type === OpCode.create2);
      }
      case OpCode.createContainer:
        return this.#create(header, change, CONTAINER_OWNER, true);
      case OpCode.createTtl:
        return this.#create(header, change, ttlOwner(change.ttlMs), true);
      case OpCode.delete:
      case OpCode.deleteContainer:
        this.#delete(header.zxid, change.path);
        return undefined;
      case OpCode.setData:
      case OpCode.reconfig:
        return this.#setData(header, change.path, change.data, change.version);
      case OpCode.setAcl:
        return this.#setAcl(change.path, change.acl, change.version);
      case OpCode.check:
      case OpCode.error:
        return undefined;
    }
  }

  #existing(path: string): records.ZnodeRecord {
    const record = this.#store.get(path);
    assert(record !== undefined, `a transaction only names znodes that exist: ${path}`);
    return record;
  }

  #create(
    header: TransactionHeader,
    change: { path: string; data: Uint8Array | null; acl: readonly Acl[]; parentCreates: number },
    owner: SessionId,
    isAnsweredWithStat: boolean,
  ): records.ZnodeRecord | undefined {
    const { path, data } = change;
    const parent = parentPath(path);
    const parentRecord = this.#existing(parent);
    const acl = this.#aclCodec.encode(change.acl);
    const znode = { data, acl, zxid: header.zxid, timeMs: header.timeMs, owner };
    this.#store.insert(path, znode);
    this.#store.state.znodeCount += 1;
    this.#store.state.dataSizeBytes += path.length + lengthOf(data);
    records.stampChildren(parentRecord, header.zxid, 1);
    records.setCreates(parentRecord, change.parentCreates);
    this.#store.put(parent, parentRecord);
    if (owner !== NO_SESSION) this.owned.add(path, owner);
    this.#quotas.created(path, lengthOf(data));
    if (this.dataWatches.count > 0) {
      this.dataWatches.trigger(
        { type: EventType.nodeCreated, zxid: header.zxid, path, acl: change.acl },
        this.#deliver,
      );
    }
    this.#notifyChildren(header.zxid, parent, parentRecord);
    return isAnsweredWithStat ? records.newRecord(znode, this.#allocateReply) : undefined;
  }

  #delete(zxid: Zxid, path: string): void {
    const record = this.#existing(path);
    const parent = parentPath(path);
    const parentRecord = this.#existing(parent);
    const dataLength = records.dataLengthOf(record);
    if (!records.isPersistent(record)) this.owned.remove(path, records.ownerOf(record));
    this.#store.remove(path);
    this.#store.state.znodeCount -= 1;
    this.#store.state.dataSizeBytes -= path.length + dataLength;
    records.stampChildren(parentRecord, zxid, -1);
    this.#store.put(parent, parentRecord);
    this.#quotas.deleted(path, dataLength);
    const deleted = { type: EventType.nodeDeleted, zxid, path, acl: this.aclOf(record) };
    const notified = this.dataWatches.trigger(deleted, this.#deliver);
    this.childWatches.trigger(deleted, this.#deliver, notified);
    this.#notifyChildren(zxid, parent, parentRecord);
  }

  #setData(header: TransactionHeader, path: string, data: Uint8Array | null, version: number): records.ZnodeRecord {
    const before = this.#existing(path);
    const lengthBefore = records.dataLengthOf(before);
    const record = records.withData(before, data, this.#allocate);
    records.stampData(record, header.zxid, header.timeMs, version);
    this.#store.put(path, record);
    const grown = records.dataLengthOf(record) - lengthBefore;
    this.#store.state.dataSizeBytes += grown;
    this.#quotas.count(path, 0, grown);
    if (this.dataWatches.count > 0) {
      const changed = { type: EventType.nodeDataChanged, zxid: header.zxid, path, acl: this.aclOf(record) };
      this.dataWatches.trigger(changed, this.#deliver);
    }
    return record;
  }

  #notifyChildren(zxid: Zxid, path: string, record: records.ZnodeRecord): void {
    if (this.childWatches.count === 0) return;
    const change = { type: EventType.nodeChildrenChanged, zxid, path, acl: this.aclOf(record) };
    this.childWatches.trigger(change, this.#deliver);
  }

  #setAcl(path: string, acl: readonly Acl[], version: number): records.ZnodeRecord {
    const record = records.withAcl(this.#existing(path), this.#aclCodec.encode(acl), this.#allocate);
    records.stampAcl(record, version);
    this.#store.put(path, record);
    return record;
  }

  #closeSession(header: TransactionHeader, paths: readonly string[] | null): void {
    const { sessionId, zxid } = header;
    // First the ephemerals that the leader listed, then any others that are left, as in Apache ZooKeeper.
    for (const path of [...(paths ?? []), ...this.owned.ofSession(sessionId)]) {
      const record = this.#store.get(path);
      if (record !== undefined && records.ownerOf(record) === sessionId) this.#delete(zxid, path);
      else if (this.#store.state.isFuzzy === true) this.#fuzzy.skipDelete(zxid, path);
    }
    this.#store.removeSession(sessionId);
  }
}

function lengthOf(data: Uint8Array | null): number {
  return data === null ? 0 : data.length;
}

const CHILD_COUNTS = { [ROOT_PATH]: 1, [SYSTEM_ROOT]: 2, [QUOTA_ROOT]: 0, [CONFIG_PATH]: 0 };

/** Creates the root and ZooKeeper's own znodes in an empty store, as a new Apache member does. */
function createInitialZnodes(store: TreeStore, aclCodec: AclCodec): void {
  for (const [path, childCount] of Object.entries(CHILD_COUNTS)) {
    const acl = aclCodec.encode(path === CONFIG_PATH ? READ_ACL : OPEN_ACL);
    store.insert(path, { data: new Uint8Array(0), acl, zxid: ZXID_ZERO, timeMs: 0, owner: NO_SESSION });
    store.state.znodeCount += 1;
    store.state.dataSizeBytes += path.length;
    const record = store.get(path)!;
    setChildCount(record, childCount);
    if (path === CONFIG_PATH) stampAcl(record, -1);
    store.put(path, record);
  }
  store.transactionApplied();
}
