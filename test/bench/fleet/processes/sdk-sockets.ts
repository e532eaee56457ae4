/** Counts the SDK's traffic below its own code, and removes costs that a real fleet would spread over its machines. */
import { subscribe } from 'node:diagnostics_channel';
import http, { type ClientRequestArgs, type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import type { Network } from '../network.js';
import { isListening } from './open-ports.js';

interface Dialer {
  createConnection: (this: Dialer, options: ClientRequestArgs, fail: (error: Error) => void) => Socket | undefined;
}

/**
 * Changes how all HTTP agents of this process connect. They share one TLS context, but no TLS session, and use many local addresses, as in
 * `Route.connect`. A port that is closed is refused without being dialed.
 */
export function interceptSockets({ refusals, traffic }: Network, hasTls: boolean): void {
  // The servers' work is the same whether or not a client checks their certificates.
  const tls = hasTls && { secureContext: createSecureContext({ ca: [] }), rejectUnauthorized: false };
  const refusal = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
  const agents = (tls ? https : http).Agent.prototype as unknown as Dialer;
  const dial = agents.createConnection;
  let dialCount = 0;
  agents.createConnection = function (options, fail): Socket | undefined {
    if (!isListening(options.host!, Number(options.port))) return void process.nextTick(fail, refusal);
    const socket = dial.call(this, { ...options, ...tls, localAddress: `127.0.1.${1 + (dialCount++ % 251)}` }, fail)!;
    socket.once('connect', () => (traffic.connections += 1));
    return socket.once('error', (error: NodeJS.ErrnoException) => {
      if (isTimeout(error)) traffic.timeouts += 1;
      if (error.code === 'EMFILE') throw error;
    });
  };
  subscribe('http.client.response.finish', (message) => {
    const { statusCode = 0 } = (message as { response: IncomingMessage }).response;
    if (statusCode === 429) refusals.tooManyRequests += 1;
    if (statusCode >= 500) refusals.serverErrors += 1;
  });
}

/** Each build has its own class `TimeoutError`, so the name is compared. An aborted request has the reason as its cause. */
function isTimeout(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  for (let each: object | null = error; each !== null; each = Object.getPrototypeOf(each) as object | null)
    if (each.constructor.name === 'TimeoutError') return true;
  return error.name === 'TimeoutError' || isTimeout(error.cause);
}
