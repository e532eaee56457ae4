/** HTTP callers on plain sockets, cheap enough to send three times what a platform can answer. */
import { connect, type Socket } from 'node:net';

/** A status of 0 means that the connection broke. */
export interface Outcome {
  readonly status: number;
  /** 0 without the header. */
  readonly retryAfterMs: number;
  readonly latencyMs: number;
}

export type Done = (outcome: Outcome) => void;

const READ_BUFFER = Buffer.alloc(65_536);

/** One request at a time. */
export class Connection {
  readonly socket: Socket;
  #done: Done | undefined;
  #sentAtMs = 0;
  #head = '';
  #bytesLeft = 0;

  constructor(port: number) {
    const callback = (length: number): boolean => this.#read(length);
    this.socket = connect({ host: '127.0.0.1', port, noDelay: true, onread: { buffer: READ_BUFFER, callback } });
    this.socket.on('error', () => undefined).once('close', () => this.#end(0));
  }

  send(request: string, done: Done): void {
    this.#done = done;
    this.#head = '';
    this.#sentAtMs = performance.now();
    this.socket.write(request, 'latin1');
  }

  /** A head is written in one piece, and loopback does not split it. */
  #read(length: number): boolean {
    if (this.#head === '') {
      const headBytes = READ_BUFFER.indexOf('\r\n\r\n') + 4;
      this.#head = READ_BUFFER.toString('latin1', 0, headBytes);
      this.#bytesLeft = headBytes + Number(/content-length: (\d+)/i.exec(this.#head)?.[1] ?? 0);
    }
    this.#bytesLeft -= length;
    if (this.#bytesLeft <= 0) this.#end(Number(this.#head.slice(9, 12)));
    return true;
  }

  #end(status: number): void {
    const done = this.#done;
    this.#done = undefined;
    const retryAfterMs = status < 429 ? 0 : 1000 * Number(/retry-after: (\d+)/i.exec(this.#head)?.[1] ?? 0);
    done?.({ status, retryAfterMs, latencyMs: performance.now() - this.#sentAtMs });
  }
}

/** Sends each request at once, as independent callers do: on an idle connection, or else on a new one. */
export class Callers {
  readonly #port: number;
  readonly #connectionsMax: number;
  readonly #idle: Connection[] = [];
  readonly #all = new Set<Connection>();

  constructor(port: number, connectionsMax: number) {
    this.#port = port;
    this.#connectionsMax = connectionsMax;
  }

  /** Returns `false`, and sends nothing, if all connections are busy. */
  send(request: string, done: Done): boolean {
    const connection = this.#idle.pop() ?? this.#open();
    if (connection?.socket.destroyed === true) return this.send(request, done);
    connection?.send(request, (outcome) => {
      if (outcome.status !== 0) this.#idle.push(connection);
      done(outcome);
    });
    return connection !== undefined;
  }

  close(): void {
    for (const { socket } of this.#all) socket.destroy();
  }

  #open(): Connection | undefined {
    if (this.#all.size >= this.#connectionsMax) return undefined;
    const connection = new Connection(this.#port);
    this.#all.add(connection);
    connection.socket.once('close', () => this.#all.delete(connection));
    return connection;
  }
}

/** Calls `arrive` at a fixed rate, whatever becomes of the calls, until the returned function is called. */
export function atRate(perSecond: number, arrive: (index: number) => void): () => void {
  const startedAtMs = performance.now();
  let count = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - startedAtMs) * perSecond) / 1000;
    for (; count < due; count += 1) arrive(count);
  }, 2);
  return () => clearInterval(timer);
}
