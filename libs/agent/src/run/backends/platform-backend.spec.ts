import { HostClock } from '@corral/client/internal';
import type { PlatformClient } from '@corral/platform-client';
import { silentLogger } from '@corral/primitives';
import { afterEach, expect, it, jest } from '@jest/globals';
import { platformBackend } from './platform-backend.js';

const HOST = { clock: HostClock.system, random: () => 0.5 };

afterEach(() => void jest.useRealTimers());

it('keeps the lease alive while an overloaded platform delays a change of status', async () => {
  jest.useFakeTimers();
  let heartbeats = 0;
  const request = async (method: string) => {
    if (method === 'put') heartbeats += 1;
    if (method === 'patch') await new Promise((_, reject) => setTimeout(reject, 10_000, new Error('overloaded')));
    return { lease: { leaseId: 'lease', heartbeatEveryMs: 3_000 } };
  };
  const backend = platformBackend({ request } as unknown as PlatformClient, HOST, silentLogger);
  const writer = await backend.instanceWriter({ service: 'pricing', id: 'p1', address: '127.0.0.7' });
  const { signal } = new AbortController();
  await writer.write('DOWN', signal);
  const failure = writer.write('UP', signal).catch((error: Error) => error.message);
  await jest.advanceTimersByTimeAsync(20_000);
  expect([await failure, heartbeats]).toEqual(['overloaded', 4]);
});

it('waits for a platform to report that the ensemble is unreachable, but leaves time to try another', async () => {
  const lease = { leaseId: 'lease', ttlMs: 15_000, heartbeatEveryMs: 5_000 };
  // With the slot in which it shares deadlines.
  const PLATFORM_WAIT_MS = 5_100;
  let timeoutMs = 0;
  const request = async (method: string, _path: string, input: { timeoutMs: number }) => {
    if (method === 'put') timeoutMs = input.timeoutMs;
    return { lease };
  };
  const backend = platformBackend({ request } as unknown as PlatformClient, HOST, silentLogger);
  const writer = await backend.instanceWriter({ service: 'pricing', id: 'p1', address: '127.0.0.7' });
  const { signal } = new AbortController();
  await writer.write('UP', signal);
  await writer.write('UP', signal);
  expect(timeoutMs).toBeGreaterThan(PLATFORM_WAIT_MS + 1000);
  expect(lease.heartbeatEveryMs + timeoutMs).toBeLessThan(lease.ttlMs - 3000);
});
