import { describe, expect, it } from '@jest/globals';
import { Histogram, MemberMetrics } from './member-metrics.js';

describe('Histogram', () => {
  it('counts a value in the first bucket that is not below it', () => {
    const histogram = new Histogram([1, 10]);
    histogram.observe(1);
    histogram.observe(1.5, 3);
    histogram.observe(100);
    expect(histogram.cumulativeCounts()).toEqual([1, 4]);
    expect(histogram.count).toBe(5);
    expect(histogram.sum).toBe(105.5);
  });
});

describe('MemberMetrics', () => {
  it('warns of a slow log sync and counts it', () => {
    const messages: string[] = [];
    const metrics = new MemberMetrics((level, message) => messages.push(`${level}: ${message}`), 1_000);
    metrics.logSynced(999, 1, 100);
    expect(messages).toEqual([]);
    metrics.logSynced(1_000, 1, 100);
    expect(messages).toEqual([expect.stringMatching(/^warn: the transaction log was slow/)]);
    expect(metrics.slowLogSyncs).toBe(1);
  });

  it('measures an election from the loss of the leader to the next one', () => {
    const metrics = new MemberMetrics(() => undefined, 1_000);
    metrics.stateChanged('following', 500);
    expect(metrics.elections.count).toBe(0);
    metrics.stateChanged('looking', 1_000);
    // No leader was found: it goes on looking.
    metrics.stateChanged('looking', 1_200);
    metrics.stateChanged('leading', 1_250);
    metrics.stateChanged('leading', 1_300);
    expect(metrics.lookingCount).toBe(1);
    expect(metrics.elections).toEqual({ count: 1, minMs: 250, maxMs: 250, totalMs: 250 });
  });
});
