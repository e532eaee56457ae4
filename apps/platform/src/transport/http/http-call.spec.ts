import { expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { WatcherGoneError } from './event-stream.js';
import { HttpCall } from './http-call.js';

/** Returns a call that has arrived on a real connection, and a function that ends that connection. */
async function arrivedCall() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  client.write('POST / HTTP/1.1\r\nHost: corral\r\nContent-Length: 0\r\n\r\n');
  const [request, raw] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  const streams = { enter: () => Object.assign(new AbortController(), { leave: () => undefined }) };
  const hangUp = async () => {
    client.destroy();
    if (!raw.closed) await once(raw, 'close');
    server.close();
  };
  return {
    call: new HttpCall({ request, raw } as never, streams as never, undefined as never, undefined as never),
    hangUp,
    raw,
  };
}

it('begins no work for a caller that has already hung up, because nothing would undo that work', async () => {
  const { call, hangUp } = await arrivedCall();
  await hangUp();
  const grant = jest.fn(() => Promise.resolve('lease'));
  await expect(call.whileConnected(grant)).rejects.toThrow(WatcherGoneError);
  expect(grant).not.toHaveBeenCalled();
});

it('undoes work that has succeeded although its caller hung up meanwhile', async () => {
  const { call, hangUp } = await arrivedCall();
  const undo = jest.fn();
  await call.whileConnected(() => hangUp().then(() => 'lease'), undo);
  expect(undo.mock.calls).toEqual([['lease']]);
});

it('undoes work whose caller hangs up between its end and the answer', async () => {
  const { call, hangUp } = await arrivedCall();
  const undo = jest.fn();
  await call.whileConnected(() => Promise.resolve('lease'), undo);
  expect(undo).not.toHaveBeenCalled();
  await hangUp();
  expect(undo.mock.calls).toEqual([['lease']]);
});

it('does not undo work whose answer was sent', async () => {
  const { call, hangUp, raw } = await arrivedCall();
  const undo = jest.fn();
  await once(raw.end(await call.whileConnected(() => Promise.resolve('lease'), undo)), 'close');
  await hangUp();
  expect(undo).not.toHaveBeenCalled();
});
