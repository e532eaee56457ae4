import type { HostClock } from '@corral/timing';
import type { Socket } from 'node:net';
import type { Server } from 'node:tls';
import { TurnSlices } from '../../core/limits/turn-slices.js';

/** A handshake, and the first request after it, each take a few milliseconds in a process that has just started. */
const STEPS_PER_TURN = 4;
/** This is the time that Node.js allows a handshake, which it counts only once it has the socket. */
const SILENCE_MS_MAX = 120_000;

const ignoreError = (): void => undefined;

/**
 * Spreads the new connections of an HTTPS server over turns of the event loop. Node.js handles all sockets that have data in one turn,
 * which takes seconds when a fleet returns. A member in the same process would be silent for as long, and lose its leadership.
 * `onDelayed` is called for each connection that has had to wait. The returned function closes the connections that have sent nothing,
 * which would otherwise hold up a shutdown.
 */
export function paceHandshakes(server: Server, clock: HostClock, onDelayed: () => void): () => void {
  /** Removes Node's own listener, which is the first, and returns a function that calls it in turn. */
  const takeOver = (event: 'connection' | 'secureConnection'): ((socket: Socket) => void) => {
    const listener = server.listeners(event)[0] as (socket: Socket) => void;
    const slices = new TurnSlices(clock, STEPS_PER_TURN);
    server.off(event, listener).on(event, (socket: Socket) => socket.on('error', ignoreError));
    return (socket) => {
      let hasWaited = false;
      slices.run(() => {
        if (hasWaited) onDelayed();
        if (!socket.destroyed) listener.call(server, socket);
      });
      hasWaited = true;
    };
  };
  const silent = new Set<Socket>();
  const shakeHands = takeOver('connection');
  // The work begins with the client's first bytes, which may arrive long after its connection.
  server.on('connection', (socket: Socket) => {
    silent.add(socket);
    for (const event of ['readable', 'close']) socket.once(event, () => silent.delete(socket));
    socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy());
    socket.once('readable', () => (socket.readableLength === 0 ? socket.destroy() : shakeHands(socket.setTimeout(0))));
  });
  server.prependListener('secureConnection', takeOver('secureConnection'));
  return () => silent.forEach((socket) => socket.destroy());
}
