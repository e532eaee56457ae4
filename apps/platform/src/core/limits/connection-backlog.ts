import type { HostClock } from '@corral/timing';
import type { InitialLoad } from '../initial-load.js';

/** So many turns in a row with a new connection show that many more are waiting. */
const BACKLOG_TURNS_MIN = 16;
/** A shorter backlog makes no client give up. Ordinary bursts cause such backlogs all the time, and must not keep a dead holder's lock. */
const BACKLOG_MS_MIN = 1_000;
/** A client whose connection was not accepted may try again this much later. */
const BACKLOG_AFTERMATH_MS = 10_000;
/** A crowd is taken to last this long, because a fleet returns in several waves. */
const CROWD_MS = 3000;

/**
 * Whether connections wait to be accepted. Node accepts one per turn of the event loop, and does not tell how many are left: only a turn
 * without a new connection shows that none is. Any of them may carry a renewal, so no lease ends meanwhile.
 */
export class ConnectionBacklog {
  readonly #clock: HostClock;
  readonly #load: Pick<InitialLoad, 'delaysClients'>;
  #turns = 0;
  #hasAccepted = false;
  #isTurnScheduled = false;
  /** The time of the first connection of the present `turns`. */
  #sinceMs = 0;
  #backlogAtMs = -Infinity;
  #longBacklogAtMs = -Infinity;
  #crowdAtMs = -Infinity;

  constructor(clock: HostClock, load: Pick<InitialLoad, 'delaysClients'>) {
    this.#clock = clock;
    this.#load = load;
  }

  /** How many turns in a row have accepted a connection. */
  get turns(): number {
    return this.#turns + Number(this.#hasAccepted);
  }

  /** Whether many connections wait, or clients are still returning after the ports were closed. */
  get isAccepting(): boolean {
    return this.#turns >= BACKLOG_TURNS_MIN || this.#load.delaysClients;
  }

  /** Whether connections have had to wait recently, however briefly. */
  get hasDelayedConnections(): boolean {
    return this.isAccepting || this.#clock.nowMs() - this.#backlogAtMs < BACKLOG_AFTERMATH_MS;
  }

  /** Whether a renewal may still be on its way because connections had to wait. */
  get hasDelayedRenewals(): boolean {
    return this.isAccepting || this.#clock.nowMs() - this.#longBacklogAtMs < BACKLOG_AFTERMATH_MS;
  }

  /** Whether many processes have just waited to resume their links. */
  get isCrowded(): boolean {
    return this.#clock.nowMs() - this.#crowdAtMs < CROWD_MS;
  }

  noteCrowd(): void {
    this.#crowdAtMs = this.#clock.nowMs();
  }

  readonly accepted = (): void => {
    this.#hasAccepted = true;
    if (this.#isTurnScheduled) return;
    this.#sinceMs = this.#clock.nowMs();
    this.#clock.defer(this.#endTurn);
    this.#isTurnScheduled = true;
  };

  readonly #endTurn = (): void => {
    this.#turns = this.#hasAccepted ? this.#turns + 1 : 0;
    this.#isTurnScheduled = this.#hasAccepted;
    this.#hasAccepted = false;
    if (this.#turns >= BACKLOG_TURNS_MIN) {
      this.#backlogAtMs = this.#clock.nowMs();
      if (this.#backlogAtMs - this.#sinceMs >= BACKLOG_MS_MIN) this.#longBacklogAtMs = this.#backlogAtMs;
    }
    if (this.#isTurnScheduled) this.#clock.defer(this.#endTurn);
  };
}
