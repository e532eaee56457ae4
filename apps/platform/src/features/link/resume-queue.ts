import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ConnectionBacklog } from '../../core/limits/connection-backlog.js';

/** A resumption takes about ten round trips to a busy ensemble, so many must overlap. They then also share their reads and disk syncs. */
const RUNNING_MAX = 256;
/** A member may share this event loop, and must be able to answer its leader in between. */
const STARTS_PER_TURN = 32;
/** A process gives up its turn after this time, so that one whose watch waits, as for the choice of a canary, delays no others. */
const TURN_MS_MAX = 5000;
/** While connections wait to be accepted, processes resume only once in this many turns, because any connection may carry a renewal. */
const ACCEPTS_PER_START = 256;
/** So many processes that resume at once are a crowd. */
const CROWD_SIZE = 64;
/** Processes that need no turn count as resuming at once if they return within this time. */
const RETURNS_MS = 250;

export interface Resumable {
  readonly isHeld: boolean;
  /** Opens the watches. `isSynced` says that this platform's member has everything that the process can have seen. It never rejects. */
  resume(isSynced: Promise<boolean>): Promise<unknown>;
}

/** Lets a bounded number of processes open their watches at a time. A process keeps its place between its messages, and is never refused. */
@Injectable()
export class ResumeQueue {
  readonly #waiting = new Set<Resumable>();
  #runningCount = 0;
  #isScheduled = false;
  #returns = { sinceMs: -Infinity, count: 0 };

  constructor(
    private readonly ensemble: Ensemble,
    private readonly backlog: ConnectionBacklog,
  ) {}

  /** Whether many processes are connecting or resuming. */
  get isCrowded(): boolean {
    return this.backlog.turns >= STARTS_PER_TURN || this.backlog.isCrowded;
  }

  /** Counts a process that is new at this platform, because it is part of a crowd even if it opens no watch. */
  noteReturn(): void {
    const nowMs = this.ensemble.clock.nowMs();
    if (nowMs - this.#returns.sinceMs > RETURNS_MS) this.#returns = { sinceMs: nowMs, count: 0 };
    if ((this.#returns.count += 1) >= CROWD_SIZE) this.backlog.noteCrowd();
  }

  add(link: Resumable): void {
    this.#waiting.add(link);
    this.#schedule();
  }

  remove(link: Resumable): void {
    this.#waiting.delete(link);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    this.ensemble.clock.defer(this.#startWaiting);
  }

  readonly #startWaiting = (): void => {
    const { turns } = this.backlog;
    this.#isScheduled = false;
    if (this.#waiting.size + this.#runningCount >= CROWD_SIZE) this.backlog.noteCrowd();
    if (turns > 1 && turns % ACCEPTS_PER_START !== 0) return this.#schedule();
    let isSynced: Promise<boolean> | undefined;
    let startsLeft = STARTS_PER_TURN;
    for (const link of this.#waiting) {
      if (this.#runningCount >= RUNNING_MAX) return;
      if (!link.isHeld) continue;
      if ((startsLeft -= 1) < 0) return this.#schedule();
      this.#waiting.delete(link);
      this.#runningCount += 1;
      this.ensemble.within(link.resume((isSynced ??= this.#sync())), TURN_MS_MAX).then(this.#finish, this.#finish);
    }
  };

  readonly #finish = (): void => {
    this.#runningCount -= 1;
    this.#schedule();
  };

  async #sync(): Promise<boolean> {
    const { ensemble } = this;
    if (!ensemble.isConnected) return false;
    return ensemble.client.sync('/', { signal: ensemble.deadline() }).then(
      () => true,
      () => false,
    );
  }
}
