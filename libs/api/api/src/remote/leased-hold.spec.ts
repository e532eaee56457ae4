import type { PlatformClient } from '@corral/platform-client';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { HeldLease } from '../contract/coordination/responses.js';
import { ProblemError } from '../contract/problem.js';
import { Connection } from './connection.js';
import { LeasedHold } from './leased-hold.js';
import { untilAnswered } from './roles/retries.js';

const LEASE = { leaseId: 'lease', ttlMs: 10_000, heartbeatEveryMs: 3000, fence: { path: '/report' } } as HeldLease;

let isRejected: boolean;
let connection: Connection;

beforeEach(() => {
  jest.useFakeTimers();
  isRejected = false;
  const request = () =>
    isRejected ? Promise.reject(new ProblemError('unauthenticated', 'the token is unknown')) : Promise.resolve(LEASE);
  connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
});
afterEach(() => void jest.useRealTimers());

const ask = () =>
  untilAnswered(connection, new AbortController().signal, () => connection.request('get', '/v1/registry/services', {}));

it('keeps a hold while its token is rejected for a short time, but not beyond its lease', async () => {
  await ask();
  const hold = new LeasedHold(connection, { kind: 'lock', name: 'report' }, LEASE.ttlMs, LEASE);
  await hold.start(connection.clock.nowMs(), undefined);
  isRejected = true;
  await jest.advanceTimersByTimeAsync(4000);
  isRejected = false;
  await jest.advanceTimersByTimeAsync(20_000);
  expect(hold.signal.aborted).toBe(false);
  isRejected = true;
  await jest.advanceTimersByTimeAsync(LEASE.ttlMs);
  expect(hold.signal.aborted).toBe(true);
});

it('counts a lease from the request for it, and renews it first only after a wait in line', async () => {
  await ask();
  isRejected = true;
  const start = async (waitedMs: number) => {
    const hold = new LeasedHold(connection, { kind: 'lock', name: 'report' }, LEASE.ttlMs, LEASE);
    await hold.start(connection.clock.nowMs() - waitedMs, undefined);
    return hold;
  };
  await expect(start(9000)).rejects.toMatchObject({ kind: 'unauthenticated' });
  const hold = await start(2000);
  await jest.advanceTimersByTimeAsync(7000);
  expect(hold.signal.aborted).toBe(false);
  await jest.advanceTimersByTimeAsync(1000);
  expect(hold.signal.aborted).toBe(true);
});

it('waits out a rejection only if the token has been accepted before', async () => {
  isRejected = true;
  await expect(ask()).rejects.toMatchObject({ kind: 'unauthenticated' });
  isRejected = false;
  await ask();
  isRejected = true;
  const outcome = ask().catch((error: unknown) => error);
  await jest.advanceTimersByTimeAsync(4000);
  isRejected = false;
  await jest.advanceTimersByTimeAsync(4000);
  expect(await outcome).toBe(LEASE);
});
