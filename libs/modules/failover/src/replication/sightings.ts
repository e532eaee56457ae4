import type { Observation } from '../database/lifecycle.js';
import { comparePositions, reported, type ReportedPosition } from '../database/position.js';

/**
 * What a candidate has seen of its database during one maintenance. It reveals that a primary was put back to an older copy of itself and runs on the
 * same timeline again. The new writes of such a primary reuse positions that its standbys hold with other contents, so no comparison of the current
 * positions can tell that they have diverged.
 */
export interface Sightings {
  readonly system?: string;
  readonly highest?: ReportedPosition;
  /** The highest position on the timeline on which the database was first seen. It is set once the database has left that timeline. */
  readonly left?: ReportedPosition;
  /** The lowest position at which the database was seen after a step backwards. */
  readonly restored?: ReportedPosition;
  /** Whether the database has run as a primary on positions that it had used before. */
  readonly hasReusedTimeline?: boolean;
}

export function withObservation(before: Sightings, { position: exact, state, system }: Observation): Sightings {
  // A database without a system identifier has no timelines of its own, and its standbys notice a restore by other means.
  if (exact === undefined || system === undefined) return before;
  const position = reported(exact);
  let { hasReusedTimeline, highest, left, restored }: Sightings = system === before.system ? before : {};
  const isOnTimelineOf = (other: ReportedPosition | undefined): boolean => other?.timeline === position.timeline;
  const isBehind = (other: ReportedPosition | undefined): boolean =>
    isOnTimelineOf(other) && comparePositions(position, other) < 0;
  const isAtMost = (other: ReportedPosition | undefined): boolean =>
    isOnTimelineOf(other) && comparePositions(position, other) <= 0;

  // If the operator has restored the database once more, the writes on the reused positions are undone.
  if (state !== 'primary' && isAtMost(restored)) hasReusedTimeline = undefined;
  // If the newest data was put back before the older copy ran, the restore has had no effect.
  if (state === 'stopped' && isOnTimelineOf(highest) && !isBehind(highest) && hasReusedTimeline !== true)
    restored = undefined;
  if (state !== 'standby') {
    if (isBehind(highest) && (restored === undefined || isAtMost(restored))) restored = position;
    if (state === 'primary' && isOnTimelineOf(restored)) hasReusedTimeline = true;
    if (!isOnTimelineOf(highest)) left ??= highest;
    if (!isAtMost(highest)) highest = position;
  }
  return { system, highest, left, restored, hasReusedTimeline };
}
