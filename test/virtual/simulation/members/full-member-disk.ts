import type { Zxid } from '@corral/primitives';
import { MemoryEpochs, MemorySessionIdStore, MemoryTransactionLog } from '@corral/storage-memory';
import type { LogEntry } from '@corral/zab';
import type { Applied } from '../replicas/disk.js';
import type { MemberDisk } from '../environment/simulated-member.js';
import type { Prng } from '../../../harness/prng.js';
import { describeTransaction } from './describe-transaction.js';
import { SimulatedTreeStore } from './simulated-tree-store.js';

/** The files of a member: log, epochs, the tree as of its last flush, and a complete snapshot that is not installed yet. */
export class FullMemberDisk implements MemberDisk {
  readonly log = new MemoryTransactionLog();
  readonly epochs = new MemoryEpochs();
  sessionIds = new MemorySessionIdStore();
  store: SimulatedTreeStore;
  /** A complete snapshot. It is installed now or, after a crash, at the next start. */
  ready: SimulatedTreeStore | undefined;
  /** The transactions in the tree in memory, for the checkers. */
  applied: Applied[] = [];
  readonly #behindMax: number;
  readonly #sequenceThrough: (zxid: Zxid) => Applied[];

  /** `sequenceThrough` returns the transactions that a snapshot contains. */
  constructor(behindMax: number, sequenceThrough: (zxid: Zxid) => Applied[]) {
    this.#behindMax = behindMax;
    this.#sequenceThrough = sequenceThrough;
    this.store = this.newStore();
  }

  newStore(): SimulatedTreeStore {
    return new SimulatedTreeStore(this.#behindMax);
  }

  get lastZxid(): Zxid {
    return Math.max(this.log.lastZxid, this.store.state.appliedZxid) as Zxid;
  }

  hasDurably(zxid: Zxid, text: string): boolean {
    if (zxid <= this.store.flushedZxid) return this.applied.findLast((applied) => applied.zxid <= zxid)?.text === text;
    if (zxid > this.log.durableZxid) return false;
    const entry = this.entry(zxid);
    return entry !== undefined && describeTransaction(entry.bytes) === text;
  }

  entry(zxid: Zxid): LogEntry | undefined {
    for (const entry of this.log.read((zxid - 1) as Zxid)) return entry.zxid === zxid ? entry : undefined;
    return undefined;
  }

  transactions(): Applied[] {
    const tail: Applied[] = [];
    for (const { zxid, bytes } of this.log.read(this.store.state.appliedZxid)) {
      tail.push({ zxid, text: describeTransaction(bytes) });
    }
    return [...this.applied, ...tail];
  }

  /** Replaces the tree by the snapshot, and empties the log. */
  install(): void {
    if (this.ready === undefined) return;
    this.store = this.ready;
    this.ready = undefined;
    this.log.clear();
    this.applied = this.#sequenceThrough(this.store.flushedZxid);
  }

  /** The process ends: unsynced bytes are lost, or all but a prefix of them. */
  crash(prng: Prng): void {
    this.log.crash(prng.chance(0.4) ? prng.between(0, 20) : 0);
    this.epochs.crash();
    this.install();
    this.store.crash();
    const through = this.store.flushedZxid;
    while ((this.applied.at(-1)?.zxid ?? 0) > through) this.applied.pop();
  }

  wipe(): void {
    this.log.clear();
    this.epochs.wipe();
    this.sessionIds = new MemorySessionIdStore();
    this.store = this.newStore();
    this.ready = undefined;
    this.applied = [];
  }
}
