/** HTTP/1.1 over a plain socket, which costs the generator a fraction of what `fetch` does. */
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { type Head, headOf, type Route } from './route.js';

/** Short, because a lease must be renewed within its TTL. */
const BACKOFF_MS_MAX = 2000;

export interface Response extends Head {
  readonly body: string;
}

/** The bytes of a request. All bodies here are ASCII. */
export function requestOf(method: string, path: string, body?: object): string {
  const text = body === undefined ? '' : JSON.stringify(body);
  const type = body === undefined ? '' : 'Content-Type: application/json\r\n';
  return `${method} ${path} HTTP/1.1\r\nHost: localhost\r\n${type}Content-Length: ${text.length}\r\n\r\n${text}`;
}

/** A client with one connection and one request at a time. It repeats a request until a platform answers it. */
export class Caller {
  readonly #route: Route;
  #socket: Socket | undefined;
  #received = '';
  #settle: (response: Response | undefined) => void = () => undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(route: Route) {
    this.#route = route;
  }

  /** Never settles once the network is closed. @throws Error for a status of 4xx that is not `allowed` */
  async send(request: string, ...allowed: number[]): Promise<Response> {
    const answered = this.#last.then(() => this.#untilAnswered(request));
    this.#last = answered;
    const response = await answered;
    if (response.status < 300 || allowed.includes(response.status)) return response;
    throw new Error(`${request.slice(0, request.indexOf('\r'))}: ${response.status} ${response.body}`);
  }

  /** The next request opens a connection to the other platform. */
  move(): void {
    this.#last = this.#last.then(() => {
      this.close();
      this.#route.moveOn();
    });
  }

  close(): void {
    this.#socket?.destroy();
    this.#socket = undefined;
  }

  async #untilAnswered(request: string): Promise<Response> {
    while (!this.#route.network.isClosed) {
      const response = await this.#exchange(request);
      if (response !== undefined && response.status !== 429 && response.status < 500) {
        this.#route.succeeded();
        return response;
      }
      if (response?.status !== 429) this.close();
      await delay(this.#route.failed(response, BACKOFF_MS_MAX));
    }
    return new Promise(() => undefined);
  }

  #exchange(request: string): Promise<Response | undefined> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#settle(undefined), this.#route.network.timeoutMs).unref();
      this.#received = '';
      this.#settle = (response) => {
        clearTimeout(timer);
        resolve(response);
      };
      (this.#socket ??= this.#open()).write(request, 'latin1');
    });
  }

  #open(): Socket {
    const socket = this.#route.connect();
    socket.on('data', (text: string) => this.#read(text));
    return socket.on('close', () => {
      if (this.#socket !== socket) return;
      this.#socket = undefined;
      this.#settle(undefined);
    });
  }

  #read(text: string): void {
    this.#received += text;
    const head = headOf(this.#received);
    if (head === undefined || this.#received.length < head.end + head.bodyLength) return;
    if (/\r\nconnection: close/i.test(this.#received)) this.close();
    if (/\r\nx-corral-rebalance:/i.test(this.#received)) this.#route.moveOn();
    this.#settle({ ...head, body: this.#received.slice(head.end) });
  }
}
