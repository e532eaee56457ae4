/**
 * Which WAL is known to be in the archive. PostgreSQL archives only what it wrote as a primary, so whatever the old primary had not archived at a
 * failover would be missing for good. Every member therefore keeps its WAL until it learns that it was archived, and archives what no primary covers.
 */
import { type History, segmentOf } from '../replication/wal.js';

export interface ArchiveProgress {
  /** The timeline whose history the segments belong to. */
  readonly timeline: number;
  /** The segments from `from` up to but without `to` are archived. Nothing is claimed about earlier ones. */
  readonly from: number;
  readonly to: number;
  /** The archive has a history file for each timeline up to this one. */
  readonly histories: number;
}

/** What remains true on another timeline: segments from the branch point on have other content there. */
export function onTimeline(progress: ArchiveProgress, history: History, segmentBytes: number): ArchiveProgress {
  const { ends, timeline } = history;
  if (progress.timeline === timeline) return progress;
  const end = ends.findLast((each) => each.timeline <= progress.timeline);
  const to = end === undefined ? 0 : Math.min(progress.to, segmentOf(end.offset, segmentBytes));
  return { timeline, from: Math.min(progress.from, to), to, histories: Math.min(progress.histories, timeline) };
}

/** What a standby knows once it has heard from its primary. */
export function merged(own: ArchiveProgress, primary: ArchiveProgress): ArchiveProgress {
  if (primary.timeline !== own.timeline) return own;
  const { histories } = primary;
  if (primary.from > own.to || own.from > primary.to) return { ...own, histories };
  return { ...own, from: Math.min(own.from, primary.from), to: Math.max(own.to, primary.to), histories };
}

/** The first segment that a primary on this timeline archives by itself. */
export function firstOwnSegment({ ends }: History, segmentBytes: number): number {
  const branch = ends.at(-1);
  return branch === undefined ? 0 : segmentOf(branch.offset, segmentBytes);
}
