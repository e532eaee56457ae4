import { afterEach, expect, it, jest } from '@jest/globals';
import { beginVisit, currentLane, LANE_LAPSE_MS, laneOfCall, runInVisit, setProcessLane } from './current-lane.js';

afterEach(() => {
  jest.useRealTimers();
  setProcessLane(undefined);
});

it('keeps the lane of a request for as long as it is open, and for a minute after its answer', () => {
  jest.useFakeTimers();
  const { end, visit } = beginVisit('pr-1');
  const laneAfter = (ms: number): unknown => (jest.advanceTimersByTime(ms), runInVisit(visit, currentLane));
  expect([laneAfter(10 * LANE_LAPSE_MS), currentLane()]).toEqual(['pr-1', undefined]);
  end();
  expect([laneAfter(LANE_LAPSE_MS - 1), laneAfter(1)]).toEqual(['pr-1', undefined]);
});

it('lets no header take a call out of the lane of its process', () => {
  expect(laneOfCall('corral-lane=pr-2')).toBe('pr-2');
  setProcessLane('pr-1');
  expect(laneOfCall('corral-lane=pr-2')).toBe('pr-1');
});
