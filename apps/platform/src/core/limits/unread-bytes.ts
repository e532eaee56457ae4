import type { HostClock } from '@corral/client/internal';

/** How much may wait for callers that do not read. */
export interface UnreadLimits {
  /** Of one connection. A single answer may be longer. */
  readonly perConnectionBytesMax: number;
  /** Of all connections. */
  readonly bytesMax: number;
}

/** A connection that can be closed at once. */
export interface Connection {
  destroy(): void;
  once(event: 'close', listener: () => void): unknown;
}

/**
 * Counts what is written and not read yet. A connection with too much of it is closed; when all have too much together, the one with the most is.
 * What many callers are sent is one piece of memory, and counts for none of them.
 */
export class UnreadBytes {
  readonly #limits: UnreadLimits;
  readonly #clock: HostClock;
  readonly #closed: (unreadBytes: number) => void;
  readonly #byConnection = new Map<Connection, number>();
  readonly #known = new WeakSet<Connection>();
  #bytes = 0;

  /** `closed` is told how much a connection had not read that was closed for it. */
  constructor(limits: UnreadLimits, clock: HostClock, closed: (unreadBytes: number) => void = () => undefined) {
    this.#clock = clock;
    this.#limits = limits;
    this.#closed = closed;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Counts an answer; call `read` when the connection has taken it. */
  written(connection: Connection, bytes: number): void {
    if (!this.#known.has(connection)) {
      this.#known.add(connection);
      connection.once('close', () => this.#forget(connection));
    }
    const before = this.#byConnection.get(connection) ?? 0;
    this.#byConnection.set(connection, before + bytes);
    this.#bytes += bytes;
    if (before > 0 && before + bytes > this.#limits.perConnectionBytesMax) this.#close(connection);
    while (this.#bytes > this.#limits.bytesMax && this.#byConnection.size > 1) this.#close(this.#largest());
  }

  read(connection: Connection, bytes: number): void {
    const before = this.#byConnection.get(connection);
    // It was closed, and all of it taken off.
    if (before === undefined) return;
    this.#bytes -= bytes;
    if (before === bytes) this.#byConnection.delete(connection);
    else this.#byConnection.set(connection, before - bytes);
  }

  #largest(): Connection {
    const [first, ...others] = this.#byConnection;
    return others.reduce((most, next) => (next[1] > most![1] ? next : most), first)![0];
  }

  #close(connection: Connection): void {
    this.#closed(this.#forget(connection));
    // An HTTP/2 session that is destroyed while it writes can crash Node.
    this.#clock.defer(() => connection.destroy());
  }

  #forget(connection: Connection): number {
    const bytes = this.#byConnection.get(connection) ?? 0;
    this.#byConnection.delete(connection);
    this.#bytes -= bytes;
    return bytes;
  }
}
