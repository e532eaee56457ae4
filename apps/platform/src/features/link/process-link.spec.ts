import { ANONYMOUS } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { afterEach, expect, it, jest } from '@jest/globals';
import type { Call } from '../../core/operations/call.js';
import { type LinkDependencies, ProcessLink } from './process-link.js';

afterEach(() => void jest.useRealTimers());

it('answers the next message at once with a lease that was renewed too late for the last answer', async () => {
  jest.useFakeTimers();
  const clock = new HostClock({
    nowMs: () => Date.now(),
    wallClockMs: () => Date.now(),
    setTimeout: (run, ms) => setTimeout(run, ms),
    clearTimeout: (timer) => clearTimeout(timer as number),
    defer: (run) => void setTimeout(run),
    unref: () => undefined,
  });
  const view = { instance: { service: 'web', id: 'a' }, lease: { leaseId: 'x' } };
  const renewals = [clock.sleep(6000).then(() => view), view];
  const dependencies = {
    ensemble: { clock, isConnected: true, onConnection: () => () => undefined },
    inFlight: { leave: () => undefined },
    leases: { start: () => renewals.shift() },
    traffic: { isWanted: () => false },
    queue: { remove: () => undefined },
    streams: { enter: () => ({ leave: () => undefined }) },
  };
  const call = { address: '127.0.0.1', caller: ANONYMOUS } as Call;
  const link = new ProcessLink(dependencies as unknown as LinkDependencies, call, () => undefined);
  const renewed: unknown[] = [];
  const send = (sequence: number) =>
    link
      .exchange({ process: 'p', sequence, instances: [{ service: 'web', id: 'a' }] }, call)
      .then((answer) => renewed.push(JSON.parse((answer as Buffer).toString()).renewed));
  void send(1);
  await jest.advanceTimersByTimeAsync(6500);
  void send(2);
  await jest.advanceTimersByTimeAsync(10);
  expect(renewed).toEqual([[], [view]]);
});
