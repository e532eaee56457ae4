/** HTTP/1.1 over plain sockets, which costs the generator a fraction of what `node:http` does. */
import type { Socket } from 'node:net';
import type { Route } from '../network.js';

/** A platform's response. The response that opens a stream has no body. */
export interface Response {
  readonly status: number;
  /** The kind of its problem, such as `not-found`; `undefined` for a success. A stale response counts as `ensemble-away`. */
  readonly problem: string | undefined;
  readonly retryAfterMs: number | undefined;
  /** Whether the platform asks the client to move to another one. */
  readonly asksToMove: boolean;
  readonly closesConnection: boolean;
  /** What has arrived after the head. */
  readonly body: string;
  /** The port of the platform, and when the request was sent there. */
  readonly port: number;
  readonly sentAtMs: number;
}

/** The bytes of a request. All bodies here are ASCII. */
export function requestOf(method: string, path: string, body?: object): string {
  const text = body === undefined ? '' : JSON.stringify(body);
  const type = body === undefined ? '' : 'Content-Type: application/json\r\n';
  return `${method} ${path} HTTP/1.1\r\nHost: localhost\r\n${type}Content-Length: ${text.length}\r\n\r\n${text}`;
}

/** @returns `undefined` while part of the response is missing */
export function parseResponse(text: string, port: number, sentAtMs: number): Response | undefined {
  const headEnd = text.indexOf('\r\n\r\n');
  if (headEnd < 0) return undefined;
  const head = text.slice(0, headEnd).toLowerCase();
  const body = text.slice(headEnd + 4);
  if (body.length < Number(/\r\ncontent-length: (\d+)/.exec(head)?.[1] ?? 0)) return undefined;
  const status = Number(head.slice(9, 12));
  const staleness = head.includes('\r\nx-corral-stale:') ? 'ensemble-away' : undefined;
  const retryAfter = status < 300 ? undefined : /\r\nretry-after: (\d+)/.exec(head)?.[1];
  return {
    status,
    problem: status < 300 ? staleness : (/"urn:corral:problem:([\w-]+)"/.exec(body)?.[1] ?? 'unknown'),
    retryAfterMs: Number(retryAfter) * 1000 || undefined,
    asksToMove: head.includes('\r\nx-corral-rebalance:'),
    closesConnection: head.includes('\r\nconnection: close'),
    body,
    port,
    sentAtMs,
  };
}

/** One connection that is kept, with one request at a time. It connects when a request finds it closed. */
class Connection {
  #socket: Socket | undefined;
  #received = '';
  #sentAtMs = 0;
  #settle: ((response: Response | undefined) => void) | undefined;

  constructor(readonly port: number) {}

  exchange(route: Route, request: string, timeoutMs: number): Promise<Response | undefined> {
    const socket = (this.#socket ??= this.#open(route));
    if (socket === undefined) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        route.noteTimeout();
        this.close();
      }, timeoutMs);
      this.#sentAtMs = performance.now();
      this.#settle = (response) => {
        clearTimeout(timer);
        this.#received = '';
        this.#settle = undefined;
        resolve(response);
      };
      socket.write(request, 'latin1');
    });
  }

  /** A request that is under way ends without a response. */
  close(): void {
    this.#disconnect();
    this.#settle?.(undefined);
  }

  #disconnect(): void {
    this.#socket?.destroy();
    this.#socket = undefined;
  }

  #open(route: Route): Socket | undefined {
    const socket = route.connect(this.port)?.setEncoding('latin1');
    socket?.on('data', (text: string) => this.#read(text));
    return socket?.on('close', () => this.#socket === socket && this.close());
  }

  #read(text: string): void {
    this.#received += text;
    const response = parseResponse(this.#received, this.port, this.#sentAtMs);
    if (response === undefined) return;
    if (response.closesConnection) this.#disconnect();
    this.#settle?.(response);
  }
}

interface Slots {
  readonly all: Connection[];
  readonly idle: Connection[];
  readonly waiting: ((connection: Connection) => void)[];
}

/** The connections of one client, or of many. A request opens another one if all are busy, and waits once there are `perPortMax`. */
export class ConnectionPool {
  readonly #slots = new Map<number, Slots>();

  constructor(private readonly perPortMax: number) {}

  /** @returns `undefined` if the connection failed, or the response did not arrive in time */
  async exchange(route: Route, port: number, request: string, timeoutMs: number): Promise<Response | undefined> {
    const slots = this.#slots.get(port) ?? { all: [], idle: [], waiting: [] };
    this.#slots.set(port, slots);
    const connection = slots.idle.pop() ?? (await this.#another(slots, port));
    const response = route.network.isClosed ? undefined : await connection.exchange(route, request, timeoutMs);
    const next = slots.waiting.shift();
    if (next === undefined) slots.idle.push(connection);
    else next(connection);
    return response;
  }

  close(): void {
    for (const { all } of this.#slots.values()) for (const connection of all) connection.close();
  }

  #another({ all, waiting }: Slots, port: number): Connection | Promise<Connection> {
    if (all.length >= this.perPortMax) return new Promise((resolve) => waiting.push(resolve));
    const connection = new Connection(port);
    all.push(connection);
    return connection;
  }
}
