import { type PlatformClient, PlatformUnreachableError } from '@corral/platform-client';
import type { ClaimedRun, JobClaim } from '@corral/recipes/internal';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Connection } from '../connection.js';
import { claimThroughPlatform } from './job-claims.js';

const LEASE = { leaseId: 'lease', ttlMs: 10_000, heartbeatEveryMs: 3000, fence: { path: '/report' } };
const GRANTED = { ...LEASE, outcome: 'run', run: {}, lease: LEASE };
const claimNow = () => ({}) as JobClaim;

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Stops a process 10 ms after it has claimed a run. The platform's answer, a lease, arrives after `answerMs`. */
async function stopWhileAsking(answerMs: number) {
  const events: string[] = [];
  const request = (method: string, _path: string, { signal }: { signal?: AbortSignal }) =>
    new Promise((resolve, reject) => {
      events.push(method);
      signal?.addEventListener('abort', () => reject(signal.reason as Error));
      setTimeout(() => resolve(GRANTED), method === 'post' ? answerMs : 1);
    });
  const connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  const context = { connection, logger: () => undefined, closed: new AbortController().signal };
  const stopping = new AbortController();
  claimThroughPlatform(context, 'report', claimNow, { signal: stopping.signal }).then(
    () => events.push('claimed'),
    (error: Error) => events.push(error.message),
  );
  await jest.advanceTimersByTimeAsync(10);
  stopping.abort(new Error('stopped'));
  await jest.advanceTimersByTimeAsync(1100);
  return events;
}

it('reads a run whose answer was on its way when the process stopped, so that it can be given back', async () => {
  expect(await stopWhileAsking(50)).toEqual(['post', 'claimed']);
});

it('waits only a second for the answer of a platform that hangs', async () => {
  expect(await stopWhileAsking(60_000)).toEqual(['post', 'stopped']);
});

/** Runs a job for `runMs`, while the platforms are unreachable from 1 s until `outageEndMs`. Returns the number of releases. */
async function releasesAfterOutage(runMs: number, outageEndMs: number) {
  const startMs = Date.now();
  const methods: string[] = [];
  const request = (method: string) => {
    methods.push(method);
    const isDown = Date.now() - startMs > 1000 && Date.now() - startMs < outageEndMs;
    const failures = [{ url: 'http://127.0.0.1:8181', cause: new Error('ECONNREFUSED') }];
    return isDown ? Promise.reject(new PlatformUnreachableError(failures)) : Promise.resolve(GRANTED);
  };
  const connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  const context = { connection, logger: () => undefined, closed: new AbortController().signal };
  setTimeout(() => connection.reachability.noteAnswer(), outageEndMs);
  const claimed = await claimThroughPlatform(context, 'report', claimNow, { signal: context.closed });
  setTimeout(() => void (claimed as ClaimedRun).lock.release(), runMs);
  await jest.advanceTimersByTimeAsync(30_000);
  return methods.filter((method) => method === 'delete').length;
}

it('does not release a lease that has run out while the outage lasts, but once when it ends', async () => {
  expect(await releasesAfterOutage(11_000, 60_000)).toBe(0);
  jest.clearAllTimers();
  expect(await releasesAfterOutage(11_000, 12_000)).toBe(1);
});

it('releases a lease that has run out once the platforms are back, because they may have extended it', async () => {
  expect(await releasesAfterOutage(13_000, 12_000)).toBe(1);
});

it('keeps trying to release a lease that it still holds', async () => {
  expect(await releasesAfterOutage(4000, 4500)).toBeGreaterThan(1);
});
