import { type PlatformClient, PlatformUnreachableError } from '@corral/platform-client';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ProblemError } from '../../contract/problem.js';
import { Connection } from '../connection.js';
import { inTurn } from './grants.js';

const LEASE = { leaseId: 'lease', ttlMs: 10_000, heartbeatEveryMs: 3000, fence: { path: '/report' } };

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Stops a process 10 ms after it has asked for a job's lock. The platform's answer, a lease, arrives after `answerMs`. */
async function stopWhileAsking(answerMs: number) {
  const events: string[] = [];
  const request = (method: string, _path: string, { signal }: { signal?: AbortSignal }) =>
    new Promise((resolve, reject) => {
      events.push(method);
      signal?.addEventListener('abort', () => reject(signal.reason as Error));
      setTimeout(() => resolve(LEASE), method === 'post' ? answerMs : 1);
    });
  const connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  const context = { connection, logger: () => undefined, closed: new AbortController().signal };
  const stopping = new AbortController();
  const job = () => Promise.resolve(events.push('ran'));
  inTurn(context, { id: 'web-1', name: 'report' }, job, stopping.signal).catch((error: Error) =>
    events.push(error.message),
  );
  await jest.advanceTimersByTimeAsync(10);
  stopping.abort(new Error('stopped'));
  await jest.advanceTimersByTimeAsync(1100);
  return events;
}

it('releases a lease whose answer was on its way when the process stopped, and does not run the job', async () => {
  expect(await stopWhileAsking(50)).toEqual(['post', 'delete', 'stopped']);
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
    return isDown ? Promise.reject(new PlatformUnreachableError(failures)) : Promise.resolve(LEASE);
  };
  const connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  const context = { connection, logger: () => undefined, closed: new AbortController().signal };
  setTimeout(() => connection.reachability.noteAnswer(), outageEndMs);
  const job = () => new Promise((resolve) => setTimeout(resolve, runMs));
  inTurn(context, { id: 'web-1', name: 'report' }, job, new AbortController().signal).catch(() => undefined);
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

it('asks for a job again soon if its holder has not yet released it at the end of a long outage', async () => {
  const startMs = Date.now();
  const askedAtMs: number[] = [];
  const request = (method: string) => {
    const failures = [{ url: 'http://127.0.0.1:8181', cause: new Error('ECONNREFUSED') }];
    if (Date.now() - startMs < 60_000) return Promise.reject(new PlatformUnreachableError(failures));
    const isFirst = method === 'post' && askedAtMs.push(Date.now()) === 1;
    return isFirst ? Promise.reject(new ProblemError('held', 'another process has it')) : Promise.resolve(LEASE);
  };
  const connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  const context = { connection, logger: () => undefined, closed: new AbortController().signal };
  const ran = inTurn(context, { id: 'web-1', name: 'report' }, () => Promise.resolve(), new AbortController().signal);
  await jest.advanceTimersByTimeAsync(70_000);
  await ran;
  expect(askedAtMs[1]! - askedAtMs[0]!).toBeLessThan(1000);
});
