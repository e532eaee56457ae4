import { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { EventEmitter } from 'node:events';
import type { Server } from 'node:http';
import { ServerActivity } from './server-activity.js';

it.each([
  ['POST', 1],
  ['GET', 0],
])('lets a shutdown wait for a %s that accepts events only if it is no EventSource', (method, size) => {
  const [server, activity] = [new EventEmitter(), new ServerActivity(HostClock.system)];
  activity.attachHttp(server as Server);
  const request = { method, headers: { accept: 'text/event-stream' }, socket: new EventEmitter() };
  server.emit('request', request, new EventEmitter());
  expect(activity.beginShutdown().size).toBe(size);
});

it.each([
  [false, 1],
  [true, 0],
])('lets a shutdown wait for a WebSocket only if its messages are not counted (counted: %s)', (isCounted, calls) => {
  const [server, activity] = [new EventEmitter(), new ServerActivity(HostClock.system)];
  activity.attachHttp(server as Server);
  if (isCounted) activity.countSocketMessages();
  server.emit('connection', Object.assign(new EventEmitter(), { parser: null }));
  expect(activity.read().calls).toBe(1);
  activity.beginShutdown();
  expect(activity.read().calls).toBe(calls);
});
