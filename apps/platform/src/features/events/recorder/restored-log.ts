/** After a restore, readers hold cursors of events that no longer exist, so the ids of those events must never be used again. */
import { ELECTIONS_UNSEEN_MAX, epochOf, type Zxid } from '@corral/primitives';

/** At least this many ids are skipped, which is more than a burst of events right after the backup can have used. */
const SKIPPED_IDS_MIN = 1_000_000;

/** The last write of the log's head. */
export interface LastWrite {
  readonly zxid: number;
  readonly atMs: number;
}

/**
 * Returns how many ids the log must skip, which is 0 unless the ensemble was restored or recovered since the last write. Both continue in
 * an epoch that elections do not reach.
 *
 * The lost history cannot be looked up, so it is assumed to have had an event in every millisecond. That also puts the ids after a second
 * restore of the same backup beyond those after the first.
 */
export function idsToSkip(last: LastWrite, presentZxid: number, nowMs: number): number {
  if (epochOf(presentZxid as Zxid) - epochOf(last.zxid as Zxid) < ELECTIONS_UNSEEN_MAX) return 0;
  return SKIPPED_IDS_MIN + Math.max(0, Math.ceil(nowMs - last.atMs));
}
