import { systemTimers } from '@corral/timing';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type HostNetwork, SoleProcess } from './sole-process.js';

const ORIGINAL = '10.0.0.3';
const never = (): Promise<string> => new Promise(() => undefined);

/** A process of c.shop, whose machine resolves that name to itself. The host a.shop is dead. */
function processAt(ownAddress: string, overrides: Partial<HostNetwork> = {}) {
  const words = { timeAnswerCount: 0, hostAddresses: '' };
  const world = { isListening: false, isOriginalRunning: true };
  const network: HostNetwork = {
    otherHosts: () => ['a.shop', 'b.shop'],
    resolve: (host) => Promise.resolve(host === 'b.shop' ? ['10.0.0.2'] : []),
    askAddresses: (host) => (host === 'a.shop' ? never() : Promise.resolve(`a.shop 10.0.0.1\nc.shop ${ORIGINAL}\n`)),
    isAnswering: (place) => {
      if (place !== 'c.shop' && place !== ownAddress) return Promise.resolve(world.isOriginalRunning);
      if (world.isListening) words.timeAnswerCount += 1;
      return Promise.resolve(world.isListening);
    },
    ...overrides,
  };
  const sole = new SoleProcess('c.shop', network, systemTimers);
  const run = (): { isReplaced?: boolean } => {
    const outcome: { isReplaced?: boolean } = {};
    world.isListening = true;
    void sole.untilReplaced(words, new AbortController().signal).then((result) => (outcome.isReplaced = result));
    return outcome;
  };
  return { run, sole, words, world };
}

describe('a process whose machine resolves the name of its host to itself', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  it('finds the original before it starts, if it is a clone', async () => {
    expect(await processAt('10.0.0.4').sole.countAnswers()).toBe(1);
  });

  it('stops when the original returns, if it is a clone', async () => {
    const { run, world } = processAt('10.0.0.4');
    world.isOriginalRunning = false;
    const outcome = run();
    await jest.advanceTimersByTimeAsync(25_000);
    expect(outcome).toEqual({});
    world.isOriginalRunning = true;
    await jest.advanceTimersByTimeAsync(10_000);
    expect(outcome).toEqual({ isReplaced: true });
  });

  it('starts, keeps running and tells where it finds the others, if it is the original', async () => {
    const { run, sole, words } = processAt(ORIGINAL);
    expect(await sole.countAnswers()).toBe(0);
    const outcome = run();
    await jest.advanceTimersByTimeAsync(60_000);
    expect([outcome, words.hostAddresses]).toEqual([{}, 'b.shop 10.0.0.2\n']);
  });

  it('starts although no other host answers', async () => {
    const { sole } = processAt(ORIGINAL, { askAddresses: never });
    const count = sole.countAnswers();
    await jest.advanceTimersByTimeAsync(3000);
    expect(await count).toBe(0);
  });
});
