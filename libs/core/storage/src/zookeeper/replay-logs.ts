import {
  childPath,
  CONTAINER_OWNER,
  type NodeChange,
  OpCode,
  ownershipOf,
  parentPath,
  type Transaction,
  type TransactionHeader,
  ttlOwner,
} from '@corral/model';
import type { Logger, SessionId, Zxid } from '@corral/primitives';
import { JuteAclCodec, readTransaction, RecordReader } from '@corral/wire';
import * as records from '@corral/znode';
import type { TreeStore, ZnodeRecord } from '@corral/znode';
import { dirname } from 'node:path';
import { allocate } from '../allocate.js';
import { LogDamagedError } from '../log/errors.js';
import { tornEndOf } from '../log/recover.js';
import { readRecoveryPoint } from '../log/recovery-point.js';
import { SegmentReader } from '../log/segment-reader.js';
import { type Segment, segmentIndexOf } from '../log/segments.js';

/** `pause` is awaited after this many transactions. */
const PAUSE_TRANSACTIONS = 1000;

export interface LogReplay {
  readonly store: TreeStore;
  readonly logs: readonly Segment[];
  /** The last transaction to apply; all by default. */
  readonly committedZxid?: Zxid;
  /** Receives the transactions after it. */
  readonly onUncommitted?: (zxid: Zxid, bytes: Uint8Array) => void;
  /** Awaited from time to time, for back-pressure. */
  readonly pause: () => Promise<void>;
  readonly logger: Logger;
}

export interface ReplayedLogs {
  readonly files: readonly string[];
  readonly transactionCount: number;
  /** The number of transactions after `committedZxid`. */
  readonly uncommittedCount: number;
}

/**
 * Applies the transactions after the store's zxid. A torn record at the end of a file is skipped: Apache leaves it there after a
 * crash and starts another file.
 * @throws LogDamagedError if a file has valid records after invalid ones.
 */
export async function replayLogs(options: LogReplay): Promise<ReplayedLogs> {
  const { store, logs, logger, pause, onUncommitted, committedZxid = Infinity } = options;
  const replay = new FuzzyReplay(store);
  const record = new RecordReader();
  const files: string[] = [];
  let transactionCount = 0;
  let uncommittedCount = 0;
  for (const { zxid, bytes } of entriesAfter({ logs, logger, files, writer: 'apache' }, store.state.appliedZxid)) {
    if (zxid <= committedZxid) {
      replay.apply(readTransaction(record.reset(bytes, 0, bytes.length)));
      transactionCount += 1;
    } else {
      onUncommitted?.(zxid, bytes);
      uncommittedCount += 1;
    }
    if ((transactionCount + uncommittedCount) % PAUSE_TRANSACTIONS === 0) await pause();
  }
  replay.removeOrphans();
  return { files, transactionCount, uncommittedCount };
}

export interface ReadOnlyLogs {
  readonly logs: readonly Segment[];
  readonly logger: Logger;
  /** Receives the paths of the files that were read. */
  readonly files: string[];
  /** After a crash Apache ZooKeeper leaves the end of a file as it is and starts another. In Corral's log that is damage. */
  readonly writer: 'apache' | 'corral';
}

/**
 * The entries after a zxid, each valid until the next one. Does not modify the logs.
 * @throws LogDamagedError if there is damage that a crash does not explain.
 */
export function* entriesAfter(
  { logs, logger, files, writer }: ReadOnlyLogs,
  after: Zxid,
): Iterable<{ zxid: Zxid; bytes: Buffer }> {
  let lastZxid = after;
  for (const log of logs.slice(segmentIndexOf(logs, (after + 1) as Zxid))) {
    const reader = new SegmentReader(log.path);
    try {
      if (!isReadable(reader, log, logger)) continue;
      files.push(log.path);
      let step = reader.next();
      for (; step === 'entry'; step = reader.next()) {
        if (reader.zxid <= lastZxid) continue;
        lastZxid = reader.zxid;
        yield { zxid: lastZxid, bytes: reader.payload };
      }
      if (step === 'end' && writer === 'apache') continue;
      const { offset } = reader;
      const problem = tornEndOf(reader, { segment: log, step, lastZxid }, readRecoveryPoint(dirname(log.path)));
      if (problem === undefined) continue;
      if (writer === 'corral' && log !== logs.at(-1))
        throw new LogDamagedError(log.path, offset, `${problem}, and newer log files follow`);
      logger('warn', 'skipped torn record at the end of a log file', { file: log.path, offset, problem });
    } finally {
      reader.close();
    }
  }
}

function isReadable(reader: SegmentReader, log: Segment, logger: Logger): boolean {
  const header = reader.checkHeader();
  if (header === 'bad') throw new LogDamagedError(log.path, 0, reader.problem);
  if (header === 'torn') logger('warn', 'skipped log file without a header', { file: log.path });
  return header === 'good';
}

// Applies transactions to a tree that may contain some of them already. Apache ZooKeeper writes a snapshot while it serves clients, so the snapshot can be
// ahead of the log. Creating an existing znode, or deleting a missing one, is therefore no error. The counts of a parent become the larger of its own and
// that of the transaction.

const NO_OWNER = 0n as SessionId;

/** The common fields of all creates. */
interface AnyCreate {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: Parameters<JuteAclCodec['encode']>[0];
  readonly parentCreates: number;
}

/** Replays Apache's log over the contents of one of its snapshots. */
export class FuzzyReplay {
  readonly #store: TreeStore;
  readonly #aclCodec = new JuteAclCodec();
  /** The ephemerals of each session. */
  readonly #ephemerals = new Map<SessionId, Set<string>>();

  /** Starts from the content of the store. */
  constructor(store: TreeStore) {
    this.#store = store;
    for (const [path, owner] of store.owned()) this.#ephemeralsOf(owner).add(path);
  }

  /** Applies the next transaction of the log. */
  apply({ header, change }: Transaction): void {
    switch (change.type) {
      case OpCode.createSession:
        this.#store.putSession(header.sessionId, change.timeoutMs);
        break;
      case OpCode.closeSession:
        this.#closeSession(header, change.paths ?? []);
        break;
      case OpCode.multi:
        // A rejected request is in the log too, and changes nothing.
        if (change.changes.some((part) => part.type === OpCode.error)) break;
        for (const part of change.changes) this.#applyChange(header, part);
        break;
      default:
        this.#applyChange(header, change);
    }
    this.#store.state.appliedZxid = header.zxid;
    this.#store.transactionApplied();
  }

  /** Deletes the ephemerals of ended sessions, as a server does when it starts. */
  removeOrphans(): void {
    const living = new Set<SessionId>();
    for (const [id] of this.#store.sessions()) living.add(id);
    const { appliedZxid } = this.#store.state;
    for (const [owner, paths] of this.#ephemerals) {
      if (living.has(owner)) continue;
      for (const path of [...paths]) if (isEphemeral(this.#store.get(path))) this.#delete(appliedZxid, path);
    }
    this.#store.transactionApplied();
  }

  #applyChange(header: TransactionHeader, change: NodeChange): void {
    switch (change.type) {
      case OpCode.create:
      case OpCode.create2:
        this.#create(header, change, change.ephemeral ? header.sessionId : NO_OWNER);
        return;
      case OpCode.createContainer:
        this.#create(header, change, CONTAINER_OWNER);
        return;
      case OpCode.createTtl:
        this.#create(header, change, ttlOwner(change.ttlMs));
        return;
      case OpCode.delete:
      case OpCode.deleteContainer:
        this.#delete(header.zxid, change.path);
        return;
      case OpCode.setData:
      case OpCode.reconfig:
        this.#setData(header, change.path, change.data, change.version);
        return;
      case OpCode.setAcl:
        this.#setAcl(change.path, this.#aclCodec.encode(change.acl), change.version);
        return;
      case OpCode.check:
      case OpCode.error:
        return;
    }
  }

  #create(header: TransactionHeader, change: AnyCreate, owner: SessionId): void {
    const { path, data } = change;
    const parent = parentPath(path);
    const parentRecord = this.#store.get(parent);
    if (parentRecord === undefined) return;
    const exists = this.#store.get(path) !== undefined;
    const creates = change.parentCreates === -1 ? records.createsOf(parentRecord) + 1 : change.parentCreates;
    const childCount = records.numChildrenOf(parentRecord);
    if (creates > records.createsOf(parentRecord)) {
      records.setCreates(parentRecord, creates);
      records.stampChildren(parentRecord, header.zxid, 1);
    }
    records.setChildCount(parentRecord, exists ? childCount : childCount + 1);
    this.#store.put(parent, parentRecord);
    if (exists) return;
    const from = { data, acl: this.#aclCodec.encode(change.acl), zxid: header.zxid, timeMs: header.timeMs, owner };
    this.#store.insert(path, from);
    this.#count(1, path.length + (data?.length ?? 0));
    if (owner === NO_OWNER) return;
    this.#store.putOwned(path, owner);
    this.#ephemeralsOf(owner).add(path);
  }

  #delete(zxid: Zxid, path: string): void {
    const parent = parentPath(path);
    const parentRecord = this.#store.get(parent);
    const record = this.#store.get(path);
    if (parentRecord !== undefined) {
      const childCount = records.numChildrenOf(parentRecord);
      records.stampChildren(parentRecord, zxid, -1);
      records.setChildCount(parentRecord, record === undefined ? childCount : childCount - 1);
      this.#store.put(parent, parentRecord);
    }
    if (record === undefined) return;
    // It can only have children when the snapshot is so far ahead that it shows the znode that will take its place. They come
    // back, with it, further on in the log.
    if (records.numChildrenOf(record) > 0) {
      for (const name of this.#store.childNames(path)) this.#delete(zxid, childPath(path, name));
    }
    this.#store.remove(path);
    this.#count(-1, -path.length - records.dataLengthOf(record));
    if (records.isPersistent(record)) return;
    this.#store.removeOwned(path);
    this.#ephemerals.get(records.ownerOf(record))?.delete(path);
  }

  #setData(header: TransactionHeader, path: string, data: Uint8Array | null, version: number): void {
    const before = this.#store.get(path);
    if (before === undefined) return;
    const lengthBefore = records.dataLengthOf(before);
    const record = records.withData(before, data, allocate);
    records.stampData(record, header.zxid, header.timeMs, version);
    this.#store.put(path, record);
    this.#count(0, records.dataLengthOf(record) - lengthBefore);
  }

  #setAcl(path: string, acl: Uint8Array, version: number): void {
    const before = this.#store.get(path);
    if (before === undefined) return;
    const record = records.withAcl(before, acl, allocate);
    records.stampAcl(record, version);
    this.#store.put(path, record);
  }

  #closeSession({ sessionId, zxid }: TransactionHeader, listed: readonly string[]): void {
    for (const path of new Set([...listed, ...(this.#ephemerals.get(sessionId) ?? [])])) {
      this.#delete(zxid, path);
    }
    this.#ephemerals.delete(sessionId);
    this.#store.removeSession(sessionId);
  }

  #ephemeralsOf(owner: SessionId): Set<string> {
    let paths = this.#ephemerals.get(owner);
    if (paths === undefined) this.#ephemerals.set(owner, (paths = new Set()));
    return paths;
  }

  #count(znodes: number, bytes: number): void {
    this.#store.state.znodeCount += znodes;
    this.#store.state.dataSizeBytes += bytes;
  }
}

function isEphemeral(record: ZnodeRecord | undefined): boolean {
  return record !== undefined && ownershipOf(records.ownerOf(record)).kind === 'ephemeral';
}
