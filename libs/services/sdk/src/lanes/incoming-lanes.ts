/** Lets every HTTP server of the process serve a request in the lane that it names, so that the calls of its handler stay in that lane. */
import {
  BAGGAGE,
  beginVisit,
  currentVisit,
  laneInBaggage,
  type LaneVisit,
  outsideLanes,
  runInVisit,
} from '@corral/registry/internal';
import { AsyncResource } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { EventEmitter } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { Socket } from 'node:net';

interface RequestStart {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly server: Server;
}

const visitsByRequest = new WeakMap<object, LaneVisit | undefined>();
const wrappedServers = new WeakSet<Server>();
let isSubscribed = false;

/** The function is idempotent. A server is changed only by its first request in a lane. */
export function serveRequestsInLanes(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  subscribe('http.server.request.start', (message) => noteRequest(message as RequestStart));
  keepConnectionsOutOfLanes();
}

/**
 * A driver may open a connection for a request in a lane, and then run the callbacks of all requests from it, which would send ordinary
 * calls to the preview. Node.js 20 does not announce the sockets that a driver creates itself, so the method is wrapped.
 */
function keepConnectionsOutOfLanes(): void {
  // The whole context is left, because OpenTelemetry's has the lane too.
  const atStart = outsideLanes(() => new AsyncResource('corral.connection'));
  const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    if (currentVisit() !== undefined) emitIn(atStart, this);
    return connect.apply(this, args);
  };
}

function emitIn(context: AsyncResource, socket: Socket): void {
  const emit = socket.emit.bind(socket);
  socket.emit = (event: string, ...args: unknown[]): boolean => {
    // An agent gives its connection to one request at a time, and Node.js then runs the events in the context of that request.
    const servesHttpRequest = Reflect.get(socket, '_httpMessage') != null;
    return servesHttpRequest ? emit(event, ...args) : context.runInAsyncScope(() => emit(event, ...args));
  };
}

function noteRequest({ request, response, server }: RequestStart): void {
  const lane = laneInBaggage(request.headers[BAGGAGE]);
  if (lane === undefined) return;
  const { end, visit } = beginVisit(lane);
  if (visit === undefined) return;
  visitsByRequest.set(request, visit);
  // A pipelined response has no event of its own when its client leaves, but its request has.
  response.once('close', end);
  request.once('close', () => request.socket.destroyed && end());
  // The events of a body come from the connection, which belongs to no lane.
  for (const message of [request, response]) emitInVisit(message, () => visit);
  if (!wrappedServers.has(server)) emitInVisit(server, (first) => visitsByRequest.get(first as object));
  wrappedServers.add(server);
}

function emitInVisit(emitter: EventEmitter, visitOf: (firstArgument: unknown) => LaneVisit | undefined): void {
  const emit = emitter.emit.bind(emitter);
  emitter.emit = (event: string | symbol, ...args: unknown[]): boolean =>
    runInVisit(visitOf(args[0]), () => emit(event, ...args));
}
