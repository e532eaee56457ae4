/**
 * Tells in which lane the running code works: that of the process, or else that of the request which it serves.
 *
 * On Node.js 20, an `AsyncLocalStorage` slows every promise of the process while it is enabled. It is therefore enabled by the first request
 * of a lane, and disabled when the last one has lapsed.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { laneInBaggage } from './baggage.js';

/**
 * Work that a request leaves behind keeps its lane for this long after the answer. The lane must lapse, because a request may be the first
 * to start a timer or a connection that later serves everyone.
 */
export const LANE_LAPSE_MS = 60_000;

/** One request in a lane. */
export interface LaneVisit {
  readonly lane: string;
  /** This is `Infinity` until the request has been answered. */
  lapsesAtMs: number;
}

const visits = new AsyncLocalStorage<LaneVisit | undefined>();
let processLane: string | undefined;
let openCount = 0;
let idleTimer: NodeJS.Timeout | undefined;

/** Puts all that the process does into a lane. */
export function setProcessLane(lane: string | undefined): void {
  processLane = lane;
}

export function currentLane(): string | undefined {
  if (processLane !== undefined) return processLane;
  const visit = visits.getStore();
  return visit !== undefined && performance.now() < visit.lapsesAtMs ? visit.lane : undefined;
}

/** Returns the lane of a call that has this `baggage`. A process in a lane cannot leave it. */
export const laneOfCall = (baggage: unknown): string | undefined =>
  processLane ?? laneInBaggage(baggage) ?? currentLane();

/** Runs code in a visit, or outside all visits. A callback from a shared connection needs this to get the lane of its own call. */
export function runInVisit<T>(visit: LaneVisit | undefined, run: () => T): T {
  return visit === visits.getStore() ? run() : visits.run(visit, run);
}

export const currentVisit = (): LaneVisit | undefined => visits.getStore();

/** Runs code that creates something which outlives the request. */
export const outsideLanes = <T>(run: () => T): T => runInVisit(undefined, run);

/** Begins a request in a lane. The caller must call `end` when the request has been answered, and may do so repeatedly. */
export function beginVisit(lane: string): { readonly visit: LaneVisit | undefined; readonly end: () => void } {
  if (processLane !== undefined) return { visit: undefined, end: () => undefined };
  const visit: LaneVisit = { lane, lapsesAtMs: Infinity };
  openCount += 1;
  const end = (): void => {
    if (visit.lapsesAtMs !== Infinity) return;
    visit.lapsesAtMs = performance.now() + LANE_LAPSE_MS;
    openCount -= 1;
    if (openCount > 0) return;
    clearTimeout(idleTimer);
    idleTimer = setTimeout(disableIfIdle, LANE_LAPSE_MS).unref();
  };
  return { visit, end };
}

function disableIfIdle(): void {
  if (openCount === 0) visits.disable();
}

/** Runs one call or message in a lane. */
export async function runInLane<T>(lane: string, run: () => T | Promise<T>): Promise<T> {
  const { end, visit } = beginVisit(lane);
  try {
    return await runInVisit(visit, run);
  } finally {
    end();
  }
}
