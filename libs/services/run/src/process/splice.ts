import type { Socket } from 'node:net';

const KEEP_ALIVE_MS = 30_000;

/** The options of both sockets of a proxy. Keep-alive finds a peer whose host has vanished. */
export const PROXY_SOCKET = {
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: KEEP_ALIVE_MS,
};

/** Passes bytes both ways. When one side closes in order, the other first gets what was sent. */
export function splice(client: Socket, server: Socket): void {
  client.pipe(server).pipe(client);
  client.once('close', () => server.destroySoon());
  server.once('close', (hadError) => (hadError ? client.destroy() : client.destroySoon()));
}
