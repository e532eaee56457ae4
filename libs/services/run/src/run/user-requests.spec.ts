import { describe, expect, it } from '@jest/globals';
import { HangingRequests, UserRequests } from './request-scraper.js';

const NONE = { served: 0, refused: 0, failed: 0 };

describe('a counter', () => {
  /** Reads once a second for two minutes, with a check every two seconds, and `perSecond` users in between. */
  function usersFound(perScrape: number, perCheck: number, perSecond: number): number {
    const requests = new UserRequests(NONE);
    let [served, found] = [0, 0];
    const read = (more = 0) => ({ ...NONE, served: (served += more + perScrape) });
    for (let second = 1; second <= 120; second += 1) {
      const checks = second % 2;
      const first = read(checks * perCheck + perSecond);
      const third = requests.needsMeasurement ? ([read(), read(perCheck)] as const) : undefined;
      if (third !== undefined) requests.measure(first, ...third);
      found += requests.since(third?.[1] ?? first, {
        scrapes: third ? 3 : 1,
        checks: checks + (third ? 1 : 0),
      })!.served;
    }
    return found;
  }

  it.each([
    ['counts scrapes and checks', 1, 1],
    ['leaves out scrapes', 0, 1],
    ['leaves out checks', 1, 0],
    ['leaves out both', 0, 0],
  ])('that %s gives the requests of users, and no others', (_name, perScrape, perCheck) => {
    expect([0, 1, 3].map((perSecond) => usersFound(perScrape, perCheck, perSecond))).toEqual([0, 120, 360]);
  });

  it('that shows a check one reading late gives no request', () => {
    const requests = new UserRequests(NONE);
    const served = [1, 3].map((count, i) => requests.since({ ...NONE, served: count }, { scrapes: 1, checks: 1 - i }));
    expect(served).toMatchObject([{ served: 0 }, { served: 0 }]);
  });

  it('that counts only checks is not misjudged because a stray request falls into a measurement', () => {
    const requests = new UserRequests(NONE);
    const at = (served: number) => ({ ...NONE, served });
    requests.measure(at(0), at(1), at(2));
    requests.measure(at(2), at(2), at(3));
    expect(requests.since(at(3), { scrapes: 6, checks: 3 })).toMatchObject({ served: 0 });
  });

  it('that has fallen gives nothing', () => {
    const requests = new UserRequests({ ...NONE, failed: 2 });
    expect(requests.since({ ...NONE, served: 9 }, { scrapes: 1, checks: 0 })).toBeUndefined();
  });
});

describe('open requests', () => {
  /** Returns how many have counted as failed after one minute, and after five. */
  function hangingAmong(before: number[], during: (second: number) => number, servedAtS = -1): number[] {
    const requests = new HangingRequests();
    for (const open of before) requests.noteUsual(open);
    const added = Array.from({ length: 300 }, (_, second) =>
      requests.next(during(second), Number(second === servedAtS)),
    );
    return [added.slice(0, 60), added].map((each) => each.reduce((a, b) => a + b));
  }
  const pilingUp = (second: number): number => 1 + Math.floor(second / 10);

  it('hang if they pile up', () => expect(hangingAmong([1], pilingUp)).toEqual([1, 29]));

  it('are streams if the process serves a request after all', () =>
    expect(hangingAmong([1], pilingUp, 120)).toEqual([1, 1]));

  it('do not hang if they come and go', () => expect(hangingAmong([1], (second) => 1 + (second % 5))).toEqual([0, 0]));

  it('do not hang if they are streams that return after a restart', () =>
    expect(hangingAmong([40, 41, 1], (second) => Math.min(41, second))).toEqual([0, 0]));
});
