import { seeded } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import { poisson, SimulatedStage } from '../requests/stage.fake.js';
import { OTHER_REQUESTS, UNKNOWN_PATHS } from './histogram.js';

const FILES = 'GET /files/*path';

/** The requests per second of each route. Those of unknown paths are refused, and all others are served. */
type Rates = Readonly<Record<string, number>>;

function release(replicaCount: number, usual: Rates, onRelease: (second: number) => Rates) {
  const stage = new SimulatedStage(replicaCount);
  const serve = (second: number): void =>
    stage.counters.forEach((counter, i) => {
      const rates = { 'GET /items': 20, ...(i === 0 && second >= 0 ? onRelease(second) : usual) };
      for (const [route, count] of Object.entries(rates))
        counter.count(route === UNKNOWN_PATHS ? 'refused' : 'served', count, route);
    });
  for (stage.second = -60; stage.second < 0; stage.second += 1) serve(stage.second);
  return { isStopped: stage.run(serve), objection: stage.comparison.objection };
}

it.each<[string, number, Rates, Rates, string]>([
  ['a wildcard route', 3, { [FILES]: 2 }, { [UNKNOWN_PATHS]: 2 }, FILES],
  ['a wildcard route of a single replica', 1, { [FILES]: 2 }, { [UNKNOWN_PATHS]: 2 }, FILES],
  ['a mounted proxy', 2, { [OTHER_REQUESTS]: 2 }, { [UNKNOWN_PATHS]: 2 }, OTHER_REQUESTS],
  ['a route beside a scanner', 2, { [FILES]: 2, [UNKNOWN_PATHS]: 5 }, { [UNKNOWN_PATHS]: 7 }, FILES],
  ['a part of the only route', 3, {}, { 'GET /items': 16, [UNKNOWN_PATHS]: 4 }, 'unknown paths'],
  ['a route that is busier than on its peers', 2, { [FILES]: 1 }, { [UNKNOWN_PATHS]: 3 }, FILES],
  ['several routes', 2, { 'GET /a': 3, 'GET /b': 1, 'GET /c': 1 }, { [UNKNOWN_PATHS]: 5 }, 'GET /a'],
])('stops a release that brings 404 for %s', (_name, replicaCount, usual, rates, route) => {
  expect(release(replicaCount, usual, () => rates)).toEqual({
    isStopped: true,
    objection: expect.stringContaining(route),
  });
});

it('names a lost route that had less than a twentieth of the requests', () => {
  expect(release(1, { [FILES]: 1 }, () => ({ [UNKNOWN_PATHS]: 1 })).objection).toContain(
    `${FILES} has lost its requests`,
  );
});

it.each<[string, (second: number) => Rates]>([
  ['a scanner comes', () => ({ [FILES]: 2, [UNKNOWN_PATHS]: 2 })],
  ['the canary gets less traffic', () => ({ 'GET /items': 10, [FILES]: 1 })],
  ['a route is no longer called', () => ({})],
  ['a route is no longer called, and a far busier scanner comes', () => ({ [UNKNOWN_PATHS]: 10 })],
  ['a route is no longer called, and a scanner passes', (at) => ({ [UNKNOWN_PATHS]: at > 25 && at < 35 ? 9 : 0 })],
])('passes a release although %s', (_name, rates) => {
  for (const replicaCount of [1, 2]) expect(release(replicaCount, { [FILES]: 2 }, rates).isStopped).toBe(false);
});

it('stops new answers of 404 on a single gateway, where they cannot be told from those of a scanner', () => {
  const gateway = (served: number): Rates => ({
    'GET /items': 0,
    [OTHER_REQUESTS]: served,
    [UNKNOWN_PATHS]: 5 - served,
  });
  expect(release(1, gateway(5), () => gateway(4))).toEqual({
    isStopped: true,
    objection: expect.stringMatching(/^all routes and unknown paths together refused \d+ of \d+ requests, before the/),
  });
  expect(release(1, gateway(4), () => gateway(4))).toEqual({ isStopped: false, objection: undefined });
});

it.each<[string, Rates, Rates, boolean]>([
  ['a scanner comes', { [FILES]: 0.02 }, { [FILES]: 0.02, [UNKNOWN_PATHS]: 1 }, false],
  ['a route begins to answer 404', { [FILES]: 1, [UNKNOWN_PATHS]: 0.02 }, { [UNKNOWN_PATHS]: 1.02 }, true],
])('is not misled by the long past of a rare route if %s', (_name, usual, rates, isStopped) => {
  const stage = new SimulatedStage(1);
  const serve = (second: number, seconds = 1): void => {
    for (const [route, rate] of Object.entries({ 'GET /items': 5, ...(second < 0 ? usual : rates) })) {
      const count = Math.floor((second + seconds) * rate) - Math.floor(second * rate);
      stage.counters[0]!.count(route === UNKNOWN_PATHS ? 'refused' : 'served', count, route);
    }
  };
  for (stage.second = -24_000; stage.second < 0; stage.second += 50) serve(stage.second, 50);
  expect(stage.run(serve)).toBe(isStopped);
});

it('passes a release although a gateway, which always answers many 404, has a few more by chance', () => {
  const usual = { 'GET /items': 0, [OTHER_REQUESTS]: 8, [UNKNOWN_PATHS]: 8 };
  const onRelease = (at: number): Rates => (at % 5 < 4 ? { ...usual, [OTHER_REQUESTS]: 7, [UNKNOWN_PATHS]: 9 } : usual);
  expect(release(2, usual, onRelease).isStopped).toBe(false);
});

it('passes a release although a route is no longer called, and the usual answers of 404 are a few more by chance', () => {
  const onRelease = (at: number): Rates => ({ [UNKNOWN_PATHS]: at % 5 < 3 ? 16 : 15 });
  expect(release(2, { [FILES]: 1, [UNKNOWN_PATHS]: 15 }, onRelease).isStopped).toBe(false);
});

it.each<[string, Rates, Rates]>([
  ['a scanner comes to the canary alone', { 'GET /items': 5 }, { 'GET /items': 5, [UNKNOWN_PATHS]: 0.5 }],
  [
    'the canary always had less load, and a client of unknown paths',
    { 'GET /items': 4, [UNKNOWN_PATHS]: 1 },
    { 'GET /items': 4, [UNKNOWN_PATHS]: 1 },
  ],
])('passes nearly every release with random arrivals if %s', (_name, before, after) => {
  const random = seeded(1);
  const isStopped = (): boolean => {
    const stage = new SimulatedStage(2);
    const serve = (second: number): void =>
      stage.counters.forEach((counter, i) => {
        for (const [route, rate] of Object.entries(i > 0 ? { 'GET /items': 5 } : second < 0 ? before : after))
          counter.count(route === UNKNOWN_PATHS ? 'refused' : 'served', poisson(rate, random), route);
      });
    for (stage.second = -200; stage.second < 0; stage.second += 1) serve(stage.second);
    return stage.run(serve);
  };
  expect(Array.from({ length: 40 }, isStopped).filter(Boolean).length).toBeLessThanOrEqual(2);
});

it('does not take a route for lost because a scanner dilutes its share', () => {
  const random = seeded(1);
  const usual = { 'GET /items': 3.5, 'GET /a': 0.5, 'GET /b': 0.5, 'GET /c': 0.5, 'GET /d': 0.5, 'GET /e': 0.5 };
  const isStopped = (): boolean => {
    const stage = new SimulatedStage(3);
    const serve = (second: number): void =>
      stage.counters.forEach((counter, i) => {
        for (const [route, rate] of Object.entries(usual)) counter.count('served', poisson(rate, random), route);
        if (i === 0 && second >= 0) counter.count('refused', poisson(1.6, random), UNKNOWN_PATHS);
      });
    for (stage.second = -20; stage.second < 0; stage.second += 1) serve(stage.second);
    return stage.run(serve);
  };
  expect(Array.from({ length: 100 }, isStopped).filter(Boolean).length).toBeLessThanOrEqual(2);
});
