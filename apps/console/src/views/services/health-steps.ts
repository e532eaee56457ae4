import type { TimelineEvent } from '../../common/api/types.js';

/** The number of healthy instances from this time on. */
export interface HealthStep {
  readonly atMs: number;
  readonly healthy: number;
}

/** `events` has the oldest first. Their clocks differ, so a step never lies before the one that it follows. */
export function healthSteps(
  events: readonly Pick<TimelineEvent, 'atMs' | 'healthy' | 'healthyBefore'>[],
  fromMs: number,
  healthyNow: number,
): HealthStep[] {
  const first = events.find(({ healthy }) => healthy !== undefined);
  const steps = [{ atMs: fromMs, healthy: first?.healthyBefore ?? healthyNow }];
  for (const { atMs, healthy } of events) {
    const last = steps.at(-1)!;
    if (healthy !== undefined && healthy !== last.healthy) steps.push({ atMs: Math.max(atMs, last.atMs), healthy });
  }
  return steps;
}
