import type { TrafficMeter } from '@corral/api/internal';
import type { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { PreviewCalls } from '../upstreams/preview-calls.js';
import type { MetricsSpec } from './options.js';
import { RequestScraper, type ScraperParts } from './request-scraper.js';

/** Reads a program that serves and fails ten requests a second. Resolves with the seconds at which a gate got counts, and the problems. */
async function scrape(onSecond: (second: number, previews: PreviewCalls) => void) {
  const [stop, counted, problems] = [new AbortController(), new Set<number>(), new Set<string | undefined>()];
  let second = 0;
  const tick = (then: () => void): void => {
    onSecond((second += 1), previews);
    if (second === 12) stop.abort();
    then();
  };
  // Only the pause between two readings ends, and no time limit does.
  const setTimeout = (then: () => void, delayMs: number): void => void (delayMs === 1000 && setImmediate(tick, then));
  const clock = { nowMs: () => second * 1000, setTimeout, clearTimeout: () => undefined } as unknown as HostClock;
  const previews = new PreviewCalls(clock);
  const httpGet = async (): Promise<string> =>
    [200, 500].map((code) => `http_requests_total{path="/a",code="${code}"} ${10 * second}\n`).join('');
  const parts = {
    options: { host: { clock, httpGet }, msSincePreview: () => previews.msSinceLast, timing: { checkTimeoutMs: 5000 } },
    subscription: {
      isAskedForCounts: true,
      countRequest: (_outcome: unknown, count: number) => count > 0 && counted.add(second),
      setCountProblem: (problem?: string) => problems.add(problem),
    },
    traffic: { isCounting: false, countRequest: () => undefined } as unknown as TrafficMeter,
    isHealthy: () => true,
    checkCount: () => 0,
  } as unknown as ScraperParts;
  const spec = { url: 'http://127.0.0.1/metrics', ignoredPaths: [] } as unknown as MetricsSpec;
  await new RequestScraper(spec, parts).run(stop.signal);
  return { counted: [...counted], problems: [...problems] };
}

it('gives a gate no counts from a period in which a preview had a part, and says why', async () => {
  expect(await scrape((second, previews) => second === 3 && previews.note())).toEqual({
    counted: [1, 2, 10, 11],
    problems: [undefined, expect.stringContaining('requests of a lane')],
  });
});

it('gives a gate no counts while a preview owes an answer', async () => {
  const hang = (): Promise<never> => new Promise(() => undefined);
  expect((await scrape((second, previews) => second === 3 && void previews.during(hang))).counted).toEqual([1, 2]);
});
