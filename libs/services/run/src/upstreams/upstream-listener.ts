/**
 * A program without Corral's library calls a service through a port on loopback. The listener lends it the SDK's routing, so the choice of
 * an instance, retries, ejection and drains have the same rules as in a Node.js service. This file tells HTTP/1 from other protocols by
 * the first bytes, and passes those on as TCP. `forwarder.ts` passes on each HTTP request.
 */
import { NO_VERDICT } from '@corral/registry/internal';
import type { HostClock } from '@corral/timing';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { listen } from '../process/listen.js';
import { PROXY_SOCKET } from '../process/splice.js';
import { Forwarder } from './forwarder.js';
import type { Route, Target } from './route.js';
import { tunnel } from './tunnel.js';

const REQUEST_LINE = /^(?!PRI )[A-Z-]{3,16} (?:[/*]|https?:)/;
/** A client that is silent for this long may be waiting for a server that speaks first, as MySQL does. */
const SILENCE_MS = 50;
/** An instance has this long to greet, or to answer or close after a half-close, behind which the client's departure cannot be seen. */
const PATIENCE_MS = 5000;

interface Connected {
  readonly server: Socket;
  readonly target: Target;
}

export class UpstreamListener {
  readonly #route: Route;
  readonly #clock: HostClock;
  readonly #forwarder: Forwarder;
  readonly #server = createServer(PROXY_SOCKET, (client) => this.#accept(client));
  readonly #clients = new Set<Socket>();
  /** How long the last greeting took. Until there has been one, a silent connection is idle, and waits for nothing. */
  #greetingMs = Infinity;

  constructor(route: Route, clock: HostClock) {
    this.#route = route;
    this.#clock = clock;
    this.#forwarder = new Forwarder(route, clock);
  }

  /** Whether an HTTP request is under way. */
  get isBusy(): boolean {
    return this.#forwarder.openCount > 0;
  }

  /** @throws AgentSetupError */
  async listen(port: number): Promise<void> {
    await listen(this.#server, { host: '127.0.0.1', port });
    this.#server.on('error', (error) => this.#route.onFailure(error));
  }

  close(): void {
    this.#server.close();
    for (const client of this.#clients) client.destroy();
    this.#forwarder.close();
  }

  /** Whichever side speaks first decides the protocol, so a connection that a pool has opened ahead of its use still counts as HTTP. */
  #accept(client: Socket): void {
    this.#clients.add(client);
    const isHttp = new AbortController();
    let isDecided = false;
    let connecting: Promise<Connected | undefined> | undefined;
    const passOn = (isHttp2 = false): void => {
      isDecided = true;
      client.off('data', onData).pause();
      const parts = { clock: this.#clock, route: this.#route, isHttp2 };
      void (connecting ??= this.#connect(client)).then((to) => to && tunnel(client, to.server, to.target, parts));
    };
    const onData = (head: Buffer): void => {
      cancelWait();
      client.pause().unshift(head);
      const start = head.toString('latin1', 0, 32);
      if (!REQUEST_LINE.test(start)) return passOn(start.startsWith('PRI * HTTP/2.0'));
      isDecided = true;
      isHttp.abort();
      this.#forwarder.serve(client);
      client.resume();
    };
    const cancelWait = this.#clock.after(SILENCE_MS, () => {
      const askedAtMs = this.#clock.nowMs();
      connecting = this.#connect(client, isHttp.signal);
      void connecting.then((to) =>
        to?.server.once('data', (greeting: Buffer) => {
          if (isDecided) return;
          const tookMs = this.#clock.nowMs() - askedAtMs;
          if (tookMs < PATIENCE_MS) this.#greetingMs = tookMs;
          to.server.pause().unshift(greeting);
          // A server of HTTP/2 may send its settings, which are a frame of type 4, before the client's preface.
          passOn(greeting.length >= 9 && greeting.readUInt16BE(0) === 0 && greeting.readUInt16BE(3) === 0x400);
        }),
      );
    });
    client.once('data', onData).on('error', () => undefined);
    client.once('end', () => isDecided || client.destroy());
    client.once('close', () => (cancelWait(), this.#clients.delete(client)));
  }

  /** Connects to an instance until the client closes or `unwanted` aborts. If no instance accepts, the client is closed. */
  async #connect(client: Socket, unwanted?: AbortSignal): Promise<Connected | undefined> {
    const [ended, left] = [new AbortController(), new AbortController()];
    // A health check may close its connection before even a healthy instance has greeted.
    const dueAtMs = this.#clock.nowMs() + 2 * this.#greetingMs + SILENCE_MS;
    const isCall = (): boolean => !unwanted?.aborted && (client.bytesRead > 0 || this.#clock.nowMs() > dueAtMs);
    const end = (): void => (ended.abort(), left.abort(isCall() ? undefined : NO_VERDICT));
    client.once('close', end);
    unwanted?.addEventListener('abort', end);
    try {
      const { server, target } = await new Promise<Connected>((resolve, reject) => {
        const send = async (chosen: Target): Promise<Connected> => {
          const { host, port } = chosen;
          const socket = connect({ ...PROXY_SOCKET, host, port }).on('error', () => undefined);
          ended.signal.addEventListener('abort', () => socket.destroySoon());
          await once(socket, 'connect', { signal: ended.signal }).catch((error: unknown) => {
            socket.destroy();
            throw error;
          });
          const connected = { server: socket, target: chosen };
          if (this.#route.untilReplaced !== undefined) return connected;
          resolve(connected);
          if (unwanted !== undefined && this.#greetingMs === Infinity) left.abort(NO_VERDICT);
          else if (!(await this.#isAnswered(client, socket))) left.abort();
          left.signal.throwIfAborted();
          return connected;
        };
        this.#route.call(left.signal, send).then(resolve, reject);
      });
      server.once('end', () => ended.signal.aborted || client.end());
      server.once('close', (hadError) => ended.signal.aborted || (hadError ? client.destroy() : client.destroySoon()));
      return { server, target };
    } catch (error) {
      if (ended.signal.aborted) return undefined;
      this.#route.onFailure(error);
      return void client.destroy();
    }
  }

  /** The kernel accepts connections for an instance that hangs, so only data is an answer, or an orderly close after a half-close. */
  #isAnswered(client: Socket, server: Socket): Promise<boolean> {
    return new Promise((resolve) => {
      let spokeAtMs = -Infinity;
      const wait = (): (() => void) => this.#clock.after(PATIENCE_MS, () => settle(false));
      let cancelWait = client.bytesRead === 0 ? wait() : undefined;
      const onData = (): void => (cancelWait?.(), void (spokeAtMs = this.#clock.nowMs()));
      // A half-close that ends a message follows it at once. A later one shows that the client has stopped waiting.
      const onEnd = (): void => {
        if (this.#clock.nowMs() - spokeAtMs < SILENCE_MS) cancelWait = wait();
        else if (client.bytesRead > 0) settle(false);
      };
      const settle = (isAnswered: boolean): void => {
        cancelWait?.();
        client.off('data', onData).off('end', onEnd);
        resolve(isAnswered);
      };
      client.on('data', onData).once('end', onEnd);
      server.once('data', () => settle(true)).once('close', () => settle(false));
      server.once('end', () => settle(client.readableEnded));
    });
  }
}
