import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { EventEmitter } from 'node:events';
import type { Server } from 'node:http';
import { finishWork, type RunningWork } from './finish-work.js';
import { InProgress } from './in-progress.js';
import { ServerActivity } from './server-activity.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function stage() {
  const clock = new HostClock({
    nowMs: () => performance.now(),
    wallClockMs: () => Date.now(),
    setTimeout: (run, ms) => setTimeout(run, ms),
    clearTimeout: (timer) => clearTimeout(timer as number),
    defer: (run) => void setTimeout(run),
    unref: () => undefined,
  });
  const server = new EventEmitter();
  const activity = new ServerActivity(clock);
  activity.attachHttp(server as Server);
  const request = (type = 'text/plain') => {
    const socket = Object.assign(new EventEmitter(), { bytesWritten: 0 });
    const response = Object.assign(new EventEmitter(), { socket, getHeader: () => type });
    server.emit('request', { headers: {}, method: 'POST', url: '/', socket }, response);
    return { socket, end: () => response.emit('close') };
  };
  /** Resolves with the time that the shutdown takes. */
  const shutDown = async (drainMs = 0) => {
    const work = {
      activity,
      jobs: { stop: () => Promise.resolve(), interrupt: () => Promise.resolve(), running: [] },
      state: { handlers: new InProgress() },
      deregister: () => clock.sleep(drainMs),
      stopRoles: () => Promise.resolve(),
    };
    const [startMs, options] = [performance.now(), { registerService: { name: 'web' } }];
    const finished = finishWork(work as unknown as RunningWork, options, { clock, log: () => undefined });
    const tookMs = finished.then(() => performance.now() - startMs);
    await jest.advanceTimersByTimeAsync(60_000);
    return Math.round((await tookMs) / 1000);
  };
  return { request, shutDown };
}

/** Repeats an action every 200 ms until this time from now. */
function repeat(action: () => unknown, forMs: number) {
  const timer = setInterval(action, 200);
  setTimeout(() => clearInterval(timer), forMs);
}

it.each([
  ['have ended before', 1000, 0],
  ['end after 2 s', 7000, 3],
  ['never end', 50_000, 6],
])('keeps serving while calls of an unseen caller %s', async (_when, callsMs, seconds) => {
  const { request, shutDown } = stage();
  repeat(() => request().end(), callsMs);
  await jest.advanceTimersByTimeAsync(5000);
  expect(await shutDown()).toBe(seconds);
});

it("leaves the hooks a part of Docker's 10 s beside a stream that never ends", async () => {
  const { request, shutDown } = stage();
  const { socket } = request('text/event-stream');
  repeat(() => (socket.bytesWritten += 1), 50_000);
  expect(await shutDown()).toBe(6);
});

it("counts the drain towards the one limit, which ends within Kubernetes' 30 s", async () => {
  const { request, shutDown } = stage();
  request();
  expect(await shutDown(15_000)).toBe(25);
});
