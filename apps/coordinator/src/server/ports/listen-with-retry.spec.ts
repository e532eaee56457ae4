import { describe, expect, it } from '@jest/globals';
import { listenWithRetry } from './listen-with-retry.js';

const noAddress = Object.assign(new Error('getaddrinfo ENOTFOUND zk-0'), { code: 'ENOTFOUND' });
const taken = Object.assign(new Error('listen EADDRINUSE'), { code: 'EADDRINUSE' });

/** Fails so often, then listens. Tells how often it was asked. */
function listenAfter(failures: number, error: Error): { attempts: number; listen: () => Promise<void> } {
  const state = {
    attempts: 0,
    listen: () => {
      state.attempts += 1;
      return state.attempts > failures ? Promise.resolve() : Promise.reject(error);
    },
  };
  return state;
}

function retry(attemptsMax: number, signal = new AbortController().signal) {
  const lines: string[] = [];
  return { lines, attemptsMax, signal, pauseMs: 0, logger: (_level: string, line: string) => void lines.push(line) };
}

describe('listenWithRetry', () => {
  it('waits until the own host name has an address, and warns once', async () => {
    const state = listenAfter(5, noAddress);
    const options = retry(0);
    await listenWithRetry(state.listen, options);
    expect(state.attempts).toBe(6);
    expect(options.lines).toHaveLength(1);
  });

  it('gives up after the allowed attempts', async () => {
    const state = listenAfter(5, noAddress);
    await expect(listenWithRetry(state.listen, retry(3))).rejects.toBe(noAddress);
    expect(state.attempts).toBe(3);
  });

  it('does not wait for a port that another program has', async () => {
    const state = listenAfter(1, taken);
    await expect(listenWithRetry(state.listen, retry(0))).rejects.toBe(taken);
    expect(state.attempts).toBe(1);
  });

  it('ends when the server is stopped', async () => {
    const stop = new AbortController();
    const listening = listenWithRetry(listenAfter(Infinity, noAddress).listen, retry(0, stop.signal));
    stop.abort(new Error('stopped'));
    await expect(listening).rejects.toThrow('stopped');
  });
});
