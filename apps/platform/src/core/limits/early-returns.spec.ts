import { ProblemError } from '@corral/api';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { tooManyRequests } from '../errors/problem-of.js';
import { EarlyReturns, type RejectedRequest } from './early-returns.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const retryAfter = (seconds: number): ProblemError => tooManyRequests('overloaded', seconds * 1000);

function stage(streamsMax = 10_000) {
  const returns = new EarlyReturns(streamsMax, HostClock.system);
  const connection = {};
  const sentAtMs: number[] = [];
  const reject = (problem: ProblemError, fields: Partial<RejectedRequest> = {}) => {
    const request = { connection, arrivedAtMs: performance.now(), bytes: 0, patienceMs: Infinity, ...fields };
    returns.reject(request, problem, () => sentAtMs.push(performance.now()));
  };
  /** Of a request that has waited `queuedMs`. */
  const holdMs = (problem: ProblemError, fields: Partial<RejectedRequest> = {}, queuedMs = 0) => {
    const arrivedAtMs = performance.now();
    jest.advanceTimersByTime(queuedMs);
    reject(problem, { arrivedAtMs, ...fields });
    while (sentAtMs.length === 0) jest.advanceTimersToNextTimer();
    return sentAtMs.pop()! - arrivedAtMs - queuedMs;
  };
  return { connection, holdMs, reject, returns, sentAtMs };
}

it('holds a rejection for as long as its request came too early', () => {
  const { holdMs } = stage();
  expect(holdMs(retryAfter(3))).toBe(0);
  jest.advanceTimersByTime(1_000);
  expect(holdMs(retryAfter(4), {}, 5_000)).toBe(2_000);
  expect(holdMs(retryAfter(1), { connection: {} })).toBe(0);
  jest.advanceTimersByTime(4_000);
  expect(holdMs(retryAfter(1))).toBe(0);
});

it('answers within 18 s of the arrival, or sooner if the caller is impatient', () => {
  const { holdMs } = stage();
  holdMs(retryAfter(30));
  expect(holdMs(retryAfter(30), {}, 5_000)).toBe(13_000);
  expect(holdMs(retryAfter(30), { patienceMs: 6_000 }, 5_000)).toBe(1_000);
  expect(holdMs(retryAfter(30), { patienceMs: 1_000 }, 5_000)).toBe(0);
});

it('holds no request that was sent before its connection was first rejected', () => {
  const { holdMs } = stage();
  const arrivedAtMs = performance.now();
  holdMs(retryAfter(30), {}, 5_000);
  expect(holdMs(retryAfter(30), { arrivedAtMs })).toBe(0);
});

it('holds nothing ahead of heartbeats, no large body, and no report of an outage', () => {
  const { connection, holdMs, returns } = stage();
  holdMs(retryAfter(30));
  expect(holdMs(retryAfter(30), { bytes: 100_000 })).toBe(0);
  expect(holdMs(new ProblemError('ensemble-away', 'unreachable'))).toBe(0);
  returns.exempt(connection);
  expect(holdMs(retryAfter(30))).toBe(0);
});

it('sends a wave of rejections over several turns', () => {
  const { reject, sentAtMs } = stage();
  for (let count = 0; count < 200; count += 1) reject(retryAfter(1), { connection: {} });
  expect(sentAtMs).toHaveLength(64);
  jest.advanceTimersByTime(50);
  expect(sentAtMs).toHaveLength(200);
});

it.each([
  { streamsMax: 50, heldMax: 5 },
  { streamsMax: 1_000_000, heldMax: 10_000 },
])('holds $heldMax at a time if a connection may have $streamsMax streams', ({ heldMax, streamsMax }) => {
  const { holdMs, reject, returns, sentAtMs } = stage(streamsMax);
  holdMs(retryAfter(30));
  for (let count = 0; count < heldMax + 2; count += 1) reject(retryAfter(30));
  expect(sentAtMs).toHaveLength(2);
  returns.onModuleDestroy();
  jest.advanceTimersByTime(1_000);
  expect(sentAtMs).toHaveLength(heldMax + 2);
});

it('has room again once a held rejection is sent, and holds nothing while the platform stops', () => {
  const { holdMs, returns } = stage(10);
  expect([1, 2, 3].map((seconds) => holdMs(retryAfter(seconds)))).toEqual([0, 1_000, 2_000]);
  returns.onModuleDestroy();
  expect(holdMs(retryAfter(1))).toBe(0);
});
