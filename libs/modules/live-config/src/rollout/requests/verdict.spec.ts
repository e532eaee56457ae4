import { expect, it } from '@jest/globals';
import { UNKNOWN_PATHS } from '../routes/histogram.js';
import type { RequestCounter } from './request-counter.js';
import { SimulatedStage } from './stage.fake.js';
import { StageSurvey } from './survey.js';

type Traffic = (counter: RequestCounter, isOnRelease: boolean, second: number) => void;

function release(replicaCount: number, traffic: Traffic, during = (_stage: SimulatedStage): void => undefined) {
  const stage = new SimulatedStage(replicaCount);
  const serve = (second: number) => stage.counters.forEach((each, i) => traffic(each, i === 0 && second >= 0, second));
  for (stage.second = -60; stage.second < 0; stage.second += 1) serve(stage.second);
  const isStopped = stage.run((second) => (during(stage), serve(second)));
  return { isStopped, second: stage.second, ...stage.comparison };
}

const slow: Traffic = (counter, isOn) => counter.count('served', 10, 'GET /search', isOn ? 1000 : 50);

it('calls a single replica that has become slow unproven, without waiting', () => {
  expect(release(1, slow)).toMatchObject({
    isStopped: false,
    second: 61,
    result: 'unknown',
    objection: expect.stringContaining('before the release 0 of 600'),
  });
});

it('keeps a doubt when another controller takes over', () => {
  const takeOver = (stage: SimulatedStage) => void (stage.second === 58 && (stage.survey = new StageSurvey()));
  expect(release(2, slow, takeOver)).toMatchObject({ isStopped: true, symptom: 'slow' });
});

it('remembers the past of a canary that is replaced by a process of the same name', () => {
  const alwaysSlow: Traffic = (counter) =>
    counter.count('served', 10, 'GET /search', counter === counters[0] ? 1000 : 50);
  const stage = new SimulatedStage(2);
  const { counters } = stage;
  const serve = (second: number) => {
    if (second === 25) counters[0] = stage.start(2);
    for (const each of counters) alwaysSlow(each, false, second);
  };
  serve(-1);
  expect(stage.run(serve)).toBe(false);
});

it("only names a scanner's unknown paths, but stops a release after which no path is known", () => {
  const traffic =
    (areRoutesLost: boolean): Traffic =>
    (counter, isOn) => {
      if (isOn) counter.count('refused', 10, UNKNOWN_PATHS);
      if (!isOn || !areRoutesLost) counter.count('served', 10, 'GET /items');
    };
  expect(release(2, traffic(false))).toMatchObject({
    isStopped: false,
    result: 'unknown',
    objection: expect.stringContaining('because of a scanner or of the release'),
  });
  expect(release(2, traffic(true))).toMatchObject({
    isStopped: true,
    objection: expect.stringContaining('found a route'),
  });
});

it('counts the routes beyond its limit, and names that a platform would refuse, together', () => {
  const stage = new SimulatedStage(1);
  const counter = stage.counters[0]!;
  stage.second += 20;
  counter.ask([{ key: 'own:2', round: 1, byRoute: true }]);
  for (const route of ['GET /\n', ...Array.from({ length: 300 }, (_, i) => `GET /${i}`)])
    counter.count('failed', 1, route);
  counter.ask([{ key: 'own:2', round: 2, byRoute: true }]);
  const { routes = [] } = counter.answers![0]!;
  expect([routes.length, routes[0]]).toEqual([199, { route: 'other requests', counts: [103] }]);
});

it('takes a past without a failure for no excuse, although it is too short to prove the canary worse', () => {
  const traffic: Traffic = (counter, isOn, second) => {
    counter.count('served', second < 0 ? 4 : 9);
    if (isOn && second % 4 === 0) counter.count('failed', 1);
  };
  expect(release(2, traffic).isStopped).toBe(true);
});
