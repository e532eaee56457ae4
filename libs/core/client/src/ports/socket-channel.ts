import { markOwnSocket } from '@corral/primitives';
import type { Socket } from 'node:net';
import type { Channel, ChannelListener } from './transport.js';

/**
 * A socket as a `Channel`. `opened` is the event after which bytes can be sent. The creator of the socket passes on what it reads.
 */
export class SocketChannel implements Channel {
  readonly #socket: Socket;

  constructor(socket: Socket, opened: 'connect' | 'secureConnect', listener: ChannelListener) {
    this.#socket = markOwnSocket(socket);
    let failure: Error | undefined;
    socket.once(opened, () => {
      listener.onOpened();
    });
    socket.on('drain', () => {
      listener.onDrained();
    });
    // `close` follows. This listener stays after `destroy`, because a late error without one would end the process.
    socket.on('error', (error) => {
      failure = error;
    });
    socket.once('close', () => {
      listener.onClosed(failure);
    });
  }

  write(bytes: Buffer): boolean {
    return this.#socket.write(bytes);
  }

  end(): void {
    // A server that hangs never ends its side, and would keep the process alive.
    this.#socket.destroySoon();
    this.#socket.unref();
  }

  destroy(): void {
    for (const event of ['connect', 'secureConnect', 'data', 'drain', 'close']) this.#socket.removeAllListeners(event);
    this.#socket.destroy();
  }
}
