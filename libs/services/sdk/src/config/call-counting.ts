/**
 * Counts the calls that a process makes, by callee, and the errors that it logs. A program that catches a failed call, or makes it after its
 * answer, shows nothing in its own statuses. What it does for a request of a lane is left out, because a broken preview must not roll a
 * release back.
 */
import { BAGGAGE, currentLane, laneOfCall } from '@corral/registry/internal';
import { subscribe } from 'node:diagnostics_channel';
import { errorMonitor, type EventEmitter } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import type { RequestOutcome } from '@corral/live-config';
import { CALL_PREFIX, CONNECTION_PREFIX, ERROR_LOGS, outcomeOfStatus } from '@corral/live-config/internal';
import { isOwnSocket } from '@corral/primitives';

interface Counter {
  countRequest(outcome: RequestOutcome, count: number, route: string): void;
  /** The meter of the traffic view, which the gates do not read. */
  readonly traffic?: Counter;
}

interface UndiciMessage {
  readonly request: { readonly origin?: string | URL };
  readonly response: { readonly statusCode: number };
}

/** These statuses say that the caller's key or quota is at fault, which no single request of a user explains. */
const DENIALS = [401, 403, 407, 429];
const ERROR_LINE = /\b(?:ERROR|\w*Error)\b/u;
const ERROR_LINE_LENGTH_MAX = 200;
/** This is the level `error` of pino. */
const ERROR_LEVEL = 50;

const counters = new Set<Counter>();
let isObserving = false;

/** Lets a subscription count the calls of the whole process, and returns a function that ends that. */
export function countCalls(counter: Counter): () => void {
  if (!isObserving) for (const observe of [observeFetch, observeHttp, observeConnections, observeLogs]) observe();
  isObserving = true;
  counters.add(counter);
  return () => counters.delete(counter);
}

/** A call that finds no instance reaches no HTTP client. Without this, the traffic view would show no calls just when all of them fail. */
export function countUnsentCall(service: string): void {
  if (currentLane() !== undefined) return;
  for (const { traffic } of counters) traffic?.countRequest('failed', 1, CALL_PREFIX + service);
}

function count(outcome: RequestOutcome, name: string): void {
  for (const counter of counters) counter.countRequest(outcome, 1, name);
}

const outcomeOf = (status: number): RequestOutcome => (DENIALS.includes(status) ? 'failed' : outcomeOfStatus(status));

function observeFetch(): void {
  const nameOf = ({ request }: UndiciMessage): string =>
    CALL_PREFIX + String(request.origin).replace(/^\w+:\/\/|\/$/gu, '');
  // A caller that drops the body of an answer aborts its request, which has been counted by then.
  const answered = new WeakSet<object>();
  // Only the creation of a request runs in its caller's lane. The other messages come from a shared connection.
  const inLanes = new WeakSet<object>();
  subscribe('undici:request:create', (data) => {
    if (currentLane() !== undefined) inLanes.add((data as UndiciMessage).request);
  });
  subscribe('undici:request:headers', (data) => {
    const message = data as UndiciMessage;
    if (inLanes.has(message.request)) return;
    answered.add(message.request);
    count(outcomeOf(message.response.statusCode), nameOf(message));
  });
  subscribe('undici:request:error', (data) => {
    const { request } = data as UndiciMessage;
    if (!answered.has(request) && !inLanes.has(request)) count('failed', nameOf(data as UndiciMessage));
  });
}

function observeHttp(): void {
  function onClose(this: ClientRequest & { readonly res?: IncomingMessage | null }): void {
    const status = this.res?.statusCode;
    count(
      status === undefined ? 'failed' : outcomeOf(status),
      CALL_PREFIX + String(this.getHeader('host') ?? this.host),
    );
  }
  subscribe('http.client.request.start', (message) => {
    const { request } = message as { request: ClientRequest };
    const isInLane = laneOfCall(request.getHeader(BAGGAGE)) !== undefined;
    if (!isInLane && !isOwnSocket(request.socket)) request.on('close', onClose);
  });
}

/**
 * Databases, brokers and mail relays have no channel. A connection has failed if it cannot be opened, with its handshake of TLS. Node.js 20
 * announces neither TLS sockets nor those that a driver creates itself, so the method is wrapped.
 */
function observeConnections(): void {
  const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    const [first, second] = args.flat();
    const target =
      typeof first === 'object' ? first : { port: first, host: typeof second === 'string' ? second : undefined };
    const { host = 'localhost', port } = Object(target) as { host?: string; port?: number | string };
    if (Number(port) > 0 && currentLane() === undefined) {
      const [events, opened] = [this as EventEmitter, 'encrypted' in this ? 'secureConnect' : 'connect'];
      // A driver may give an attempt up, and connect the same socket again.
      const stop = (): void => void events.off(opened, onOpened).off(errorMonitor, onError).off('close', stop);
      const countAs = (outcome: RequestOutcome) => (): void => {
        stop();
        if (!isOwnSocket(this)) count(outcome, `${CONNECTION_PREFIX}${host}:${port}`);
      };
      const [onOpened, onError] = [countAs('served'), countAs('failed')];
      events.on(opened, onOpened).on(errorMonitor, onError).on('close', stop);
    }
    return connect.apply(this, args);
  };
}

function countErrorLog(): void {
  if (currentLane() === undefined) count('failed', ERROR_LOGS);
}

/** The console and the logger of Nest write their errors to standard error. */
function observeLogs(): void {
  subscribe('tracing:pino_asJson:start', (message) => {
    if (Number((message as { arguments: unknown[] }).arguments[2]) >= ERROR_LEVEL) countErrorLog();
  });
  const write = Reflect.get(process.stderr, 'write') as (...args: unknown[]) => boolean;
  process.stderr.write = function (this: unknown, ...args: unknown[]): boolean {
    const [text] = args;
    if (typeof text === 'string' && ERROR_LINE.test(text.slice(0, ERROR_LINE_LENGTH_MAX))) countErrorLog();
    return write.apply(this, args);
  };
}
