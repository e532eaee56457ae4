import { describe, expect, it } from '@jest/globals';
import { keepTrying, limitLog, type RetryPolicy } from './keep-trying.js';
import { systemTimers, type Timers } from './timers.js';

/** What one attempt does. It fails if it has an `error`. */
interface Step {
  readonly error?: string;
  readonly lastsMs?: number;
}

/** Runs the steps on a clock whose pauses pass at once. The attempt after the last step aborts the signal and fails. */
async function run(policy: Partial<RetryPolicy>, steps: Step[]): Promise<{ pauses: number[]; logged: string[] }> {
  const pauses: number[] = [];
  const logged: string[] = [];
  const stop = new AbortController();
  let nowMs = 0;
  const timers: Timers = {
    ...systemTimers,
    nowMs: () => nowMs,
    setTimeout: (resume, delayMs) => {
      pauses.push(delayMs);
      nowMs += delayMs;
      queueMicrotask(resume);
    },
  };
  const log = (error: unknown): void => void logged.push(`${(error as Error).message} at ${nowMs}`);
  await keepTrying({ timers, signal: stop.signal, pauseMs: 100, log, ...policy }, () => {
    if (steps.length === 0) stop.abort();
    const { error, lastsMs = 0 } = steps.shift() ?? { error: 'aborted' };
    nowMs += lastsMs;
    return error === undefined ? Promise.resolve() : Promise.reject(new Error(error));
  });
  return { pauses, logged };
}

const down: Step = { error: 'down' };

describe('keepTrying', () => {
  it('keeps the first pause by default, and ends with a success', async () => {
    expect((await run({}, [down, down, {}, down])).pauses).toEqual([100, 100]);
  });

  it('doubles the pause up to the limit, and starts over after an attempt that has lasted', async () => {
    const { pauses } = await run({ pauseMsMax: 300 }, [down, down, down, { ...down, lastsMs: 301 }, down]);
    expect(pauses).toEqual([100, 200, 300, 100, 200]);
  });

  it('logs a new cause at once, a repeated one each minute, and none after the abort', async () => {
    const { logged } = await run({ pauseMs: 30_000 }, [down, down, down, { error: 'denied' }]);
    expect(logged).toEqual(['down at 0', 'down at 60000', 'denied at 90000']);
  });

  it('repeats endless work that returns', async () => {
    expect((await run({ isEndless: true, pauseMsMax: 800 }, [{}, {}])).pauses).toEqual([100, 100]);
  });

  it('ends silently with a final error', async () => {
    expect(await run({ isFinal: () => true }, [down])).toEqual({ pauses: [], logged: [] });
  });

  it('gives up when onFailure rejects', async () => {
    await expect(run({ onFailure: () => Promise.reject(new Error('enough')) }, [down])).rejects.toThrow('enough');
  });
});

it('limits a log line to one a minute, whatever its cause', () => {
  const logged: number[] = [];
  let nowMs = 0;
  const log = limitLog({ nowMs: () => nowMs }, (atMs: number) => void logged.push(atMs));
  for (nowMs of [0, 59_999, 60_000, 119_999, 130_000]) log(nowMs);
  expect(logged).toEqual([0, 60_000, 130_000]);
});
