import { describe, expect, it } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { KNOWN_LIMITS } from './known-limits.js';
import { LimitCounts } from './limit-counts.js';
import { forgives, graceMs, verdictOf } from './world/excuses.js';
import { Violation } from './world/violation.js';

/** A judge with a deadline of 10 ms, which two limits extend. */
const judgeOf = (delayMs: number) => (): void => {
  if (delayMs > 10 + graceMs('catching-up', 5) + graceMs('slow-return', 20)) throw new Violation('InTime', 'too late');
};

describe('the known limits', () => {
  it('has no entry that the judges have stopped asking for', () => {
    const folder = new URL('judges/', import.meta.url);
    const source = readdirSync(folder, { encoding: 'utf8', recursive: true })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => readFileSync(new URL(file, folder), 'utf8'))
      .join();
    expect(Object.keys(KNOWN_LIMITS).filter((limit) => !source.includes(`'${limit}'`))).toEqual([]);
  });

  it.each([
    [10, []],
    [30, ['slow-return']],
    [35, ['catching-up', 'slow-return']],
  ])('counts for a delay of %d ms only the limits that it needs: %j', (delayMs, limits) => {
    const { excused, violation } = verdictOf(judgeOf(delayMs));
    expect([violation, [...excused.keys()]]).toEqual([undefined, limits]);
  });

  it('counts one limit where either of two would do', () => {
    expect(verdictOf(judgeOf(15)).excused.size).toBe(1);
  });

  it('excuses nothing beyond the limits, and nothing in a strict run', () => {
    expect(verdictOf(judgeOf(36)).violation?.invariant).toBe('InTime');
    expect(verdictOf(judgeOf(11), true).violation?.invariant).toBe('InTime');
  });

  it('refuses an excuse that would not be counted', () => {
    expect(() => forgives('catching-up')).toThrow('World.judge');
  });

  it('adds up the seeds of a run', () => {
    const counts = new LimitCounts();
    counts.add({ seed: 7, limits: { 'slow-return': 1, 'stale-view': 2 } });
    counts.add({ seed: 3, limits: { 'stale-view': 3 } });
    expect(counts.summary()).toMatch(/^2 of \d+ known limits applied in 2 seeds: stale-view 5, slow-return 1$/);
    expect(counts.table()).toMatch(/stale-view +times: 5 +seeds: 2 +first: 3\n/);
  });
});
