import { ConnectionRoom } from '@corral/primitives';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { OpenConnections } from '../../core/limits/open-connections.js';

/** The sockets of an HTTPS server's requests are those after the handshake. */
function eventOf(server: Server): 'connection' {
  return ('setSecureContext' in server ? 'secureConnection' : 'connection') as 'connection';
}

/**
 * Keeps the port open when there are too many connections: idle ones are closed for new ones. Streams are requests under way.
 * A connection that is asked to move is closed after a response that says so; closing it while idle could race with a request.
 */
export function trackConnections(server: Server, connectionsMax: number, connections: OpenConnections): void {
  const room = new ConnectionRoom<Socket>(connectionsMax);
  // An entry stays between requests: a map from which entries are deleted keeps rebuilding its table.
  const responses = new Map<Socket, ServerResponse | undefined>();
  const draining = new Set<Socket>();
  server.on(eventOf(server), (socket) => {
    socket.once('close', () => {
      room.closed(socket);
      connections.closed(socket);
      responses.delete(socket);
      draining.delete(socket);
    });
    room.opened(socket);
    connections.opened(socket, () => {
      draining.add(socket);
      const response = responses.get(socket);
      if (response?.headersSent === false) askToMove(response);
    });
  });
  // A WebSocket is a request that never ends. Only a server with a listener of its own may have this one, or it would serve no upgrade.
  if (server.listenerCount('upgrade') > 0)
    server.prependListener('upgrade', ({ socket }: IncomingMessage) => room.requestBegan(socket));
  // Before Fastify's listener, which may answer at once.
  server.prependListener('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    room.requestBegan(socket);
    responses.set(socket, response);
    if (draining.has(socket)) askToMove(response);
    response.on('close', () => {
      room.requestEnded(socket);
      if (responses.get(socket) === response) responses.set(socket, undefined);
    });
  });
}

function askToMove(response: ServerResponse): void {
  response.setHeader('Connection', 'close').setHeader('X-Corral-Rebalance', 'true');
}
