import { describe, expect, it } from '@jest/globals';
import { HangingRequests, UserRequests } from './user-requests.js';

const NONE = { served: 0, refused: 0, failed: 0, probes: 0 };

describe('a counter', () => {
  /** Reads once a second for two minutes, with a check every two seconds. From the tenth second on, a user comes every `gapS`. */
  function usersFound(scrapes: string, checks: string, gapS: number): number {
    const page: Record<string, number> & typeof NONE = { ...NONE, uncounted: 0 };
    const requests = new UserRequests({ ...page });
    let found = 0;
    for (let second = 1; second <= 130; second += 1) {
      const checkCount = second % 2;
      page[scrapes]! += 1;
      page[checks]! += checkCount;
      if (second > 10 && second % gapS === 0) page.served += 1;
      found += requests.since({ ...page }, checkCount)!.served;
    }
    return found;
  }

  it.each([
    ['has no paths', 'served', 'served'],
    ['has no paths, and leaves out scrapes', 'uncounted', 'served'],
    ['has no paths, and leaves out checks', 'served', 'uncounted'],
    ['leaves out both', 'uncounted', 'uncounted'],
    ['has paths', 'probes', 'probes'],
    ['has paths, with a check of the root', 'probes', 'served'],
  ])('that %s gives the requests of users, and no others', (_name, scrapes, checks) => {
    expect([Infinity, 5, 1].map((gapS) => usersFound(scrapes, checks, gapS))).toEqual([0, 24, 120]);
  });

  it('that shows a check one reading late gives no request', () => {
    const requests = new UserRequests(NONE);
    const served = [requests.since({ ...NONE, served: 1 }, 1), requests.since({ ...NONE, served: 3 }, 0)];
    expect(served).toMatchObject([{ served: 0 }, { served: 0 }]);
  });

  it('that has fallen gives nothing', () => {
    expect(new UserRequests({ ...NONE, failed: 2 }).since({ ...NONE, served: 9 }, 0)).toBeUndefined();
  });
});

describe('open requests', () => {
  const hangingAmong = (before: number[], during: (second: number) => number): number => {
    const requests = new HangingRequests();
    for (const open of before) requests.next(open, false);
    return Array.from({ length: 60 }, (_, second) => requests.next(during(second), true)).reduce((a, b) => a + b);
  };

  it.each<[string, number[], (second: number) => number, number]>([
    ['hang if they pile up', [1], (second) => 1 + Math.floor(second / 10), 5],
    ['do not hang if they come and go', [1], (second) => 1 + (second % 5), 0],
    ['do not hang if they are streams that return after a restart', [40, 41, 1], (second) => Math.min(41, second), 0],
  ])('%s', (_name, before, during, expected) => {
    expect(hangingAmong(before, during)).toBe(expected);
  });
});
