import type { DrainReport, InstanceDrain, ServiceInstance } from '@corral/registry';
import { expect, it } from '@jest/globals';
import { drainOutcome } from '../evacuation/observe.js';

const POOL: DrainReport = { confirmed: 1, proxies: 0, waitingFor: [], unconfirmable: [] };
const PROXY: DrainReport = { ...POOL, proxies: 1 };
const TCP: DrainReport = { ...PROXY, tcpProxies: ['envoy-1'] };
const DNS: DrainReport = { ...POOL, unconfirmable: ['DNS clients cannot confirm'], cacheMs: 30_000 };

const OPEN = '1 open connection from 127.0.0.9';

/** Returns the first full second at which the step is done if the callers confirm after two seconds, or the reason why it never is. */
function doneAfter(report: DrainReport, drain: InstanceDrain | undefined, isForced = false): number | string {
  const instances = [{ id: 'a', drain } as ServiceInstance];
  const outcomeAt = (seconds: number) =>
    drainOutcome({ instances, report, isForced, confirmedMs: 2000, elapsedMs: seconds * 1000 });
  for (let seconds = 2; seconds < 400; seconds += 1) if (outcomeAt(seconds).state === 'done') return seconds;
  return outcomeAt(400).detail;
}

it.each<[string, DrainReport, InstanceDrain | undefined, number]>([
  ['an idle instance', PROXY, { activity: 'idle' }, 3],
  ['an idle instance behind a TCP proxy', TCP, { activity: 'idle' }, 3],
  ['an idle instance with a drain time', PROXY, { activity: 'idle', minMs: 15_000 }, 15],
  ['an idle instance with DNS clients', DNS, { activity: 'idle' }, 31],
  ['a connection that may carry a call', POOL, { activity: 'busy', detail: OPEN }, 100],
  ['such a connection in a field', POOL, { activity: 'busy', detail: 'a socket', hasOnlyConnections: true }, 100],
  ['such a connection behind a TCP proxy', TCP, { activity: 'busy', detail: OPEN }, 100],
  ['such a connection with DNS clients', DNS, { activity: 'busy', detail: OPEN }, 100],
  ['such a connection with a long DNS TTL', { ...DNS, cacheMs: 300_000 }, { activity: 'busy', detail: OPEN }, 331],
  ['such a connection with a drain time', POOL, { activity: 'busy', detail: OPEN, minMs: 200_000 }, 200],
  ['a polled connection behind a TCP proxy', TCP, { activity: 'quiet', detail: OPEN }, 3],
  ['a polled connection with DNS clients', DNS, { activity: 'quiet', detail: OPEN }, 31],
  ['an instance that does not report', POOL, undefined, 5],
  ['such an instance behind a proxy', PROXY, undefined, 7],
  ['such an instance with a drain time', PROXY, { minMs: 15_000 }, 17],
  ['such an instance with DNS clients', DNS, undefined, 35],
])('an evacuation waits for %s', (_name, report, drain, seconds) => {
  expect(doneAfter(report, drain)).toBe(seconds);
});

it.each<[string, DrainReport, InstanceDrain | undefined, string]>([
  ['a busy instance', PROXY, { activity: 'busy', detail: '1 call in flight from 127.0.0.9' }, 'from 127.0.0.9'],
  ['an instance that has yet to report', PROXY, { activity: 'unknown' }, 'to report whether it is idle'],
  ['connections that are not counted', TCP, undefined, 'TCP connections through envoy-1'],
])('only force ends the wait for %s', (_name, report, drain, detail) => {
  expect([doneAfter(report, drain), doneAfter(report, drain, true)]).toEqual([expect.stringContaining(detail), 7]);
});

it('an instance that cannot count its connections gets more time if callers may keep one', () => {
  expect([POOL, TCP, DNS].map((report) => doneAfter(report, { activity: 'quiet' }))).toEqual([3, 33, 61]);
});

it.each<[InstanceDrain, string]>([
  [{ activity: 'idle' }, 'no call is in flight'],
  [{ activity: 'quiet', detail: OPEN }, `a has ${OPEN} with only polls`],
  [{ activity: 'busy', detail: OPEN }, `a has ${OPEN}, and Corral could not tell whether a call is in flight`],
])('the result claims no more than %j shows', (drain, text) => {
  const instances = [{ id: 'a', drain } as ServiceInstance];
  expect(drainOutcome({ instances, report: POOL, isForced: false, confirmedMs: 0, elapsedMs: 100_000 })).toEqual({
    state: 'done',
    detail: `1 caller confirmed; ${text}`,
  });
});
