/** Server-sent events over a plain socket. Like `EventSource`, it connects again and resumes from the last event. */
import type { Socket } from 'node:net';
import { type Head, headOf, type Route } from './route.js';

const OPEN_MS_MAX = 30_000;
const BACKOFF_MS_MAX = 8000;
const EVENT = /^id: (.*)\nevent: (.*)\ndata: /;

export class EventStream {
  readonly #route: Route;
  readonly #path: string;
  readonly #onEvent: (kind: string, data: string) => void;
  #socket: Socket | undefined;
  #timer: NodeJS.Timeout | undefined;
  #received = '';
  /** The id of the last event. */
  revision: string | undefined;
  /** When a platform accepted the present connection; `undefined` without one. */
  openedAtMs: number | undefined;

  constructor(route: Route, path: string, onEvent: (kind: string, data: string) => void) {
    this.#route = route;
    this.#path = path;
    this.#onEvent = onEvent;
    this.#open();
  }

  /** The port of its platform. */
  get port(): number {
    return this.#route.port;
  }

  /** Connects to the other platform. */
  move(): void {
    this.close();
    this.#route.moveOn();
    this.#open();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#socket?.destroy();
    this.#socket = this.openedAtMs = undefined;
    this.#received = '';
  }

  #open(): void {
    const socket = this.#route.connect();
    const resume = this.revision === undefined ? '' : `Last-Event-ID: ${this.revision}\r\n`;
    socket.write(`GET ${this.#path} HTTP/1.1\r\nHost: localhost\r\n${resume}\r\n`);
    socket.on('data', (text: string) => this.#read(text));
    socket.on('close', () => this.#socket === socket && this.#retry(undefined));
    this.#socket = socket;
    this.#timer = setTimeout(() => this.#retry(undefined), Math.max(OPEN_MS_MAX, this.#route.network.timeoutMs));
  }

  #retry(head: Head | undefined): void {
    this.close();
    this.#timer = setTimeout(() => this.#open(), this.#route.failed(head, BACKOFF_MS_MAX));
  }

  #read(text: string): void {
    this.#received += text;
    if (this.openedAtMs === undefined) {
      const head = headOf(this.#received);
      if (head === undefined) return;
      if (head.status !== 200) return this.#retry(head);
      clearTimeout(this.#timer);
      this.#route.succeeded();
      this.openedAtMs = performance.now();
      this.#received = this.#received.slice(head.end);
    }
    const events = this.#received.split('\n\n');
    this.#received = events.pop()!;
    for (const event of events) {
      const [start, revision, kind] = EVENT.exec(event) ?? [];
      if (start === undefined) continue;
      // A copy: a slice would keep the whole event in memory.
      this.revision = Buffer.from(revision!).toString();
      this.#onEvent(kind!, event.slice(start.length));
    }
  }
}
