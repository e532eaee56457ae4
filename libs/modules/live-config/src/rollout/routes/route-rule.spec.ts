import { expect, it } from '@jest/globals';
import {
  addTo,
  ALL_REQUESTS,
  CLASS_COUNT,
  FAILED,
  FASTEST,
  OTHER_REQUESTS,
  REFUSED,
  type RouteHistograms,
  type Window,
} from './histogram.js';
import { findWorseRoutes } from './route-rule.js';

/** Requests of which a middleware has refused some. */
function counted(all: number, refused: number): RouteHistograms {
  const histogram = (served: number, bad: number) =>
    Object.assign(Array<number>(CLASS_COUNT).fill(0), { [FASTEST]: served, [REFUSED]: bad });
  const routes = new Map([
    [ALL_REQUESTS, histogram(all - refused, refused)],
    ['GET /items', histogram(all - refused, 0)],
  ]);
  return refused === 0 ? routes : routes.set(OTHER_REQUESTS, histogram(0, refused));
}

it.each([
  ['are a fault if they are new', 12, 0, ['proven']],
  ['are a fault if they rise far above the usual ones', 15, 1, ['proven']],
  ['are no fault if they are as usual', 12, 12, []],
  ['are no fault if they are very few', 1, 0, []],
])("a middleware's refusals %s", (_name, own, usual, levels) => {
  const third = { canaries: counted(300, own), others: counted(300, usual) };
  const whole = { ms: 60_000, canaries: counted(900, 3 * own), others: counted(900, 3 * usual) };
  const window = { ...whole, formerlyUnknown: 0, thirds: [third, third, third] } as unknown as Window;
  const rule = { symptoms: ['refused'], failureMs: 60_000, slowMs: 180_000, isLast: false } as const;
  expect(
    findWorseRoutes([window], { own: counted(900, 3 * usual), others: new Map() }, rule).map(({ level }) => level),
  ).toEqual(levels);
});

/** The number of requests of each route, and the class into which they fall. */
type Traffic = readonly (readonly [route: string, index: number, count: number])[];

function histogramsOf(traffic: Traffic, times: number): RouteHistograms {
  const routes = new Map<string, number[]>();
  for (const [route, index, count] of traffic)
    for (const name of [route, ALL_REQUESTS])
      addTo(routes, name, Object.assign(Array<number>(CLASS_COUNT).fill(0), { [index]: times * count }));
  return routes;
}

const SLOW = FASTEST + 6;
const quotes = (index: number, count = 50): Traffic => [
  ['GET /items', FASTEST, 50],
  ['GET /quote', index, count],
];
const cached = [OTHER_REQUESTS, FASTEST, 48] as const;
const rareRoutes = (index: number, first: number): Traffic =>
  Array.from({ length: 20 }, (_, i) => [`GET /${first + i}`, index, 1]);

it.each<[string, Traffic, Traffic, boolean]>([
  ['repairs a route that failed at once', quotes(SLOW), quotes(FAILED), false],
  ['opens a route that was refused', quotes(SLOW), quotes(REFUSED), false],
  ['meets more requests for a route that was always slow', quotes(SLOW), quotes(SLOW, 2), false],
  ['slows a route down', quotes(SLOW), quotes(FASTEST), true],
  ['turns off a cache in front of a slow route', quotes(SLOW), [...quotes(SLOW, 2), cached], true],
  ['repairs a route beside a cache', [...quotes(SLOW), cached], [...quotes(FAILED), cached], false],
  ['slows down routes that the others have not seen', rareRoutes(SLOW, 0), rareRoutes(FASTEST, 20), true],
])('judges the durations of a release that %s', (_name, own, usual, isWorse) => {
  const spanOf = (times: number) => ({
    ms: times * 60_000,
    canaries: histogramsOf(own, times),
    others: histogramsOf(usual, times),
  });
  const window = {
    ...spanOf(3),
    isWhole: true,
    replicaRatio: 1,
    formerlyUnknown: 0,
    thirds: [spanOf(1), spanOf(1), spanOf(1)],
  };
  const rule = { symptoms: ['slow'], failureMs: 60_000, slowMs: 180_000, isLast: false } as const;
  const levels = findWorseRoutes([window], { own: window.others, others: new Map() }, rule).map(({ level }) => level);
  expect(levels[0]).toBe(isWorse ? 'proven' : undefined);
});
