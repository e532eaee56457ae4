import { expect, it } from '@jest/globals';
import { ProblemError, tooManyRequests } from '../../core/errors/problem.js';
import { EarlyReturns } from './early-returns.js';

const retryAfter = (seconds: number): ProblemError => tooManyRequests('overloaded', seconds * 1000);

it('holds the rejection of a caller that returns early until it was due, for at most 5 s', () => {
  const [returns, connection] = [new EarlyReturns(), {}];
  expect(returns.holdMs(connection, retryAfter(3), 0, 0)).toBe(0);
  expect(returns.holdMs(connection, retryAfter(30), 0, 1_000)).toBe(2_000);
  expect(returns.holdMs(connection, retryAfter(1), 0, 3_000)).toBe(5_000);
  expect(returns.holdMs(connection, retryAfter(1), 0, 9_000)).toBe(0);
  expect(returns.holdMs({}, retryAfter(1), 0, 9_000)).toBe(0);
});

it('holds nothing ahead of heartbeats, no large body, and no report of an outage', () => {
  const [returns, renewing, other] = [new EarlyReturns(), {}, {}];
  for (const connection of [renewing, other]) returns.holdMs(connection, retryAfter(30), 0, 0);
  returns.exempt(renewing);
  expect(returns.holdMs(renewing, retryAfter(30), 0, 1)).toBe(0);
  expect(returns.holdMs(other, retryAfter(30), 100_000, 1)).toBe(0);
  expect(returns.holdMs(other, new ProblemError('ensemble-away', 'unreachable'), 0, 1)).toBe(0);
});
