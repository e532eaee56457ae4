/**
 * Keeps the status of an instance in line with its health, for a service and for `corral run`. A change of health never waits for Corral:
 * the status is written in the background, and a write that fails is repeated until it succeeds or a newer status replaces it.
 */
import { keepTrying, linkSignals, type Timers } from '@corral/timing';

export interface StatusKeeperParts<Status> {
  readonly timers: Timers;
  /** Ends the attempts. */
  readonly signal: AbortSignal;
  /** The pause after a failed write. Default: 1 s. */
  readonly pauseMs?: number;
  /** The keeper calls `write` at once for each status, so `write` must keep that order. `outdated` aborts when a newer status is set. */
  readonly write: (status: Status, outdated: AbortSignal) => Promise<void>;
  readonly onFailure?: (error: unknown) => void;
}

export class StatusKeeper<Status> {
  readonly #parts: StatusKeeperParts<Status>;
  #replaced = new AbortController();

  constructor(parts: StatusKeeperParts<Status>) {
    this.#parts = parts;
  }

  set(status: Status): void {
    const { write, ...policy } = this.#parts;
    this.#replaced.abort();
    this.#replaced = new AbortController();
    const { release, signal } = linkSignals(policy.signal, this.#replaced.signal);
    void keepTrying({ ...policy, signal }, () => write(status, signal)).finally(release);
  }
}
