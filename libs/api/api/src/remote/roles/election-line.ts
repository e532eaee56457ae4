import { jitteredMs } from '@corral/primitives';
import { linkSignals, pauseUnlessAborted } from '@corral/timing';
import type { HoldersState } from '../../contract/coordination/responses.js';
import type { AskForLease } from '../acquire-hold.js';
import type { Connection } from '../connection.js';
import type { Follower } from '../link/link-parts.js';
import { Link } from '../link/link.js';

/** Candidates spread their requests for the successor's place over this time, so that most of them see it taken. */
const SPREAD_MS = 3000;
/**
 * An outage ends all leaderships at once. For a minute after it, the former leader and its successor therefore get a head start of about
 * the outage's length, so that the whole fleet does not ask while the servers are busiest.
 */
const AFTER_OUTAGE = { forMs: 60_000, headStartMsMax: 10_000 };

interface Contender {
  readonly name: string;
  readonly id: string;
  readonly hasLed: boolean;
}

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
  #withdrawal: AbortController | undefined;
  #staleSinceMs: number | undefined;
  #headStart = { ms: 0, untilMs: -Infinity };

  constructor(connection: Connection, { hasLed, id, name }: Contender, signal: AbortSignal) {
    this.#connection = connection;
    this.#signal = linkSignals(signal, this.#closed.signal, connection.handles.closed).signal;
    let state: HoldersState | undefined;
    const place = (): number => [...state!.holders, ...state!.waiting].findIndex((each) => each.id === id);
    const doubt = (): void => {
      const isFirst = state === undefined || [0, 1].includes(place());
      if (!isFirst && !hasLed) this.#staleSinceMs ??= connection.clock.nowMs();
      this.#count(Infinity);
    };
    const follower: Follower = {
      kind: 'election',
      request: { name },
      onAnswer: (events, isStale) => {
        state = (events.at(-1)?.data as HoldersState | undefined) ?? state;
        if (place() > 1) this.#withdrawal?.abort();
        if (isStale) doubt();
        else this.#count(state!.holders.length + state!.waiting.length);
      },
      // After a refusal the candidate asks, and so gets the error of its own request.
      onError: (error) => (connection.reachability.isOutage(error) ? doubt() : this.#count(0)),
    };
    Link.of(connection).follow(follower, this.#signal);
  }

  /** Asks when a place is free. If others were faster, the request is withdrawn. @throws the reason of the signal */
  async inTurn(ask: AskForLease): ReturnType<AskForLease> {
    await this.#awaitTurn();
    const withdrawn = (this.#withdrawal = new AbortController()).signal;
    const { release, signal } = linkSignals(this.#signal, withdrawn);
    try {
      return await ask(signal);
    } catch (error) {
      if (withdrawn.aborted) return undefined;
      throw error;
    } finally {
      release();
    }
  }

  async #awaitTurn(): Promise<void> {
    const { clock } = this.#connection;
    for (let dueAtMs = Infinity; ;) {
      dueAtMs = this.#contenderCount > 1 ? Infinity : Math.min(dueAtMs, clock.nowMs() + this.#drawDelayMs());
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

  #drawDelayMs(): number {
    const { clock, random } = this.#connection;
    const spreadMs = this.#hasWaited && this.#contenderCount > 0 ? random() * SPREAD_MS : 0;
    return (
      spreadMs + (clock.nowMs() < this.#headStart.untilMs ? jitteredMs(this.#headStart.ms, random(), 0.5, 1.5) : 0)
    );
  }

  #count(contenderCount: number): void {
    const nowMs = this.#connection.clock.nowMs();
    if (contenderCount < Infinity && this.#staleSinceMs !== undefined) {
      this.#headStart = {
        ms: Math.min(nowMs - this.#staleSinceMs, AFTER_OUTAGE.headStartMsMax),
        untilMs: nowMs + AFTER_OUTAGE.forMs,
      };
      this.#staleSinceMs = undefined;
    }
    if (contenderCount === this.#contenderCount) return;
    this.#contenderCount = contenderCount;
    this.#changed.abort();
  }
}
