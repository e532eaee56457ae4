import { HostClock } from '@corral/timing';
import { afterEach, expect, it, jest } from '@jest/globals';
import type { Connection } from '../connection.js';
import { Reachability } from '../reachability.js';
import { Link } from './link.js';

afterEach(() => void jest.useRealTimers());

const ANSWER = { isCurrent: true, stale: [], errors: [], events: [], renewed: [], gone: [], reported: [] };

it.each([
  ['is prompt', 0, 0, 8000],
  ['is late', 1000, 0, 16_000],
  ['is prompt, but its process is busy', 0, 1000, 8000],
])('chooses the next timeout when the platform %s', async (_what, lateMs, blockedMs, expectedMs) => {
  jest.useFakeTimers();
  // While the event loop is blocked, time passes and no callback runs.
  let blockedSumMs = 0;
  const clock = new HostClock({
    nowMs: () => Date.now() + blockedSumMs,
    wallClockMs: Date.now,
    setTimeout: (run, ms) => setTimeout(run, ms),
    clearTimeout: (timer) => clearTimeout(timer as number),
    defer: (run) => void setTimeout(run),
    unref: () => undefined,
  });
  const timeouts: number[] = [];
  const request = (
    _method: string,
    _path: string,
    { body, timeoutMs }: { body: { waitMs: number }; timeoutMs: number },
  ) =>
    new Promise((resolve) => {
      timeouts.push(timeoutMs);
      setTimeout(() => {
        blockedSumMs += blockedMs;
        resolve(ANSWER);
      }, body.waitMs + lateMs);
    });
  const connection = {
    clock,
    request,
    platform: { sockets: { load: () => Promise.reject(new Error('no sockets')) } },
    random: () => 0.5,
    reachability: new Reachability(),
  };
  const end = new AbortController();
  const follower = { kind: 'service' as const, request: {}, onAnswer: () => undefined, onError: () => undefined };
  Link.of(connection as unknown as Connection).follow(follower, end.signal);
  await jest.advanceTimersByTimeAsync(20_000);
  end.abort();
  expect(timeouts.at(-1)).toBe(expectedMs);
});
