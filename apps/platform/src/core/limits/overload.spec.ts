import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Overload } from './overload.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it('spreads returns over more time the more it rejects, and warns once per interval', () => {
  const warn = jest.fn();
  const { reject } = new Overload({ clock: HostClock.system, isConnected: true }, { warn });
  const longest = (count: number) =>
    Math.max(...Array.from({ length: count }, () => Number(reject().extras.headers!['Retry-After'])));
  expect([longest(100), longest(2_400), longest(20_000)]).toEqual([3, 10, 30]);
  expect(warn).toHaveBeenCalledTimes(1);
  jest.advanceTimersByTime(10_000);
  expect(longest(100)).toBe(30);
  jest.advanceTimersByTime(60_000);
  expect(longest(100)).toBe(3);
});

it('names the ensemble as the cause while it is unreachable', () => {
  const overload = new Overload({ clock: HostClock.system, isConnected: false }, { warn: jest.fn() });
  expect(overload.reject()).toMatchObject({ status: 503, extras: { headers: { 'Retry-After': '1' } } });
  expect(overload.rejectedCount).toBe(0);
});
