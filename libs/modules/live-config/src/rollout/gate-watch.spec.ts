import { describe, expect, it } from '@jest/globals';
import { startRollout } from '../records/rollout-state.js';
import { type GateReading, GateWatch, type Uptake } from './gate-watch.js';

const STATE = startRollout(2, 1, [{ select: { percent: 5 }, soakMs: 60_000, gate: 'smoke' }], 0);

/** Asks once a second for five minutes. Returns the second of the rollback with its reason, or the last result. */
function run(isOk: (second: number) => boolean, uptakeAt: (second: number) => Uptake): string {
  const watch = new GateWatch();
  let last: GateReading | undefined;
  for (let second = 0; second < 300; second += 1) {
    last = watch.judge(
      STATE,
      { result: isOk(second) ? 'pass' : 'fail', seen: 'status 503' },
      uptakeAt(second),
      second * 1000,
    );
    if (last.result === 'fail') return `${second}: ${last.seen}`;
  }
  return last!.result;
}

describe('a gate whose canaries run the release from second 20', () => {
  it.each<[string, (second: number) => boolean, string]>([
    ['passes a repair', (second) => second > 25, 'pass'],
    ['passes a repair that a metric shows a minute later', (second) => second > 80, 'pass'],
    ['fails a release that repairs nothing', () => false, '90: gate smoke failed (status 503) from the start'],
    ['tolerates a restart and a warm-up', (second) => second < 15 || second > 28, 'pass'],
    ['fails a bad release after the warm-up', (second) => second < 21, '30: gate smoke failed (status 503)'],
    ['fails at once later on', (second) => second !== 45, '45: gate smoke failed (status 503)'],
  ])('%s', (_title, isOk, outcome) => {
    expect(run(isOk, (second) => (second < 20 ? 'none' : 'all'))).toBe(outcome);
  });
});

it('a gate passes nothing while no canary runs the release', () => {
  expect(
    run(
      () => true,
      () => 'none',
    ),
  ).toBe('unknown');
});

describe('a gate whose canaries take turns until second 60', () => {
  it.each<[string, (second: number) => boolean, string]>([
    ['gives each its warm-up', (second) => second > 65 || second % 15 > 3, 'pass'],
    ['fails a release that outlasts one', (second) => second < 30, '40: gate smoke failed (status 503)'],
  ])('%s', (_title, isOk, outcome) => {
    expect(
      run(
        (second) => second === 0 || isOk(second),
        (second) => (second < 60 ? 'some' : 'all'),
      ),
    ).toBe(outcome);
  });
});

it('a canary that is named later gets a warm-up of its own', () => {
  expect(
    run(
      (second) => second < 40 || second > 44,
      (second) => (second === 40 ? 'some' : 'all'),
    ),
  ).toBe('pass');
});
