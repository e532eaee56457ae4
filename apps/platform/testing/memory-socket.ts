import { Duplex } from 'node:stream';

/** How much the system buffers for a reader that does not read. Beyond that, the writer gets backpressure. */
const WINDOW_BYTES = 262_144;

/** An address and a port. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** Runs a function at the other end, later and in order. */
export type Send = (arrive: (peer: MemorySocket) => void) => void;

/** One end of a TCP connection in memory, with as much of `net.Socket` as Node's HTTP and HTTP/2 use. */
export class MemorySocket extends Duplex {
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** This is true on the caller's end until it emits `connect`. */
  connecting = false;
  bytesRead = 0;
  readonly #send: Send;
  /** The bytes that were sent and that the peer has not read yet. */
  #unreadBytes = 0;
  /** The bytes that were received while the reader's buffer was full. */
  #unconfirmedBytes = 0;
  #blockedWrite: (() => void) | undefined;
  #isPeerClosed = false;

  constructor(local: Endpoint, remote: Endpoint, send: Send) {
    super({ allowHalfOpen: false });
    ({ address: this.localAddress, port: this.localPort } = local);
    ({ address: this.remoteAddress, port: this.remotePort } = remote);
    this.#send = send;
  }

  /** Closes the connection towards the peer, as the system does when a process dies. */
  hangUp(): void {
    this.#send((peer) => {
      peer.#isPeerClosed = true;
      peer.push(null);
      peer.#unblock();
    });
  }

  // Timeouts of sockets run in real time, so they are off. Code under test takes its deadlines from a clock.
  setTimeout(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    const bytes = Buffer.from(chunk);
    this.#unreadBytes += bytes.length;
    this.#send((peer) => peer.#receive(bytes));
    this.#blockedWrite = done;
    this.#unblock();
  }

  override _read(): void {
    const count = this.#unconfirmedBytes;
    if (count === 0) return;
    this.#unconfirmedBytes = 0;
    this.#send((peer) => {
      peer.#unreadBytes -= count;
      peer.#unblock();
    });
  }

  override _final(done: () => void): void {
    this.#send((peer) => void peer.push(null));
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.hangUp();
    done(error);
  }

  #receive(bytes: Buffer): void {
    if (this.destroyed) return;
    this.bytesRead += bytes.length;
    this.#unconfirmedBytes += bytes.length;
    if (this.push(bytes)) this._read();
  }

  #unblock(): void {
    if (this.#unreadBytes > WINDOW_BYTES && !this.#isPeerClosed) return;
    const done = this.#blockedWrite;
    this.#blockedWrite = undefined;
    done?.();
  }
}
