import type { ReadPacket, WritePacket } from '../microservices/types.js';

/** Where an instance listens. */
export interface InstanceAddress {
  readonly id: string;
  readonly address: string;
  readonly port: number;
  /** Whether the instance may still be working on its calls after it has left the pool, as one does that shuts down gracefully. */
  readonly leavesInOrder?: boolean;
}

/** A connection to one instance, over any transport. */
export interface Connection {
  /** Connects, if it is not connected. It returns `undefined` if there is nothing to wait for. After a failure, a later call tries again. */
  open(): Promise<void> | undefined;
  /** Closes the connection. Outstanding requests fail. */
  close(): void;
}

/** A connection for the messages of a `ClientProxy`. */
export interface InstanceLink extends Connection {
  /** Sends a request on the open connection. The returned function unsubscribes from its answers. */
  request(packet: ReadPacket, onAnswer: (packet: WritePacket) => void): () => void;
  /** Sends an event on the open connection; resolves when it has been handed to the socket. */
  event(packet: ReadPacket): Promise<void>;
  /** Sends an event that asks for a receipt. The returned function stops waiting for that. */
  eventWithReceipt(packet: ReadPacket, onReceipt: (packet: WritePacket) => void): Promise<() => void>;
}
