/**
 * Notices that a member's data was replaced by an older copy, such as a restored backup. It may have acknowledged writes that the copy lacks, so its
 * position proves nothing in a failover until it has caught up with a primary.
 */
import type { DataDirectory } from '../data/data-directory.js';
import type { Observation } from './observation.js';

const RECORD_INTERVAL_MS = 10_000;

export class Regression {
  readonly #data: DataDirectory;
  /** Where the primary was when this server last joined it. */
  #targetLsn: bigint | undefined;
  #recordedAtMs = -Infinity;

  constructor(data: DataDirectory) {
    this.#data = data;
  }

  get hasLostData(): boolean {
    return this.#data.state.current.hasLostData === true;
  }

  /** Must run before the server starts, which removes the label of a backup. `lsn`: the end of its WAL, if that is known. */
  look(lsn?: bigint): void {
    const { state } = this.#data;
    if (this.#data.has('backup_label') || (lsn !== undefined && lsn < BigInt(state.current.reachedLsn ?? 0)))
      state.update({ hasLostData: true });
    else this.#forgetIfCaughtUp(lsn);
  }

  /** For a member whose host has lost the agent's files: nothing says how far it had come. */
  suspectIfUnrecorded(): void {
    const { state } = this.#data;
    if ((state.current.reachedLsn ?? state.current.timelineMax) === undefined) state.update({ hasLostData: true });
  }

  #forgetIfCaughtUp(lsn: bigint | undefined): void {
    if (this.hasLostData && lsn !== undefined && this.#targetLsn !== undefined && lsn >= this.#targetLsn) this.forget();
  }

  aimAt(primaryLsn: bigint): void {
    this.#targetLsn = primaryLsn;
  }

  /** After the agent's own copy or a promotion, the data is complete by definition. */
  forget(): void {
    this.#data.state.update({ hasLostData: undefined, reachedLsn: undefined });
  }

  /** Records how far a running server has come. */
  note({ isStandby, lsn, redoLsn }: Observation): void {
    this.#forgetIfCaughtUp(lsn);
    if (this.hasLostData || performance.now() - this.#recordedAtMs < RECORD_INTERVAL_MS) return;
    this.#recordedAtMs = performance.now();
    // A primary's flushed location may lie inside a record, which a recovery would not reach.
    this.#data.state.update({ reachedLsn: String(isStandby ? lsn : redoLsn) });
  }
}
