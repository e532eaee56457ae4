/** Decides when a release has passed its watch. Only observed time counts, so neither an outage of Corral nor a clock can shorten it. */
import { baselineOf, type ReleaseWatch, unprovenOf, type UnprovenRelease } from '../../records/release-watch.js';

/** By this time, a dead replica is known to be lost, and a fault that lacked only time is proven. */
const GRACE_MS = 60_000;
/** A change that no experiment has blamed becomes part of the baseline after this time, even if the symptom goes on. */
const STANDING_MS_MAX = 3_600_000;

export interface Doubts {
  /** An experiment is under way, or waits for its turn. */
  readonly isTesting: boolean;
  /** The controller has taken over or undone a change, and has not yet observed enough to know of a fault. */
  readonly isUninformed: boolean;
  readonly hasSilentReplica: boolean;
  /** A route is worse, and that lacks only time to be proven. */
  readonly hasLastingFault: boolean;
  readonly hasSymptom: boolean;
}

/** Returns for how long beyond its time a release is held. */
function findDelayMs({ hasLastingFault, hasSilentReplica, isTesting, isUninformed }: Doubts): number {
  if (isTesting || isUninformed) return Infinity;
  // A dead replica stays listed for over half a minute.
  if (hasSilentReplica || hasLastingFault) return GRACE_MS;
  return 0;
}

export interface Progress {
  readonly unproven: readonly UnprovenRelease[];
  readonly baseline: number;
  /** Whether the time of the newest release is over, so that the watch ends. */
  readonly isOver: boolean;
}

/** Counts `ms` of observation. An earlier release whose time is over becomes the baseline, unless a symptom speaks against it. */
export function countTime(watch: ReleaseWatch, ms: number, doubts: Doubts): Progress {
  const all = unprovenOf(watch).map((each) => ({ ...each, leftMs: Math.round(each.leftMs - ms) }));
  const delayMs = findDelayMs(doubts);
  const passingDelayMs = Math.max(delayMs, doubts.hasSymptom ? STANDING_MS_MAX : 0);
  const passed = all.slice(0, -1).filter(({ leftMs }) => leftMs + passingDelayMs <= 0);
  return {
    unproven: all.slice(passed.length),
    baseline: passed.at(-1)?.release ?? baselineOf(watch),
    isOver: all.at(-1)!.leftMs + delayMs <= 0,
  };
}
