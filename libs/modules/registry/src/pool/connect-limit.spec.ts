import { afterEach, expect, it, jest } from '@jest/globals';
import { channel } from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import { limitConnecting } from './attempt-http.js';
import { wasNotSent } from './http.js';

afterEach(() => void jest.useRealTimers());

it.each([
  ['ends a connection that is not made, as one that has sent nothing', {}, [true]],
  ['waits for the only instance', { hasAlternative: false }, []],
  ['leaves a slow answer alone', { connecting: false }, []],
  ['leaves the connections to other ports alone', { port: 5432 }, []],
])('%s', (_title, facts, expected) => {
  const { connecting, hasAlternative, port } = { connecting: true, hasAlternative: true, port: 80, ...facts };
  jest.useFakeTimers();
  const errors: unknown[] = [];
  const socket = Object.assign(new EventEmitter(), { connecting, destroy: (error: Error) => errors.push(error) });
  const end = limitConnecting('http://[::1]:80', () => hasAlternative);
  channel('net.client.socket').publish({ socket });
  socket.emit('connectionAttempt', '::1', port);
  jest.advanceTimersByTime(2000);
  end();
  expect(errors.map(wasNotSent)).toEqual(expected);
});
