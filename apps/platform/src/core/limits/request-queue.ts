import type { ProblemError } from '@corral/api';
import type { RateClass } from '@corral/api/internal';
import { Queue } from '@corral/primitives';
import { limitKeyOf, type Requester } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import type { ConnectionBacklog } from './connection-backlog.js';

/**
 * One turn of the event loop starts at most this many reads, and as many writes, so that renewals, session pings and timers run in between.
 */
const STARTS_PER_TURN = 16;
/** While connections wait to be accepted, requests start only once in this many turns. */
const ACCEPTS_PER_START = 64;
/** A rejected stream returns on a new connection, so during a wave of connections, reads may wait this many times as long. */
const WAVE_PATIENCE = 3;
/** Once a request has waited this long, its lane is congested until it is empty. */
const CONGESTED_MS = 1_000;
const SWEEP_MS = 100;

type Lane = Exclude<RateClass, 'renewals'>;
const LANES: readonly Lane[] = ['reads', 'writes'];

/** How many reads, and how many writes, may wait. */
export interface QueueLimits {
  readonly queuedMax: number;
  readonly queuedBytesMax: number;
  readonly queuedMsMax: number;
}

/** A request that waits in the queue. The queue calls exactly one of `start` and `reject`. */
export interface QueuedRequest {
  readonly requester: Requester;
  /** The size of the request's body. */
  readonly bytes: number;
  /** Returns `false`, and starts nothing, if the caller is gone. */
  start(): boolean;
  reject(problem: ProblemError): void;
}

interface Waiting {
  readonly request: QueuedRequest;
  readonly sinceMs: number;
}

/**
 * Keeps an overloaded platform responsive. Renewals never wait. Other requests start a few at a time, and callers take turns. When too many
 * requests wait, or one waits too long, it is rejected before it has had any effect.
 *
 * Under congestion the newest requests go first, since their callers are the least likely to have given up. The older ones are not rejected
 * early, because a rejection costs as much as a read, and a caller that waits sends no further request.
 */
export class RequestQueue {
  readonly #limits: QueueLimits;
  readonly #rejection: () => ProblemError;
  readonly #backlog: ConnectionBacklog;
  readonly #clock: HostClock;
  readonly #window = new WriteWindow();
  readonly #lanes = { reads: emptyLane(), writes: emptyLane() };
  #isTurnScheduled = false;
  #stopSweep: (() => void) | undefined;

  /** `rejection` is called for each request that is rejected. */
  constructor(limits: QueueLimits, rejection: () => ProblemError, backlog: ConnectionBacklog, clock: HostClock) {
    this.#clock = clock;
    this.#backlog = backlog;
    this.#limits = limits;
    this.#rejection = rejection;
  }

  get size(): number {
    return this.#lanes.reads.waiting.size + this.#lanes.writes.waiting.size;
  }

  /** Whether many callers are waiting, either to connect, in the queue, or for their writes to complete. */
  get isBusy(): boolean {
    return this.#backlog.hasDelayedRenewals || this.size + this.#window.runningCount >= STARTS_PER_TURN;
  }

  /**
   * Returns whether the request may run at once. If it may not, call `enqueue`. Every write that starts must end with a call of `finished`.
   */
  tryStart(rate: RateClass, requester: Requester): boolean {
    if (rate === 'renewals') return true;
    if (this.#lanes[rate].waiting.size > 0 || !this.#hasRoom(rate)) return false;
    this.#count(rate, requester);
    return true;
  }

  enqueue(rate: RateClass, request: QueuedRequest): void {
    const lane = this.#lanes[rate === 'writes' ? rate : 'reads'];
    lane.waiting.push(limitKeyOf(request.requester), { request, sinceMs: this.#clock.nowMs() });
    lane.bytes += request.bytes;
    const { queuedBytesMax, queuedMax } = this.#limits;
    while (lane.waiting.size > queuedMax || (lane.bytes > queuedBytesMax && lane.waiting.size > 1)) {
      this.#reject(lane, lane.waiting.evict()!);
    }
    this.#stopSweep ??= this.#clock.background.every(SWEEP_MS, this.#rejectLate);
    this.#scheduleTurn();
  }

  /** Frees the place of a request that has ended or has become a stream. The method is idempotent. */
  finished(requester: Requester): void {
    if (this.#window.finished(requester, this.#clock.nowMs()) && this.#lanes.writes.waiting.size > 0) {
      this.#scheduleTurn();
    }
  }

  #hasRoom(name: Lane): boolean {
    return this.#lanes[name].startsLeft > 0 && (name === 'reads' || this.#window.hasRoom(this.#clock.nowMs()));
  }

  #count(name: Lane, requester: Requester): void {
    this.#lanes[name].startsLeft -= 1;
    if (name === 'writes') this.#window.started(requester, this.#clock.nowMs());
    this.#scheduleTurn();
  }

  #scheduleTurn(): void {
    if (this.#isTurnScheduled) return;
    this.#isTurnScheduled = true;
    this.#clock.defer(this.#nextTurn);
  }

  readonly #nextTurn = (): void => {
    this.#isTurnScheduled = false;
    const { turns } = this.#backlog;
    // Node.js accepts one connection in each turn, and any may carry a renewal. Requests that start together also share their reads.
    const isPaused = turns > 1 && turns % ACCEPTS_PER_START !== 0;
    if (isPaused) this.#scheduleTurn();
    for (const name of LANES) {
      this.#lanes[name].startsLeft = isPaused ? 0 : STARTS_PER_TURN;
      this.#startWaiting(name);
    }
  };

  #startWaiting(name: Lane): void {
    const lane = this.#lanes[name];
    while (lane.waiting.size > 0 && this.#hasRoom(name)) {
      const { request } = lane.waiting.take(lane.isCongested ? 'newest' : 'oldest')!;
      lane.bytes -= request.bytes;
      this.#count(name, request.requester);
      if (!request.start()) this.finished(request.requester);
    }
    if (lane.waiting.size === 0) lane.isCongested = false;
  }

  readonly #rejectLate = (): void => {
    const nowMs = this.#clock.nowMs();
    for (const lane of Object.values(this.#lanes)) {
      const isWave = lane === this.#lanes.reads && this.#backlog.hasDelayedConnections;
      const lateMs = nowMs - this.#limits.queuedMsMax * (isWave ? WAVE_PATIENCE : 1);
      lane.isCongested ||= lane.waiting.someOldest(({ sinceMs }) => nowMs - sinceMs >= CONGESTED_MS);
      for (const late of lane.waiting.takeWhile(({ sinceMs }) => sinceMs <= lateMs)) this.#reject(lane, late);
    }
    // The write window also gains room as time passes, so waiting writes get another try.
    this.#scheduleTurn();
    if (this.size > 0) return;
    this.#stopSweep?.();
    this.#stopSweep = undefined;
  };

  #reject(lane: LaneState, { request }: Waiting): void {
    lane.isCongested = true;
    lane.bytes -= request.bytes;
    request.reject(this.#rejection());
  }
}

interface LaneState {
  readonly waiting: FairQueue<Waiting>;
  /** The total size of the bodies of the waiting requests. */
  bytes: number;
  /** How many more requests may start in this turn of the event loop. */
  startsLeft: number;
  isCongested: boolean;
}

function emptyLane(): LaneState {
  return { waiting: new FairQueue(), bytes: 0, startsLeft: STARTS_PER_TURN, isCongested: false };
}

/** One queue for each caller, served in turn: a caller with many requests delays only its own. */
class FairQueue<Item> {
  /** In the order of their turns. None is empty. */
  readonly #byCaller = new Map<string, Queue<Item>>();
  /** The caller with the most items, as far as `push` has seen. Comparing all callers for each rejection would cost too much. */
  #busiest = '';
  #size = 0;

  get size(): number {
    return this.#size;
  }

  push(caller: string, item: Item): void {
    let items = this.#byCaller.get(caller);
    if (items === undefined) this.#byCaller.set(caller, (items = new Queue()));
    items.push(item);
    this.#size += 1;
    if (items.size > (this.#byCaller.get(this.#busiest)?.size ?? 0)) this.#busiest = caller;
  }

  /** Removes an item of the caller whose turn it is. */
  take(which: 'newest' | 'oldest'): Item | undefined {
    for (const [caller, items] of this.#byCaller) {
      const item = which === 'oldest' ? items.shift() : items.pop();
      this.#size -= 1;
      // A single caller needs no new place in the order.
      if (items.size > 0 && this.#byCaller.size === 1) return item;
      this.#byCaller.delete(caller);
      if (items.size > 0) this.#byCaller.set(caller, items);
      return item;
    }
    return undefined;
  }

  /** Removes the oldest item of the busiest caller. */
  evict(): Item | undefined {
    const items = this.#byCaller.get(this.#busiest);
    if (items === undefined) return this.take('oldest');
    if (items.size === 1) this.#byCaller.delete(this.#busiest);
    this.#size -= 1;
    return items.shift();
  }

  /** Whether any caller's oldest item matches. */
  someOldest(matches: (item: Item) => boolean): boolean {
    for (const items of this.#byCaller.values()) if (matches(items.first!)) return true;
    return false;
  }

  /** Removes each caller's oldest items for as long as they match. */
  takeWhile(matches: (item: Item) => boolean): Item[] {
    const taken: Item[] = [];
    for (const [caller, items] of this.#byCaller) {
      while (items.size > 0 && matches(items.first!)) taken.push(items.shift()!);
      if (items.size === 0) this.#byCaller.delete(caller);
    }
    this.#size -= taken.length;
    return taken;
  }
}

const SIZE_MIN = 16;
const SIZE_INITIAL = 64;
const SIZE_MAX = 512;
/** A write that takes longer has waited behind others. Renewals and session pings share the connection with them. */
const SLOW_MS = 500;
const SHRINK_FACTOR = 0.9;
/** A write that has not ended by then no longer counts, so that nothing can hold the window shut. */
const COUNTED_MS_MAX = 5_000;

/**
 * How many writes may be under way. Their costs differ by a factor of a thousand, so no fixed number fits: the window grows while it is
 * full and writes are fast, and shrinks while they are slow.
 */
class WriteWindow {
  /**
   * Oldest first. Not a map: V8 leaves entries in the tables that a map has outgrown or compacted, which would keep every request in memory
   * until the next full collection.
   */
  readonly #running: { readonly write: object; readonly startedAtMs: number }[] = [];
  #size = SIZE_INITIAL;

  get runningCount(): number {
    return this.#running.length;
  }

  hasRoom(nowMs: number): boolean {
    if (this.#running.length < this.#size) return true;
    for (let oldest = this.#running[0]; oldest !== undefined; oldest = this.#running[0]) {
      if (nowMs - oldest.startedAtMs < COUNTED_MS_MAX) break;
      this.finished(oldest.write, nowMs);
    }
    return this.#running.length < this.#size;
  }

  started(write: object, nowMs: number): void {
    this.#running.push({ write, startedAtMs: nowMs });
  }

  /** Returns whether the write was still counted. */
  finished(write: object, nowMs: number): boolean {
    const index = this.#running.findIndex((each) => each.write === write);
    if (index < 0) return false;
    if (nowMs - this.#running[index]!.startedAtMs > SLOW_MS)
      this.#size = Math.max(SIZE_MIN, this.#size * SHRINK_FACTOR);
    else if (this.#running.length * 2 >= this.#size) this.#size = Math.min(SIZE_MAX, this.#size + 1);
    this.#running.splice(index, 1);
    return true;
  }
}
