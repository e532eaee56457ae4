import { assert, type SessionId, type Zxid } from '@corral/primitives';
import type { Change } from '@corral/model';
import type { TransactionLog } from '@corral/zab';
import { RecordWriter, writeSkip, writeTransaction } from '@corral/wire';
import type { ChangeResult, OutstandingChanges, Tree } from '@corral/znode';
import type { PendingRequest, ProposalQueue } from '../requests/pending-request.js';
import type { Connection } from '../connections/connection.js';
import type { Metrics } from '../status/status.js';
import type { WriteStages } from '../tracing/write-stages.js';

export interface GroupCommitPorts {
  readonly log: TransactionLog;
  readonly tree: Tree<Connection>;
  readonly outstanding: OutstandingChanges;
  readonly monotonicMs: () => number;
  readonly metrics: Metrics | undefined;
  readonly stages: WriteStages | undefined;
  /** Runs a function after all input that has arrived so far. */
  readonly defer: (run: () => void) => void;
  /** Whether the tree lags too far behind the log. */
  readonly treeIsBehind: () => boolean;
  /** The request's transaction, if it has one, is durable and applied with this result. */
  readonly complete: (pending: PendingRequest, result: ChangeResult | ChangeResult[]) => void;
  /** A batch is done. */
  readonly turnEnd: () => void;
  /** The log has failed. The outcome of the `lost` requests is unknown. */
  readonly failed: (error: Error, lost: readonly PendingRequest[]) => void;
}

/** A client that waits for its write may have sent some reads behind it. */
const LONE_ENTRIES_MAX = 4;

/** Requests that share a sync of the log. */
class Batch {
  readonly entries: PendingRequest[] = [];
  /** Of their transactions. */
  sizeBytes = 0;
}

/**
 * Makes proposals durable in groups, one sync of the log for each, and applies them in order. While one group syncs the next one gathers, and
 * the previous one is applied and answered. Nothing is applied or answered before it is on disk.
 */
export class GroupCommit implements ProposalQueue {
  readonly #ports: GroupCommitPorts;
  readonly #scratch = new RecordWriter(4096);
  /** For the next sync. */
  #gathering = new Batch();
  /** In the current sync. */
  #syncing: Batch | undefined;
  /** Durable and not yet applied. */
  readonly #durable: Batch[] = [];
  #isApplying = false;
  #pendingCount = 0;
  #pendingBytes = 0;
  #isStartDeferred = false;
  #failure: Error | undefined;
  #lastZxid: Zxid;
  /** The last transaction before a skip that is not logged yet. */
  #skippedFrom: Zxid | undefined;
  #onIdle: (() => void) | undefined;

  constructor(ports: GroupCommitPorts, lastZxid: Zxid) {
    this.#ports = ports;
    this.#lastZxid = lastZxid;
  }

  /** The newest zxid given out. */
  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  get canPropose(): boolean {
    return this.#failure === undefined;
  }

  get size(): number {
    return this.#pendingCount;
  }

  get sizeBytes(): number {
    return this.#pendingBytes;
  }

  /** A standalone member holds no elections: its counter runs over into the epoch. */
  get nextZxid(): Zxid {
    return (this.#lastZxid + 1) as Zxid;
  }

  /** Continues after this zxid. The skip is logged with the next transaction, so that a server whose disk is full still starts. */
  skipThrough(zxid: Zxid): void {
    if (zxid <= this.#lastZxid) return;
    this.#skippedFrom ??= this.#lastZxid;
    this.#lastZxid = zxid;
  }

  #logSkip(from: Zxid, timeMs: number): void {
    const scratch = this.#scratch;
    scratch.clear();
    writeSkip(scratch, from, this.#lastZxid, timeMs);
    this.#ports.log.append(this.#lastZxid, scratch.buffer.subarray(0, scratch.length));
    this.#skippedFrom = undefined;
  }

  propose(pending: PendingRequest, sessionId: SessionId, timeMs: number, change: Change): void {
    assert(this.#failure === undefined, 'nothing is proposed after the log has failed');
    if (this.#skippedFrom !== undefined) this.#logSkip(this.#skippedFrom, timeMs);
    const zxid = this.nextZxid;
    this.#lastZxid = zxid;
    const header = { sessionId, cxid: pending.xid, zxid, timeMs };
    const scratch = this.#scratch;
    scratch.clear();
    writeTransaction(scratch, header, change);
    this.#ports.log.append(zxid, scratch.buffer.subarray(0, scratch.length));
    this.#ports.stages?.logged(zxid);
    this.#gathering.sizeBytes += scratch.length;
    this.#pendingBytes += scratch.length;
    pending.transaction = { header, change };
    this.#enqueue(pending);
  }

  /** Continues after the tree has caught up. */
  resume(): void {
    this.#startSync();
  }

  answerInOrder(pending: PendingRequest): void {
    if (this.#pendingCount === 0) this.#ports.complete(pending, undefined);
    else this.#enqueue(pending);
  }

  #enqueue(pending: PendingRequest): void {
    this.#gathering.entries.push(pending);
    this.#pendingCount += 1;
    if (this.#isStartDeferred || this.#syncing !== undefined) return;
    this.#isStartDeferred = true;
    this.#ports.defer(this.#startDeferred);
  }

  /** All input has been read, and no answer waits for this thread. */
  readonly #startDeferred = (): void => {
    this.#isStartDeferred = false;
    this.#startSync(this.#gathering.entries.length <= LONE_ENTRIES_MAX);
  };

  #startSync(mayBlock = false): void {
    // Requests wait in their connections, which are bounded, rather than as changes in memory.
    if (this.#syncing !== undefined || this.#gathering.entries.length === 0 || this.#ports.treeIsBehind()) return;
    const batch = this.#gathering;
    this.#syncing = batch;
    this.#gathering = new Batch();
    const through = this.#lastZxid;
    const startedAtMs = this.#ports.monotonicMs();
    this.#ports.stages?.syncStarted(through);
    this.#ports.log.sync((error) => {
      if (error !== undefined) {
        this.#fail(error);
        return;
      }
      this.#ports.metrics?.logSynced(this.#ports.monotonicMs() - startedAtMs, batch.entries.length, batch.sizeBytes);
      this.#ports.stages?.synced(through);
      this.#syncing = undefined;
      this.#durable.push(batch);
      this.#applyDurable();
    }, mayBlock);
  }

  #applyDurable(): void {
    if (this.#isApplying) return;
    this.#isApplying = true;
    for (let batch = this.#durable.shift(); batch !== undefined; batch = this.#durable.shift()) {
      // Start the next sync first, so that the disk works while this batch is applied.
      this.#startSync();
      this.#apply(batch);
    }
    this.#isApplying = false;
    this.#startSync();
    this.#ports.turnEnd();
    if (this.#pendingCount === 0) this.#onIdle?.();
  }

  #apply(batch: Batch): void {
    for (const pending of batch.entries) {
      const { transaction } = pending;
      if (transaction === undefined) {
        this.#ports.complete(pending, undefined);
        continue;
      }
      const result = this.#ports.tree.apply(transaction);
      this.#ports.outstanding.applied(transaction.change, transaction.header);
      this.#ports.complete(pending, result);
    }
    this.#pendingCount -= batch.entries.length;
    this.#pendingBytes -= batch.sizeBytes;
  }

  #fail(error: Error): void {
    this.#failure = error;
    const syncing = this.#syncing ?? new Batch();
    const lost = [...syncing.entries, ...this.#gathering.entries];
    this.#pendingCount -= lost.length;
    this.#pendingBytes -= syncing.sizeBytes + this.#gathering.sizeBytes;
    this.#syncing = undefined;
    this.#gathering = new Batch();
    this.#ports.outstanding.clear();
    this.#ports.failed(error, lost);
    this.#ports.turnEnd();
    this.#onIdle?.();
  }

  /** Resolves when no request is pending. */
  idle(): Promise<void> {
    if (this.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onIdle = resolve;
    });
  }
}
