import type { WriteStages } from '@corral/member';
import { OpCode, type Transaction } from '@corral/model';
import { NO_SESSION, Queue, type Zxid } from '@corral/primitives';

/** Each is several spans, and when everything is slow more of them tell nothing new. */
const SLOW_PER_SECOND_MAX = 50;

/** A part of the time that a write takes at a member, on the monotonic clock. */
export interface TracedStage {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** A write, as one member has seen it. */
export interface WriteTrace {
  readonly transaction: Transaction;
  /** Whether this member has served the client. */
  readonly isServed: boolean;
  readonly startMs: number;
  readonly endMs: number;
  readonly stages: readonly TracedStage[];
}

export interface WriteTracesOptions {
  /** Writes that take at least this long are traced. */
  readonly slowMs: number;
  /** How many of the others are traced. */
  readonly sampledPercent: number;
  readonly monotonicMs: () => number;
  readonly record: (trace: WriteTrace) => void;
}

/** Times the writes of a member and picks those to trace. Memory grows with groups of writes, not with each of them. */
export class WriteTraces implements WriteStages {
  readonly #options: WriteTracesOptions;
  readonly #logged = new StageTimes();
  readonly #syncStarted = new StageTimes();
  readonly #synced = new StageTimes();
  readonly #committed = new StageTimes();
  /** The last one that this member has answered to its client. */
  #answered: Transaction | undefined;
  #receivedAtMs = 0;
  #secondEndsAtMs = 0;
  #slowCount = 0;

  constructor(options: WriteTracesOptions) {
    this.#options = options;
  }

  logged(zxid: Zxid): void {
    this.#logged.note(zxid, this.#options.monotonicMs());
  }

  syncStarted(through: Zxid): void {
    this.#syncStarted.note(through, this.#options.monotonicMs());
  }

  synced(through: Zxid): void {
    this.#synced.note(through, this.#options.monotonicMs());
  }

  committed(through: Zxid): void {
    this.#committed.note(through, this.#options.monotonicMs());
  }

  answered(transaction: Transaction, receivedAtMs: number): void {
    this.#answered = transaction;
    this.#receivedAtMs = receivedAtMs;
  }

  applied(transaction: Transaction): void {
    const { zxid } = transaction.header;
    const isServed = transaction === this.#answered;
    this.#answered = undefined;
    const loggedMs = this.#logged.take(zxid);
    const syncStartedMs = this.#syncStarted.take(zxid);
    const syncedMs = this.#synced.take(zxid);
    const committedMs = this.#committed.take(zxid) ?? syncedMs;
    if (loggedMs === undefined || !isWrite(transaction)) return;
    const endMs = this.#options.monotonicMs();
    const startMs = isServed ? this.#receivedAtMs : loggedMs;
    if (!this.#isSampled(zxid) && !this.#isSlow(endMs - startMs, endMs)) return;
    const stages: TracedStage[] = [];
    const add = (name: string, fromMs: number | undefined, toMs: number | undefined): void => {
      if (fromMs !== undefined && toMs !== undefined) stages.push({ name, startMs: fromMs, endMs: toMs });
    };
    if (isServed) add('propose', startMs, loggedMs);
    add('wait for log', loggedMs, syncStartedMs);
    add('sync log', syncStartedMs, syncedMs);
    if (committedMs !== syncedMs) add('wait for quorum', loggedMs, committedMs);
    add('apply', committedMs, endMs);
    this.#options.record({ transaction, isServed, startMs, endMs, stages });
  }

  /** All members pick the same ones. The factor spreads them evenly, so that no regular pattern of writes hides from the choice. */
  #isSampled(zxid: Zxid): boolean {
    return Math.imul(zxid, 0x9e37_79b1) >>> 0 < (this.#options.sampledPercent / 100) * 2 ** 32;
  }

  #isSlow(durationMs: number, nowMs: number): boolean {
    if (durationMs < this.#options.slowMs) return false;
    if (nowMs >= this.#secondEndsAtMs) {
      this.#secondEndsAtMs = nowMs + 1_000;
      this.#slowCount = 0;
    }
    this.#slowCount += 1;
    return this.#slowCount <= SLOW_PER_SECOND_MAX;
  }
}

/** Whether the transaction is a write of a client, and was not refused. */
function isWrite({ change, header }: Transaction): boolean {
  if (header.sessionId === NO_SESSION) return false;
  if (change.type === OpCode.multi) return change.changes.every(({ type }) => type !== OpCode.error);
  return change.type !== OpCode.error && change.type !== OpCode.createSession && change.type !== OpCode.closeSession;
}

/** Transactions this close to each other share a time. */
const RESOLUTION_MS = 0.05;
/** More than wait in memory at a time. Older ones are forgotten. */
const MARKS_MAX = 10_000;

/** When transactions have passed a stage, which they do in zxid order and mostly in groups. */
class StageTimes {
  readonly #marks = new Queue<{ through: Zxid; readonly atMs: number }>();

  note(through: Zxid, atMs: number): void {
    const { last } = this.#marks;
    if (last !== undefined && atMs - last.atMs < RESOLUTION_MS) {
      last.through = through;
      return;
    }
    if (this.#marks.size === MARKS_MAX) this.#marks.shift();
    this.#marks.push({ through, atMs });
  }

  /** Undefined: the transaction has not passed yet. Forgets the transactions before it. */
  take(zxid: Zxid): number | undefined {
    while (this.#marks.first !== undefined && this.#marks.first.through < zxid) this.#marks.shift();
    return this.#marks.first?.atMs;
  }
}
