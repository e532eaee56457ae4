import type { PlatformClient } from '@corral/platform-client';
import { silentLogger } from '@corral/primitives';
import { afterEach, expect, it, jest } from '@jest/globals';
import { platformBackend } from './platform-backend.js';

afterEach(() => void jest.useRealTimers());

it('keeps the lease alive while an overloaded platform delays a change of status', async () => {
  jest.useFakeTimers();
  let heartbeats = 0;
  const request = async (method: string) => {
    if (method === 'put') heartbeats += 1;
    if (method === 'patch') await new Promise((_, reject) => setTimeout(reject, 10_000, new Error('overloaded')));
    return { lease: { leaseId: 'lease', heartbeatEveryMs: 3_000 } };
  };
  const backend = platformBackend({ request } as unknown as PlatformClient, silentLogger);
  const writer = await backend.instanceWriter({ service: 'pricing', id: 'p1', address: '127.0.0.7' });
  const { signal } = new AbortController();
  await writer.write('DOWN', signal);
  const failure = writer.write('UP', signal).catch((error: Error) => error.message);
  await jest.advanceTimersByTimeAsync(20_000);
  expect([await failure, heartbeats]).toEqual(['overloaded', 4]);
});
