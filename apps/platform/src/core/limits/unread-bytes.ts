import type { HostClock } from '@corral/timing';

/** A buffer of this size is sent without a copy, and counts once however many connections it is sent to. */
export const SHARED_BYTES_MIN = 64 * 1024;

/** How much may wait for callers that do not read. */
export interface UnreadLimits {
  /** The limit on the unread bytes of one connection. A single answer may be longer. */
  readonly perConnectionBytesMax: number;
  /** The limit on the unread bytes of all connections. */
  readonly bytesMax: number;
  /** The limit on the bytes of the distinct shared buffers that connections hold. A single buffer may be longer. */
  readonly sharedBytesMax: number;
}

/** A connection that can be closed at once. */
export interface Connection {
  readonly destroyed?: boolean;
  destroy(): void;
  once(event: 'close', listener: () => void): unknown;
}

/**
 * Counts what is written and not read yet. A connection with too much of it is closed; when all have too much together, the one with the most is.
 * What many callers are sent is one piece of memory, so it counts once. When those pieces are too many, the connections that still hold the
 * oldest one are closed.
 */
export class UnreadBytes {
  readonly #limits: UnreadLimits;
  readonly #clock: HostClock;
  readonly #closed: (unreadBytes: number) => void;
  readonly #byConnection = new Map<Connection, number>();
  readonly #known = new WeakSet<Connection>();
  /** For each shared buffer, the oldest first: how often each connection is being sent it. */
  readonly #holders = new Map<Buffer, Map<Connection, number>>();
  #bytes = 0;
  #sharedBytes = 0;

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
    this.#observe(connection);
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

  /** Counts a shared buffer; call `release` when the connection has taken it. */
  hold(connection: Connection, buffer: Buffer): void {
    // A connection that has closed already would never be forgotten.
    if (connection.destroyed === true) return;
    this.#observe(connection);
    const holders = this.#holders.get(buffer) ?? new Map<Connection, number>();
    if (holders.size === 0) this.#sharedBytes += buffer.length;
    this.#holders.set(buffer, holders.set(connection, (holders.get(connection) ?? 0) + 1));
    for (const [oldest, slow] of this.#holders) {
      if (this.#sharedBytes <= this.#limits.sharedBytesMax || oldest === buffer) return;
      for (const each of slow.keys()) this.#close(each);
    }
  }

  /** Returns how many bytes the connection has let go of. */
  release(connection: Connection, buffer: Buffer, times = 1): number {
    const holders = this.#holders.get(buffer);
    const count = holders?.get(connection);
    if (holders === undefined || count === undefined) return 0;
    if (count > times) holders.set(connection, count - times);
    else holders.delete(connection);
    if (holders.size === 0 && this.#holders.delete(buffer)) this.#sharedBytes -= buffer.length;
    return buffer.length;
  }

  #observe(connection: Connection): void {
    if (this.#known.has(connection)) return;
    this.#known.add(connection);
    connection.once('close', () => this.#forget(connection));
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
    return [...this.#holders.keys()].reduce((sum, buffer) => sum + this.release(connection, buffer, Infinity), bytes);
  }
}
