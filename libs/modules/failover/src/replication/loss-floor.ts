/**
 * A database such as Redis answers writes without its standbys, so promoting a standby that was cut off loses them. Only the primary's
 * candidate is sure to see how far that goes, because the standby's candidate may be cut off too, or restart. So while a member may be
 * behind, the primary's candidate keeps the record's `floor` at the end of the newest write that is older than `lossMsMax`, and
 * `../decision/eligibility.ts` promotes no standby below that.
 */
import { comparePositions, type ReportedPosition } from '../database/position.js';
import type { ReplicationRecord } from '../database/replica-state.js';
import type { Candidate } from '../decision/group-state.js';
import { REPORT_INTERVAL_MS } from './replica-context.js';

export class LossFloor {
  readonly #lossMsMax: number;
  /** The ends of the writes that are not older than `lossMsMax` yet, oldest first, and when each was first seen. */
  readonly #recent: { readonly position: ReportedPosition; readonly atMs: number }[] = [];
  #floor: ReportedPosition | undefined;

  constructor(lossMsMax: number) {
    this.#lossMsMax = lossMsMax;
  }

  /** Takes the end of the primary's last write. `nowMs` is monotonic. */
  note(written: ReportedPosition | undefined, nowMs: number): void {
    const last = this.#recent.at(-1);
    // Each entry may become a write of the record, so there is at most one for each interval.
    const isDue = last === undefined || nowMs - last.atMs >= REPORT_INTERVAL_MS;
    if (written !== undefined && isDue && comparePositions(written, last?.position ?? this.#floor) > 0)
      this.#recent.push({ position: written, atMs: nowMs });
    while (nowMs - (this.#recent[0]?.atMs ?? nowMs) > this.#lossMsMax) this.#floor = this.#recent.shift()?.position;
  }

  /** Returns the record with a higher floor, or `undefined` if it needs none. */
  raise(recorded: ReplicationRecord, candidates: readonly Candidate[]): ReplicationRecord | undefined {
    const floor = this.#floor;
    if (comparePositions(floor, recorded.floor) <= 0) return undefined;
    const positionOf = (id: string): ReportedPosition | undefined =>
      candidates.find((each) => each.id === id)?.replication?.position;
    const mayBeBehind = recorded.members.some(({ id }) => comparePositions(positionOf(id), floor) < 0);
    return mayBeBehind ? { ...recorded, floor, floorAgeMs: this.#lossMsMax } : undefined;
  }
}
