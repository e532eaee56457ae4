import { getEventListeners, getMaxListeners } from 'node:events';
import { describe, expect, it } from '@jest/globals';
import { onAbort } from './on-abort.js';

describe('listening to a signal', () => {
  it('gives no leak warning, and leaves no listener', () => {
    const { signal } = new AbortController();
    const stops = Array.from({ length: 11 }, () => onAbort(signal, () => undefined));
    expect([getEventListeners(signal, 'abort').length, getMaxListeners(signal)]).toEqual([11, Infinity]);
    for (const stop of stops) stop();
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  it('calls the listener once, and immediately if the signal has aborted', () => {
    const controller = new AbortController();
    let calls = 0;
    onAbort(controller.signal, () => (calls += 1));
    controller.abort();
    onAbort(controller.signal, () => (calls += 1));
    expect(calls).toBe(2);
  });
});
