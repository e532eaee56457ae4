import { randomUUID } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import { microservices } from '../microservices/load.js';
import { RECEIPT_FIELD } from '../microservices/rpc-errors.js';
import type { ReadPacket, TcpClientOptions, WritePacket } from '../microservices/types.js';
import type { InstanceAddress, InstanceLink } from './instance-links.js';

/** The options of a TCP connection without host and port. */
export type TcpOptions = Omit<NonNullable<TcpClientOptions['options']>, 'host' | 'port'>;

/** These events of a socket can be followed with `on` of Nest's TCP client. */
const SOCKET_EVENTS = ['close', 'connect', 'drain', 'end', 'error', 'lookup', 'secureConnect', 'timeout'];
/** A request has no time limit by default, so keep-alive probes must end its connection when the instance's host has vanished. */
const KEEPALIVE_MS = 5000;
/** A system call takes only 1,024 messages. The rest would wait for a later turn, and hold back an event whose sender is about to exit. */
const BATCH_LENGTH_MAX = 16_384;

type TcpLinkClass = new (where: InstanceAddress, options: TcpOptions, events: EventEmitter) => InstanceLink;

let TcpLink: TcpLinkClass | undefined;

/** Creates Nest's TCP client for one instance. The events of its sockets are repeated on `events`. */
export function createTcpLink(where: InstanceAddress, options: TcpOptions, events: EventEmitter): InstanceLink {
  TcpLink ??= defineTcpLink();
  return new TcpLink(where, options, events);
}

/** The class is defined at its first use, because its base class is loaded only then. */
function defineTcpLink(): TcpLinkClass {
  return class extends microservices().ClientTCP implements InstanceLink {
    readonly #events: EventEmitter;
    /** The connection attempt that succeeded. NestJS drops its own reference to the attempt when the connection closes. */
    #opened: Promise<unknown> | null = null;

    constructor({ address, port }: InstanceAddress, options: TcpOptions, events: EventEmitter) {
      super({ ...options, host: address, port });
      this.#events = events;
    }

    override createSocket(): NonNullable<typeof this.socket> {
      const socket = super.createSocket();
      socket.netSocket.setKeepAlive(true, KEEPALIVE_MS);
      for (const event of SOCKET_EVENTS) {
        socket.netSocket.on(event, (...args: unknown[]) => {
          // An `EventEmitter` throws if it emits `error` without a listener.
          if (this.#events.listenerCount(event) > 0) this.#events.emit(event, ...args);
        });
      }
      return socket;
    }

    open(): Promise<void> | undefined {
      if (this.#opened !== null && this.#opened === this.connectionPromise) return undefined;
      const attempt = this.connect();
      return attempt.then(() => void (this.#opened = attempt));
    }

    override close(): void {
      // NestJS 11 would wait for a connection that may never open.
      if (this.socket?.netSocket.connecting === true) this.socket.netSocket.destroy();
      super.close();
    }

    request(packet: ReadPacket, onAnswer: (packet: WritePacket) => void): () => void {
      // A system call costs a third of a message, so the requests of one turn of the event loop share one.
      const socket = this.socket?.netSocket;
      if (socket !== undefined && socket.writableLength >= BATCH_LENGTH_MAX) socket.uncork();
      else if (socket?.writableCorked === 0) {
        socket.cork();
        process.nextTick(() => socket.uncork());
      }
      // The packet is copied, because the transport adds its id to it. On Node.js 20, adding to the result of a spread is many times slower.
      const forget = this.publish(Object.assign({}, packet), (answer) => {
        if (answer.isDisposed === true) forget();
        onAnswer(answer);
      });
      return forget;
    }

    async event(packet: ReadPacket): Promise<void> {
      // The sender of an event may exit as soon as this resolves.
      this.socket?.netSocket.uncork();
      await this.dispatchEvent(packet);
    }

    async eventWithReceipt(packet: ReadPacket, onReceipt: (packet: WritePacket) => void): Promise<() => void> {
      const id = randomUUID();
      await this.event({ ...packet, [RECEIPT_FIELD]: id } as ReadPacket);
      // The receipt cannot arrive before the next turn of the event loop.
      this.routingMap.set(id, onReceipt);
      return () => void this.routingMap.delete(id);
    }
  };
}
