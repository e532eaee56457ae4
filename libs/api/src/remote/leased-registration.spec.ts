import { HostClock } from '@corral/client/internal';
import type { PlatformClient } from '@corral/platform-client';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ProblemError } from '../contract/problem.js';
import { Connection } from './connection.js';
import { LeasedRegistration } from './leased-registration.js';

type Request = (method: string, path: string, input: { timeoutMs: number }) => Promise<unknown>;

const instance = { id: 'p1', address: '127.0.0.7' };

async function register(request: Request): Promise<LeasedRegistration> {
  const connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  const registration = new LeasedRegistration(connection, 'pricing', instance);
  await registration.start({}, undefined);
  return registration;
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it('keeps the lease alive while an overloaded platform delays a change of status', async () => {
  let heartbeats = 0;
  const registration = await register(async (method) => {
    if (method === 'put') heartbeats += 1;
    if (method === 'patch') await new Promise((_, reject) => setTimeout(reject, 10_000, new Error('overloaded')));
    return { instance, lease: { leaseId: 'lease', heartbeatEveryMs: 3_000 } };
  });
  const failure = registration.update({ status: 'UP' }).catch((error: Error) => error.message);
  await jest.advanceTimersByTimeAsync(10_000);
  expect([await failure, heartbeats]).toEqual(['overloaded', 3]);
});

it('waits for a platform to report that the ensemble is unreachable, but leaves time to try another', async () => {
  const lease = { leaseId: 'lease', ttlMs: 15_000, heartbeatEveryMs: 5_000 };
  // The platform's wait includes the time slot in which its requests share a deadline.
  const PLATFORM_WAIT_MS = 5_100;
  let timeoutMs = 0;
  await register(async (method, _path, input) => {
    if (method === 'put') timeoutMs = input.timeoutMs;
    return { instance, lease };
  });
  await jest.advanceTimersByTimeAsync(lease.heartbeatEveryMs);
  expect(timeoutMs).toBeGreaterThan(PLATFORM_WAIT_MS + 1000);
  expect(lease.heartbeatEveryMs + timeoutMs).toBeLessThan(lease.ttlMs - 3000);
});

it('calls a listener once that was added twice', async () => {
  const registration = await register(async () => ({ instance, lease: { leaseId: 'lease', heartbeatEveryMs: 5_000 } }));
  await jest.advanceTimersByTimeAsync(0);
  const listener = jest.fn();
  registration.onChange(listener);
  registration.onChange(listener);
  await registration.update({ weight: 2 });
  await jest.advanceTimersByTimeAsync(0);
  expect(listener).toHaveBeenCalledTimes(1);
});

it.each([
  ['replaces its own registration, whose answer was lost', instance, 3],
  ['leaves the registration of a process at another address alone', { ...instance, address: '127.0.0.8' }, 2],
  ['leaves the registration of another run alone', { ...instance, incarnation: 'later' }, 2],
])('%s', async (_what, listed, expectedPosts) => {
  let posts = 0;
  const registration = await register(async (method) => {
    if (method === 'get') return listed;
    if (method === 'post' && ++posts === 2) throw new ProblemError('outcome-unknown', 'the answer was lost');
    if (method === 'put' && posts < 3)
      throw new ProblemError(posts === 1 ? 'not-found' : 'conflict', 'this lease is over');
    return { instance, lease: { leaseId: `lease-${posts}`, ttlMs: 15_000, heartbeatEveryMs: 5_000 } };
  });
  await jest.advanceTimersByTimeAsync(16_000);
  expect([posts, registration.isRegistered]).toEqual([expectedPosts, expectedPosts === 3]);
});
