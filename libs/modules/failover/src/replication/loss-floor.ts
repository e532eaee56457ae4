/**
 * A database such as Redis answers writes without its standbys, so promoting a standby that was cut off loses them. Only the primary's
 * candidate is sure to see how far that goes, because the standby's candidate may be cut off too, or restart. So while a member may be
 * behind, the primary's candidate keeps the record's `floor` at the position that it had `lossMsMax` before its last write, and
 * `../decision/eligibility.ts` promotes no standby below that.
 */
import type { Candidate } from '../decision/group-state.js';
import { comparePositions, type ReportedPosition } from './position.js';
import type { ReplicationRecord } from './replica-state.js';

export class LossFloor {
  readonly #primaryId: string;
  readonly #lossMsMax: number;
  /** The positions that the primary has reported, oldest first. At most the first is more than `lossMsMax` older than the last. */
  readonly #reports: { readonly position: ReportedPosition; readonly atMs: number }[] = [];

  constructor(primaryId: string, lossMsMax: number) {
    this.#primaryId = primaryId;
    this.#lossMsMax = lossMsMax;
  }

  /** Returns the record with a higher floor, or `undefined` if it needs none. `nowMs` is monotonic. */
  raise(recorded: ReplicationRecord, candidates: readonly Candidate[], nowMs: number): ReplicationRecord | undefined {
    const positionOf = (id: string): ReportedPosition | undefined =>
      candidates.find((each) => each.id === id)?.replication?.position;
    const floor = this.#floorAfter(positionOf(this.#primaryId), nowMs);
    if (comparePositions(floor, recorded.floor) <= 0) return undefined;
    const mayBeBehind = recorded.members.some(({ id }) => comparePositions(positionOf(id), floor) < 0);
    return mayBeBehind ? { ...recorded, floor, floorAgeMs: this.#lossMsMax } : undefined;
  }

  #floorAfter(position: ReportedPosition | undefined, nowMs: number): ReportedPosition | undefined {
    const reports = this.#reports;
    if (position !== undefined && comparePositions(position, reports.at(-1)?.position) > 0)
      reports.push({ position, atMs: nowMs });
    const index = reports.findLastIndex(({ atMs }) => reports.at(-1)!.atMs - atMs > this.#lossMsMax);
    if (index < 0) return undefined;
    reports.splice(0, index);
    return reports[0]!.position;
  }
}
