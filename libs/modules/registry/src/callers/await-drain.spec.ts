import { TestEnsemble } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import { awaitDrain } from './await-drain.js';
import type { DrainReport, InstanceActivity } from './caller.js';

const POOL: DrainReport = { confirmed: 1, proxies: 0, waitingFor: [], unconfirmable: [] };
const PROXY: DrainReport = { ...POOL, proxies: 1 };
const DNS: DrainReport = { ...POOL, unconfirmable: ['DNS clients cannot confirm'], cacheMs: 30_000 };

type Activity = ((elapsedMs: number) => InstanceActivity | undefined) | undefined;
const idle: Activity = () => ({ calls: 0, connections: 0 });
const keptAlive: Activity = () => ({ calls: 0, connections: 1 });
const scraped: Activity = () => ({ connections: 1, isOnlyPolled: true });
const busyFor =
  (durationMs: number): Activity =>
  (elapsedMs) => ({ calls: Number(elapsedMs < durationMs), connections: 0 });

it.each<[string, DrainReport, Activity, number]>([
  ['pools of an idle instance', POOL, idle, 0],
  ['pools that keep an unused connection', POOL, keptAlive, 0],
  ['pools, which count their calls themselves', POOL, undefined, 0],
  ['a response body that outlasts the call of a pool', POOL, busyFor(3000), 3000],
  ['an instance that cannot tell', POOL, () => undefined, 5000],
  ['a proxy of an idle instance', PROXY, idle, 1000],
  ['a slow call through a proxy', PROXY, busyFor(8000), 8000],
  ['a proxy whose calls are not counted', PROXY, undefined, 5000],
  ['a proxy that may reuse a connection', PROXY, keptAlive, 15_000],
  ['a connection that may carry a call', POOL, () => ({ connections: 1 }), 15_000],
  ['such a connection until it is closed', POOL, (ms) => ({ connections: Number(ms < 12_000) }), 12_000],
  ['a connection that shows only polls, which may hide a call', POOL, scraped, 15_000],
  ['such a connection with DNS clients', DNS, scraped, 35_000],
  ['a connection whose requests have had their answers', POOL, () => ({ connections: 1, isAnswered: true }), 6250],
  ['such a connection with cached DNS answers', DNS, () => ({ connections: 1, isAnswered: true }), 35_000],
  ['a request that follows on it', POOL, (ms) => ({ connections: 1, isAnswered: ms < 3000 || ms >= 9000 }), 9000],
  ['a request without an answer', POOL, (ms) => ({ connections: Number(ms < 22_000), hasOpenRequest: true }), 22_000],
  ['one that never ends', POOL, () => ({ connections: 1, hasOpenRequest: true }), 25_000],
  ['an unseen caller until it stops', POOL, (ms) => ({ connections: 0, sinceClosedMs: Math.max(0, ms - 3000) }), 4000],
  ['an unseen caller that never stops', POOL, () => ({ connections: 0, sinceClosedMs: 200 }), 6000],
  ['no caller that has stopped before', POOL, () => ({ connections: 0, sinceClosedMs: 1500 }), 0],
  ['DNS clients of an idle instance', DNS, idle, 31_000],
  ['DNS clients whose calls are not counted', DNS, undefined, 35_000],
])('a drain waits for %s', async (_name, report, activity, expectedMs) => {
  const ensemble = new TestEnsemble();
  const { timers } = ensemble;
  const startedMs = timers.nowMs();
  let tookMs: number | undefined;
  void awaitDrain({
    ask: async () => report,
    activity: activity && (() => activity(timers.nowMs() - startedMs)),
    graceMs: 5000,
    confirmWithinMs: 15_000,
    requestsWithinMs: 25_000,
    answeredWithinMs: 6250,
    timers,
    logger: () => undefined,
    signal: new AbortController().signal,
  }).then(() => (tookMs = timers.nowMs() - startedMs));
  await ensemble.pass(40_000);
  expect(tookMs).toBeCloseTo(expectedMs, -2);
});

it.each([
  ['until it has moved, within a raised limit', 'template', 'behind', 12_000, 24_000, 12_000, false],
  ['no longer than the limit, and names the remedy', 'template', 'behind', 12_000, 4000, 4000, true],
  ['and names no remedy if it is silent', 'template', 'silent', Infinity, 4000, 4000, false],
  ['as for a pool, which needs no remedy', 'pool', 'behind', Infinity, 4000, 4000, false],
] as const)(
  "a drain waits for a template's caller %s",
  async (...[, kind, state, movesAtMs, confirmWithinMs, expectedMs, hasRemedy]) => {
    const ensemble = new TestEnsemble();
    const { timers } = ensemble;
    const startedMs = timers.nowMs();
    const logged: unknown[] = [];
    let tookMs: number | undefined;
    void awaitDrain({
      ask: async () => ({
        ...POOL,
        waitingFor: timers.nowMs() - startedMs < movesAtMs ? [{ name: 'a', kind, state, confirms: true }] : [],
      }),
      graceMs: 1000,
      confirmWithinMs,
      timers,
      logger: (_level, _message, fields) => logged.push(fields),
      signal: new AbortController().signal,
    }).then(() => (tookMs = timers.nowMs() - startedMs));
    await ensemble.pass(40_000);
    expect(tookMs).toBeCloseTo(expectedMs, -2);
    expect(JSON.stringify(logged).includes('--upstream')).toBe(hasRemedy);
  },
);

it.each([
  ['a template whose replicas restart for 25 s', 'behind', 25_000, 25_000],
  ['a template that never moves', 'behind', Infinity, 39_000],
  ['a frozen template', 'silent', Infinity, 4000],
])('a drain with a time for restarts waits for %s', async (_name, state, movesAfterMs, expectedMs) => {
  const ensemble = new TestEnsemble();
  const { timers } = ensemble;
  const startedMs = timers.nowMs();
  const waitingFor = [{ kind: 'template', name: 'orders', state }] as unknown as DrainReport['waitingFor'];
  let tookMs: number | undefined;
  void awaitDrain({
    ask: () => Promise.resolve(timers.nowMs() - startedMs < movesAfterMs ? { ...POOL, waitingFor } : POOL),
    graceMs: 1000,
    confirmWithinMs: 4000,
    restartsWithinMs: 39_000,
    timers,
    logger: () => undefined,
    signal: new AbortController().signal,
  }).then(() => (tookMs = timers.nowMs() - startedMs));
  await ensemble.pass(45_000);
  expect(tookMs).toBeCloseTo(expectedMs, -3);
});
