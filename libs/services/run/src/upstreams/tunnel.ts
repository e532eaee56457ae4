/**
 * A connection whose calls Corral cannot see, such as a WebSocket or gRPC. It counts as one call, so a drain waits for it, and it ends soon
 * after its instance drains, so that the program connects to another.
 */
import type { HostClock } from '@corral/timing';
import type { Socket } from 'node:net';
import { splice } from '../process/splice.js';
import type { Route, Target } from './route.js';

/** A connection is between two calls if the instance has spoken last, and both sides have been silent for this long. */
const QUIET_MS = 250;
/** A busy connection gets as long as a shutdown gives a slow call by default. */
const ENDS_WITHIN_MS = 25_000;
const FRAME_HEAD_BYTES = 9;
/** This frame of HTTP/2 lets the client finish all its streams, and open further ones on a new connection. */
const GO_AWAY = Buffer.from('000008070000000000' + '7fffffff00000000', 'hex');

export interface TunnelParts {
  readonly clock: HostClock;
  readonly route: Route;
  readonly isHttp2?: boolean;
}

export function tunnel(client: Socket, server: Socket, target: Target, { clock, isHttp2, route }: TunnelParts): void {
  if (client.destroyed) return void server.destroy();
  const closed = new AbortController();
  client.once('close', () => closed.abort());
  splice(client, server);
  void route.untilReplaced?.(closed.signal).then(() => closed.signal.aborted || client.destroy());
  if (route.hold === undefined) return;
  const endGently = isHttp2 === true ? goAwayBetweenFrames(client, server) : closeWhenQuiet(client, server, clock);
  route.hold(target, closed.signal, () => {
    const cancel = clock.after(ENDS_WITHIN_MS, () => client.destroy());
    client.once('close', cancel);
    endGently();
  });
}

function closeWhenQuiet(client: Socket, server: Socket, clock: HostClock): () => void {
  let isAwaited = false;
  client.on('data', () => (isAwaited = true));
  server.on('data', () => (isAwaited = false));
  return () => {
    let seenBytes = -1;
    const cancel = clock.every(QUIET_MS, () => {
      if (!isAwaited && seenBytes === server.bytesRead) client.destroySoon();
      seenBytes = server.bytesRead;
    });
    client.once('close', cancel);
  };
}

/** Follows the frames from the instance. The listener runs after that of the pipe, so the program has then been sent the same bytes. */
function goAwayBetweenFrames(client: Socket, server: Socket): () => void {
  const head: number[] = [];
  let [leftBytes, isWanted] = [0, false];
  const send = (): void => {
    // The instance's settings must be the first frame.
    if (!isWanted || leftBytes > 0 || head.length > 0 || client.bytesWritten === 0 || !client.writable) return;
    isWanted = false;
    client.write(GO_AWAY);
  };
  server.on('data', (data: Buffer) => {
    let at = leftBytes;
    while (at < data.length) {
      head.push(data[at++]!);
      if (head.length === FRAME_HEAD_BYTES) at += Buffer.from(head.splice(0)).readUIntBE(0, 3);
    }
    leftBytes = at - data.length;
    send();
  });
  return () => {
    isWanted = true;
    send();
  };
}
