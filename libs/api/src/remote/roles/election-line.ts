import { linkSignals, pauseUnlessAborted } from '@corral/client/internal';
import type { HoldersState } from '../../contract/coordination/responses.js';
import type { Connection } from '../connection.js';
import type { Follower } from '../link/link-parts.js';
import { Link } from '../link/link.js';

/** Candidates spread their requests for the successor's place over this time, so that most of them see it taken. */
const SPREAD_MS = 3000;

/**
 * Follows an election on the link, so that a candidate asks for it only while it has no leader or no successor. A place in line costs a
 * connection and a znode. One is enough for an immediate handover, and to show a leader that is not ready that another could lead.
 */
export class ElectionLine {
  readonly #connection: Connection;
  readonly #closed = new AbortController();
  readonly #signal: AbortSignal;
  #changed = new AbortController();
  /** The number of holders and waiters. It is infinite while the election is not known to be current. */
  #contenderCount = Infinity;
  #hasWaited = false;

  constructor(connection: Connection, name: string, signal: AbortSignal) {
    this.#connection = connection;
    this.#signal = linkSignals(signal, this.#closed.signal, connection.handles.closed).signal;
    let state: HoldersState;
    const follower: Follower = {
      kind: 'election',
      request: { name },
      onAnswer: (events, isStale) => {
        state = (events.at(-1)?.data as HoldersState | undefined) ?? state;
        this.#count(isStale ? Infinity : state.holders.length + state.waiting.length);
      },
      // After a refusal the candidate asks, and so gets the error of its own request.
      onError: (error) => this.#count(connection.reachability.isOutage(error) ? Infinity : 0),
    };
    Link.of(connection).follow(follower, this.#signal);
  }

  /** Resolves when this candidate should ask for the election. @throws the reason of the signal */
  async awaitTurn(): Promise<void> {
    const { clock, random } = this.#connection;
    for (let dueAtMs = Infinity; this.#contenderCount > 0;) {
      if (this.#contenderCount > 1) dueAtMs = Infinity;
      else if (dueAtMs === Infinity) dueAtMs = clock.nowMs() + (this.#hasWaited ? random() * SPREAD_MS : 0);
      if (clock.nowMs() >= dueAtMs) break;
      this.#changed = new AbortController();
      await pauseUnlessAborted(clock, Math.ceil(dueAtMs - clock.nowMs()), this.#changed.signal, this.#signal);
      this.#signal.throwIfAborted();
      this.#hasWaited ||= this.#contenderCount > 1;
    }
    this.#hasWaited = true;
  }

  close(): void {
    this.#closed.abort();
  }

  #count(contenderCount: number): void {
    if (contenderCount === this.#contenderCount) return;
    this.#contenderCount = contenderCount;
    this.#changed.abort();
  }
}
