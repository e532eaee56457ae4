import { HostClock } from '@corral/client/internal';
import type { PlatformClient } from '@corral/platform-client';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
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
