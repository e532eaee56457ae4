import { expect, it } from '@jest/globals';
import { ERROR_LOGS, UNKNOWN_PATHS } from '../routes/histogram.js';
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

it("passes a scanner's unknown paths, but stops a release after which no path is known", () => {
  const traffic =
    (areRoutesLost: boolean): Traffic =>
    (counter, isOn) => {
      if (isOn) counter.count('refused', 10, UNKNOWN_PATHS);
      if (!isOn || !areRoutesLost) counter.count('served', 10, 'GET /items');
    };
  expect(release(2, traffic(false))).toMatchObject({ isStopped: false, second: 61 });
  expect(release(2, traffic(true))).toMatchObject({
    isStopped: true,
    objection: expect.stringContaining('GET /items has lost its requests'),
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
  expect([routes.length, routes[0]]).toEqual([198, { route: 'other requests', counts: [104] }]);
});

it('takes a past without a failure for no excuse, although it is too short to prove the canary worse', () => {
  const traffic: Traffic = (counter, isOn, second) => {
    counter.count('served', second < 0 ? 4 : 9);
    if (isOn && second % 4 === 0) counter.count('failed', 1);
  };
  expect(release(2, traffic).isStopped).toBe(true);
});

it('stops a release whose canary falls silent, and loses nothing of a late answer', () => {
  const frozenFor = (lengthS: number) => {
    let ask: RequestCounter['ask'];
    const freeze = ({ counters: [canary], second }: SimulatedStage): void => {
      if (second === 30) [ask, canary!.ask] = [canary!.ask.bind(canary), () => false];
      if (second === 30 + lengthS) canary!.ask = ask;
    };
    return release(3, (counter) => counter.count('served', 5, 'GET /items'), freeze);
  };
  expect(frozenFor(Infinity)).toMatchObject({ isStopped: true, symptom: 'silent' });
  const late = frozenFor(8);
  expect([late.isStopped, late.canaries.total]).toEqual([false, late.others.total / 2]);
});

it.each<[string, Traffic]>([
  [
    'a limiter refuses in a third of each minute',
    (counter, isOn, second) => counter.count(isOn && second % 60 > 40 ? 'refused' : 'served', 4),
  ],
  [
    'one request in fifty fails, without routes',
    (counter, isOn, second) => {
      counter.count('served', 6);
      if (isOn && second % 8 === 0) counter.count('failed', 1);
    },
  ],
  [
    'one request in fifty takes a second',
    (counter, isOn, second) => counter.count('served', 1, 'POST /search', isOn && second % 30 === 20 ? 1000 : 5),
  ],
  [
    'calls fail that the program does without',
    (counter, isOn) => {
      counter.count('served', 5, 'GET /items');
      counter.count(isOn ? 'failed' : 'served', 1, 'call to mail:25');
    },
  ],
  [
    'most calls to a new callee fail',
    (counter, isOn) => {
      counter.count('served', 5, 'GET /items');
      if (isOn) counter.count('failed', 1, 'call to mial:25');
    },
  ],
])('stops a release after which %s', (_what, traffic) => {
  expect(release(3, traffic).isStopped).toBe(true);
});

it.each<[string, Traffic]>([
  [
    'a call of 60 ms is added',
    (counter, isOn, second) => counter.count('served', 10, 'GET /items', isOn ? (second % 5 === 0 ? 190 : 70) : 10),
  ],
  [
    'a timeout is raised',
    (counter, isOn, second) =>
      counter.count(isOn || second % 5 > 0 ? 'served' : 'failed', 5, 'GET /quote', second % 5 > 0 ? 250 : 2000),
  ],
  [
    'errors are logged',
    (counter, isOn) => {
      counter.count('served', 5, 'GET /items');
      if (isOn) counter.count('failed', 1, ERROR_LOGS);
    },
  ],
])('passes a release although %s', (what, traffic) => {
  // Peers that fail so many requests may hide a fault, so the gate takes its time.
  expect(release(3, traffic)).toMatchObject({ isStopped: false, second: what.includes('timeout') ? 296 : 61 });
});

it.each([
  ['job export', 'the job export did not run'],
  ['POST /reserve', 'POST /reserve got no request'],
])('waits for a %s that only the peers run, and then names it', (route, words) => {
  const reachingAt = (atS: number) =>
    release(2, (counter, isOn, second) => {
      counter.count('served', 5, 'GET /items');
      if (second % 10 === 0 && (!isOn || second >= atS)) counter.count('served', 1, route);
    });
  expect(reachingAt(Infinity)).toMatchObject({ isStopped: false, second: 296, unseen: [words] });
  expect(reachingAt(100)).toMatchObject({ isStopped: false, second: 106, unseen: undefined });
});

it.each([
  ['under one controller', undefined],
  ['although another controller takes over', 100],
])('names a pattern of which a broker gives the canary no message, %s', (_when, takeOverAtS) => {
  // A producer that sends two patterns in turn gives each of two consumers only one of them.
  const inTurn: Traffic = (counter, isOn) => counter.count('served', 4, `message ${isOn ? 'paid' : 'created'}`);
  const takeOver = (stage: SimulatedStage) => void (stage.second === takeOverAtS && (stage.survey = new StageSurvey()));
  expect(release(2, inTurn, takeOver)).toMatchObject({ isStopped: false, unseen: ['message created got no request'] });
});

it.each([1, 2])(
  'stops a release that breaks a job, although the canary had only %d of its ten earlier runs',
  (count) => {
    const pastRuns = [count, 10 - count];
    const ended = release(2, (counter, isOn, second) => {
      counter.count('served', 5, 'GET /items');
      if (isOn && second >= 100 && second % 60 === 40) counter.count('failed', 1, 'job export');
      if (second === -60) counter.count('served', pastRuns.shift()!, 'job export');
    });
    expect(ended).toMatchObject({ isStopped: true, objection: expect.stringContaining('job export failed') });
  },
);
