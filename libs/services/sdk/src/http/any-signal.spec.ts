import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from '@jest/globals';
import { anySignal } from './any-signal.js';

// This is one collection. The inspector's command repeats it up to seven times, which takes seconds in the heap of a worker.
setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
setFlagsFromString('--no-expose-gc');

async function heapAfterCollecting() {
  for (let round = 0; round < 2; round++) {
    await sleep(10);
    collectGarbage();
  }
  return process.memoryUsage().heapUsed;
}

it('aborts with the reason of a source, also after a collection', async () => {
  const source = new AbortController();
  const any = anySignal(new AbortController().signal, source.signal);
  await heapAfterCollecting();
  source.abort('stopped');
  expect([any.reason, anySignal(source.signal).reason]).toEqual(['stopped', 'stopped']);
});

it('keeps nothing for the calls that a long-lived signal has outlived', async () => {
  const { signal } = new AbortController();
  const follow = (calls: number) => Array.from({ length: calls }, () => void anySignal(signal)).length;
  const rounds = async (count: number) => {
    for (let round = 0; round < count; round++) {
      follow(5000);
      await heapAfterCollecting();
    }
    return heapAfterCollecting();
  };
  const before = await rounds(1);
  expect(((await rounds(4)) - before) / 20_000).toBeLessThan(20);
  expect(signal.aborted).toBe(false);
});
