import { describe, expect, it } from '@jest/globals';
import { IdleMemory } from './idle-memory.js';

describe('IdleMemory', () => {
  const watched = (): { memory: IdleMemory; collections: () => number } => {
    let count = 0;
    const memory = new IdleMemory(() => {
      count += 1;
    });
    return { memory, collections: () => count };
  };

  it('collects after a busy time, after two seconds without a request', () => {
    const { memory, collections } = watched();
    memory.tick(50_000, 1_000);
    memory.tick(50_000, 2_900);
    expect(collections()).toBe(0);
    memory.tick(50_000, 3_000);
    memory.tick(50_000, 9_000);
    expect(collections()).toBe(1);
  });

  it('shrinks the young generation later, after a start too', () => {
    const { memory, collections } = watched();
    const counts = [0, 9_900, 10_000, 29_900, 30_000, 90_000].map((ms) => {
      memory.tick(0, ms);
      return collections();
    });
    expect(counts).toEqual([0, 0, 1, 1, 2, 2]);
  });

  it('leaves a server alone that is asked much all the time', () => {
    const { memory, collections } = watched();
    for (let second = 1; second < 60; second += 1) memory.tick(50_000 + 21 * second, second * 1_000);
    expect(collections()).toBe(0);
  });

  it('knows a busy server by its requests, however often it ticks', () => {
    const { memory, collections } = watched();
    for (let ms = 1; ms < 10_000; ms += 1) memory.tick(50_000 + 2 * ms, ms);
    expect(collections()).toBe(0);
  });

  it('waits while a platform keeps the process busy without the member', () => {
    const { memory, collections } = watched();
    for (let second = 1; second <= 60; second += 1) memory.tick(50_000, second * 1_000, second * 300);
    expect(collections()).toBe(0);
    for (let second = 61; second <= 64; second += 1) memory.tick(50_000, second * 1_000, 18_000);
    expect(collections()).toBe(1);
  });

  it('takes pings for quiet', () => {
    const { memory, collections } = watched();
    for (let second = 1; second < 60; second += 1) memory.tick(50_000 + 20 * second, second * 1_000);
    expect(collections()).toBe(3);
  });

  it('does not collect for a few requests', () => {
    const { memory, collections } = watched();
    memory.tick(9_999, 1_000);
    memory.tick(9_999, 9_000);
    expect(collections()).toBe(0);
  });

  it('has a collector of its own', () => {
    const memory = new IdleMemory();
    memory.tick(50_000, 1_000);
    expect(() => {
      memory.tick(50_000, 5_000);
    }).not.toThrow();
  });
});
