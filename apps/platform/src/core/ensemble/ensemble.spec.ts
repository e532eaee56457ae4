import type { Client } from '@corral/client';
import { HostClock, unlessAborted } from '@corral/timing';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Ensemble, UNREACHABLE } from './ensemble.js';

const never = new Promise<never>(() => undefined);

/** The signal that endless work gets from a deadline of 10 s. */
function startWork({ state = 'connected', answers = true, isWorking = true }): AbortSignal {
  const sync = (_path: string, { signal }: { signal: AbortSignal }): Promise<void> =>
    answers ? Promise.resolve() : unlessAborted(never, signal);
  const ensemble = new Ensemble(
    { state, sync, lifetime: { host: { clock: HostClock.system } }, onState: () => undefined } as unknown as Client,
    () => undefined,
  );
  let given!: AbortSignal;
  void ensemble.allowingWork({ deadline: ensemble.deadline(10_000), isWorking: () => isWorking }, (signal) => {
    given = signal;
    return never;
  });
  return given;
}

describe('the deadline of work', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  it.each([
    ['is extended by 30 s while the ensemble answers', {}, 40_000, 'timeout'],
    ['is not extended without a connection', { state: 'suspended' }, 10_000, UNREACHABLE],
    ['is not extended when the work has failed', { isWorking: false }, 10_000, 'timeout'],
    ['ends after a probe that gets no answer', { answers: false }, 13_000, 'timeout'],
  ])('%s', async (_title, conditions, endMs, message) => {
    const signal = startWork(conditions);
    await jest.advanceTimersByTimeAsync(endMs - 1);
    expect(signal.aborted).toBe(false);
    await jest.advanceTimersByTimeAsync(1);
    expect((signal.reason as Error).message).toContain(message);
  });
});
