import { seeded } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import { poisson, SimulatedStage } from '../requests/stage.fake.js';
import { OTHER_REQUESTS, UNKNOWN_PATHS } from './histogram.js';

const [ITEM, PROXY] = ['GET /items/:id', 'GET /*path'];

/** For each route, the requests per second that a replica serves and refuses. */
type Rates = Readonly<Record<string, readonly [served: number, refused?: number]>>;
const unknown = (rate: number): Rates => ({ [UNKNOWN_PATHS]: [0, rate] });

/** Tries 20 releases with random arrivals. `load` is that of the canary, as a multiple of a peer's. */
function releases(replicaCount: number, usual: Rates, onRelease: Rates, load = 1) {
  const random = seeded(1);
  const ends = Array.from({ length: 20 }, () => {
    const stage = new SimulatedStage(replicaCount);
    const serve = (second: number): void =>
      stage.counters.forEach((counter, i) => {
        for (const [route, [served, refused = 0]] of Object.entries(i === 0 && second >= 0 ? onRelease : usual)) {
          counter.count('served', poisson(served * (i === 0 ? load : 1), random), route);
          counter.count('refused', poisson(refused * (i === 0 ? load : 1), random), route);
        }
      });
    for (stage.second = -120; stage.second < 0; stage.second += 1) serve(stage.second);
    return { isStopped: stage.run(serve), second: stage.second };
  });
  const seconds = ends.map(({ second }) => second).sort((a, b) => a - b);
  return { stopped: ends.filter(({ isStopped }) => isStopped).length, medianS: seconds[10]! };
}

it.each<[string, number, Rates, Rates, number?]>([
  ['a lookup that missed half of the time always misses', 3, { [ITEM]: [1, 1] }, { [ITEM]: [0, 2] }],
  ['refusals rise from 25 to 50 %', 3, { [ITEM]: [3, 1] }, { [ITEM]: [2, 2] }],
  ['refusals rise from 15 to 33 %', 3, { [ITEM]: [12.75, 2.25] }, { [ITEM]: [10, 5] }],
  [
    'a small lookup that missed 60 % always misses',
    3,
    { 'GET /': [20], [ITEM]: [0.4, 0.6] },
    { 'GET /': [20], [ITEM]: [0, 1] },
  ],
  ['the 404s of a gateway rise from 25 to 50 %', 3, { [PROXY]: [3], ...unknown(1) }, { [PROXY]: [2], ...unknown(2) }],
  ['a gateway loses 15 %', 3, { [PROXY]: [4] }, { [PROXY]: [3.4], ...unknown(0.6) }],
  ['a quiet gateway loses 30 %', 3, { [PROXY]: [0.5] }, { [PROXY]: [0.35], ...unknown(0.15) }],
  ['a gateway that is busier than its peers loses 30 %', 3, { [PROXY]: [3] }, { [PROXY]: [2.1], ...unknown(0.9) }, 1.5],
  ['a single mounted proxy loses 90 %', 1, { [OTHER_REQUESTS]: [5] }, { [OTHER_REQUESTS]: [0.5], ...unknown(4.5) }],
  [
    'a proxy beside a route loses 40 %',
    1,
    { [ITEM]: [1.5], [PROXY]: [3.5] },
    { [ITEM]: [1.5], [PROXY]: [2.1], ...unknown(1.4) },
  ],
  [
    'a proxy beside a small route has 55 % of 404 instead of 25 %',
    1,
    { [ITEM]: [0.15], [PROXY]: [3.6], ...unknown(1.2) },
    { [ITEM]: [0.15], [PROXY]: [2.2], ...unknown(2.6) },
  ],
  [
    'a middleware refuses 50 % instead of 25 %',
    1,
    { [ITEM]: [3], [OTHER_REQUESTS]: [0, 1] },
    { [ITEM]: [2], [OTHER_REQUESTS]: [0, 2] },
  ],
  [
    'a router is off, and a catch-all refuses its requests',
    1,
    { [ITEM]: [4], [PROXY]: [0, 0.2] },
    { [PROXY]: [0, 4.2] },
  ],
  [
    'a catch-all refuses a part of a route',
    3,
    { [ITEM]: [4], [PROXY]: [0, 0.2] },
    { [ITEM]: [2.5], [PROXY]: [0, 1.7] },
  ],
  [
    'a catch-all refuses a part of the route of a single replica',
    1,
    { [ITEM]: [4], [PROXY]: [0, 0.2] },
    { [ITEM]: [2.5], [PROXY]: [0, 1.7] },
  ],
  [
    'a catch-all refuses a small part of the route of a single replica',
    1,
    { [ITEM]: [8], [PROXY]: [0, 0.25] },
    { [ITEM]: [6.7], [PROXY]: [0, 1.55] },
  ],
])('stops a release after which %s', (_name, replicaCount, usual, onRelease, load = 1) => {
  expect(releases(replicaCount, usual, onRelease, load).stopped).toBeGreaterThanOrEqual(19);
});

it.each<[string, number, Rates, Rates]>([
  ['a single gateway', 1, { [PROXY]: [3] }, unknown(3)],
  ['gateways that mostly answer scanners', 3, { [PROXY]: [0.7], ...unknown(0.8) }, unknown(1.5)],
  ['a service with routes that often answers scanners', 3, { [ITEM]: [1], ...unknown(1) }, unknown(2)],
])('stops a release within about a minute if no request finds a route on %s', (_name, count, usual, onRelease) => {
  const { medianS, stopped } = releases(count, usual, onRelease);
  expect([stopped, medianS < 70]).toEqual([20, true]);
});

it.each<[string, number, Rates, Rates]>([
  ['half of the lookups always miss', 3, { [ITEM]: [2, 2] }, { [ITEM]: [2, 2] }],
  ['a single gateway always answers many 404', 1, { [PROXY]: [3], ...unknown(2) }, { [PROXY]: [3], ...unknown(2) }],
  ['a small scanner comes', 3, { [ITEM]: [7] }, { [ITEM]: [7], ...unknown(0.25) }],
  ['a small scanner comes to a gateway', 3, { [PROXY]: [7] }, { [PROXY]: [7], ...unknown(0.25) }],
  [
    'a middleware now refuses the scanners',
    3,
    { [ITEM]: [4], ...unknown(1) },
    { [ITEM]: [4], [OTHER_REQUESTS]: [0, 1] },
  ],
  [
    'a lookup that clients already call gets a route',
    3,
    { 'GET /': [2], ...unknown(2) },
    { 'GET /': [2], [ITEM]: [1.2, 0.8] },
  ],
  [
    'a lookup that often misses gets more of the traffic',
    1,
    { 'GET /': [7], [ITEM]: [1.5, 1.5] },
    { 'GET /': [4], [ITEM]: [3, 3] },
  ],
  [
    'a lookup moves to another route',
    1,
    { 'GET /': [2], [ITEM]: [1.5, 1.5] },
    { 'GET /': [2], 'GET /v2/:id': [1.5, 1.5] },
  ],
])('passes a release after about a minute although %s', (_name, count, usual, onRelease) => {
  const { medianS, stopped } = releases(count, usual, onRelease);
  expect([stopped, medianS < 70]).toEqual([0, true]);
});

it('passes nearly every release although a busy scanner comes to a service with a small wildcard route', () => {
  const usual: Rates = { [ITEM]: [7], [PROXY]: [1] };
  expect(releases(3, usual, { ...usual, ...unknown(2) }).stopped).toBeLessThanOrEqual(1);
});
