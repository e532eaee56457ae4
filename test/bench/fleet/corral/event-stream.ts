/** Server-sent events over a plain socket, opened and resumed by the rules of `PlatformClient.events`. */
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { Route } from '../network.js';
import { atAnyPlatform, isSuccess, RETRY_PAUSE_MS } from './caller.js';
import { parseResponse, type Response } from './http.js';

const OPEN_MS_MAX = 60_000;
const RESUME_MS_MAX = 20_000;
const EVENT = /^(?:id: (.*)\n)?event: (.*)\ndata: /m;
const COMMENT = /^: ?(rebalance|stale|current)$/gm;

export class EventStream {
  /** The id of the event after which the stream resumes. */
  lastEventId: string | undefined;
  /** The port of its platform, while the stream is open. */
  port: number | undefined;
  onOpen: (() => void) | undefined;
  onClose: (() => void) | undefined;
  readonly #route: Route;
  readonly #onEvent: (kind: string, data: string) => void;
  #socket: Socket | undefined;
  #ended: Promise<unknown> = Promise.resolve();
  #isStale = false;
  #isInterrupted = false;

  constructor(route: Route, onEvent: (kind: string, data: string) => void) {
    this.#route = route;
    this.#onEvent = onEvent;
    route.onSilent.push((port) => void (this.port === port && this.#socket?.destroy()));
  }

  /** Whether the stream is open, has had an event, and its platform has not said that the last event may be out of date. */
  get isCurrent(): boolean {
    return this.port !== undefined && this.lastEventId !== undefined && !this.#isStale;
  }

  /**
   * Opens the stream, and resumes it after its last event whenever it breaks.
   * @returns the problem with which it could not be opened; `undefined` if no platform answered, or after `interrupt`
   */
  async follow(path: string): Promise<Response | undefined> {
    if (this.#isInterrupted || !this.#route.network.rules.sparesPlatforms) this.lastEventId = undefined;
    this.#isInterrupted = false;
    for (;;) {
      const response = await atAnyPlatform(this.#route, (port) => this.#open(port, path));
      if (!isSuccess(response)) return response;
      this.onOpen?.();
      await this.#ended;
      this.onClose?.();
      if (this.#isInterrupted) return undefined;
      await delay(this.#route.network.jitteredMs(RETRY_PAUSE_MS, 1, 1.25));
    }
  }

  /** Makes `follow` return. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#socket?.destroy();
  }

  /** Resumes the stream at the other platform. */
  move(): void {
    if (this.port === undefined) return;
    this.#route.moveFrom(this.port);
    this.#socket?.destroy();
  }

  #open(port: number, path: string): Promise<Response | undefined> {
    const socket = this.#isInterrupted ? undefined : this.#route.connect(port)?.setEncoding('latin1');
    if (socket === undefined) return Promise.resolve(undefined);
    const resume = this.lastEventId === undefined ? '' : `Last-Event-ID: ${this.lastEventId}\r\n`;
    socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n${resume}\r\n`);
    this.#socket = socket;
    this.#ended = new Promise((resolve) => socket.once('close', resolve));
    return new Promise((resolve) => {
      const sentAtMs = performance.now();
      const timeoutMs = resume !== '' && this.#route.network.rules.sparesPlatforms ? RESUME_MS_MAX : OPEN_MS_MAX;
      const timer = setTimeout(() => {
        this.#route.noteTimeout();
        socket.destroy();
      }, timeoutMs);
      let [received, isOpen] = ['', false];
      socket.on('data', (text: string) => {
        received += text;
        if (!isOpen) {
          const response = parseResponse(received, port, sentAtMs);
          if (response === undefined) return;
          clearTimeout(timer);
          resolve(response);
          if (response.problem !== undefined) return void socket.destroy();
          [received, isOpen, this.port, this.#isStale] = [response.body, true, port, false];
        }
        received = this.#readMessages(received, port);
      });
      socket.once('close', () => {
        clearTimeout(timer);
        if (this.#socket === socket) this.port = undefined;
        resolve(undefined);
      });
    });
  }

  /** @returns the beginning of the next message */
  #readMessages(text: string, port: number): string {
    const messages = text.split('\n\n');
    const rest = messages.pop()!;
    for (const message of messages) {
      const event = EVENT.exec(message);
      for (const [, comment] of message.slice(0, event?.index).matchAll(COMMENT)) {
        if (comment === 'rebalance') this.#route.moveFrom(port);
        else this.#isStale = comment === 'stale';
      }
      if (event === null) continue;
      const [start, id, kind] = event;
      // The id is copied, because a slice would keep the whole event in memory.
      if (id !== undefined) this.lastEventId = Buffer.from(id).toString();
      this.#onEvent(kind!, message.slice(event.index + start.length));
    }
    return rest;
  }
}
