/**
 * Simulates the stage of `--canary` with the real counter, sums and rule, and counts how its releases end. `GATE_SEED` chooses another
 * seed, runs four times as many releases, and prints the counts.
 */
import { seeded } from '@corral/client/testing';
import { describe, expect, it } from '@jest/globals';
import { poisson, SimulatedStage } from './stage.fake.js';

const SEED = process.env['GATE_SEED'];

interface Service {
  /** The requests per second of each replica. The first is the canary. */
  rates: number[];
  /** The canary's rate on the release, which is lower if callers have kept their connections to the others. */
  canaryRate: number;
  errorShare: number;
  canaryErrorShare: number;
  refusedShare: number;
  hasOutages: boolean;
}

function drawService(random: () => number, rateMin = 1 / 60, rateMax = 100): Service {
  const rate = rateMin * (rateMax / rateMin) ** random();
  const isSticky = random() < 0.5;
  const size = [2, 2, 3, 5, 10][Math.floor(random() * 5)]!;
  const rates = Array.from({ length: size }, () => rate * (isSticky ? 2 * random() : 1));
  const errorShare = 0.05 * random();
  const canaryRate = isSticky && random() < 0.5 ? 0 : rates[0]!;
  const refusedShare = 0.1 * random();
  return { rates, canaryRate, errorShare, canaryErrorShare: errorShare, refusedShare, hasOutages: false };
}

function release(service: Service, random: () => number, way: 'periods' | 'sums' | 'totals') {
  const stage = new SimulatedStage(service.rates.length, way);
  const { counters } = stage;
  let [canaryRequests, outageShare] = [0, 0];
  function serve(second: number): void {
    if (service.hasOutages && random() < 1 / 15)
      outageShare = outageShare > 0 ? 0 : [0.2, 0.5, 1][Math.floor(random() * 3)]!;
    for (const [i, counter] of counters.entries()) {
      const isOnRelease = i === 0 && second >= 0;
      const rate = isOnRelease ? service.canaryRate : service.rates[i]!;
      const errorShare = isOnRelease ? service.canaryErrorShare : service.errorShare;
      const failedShare = 1 - (1 - errorShare) * (1 - outageShare);
      const refusedShare = (1 - failedShare) * service.refusedShare;
      for (const [outcome, share] of [
        ['failed', failedShare],
        ['refused', refusedShare],
        ['served', 1 - failedShare - refusedShare],
      ] as const) {
        const count = poisson(rate * share, random);
        counter.count(outcome, count);
        if (isOnRelease) canaryRequests += count;
      }
    }
  }
  for (stage.second = -30; stage.second < 0; stage.second += 1) serve(stage.second);
  return { isStopped: stage.run(serve), second: stage.second, canaryRequests };
}

describe.each([
  ['report their totals', 'totals'],
  ['report each period', 'periods'],
  ['report only sums', 'sums'],
] as const)('with replicas that %s', (kind, way) => {
  function simulate(name: string, count: number, draw: (random: () => number) => Service, requestsMin = 0) {
    const random = seeded(Number(SEED ?? 1));
    const ends = Array.from({ length: SEED === undefined ? count : 4 * count }, () =>
      release(draw(random), random, way),
    ).filter(({ canaryRequests }) => canaryRequests >= requestsMin);
    const stopped = ends.filter(({ isStopped }) => isStopped).length;
    const seconds = ends.map(({ second }) => second).sort((a, b) => a - b);
    const [medianS, longestS] = [seconds[seconds.length >> 1]!, seconds.at(-1)!];
    if (SEED !== undefined)
      // eslint-disable-next-line no-console -- Jest shows other output only with a test that fails.
      console.log(`${kind}, ${name}: ${stopped} of ${ends.length} stopped, median ${medianS} s, longest ${longestS} s`);
    return { stoppedShare: stopped / ends.length, longestS };
  }

  it.each([
    ['any traffic', 100],
    ['at most one request in ten seconds', 0.1],
  ])('with %s, stops 99 of 100 releases that fail every request of a canary that gets five', (name, rateMax) => {
    const draw = (random: () => number) => ({ ...drawService(random, 1 / 60, rateMax), canaryErrorShare: 1 });
    expect(simulate(`broken, ${name}`, 300, draw, 5).stoppedShare).toBeGreaterThanOrEqual(0.99);
  });

  it.each([
    ['any traffic', 100],
    ['at most one request in ten seconds', 0.1],
  ])('with %s, rolls back at most 1 of 200 harmless releases', (name, rateMax) => {
    const { stoppedShare } = simulate(`harmless, ${name}`, 400, (random) => drawService(random, 1 / 60, rateMax));
    expect(stoppedShare).toBeLessThanOrEqual(1 / 200);
  });

  describe('a busy service, which has outages in half of the releases,', () => {
    const failing = (canaryErrorShare: number) => (random: () => number) => {
      const rates = drawService(random, 8, 100).rates.map((rate) => Math.max(4, rate));
      const hasOutages = random() < 0.5;
      return { rates, canaryRate: rates[0]!, errorShare: 0.01, canaryErrorShare, refusedShare: 0.1, hasOutages };
    };

    it('is spared 99 of 100 releases that raise its failures from 1 % to 10 %', () => {
      expect(simulate('worse, busy', 200, failing(0.1)).stoppedShare).toBeGreaterThanOrEqual(0.99);
    });

    it('gets 199 of 200 harmless releases', () => {
      expect(simulate('harmless, busy', 200, failing(0.01)).stoppedShare).toBeLessThanOrEqual(1 / 200);
    });
  });

  it('passes a release to an idle service at the end of its soak time', () => {
    const draw = (random: () => number) => ({ ...drawService(random), rates: [0, 0], canaryRate: 0 });
    expect(simulate('idle', 1, draw)).toEqual({ stoppedShare: 0, longestS: 61 });
  });
});
