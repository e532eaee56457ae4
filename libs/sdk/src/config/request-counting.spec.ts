import { EventEmitter } from 'node:events';
import type { Server } from 'node:http';
import { expect, it } from '@jest/globals';
import { countRequests } from './request-counting.js';

function start() {
  const server = new EventEmitter();
  const state = { nowMs: 0, failures: [] as boolean[] };
  countRequests(server as Server, { countRequest: (each) => state.failures.push(each) }, { nowMs: () => state.nowMs });
  const request = (fields: object, headers = {}) => {
    const response = Object.assign(new EventEmitter(), { statusCode: 200, req: { headers } }, fields);
    server.emit('request', { headers }, response);
    return response;
  };
  return { state, request };
}

it.each([
  ['a complete answer', { headersSent: true, writableEnded: true }, {}, false],
  ['an error', { headersSent: true, writableEnded: true, statusCode: 503 }, {}, true],
  ['a caller that gives up', { headersSent: false }, {}, true],
  ['an answer that breaks off', { headersSent: true, writableEnded: false }, {}, true],
  ['the end of an event stream', { headersSent: true, writableEnded: false }, { accept: 'text/event-stream' }, false],
])('counts %s', (_name, fields, headers, isFailure) => {
  const { request, state } = start();
  request(fields, headers).emit('close');
  expect(state.failures).toEqual([isFailure]);
});

it('counts a request that hangs as failed while it is still open, and only once', () => {
  const { request, state } = start();
  const [hanging, download] = [request({ headersSent: false }), request({ headersSent: true })];
  for (const nowMs of [5000, 10_000]) {
    expect(state.failures).toEqual([]);
    state.nowMs = nowMs;
    request({}, { 'user-agent': 'kube-probe/1.34' });
  }
  expect(state.failures).toEqual([true]);
  hanging.emit('close');
  Object.assign(download, { writableEnded: true }).emit('close');
  expect(state.failures).toEqual([true, false]);
});
