import type { ProblemError } from '@corral/api';
import type { RateClass } from '@corral/api/internal';
import { limitKeyOf, type Requester } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import type { ConnectionBacklog } from './connection-backlog.js';
import { FairQueue } from './fair-queue.js';
import { WriteWindow } from './write-window.js';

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
