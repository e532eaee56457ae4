import type { HostClock } from '@corral/client/internal';

/** So many turns in a row with a new connection show that many more are waiting. */
const BACKLOG_TURNS_MIN = 16;
/** A client whose connection was not accepted may try again this much later. */
const BACKLOG_AFTERMATH_MS = 10_000;

/**
 * Whether connections wait to be accepted. Node accepts one per turn of the event loop, and does not tell how many are left: only a turn
 * without a new connection shows that none is. Any of them may carry a renewal, so other work keeps the turns short meanwhile.
 */
export class ConnectionBacklog {
  readonly #clock: HostClock;
  #turns = 0;
  #hasAccepted = false;
  #isTurnScheduled = false;
  #backlogAtMs = -Infinity;

  constructor(clock: HostClock) {
    this.#clock = clock;
  }

  /** How many turns in a row have accepted a connection. */
  get turns(): number {
    return this.#turns + Number(this.#hasAccepted);
  }

  /** Whether many connections wait. */
  get isAccepting(): boolean {
    return this.#turns >= BACKLOG_TURNS_MIN;
  }

  /** Whether a renewal may still be on its way because connections had to wait. */
  get hasDelayedConnections(): boolean {
    return this.#clock.nowMs() - this.#backlogAtMs < BACKLOG_AFTERMATH_MS;
  }

  readonly accepted = (): void => {
    this.#hasAccepted = true;
    if (!this.#isTurnScheduled) this.#clock.defer(this.#endTurn);
    this.#isTurnScheduled = true;
  };

  readonly #endTurn = (): void => {
    this.#turns = this.#hasAccepted ? this.#turns + 1 : 0;
    this.#isTurnScheduled = this.#hasAccepted;
    this.#hasAccepted = false;
    if (this.isAccepting) this.#backlogAtMs = this.#clock.nowMs();
    if (this.#isTurnScheduled) this.#clock.defer(this.#endTurn);
  };
}
