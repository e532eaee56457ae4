import type { RateClass } from '@corral/api/internal';
import { ANONYMOUS } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { tooManyRequests } from '../errors/problem-of.js';
import { ConnectionBacklog } from './connection-backlog.js';
import { type QueueLimits, RequestQueue } from './request-queue.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function stage(limits: Partial<QueueLimits> = {}, clock = HostClock.system) {
  const all = { queuedMax: 1_000, queuedBytesMax: 1_000, queuedMsMax: 5_000, ...limits };
  const backlog = new ConnectionBacklog(clock, { delaysClients: false });
  const queue = new RequestQueue(all, () => tooManyRequests('overloaded', 1), backlog, clock);
  const started: string[] = [];
  const rejected: string[] = [];
  const running: { caller: typeof ANONYMOUS; address: string }[] = [];
  const send = (rate: RateClass, name: string, { address = '127.0.0.1', bytes = 0, isGone = false } = {}) => {
    const requester = { caller: ANONYMOUS, address };
    const start = () => !isGone && started.push(name) > 0 && running.push(requester) > 0;
    if (queue.tryStart(rate, requester)) start();
    else queue.enqueue(rate, { requester, bytes, start, reject: () => rejected.push(name) });
  };
  const flood = (rate: RateClass, count: number, options = {}) => {
    for (let i = 0; i < count; i += 1) send(rate, String(i), options);
  };
  const finishAll = () => running.splice(0).forEach((requester) => queue.finished(requester));
  return { backlog, queue, started, rejected, send, flood, finishAll };
}

it('starts a burst a few at a time, in order, and rejects none of it', () => {
  const { flood, queue, rejected, started } = stage();
  flood('reads', 100);
  expect(started).toHaveLength(16);
  jest.advanceTimersByTime(50);
  expect(started).toEqual(Array.from({ length: 100 }, (_, i) => String(i)));
  expect([rejected, queue.size]).toEqual([[], 0]);
});

it('lets renewals pass a full queue', () => {
  const { flood, send, started } = stage({ queuedMax: 10 });
  flood('reads', 100);
  flood('writes', 100);
  send('renewals', 'heartbeat');
  expect(started.at(-1)).toBe('heartbeat');
});

it('rejects the oldest requests of the busiest caller, and serves another caller in its turn', () => {
  const { flood, rejected, send, started } = stage({ queuedMax: 50 });
  flood('reads', 66);
  send('reads', 'operator', { address: '127.0.0.2' });
  expect(rejected).toEqual(['16']);
  jest.advanceTimersByTime(50);
  expect(started.slice(16, 19)).toEqual(['65', 'operator', '64']);
});

it('bounds the bytes that wait, but lets one request of any size wait', () => {
  const { flood, rejected, send } = stage();
  flood('writes', 16);
  send('writes', 'first', { bytes: 5_000 });
  expect(rejected).toEqual([]);
  send('writes', 'second', { bytes: 10 });
  expect(rejected).toEqual(['first']);
});

it('rejects writes that wait too long for a stalled ensemble, and keeps serving reads', () => {
  const { flood, rejected, send, started } = stage({ queuedMsMax: 2_000 });
  flood('writes', 100);
  jest.advanceTimersByTime(1_900);
  expect([started.length, rejected.length]).toEqual([64, 0]);
  send('reads', 'read');
  expect(started.at(-1)).toBe('read');
  jest.advanceTimersByTime(200);
  expect(rejected).toHaveLength(36);
});

it('admits more writes at once while they are fast, and fewer while they are slow', () => {
  const { finishAll, flood, started } = stage({ queuedMax: 100_000, queuedMsMax: 600_000 });
  flood('writes', 10_000);
  const round = (latencyMs: number) => {
    jest.advanceTimersByTime(latencyMs);
    const count = started.splice(0).length;
    finishAll();
    return count;
  };
  const fast = Array.from({ length: 12 }, () => round(100));
  expect([fast[0], fast.at(-1)]).toEqual([64, 512]);
  expect([round(1_000), round(1_000)]).toEqual([512, 16]);
});

it('writes that never end do not hold the window shut', () => {
  const { flood, started } = stage({ queuedMsMax: 600_000 });
  flood('writes', 70);
  jest.advanceTimersByTime(5_200);
  expect(started).toHaveLength(70);
});

it('is busy while many writes are under way, so that background work yields to them', () => {
  const { finishAll, flood, queue } = stage();
  flood('writes', 20);
  jest.advanceTimersByTime(50);
  expect([queue.size, queue.isBusy]).toEqual([0, true]);
  finishAll();
  expect(queue.isBusy).toBe(false);
});

it('spends no room on callers that have hung up', () => {
  const { flood, send, started } = stage();
  flood('writes', 16);
  flood('writes', 500, { isGone: true });
  send('writes', 'waiting');
  jest.advanceTimersByTime(50);
  expect(started.slice(16)).toEqual(['waiting']);
});

it('starts few requests while connections wait to be accepted, and resumes afterwards', () => {
  const { backlog, flood, started } = stage();
  flood('reads', 200);
  let turns = 0;
  const accept = () => {
    backlog.accepted();
    turns += 1;
    if (turns < 40) setImmediate(accept);
    else expect(started.length).toBeLessThan(50);
  };
  accept();
  jest.advanceTimersByTime(200);
  expect([turns, started.length]).toEqual([40, 200]);
});

it.each([
  [false, 5000],
  [true, 15_000],
])('rejects a read that cannot start (wave of connections: %s) after %i ms', (isWave, waitMs) => {
  const { backlog, flood, rejected } = stage();
  jest.spyOn(backlog, 'hasDelayedConnections', 'get').mockReturnValue(isWave);
  jest.spyOn(backlog, 'turns', 'get').mockReturnValue(2);
  flood('reads', 17);
  jest.advanceTimersByTime(waitMs - 200);
  expect(rejected).toEqual([]);
  jest.advanceTimersByTime(400);
  expect(rejected).toEqual(['16']);
});

it.each([
  { turnMs: 50, staysBusy: true },
  { turnMs: 5, staysBusy: false },
])('stays busy after a long backlog of connections, whose clients may have given up: %j', ({ staysBusy, turnMs }) => {
  let nowMs = 0;
  const turns: (() => void)[] = [];
  const clock = { nowMs: () => nowMs, defer: (turn: () => void) => turns.push(turn) } as unknown as HostClock;
  const { backlog, queue } = stage({}, clock);
  for (let count = 0; count < 40; count += 1) {
    backlog.accepted();
    nowMs += turnMs;
    turns.shift()!();
  }
  turns.shift()!();
  nowMs += 9_000;
  expect(queue.isBusy).toBe(staysBusy);
  nowMs += 1_000;
  expect(queue.isBusy).toBe(false);
});
