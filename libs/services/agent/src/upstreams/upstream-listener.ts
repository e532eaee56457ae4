/**
 * A program without Corral's library calls a service through a port on loopback. The listener lends it the SDK's routing, so the choice of
 * an instance, retries, ejection and drains have the same rules as in a Node.js service. This file tells HTTP/1 from other protocols by
 * the first bytes, and passes those on as TCP. `forward-request.ts` passes on each HTTP request.
 */
import type { HostClock } from '@corral/client/internal';
import { NO_VERDICT } from '@corral/registry/internal';
import { once } from 'node:events';
import { createServer as createHttpServer, IncomingMessage, type Server as HttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { listen } from '../failover/listen.js';
import { Forwarder, type Route, type Target } from './forward-request.js';

const REQUEST_LINE = /^(?!PRI )[A-Z-]{3,16} (?:[/*]|https?:)/;
/** A client that is silent for this long may be waiting for a server that speaks first, as MySQL does. */
const SILENCE_MS = 50;
/** An instance has this long to greet, or to answer or close after a half-close, behind which the client's departure cannot be seen. */
const PATIENCE_MS = 5000;
const KEEP_ALIVE_MS = 30_000;
const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS };
/** The instance decides how large a request's headers may be, so this limit is far above the usual ones. */
const HEADER_BYTES_MAX = 1024 * 1024;

/**
 * Java's client offers HTTP/2 with an ordinary request, and Apache's offers TLS. Such an offer may be ignored. It must not count as an
 * upgrade, because all later requests of the connection would then stay with one instance.
 */
class ProgramRequest extends IncomingMessage {
  declare private hasUpgradeHeaders: boolean;

  get upgrade(): boolean {
    return this.hasUpgradeHeaders && !/^(?:h2c|TLS\/)/i.test(this.headers.upgrade ?? '');
  }

  set upgrade(value: boolean) {
    this.hasUpgradeHeaders = value;
  }
}

export class UpstreamListener {
  readonly #route: Route;
  readonly #clock: HostClock;
  readonly #forwarder: Forwarder;
  readonly #server = createServer(SOCKET_OPTIONS, (client) => this.#accept(client));
  readonly #http: HttpServer;
  readonly #clients = new Set<Socket>();
  /** How long the last greeting took. Until there has been one, a silent connection is idle, and waits for nothing. */
  #greetingMs = Infinity;

  constructor(route: Route, clock: HostClock) {
    this.#route = route;
    this.#clock = clock;
    this.#forwarder = new Forwarder(route);
    const options = { IncomingMessage: ProgramRequest, maxHeaderSize: HEADER_BYTES_MAX };
    this.#http = createHttpServer(options, (request, response) => void this.#forwarder.forward(request, response));
    // The program's idle connections stay open, because closing one could meet its next request.
    this.#http.keepAliveTimeout = 0;
    this.#http.on(
      'upgrade',
      ({ httpVersion, method, rawHeaders, url }: IncomingMessage, client: Socket, rest: Buffer) => {
        const headers = rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join('');
        client.unshift(
          Buffer.concat([Buffer.from(`${method} ${url} HTTP/${httpVersion}\r\n${headers}\r\n`, 'latin1'), rest]),
        );
        void this.#connect(client).then((server) => server && splice(client, server));
      },
    );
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
    let connecting: Promise<Socket | undefined> | undefined;
    const passOn = (): void => {
      isDecided = true;
      client.off('data', onData).pause();
      void (connecting ??= this.#connect(client)).then((server) => server && splice(client, server));
    };
    const onData = (head: Buffer): void => {
      cancelWait();
      client.pause().unshift(head);
      if (!REQUEST_LINE.test(head.toString('latin1', 0, 32))) return passOn();
      isDecided = true;
      isHttp.abort();
      this.#http.emit('connection', client);
      client.resume();
    };
    const cancelWait = this.#clock.after(SILENCE_MS, () => {
      const askedAtMs = this.#clock.nowMs();
      connecting = this.#connect(client, isHttp.signal);
      void connecting.then((server) =>
        server?.once('data', (greeting: Buffer) => {
          if (isDecided) return;
          const tookMs = this.#clock.nowMs() - askedAtMs;
          if (tookMs < PATIENCE_MS) this.#greetingMs = tookMs;
          server.pause().unshift(greeting);
          passOn();
        }),
      );
    });
    client.once('data', onData).on('error', () => undefined);
    client.once('end', () => isDecided || client.destroy());
    client.once('close', () => (cancelWait(), this.#clients.delete(client)));
  }

  /** Connects to an instance until the client closes or `unwanted` aborts. If no instance accepts, the client is closed. */
  async #connect(client: Socket, unwanted?: AbortSignal): Promise<Socket | undefined> {
    const [ended, left] = [new AbortController(), new AbortController()];
    // A health check may close its connection before even a healthy instance has greeted.
    const dueAtMs = this.#clock.nowMs() + 2 * this.#greetingMs + SILENCE_MS;
    const isCall = (): boolean => !unwanted?.aborted && (client.bytesRead > 0 || this.#clock.nowMs() > dueAtMs);
    const end = (): void => (ended.abort(), left.abort(isCall() ? undefined : NO_VERDICT));
    client.once('close', end);
    unwanted?.addEventListener('abort', end);
    try {
      const server = await new Promise<Socket>((resolve, reject) => {
        const send = async ({ host, port }: Target): Promise<Socket> => {
          const socket = connect({ ...SOCKET_OPTIONS, host, port }).on('error', () => undefined);
          ended.signal.addEventListener('abort', () => socket.destroySoon());
          await once(socket, 'connect', { signal: ended.signal }).catch((error: unknown) => {
            socket.destroy();
            throw error;
          });
          if (this.#route.untilReplaced !== undefined) return socket;
          resolve(socket);
          if (unwanted !== undefined && this.#greetingMs === Infinity) left.abort(NO_VERDICT);
          else if (!(await this.#isAnswered(client, socket))) left.abort();
          left.signal.throwIfAborted();
          return socket;
        };
        this.#route.call(left.signal, send).then(resolve, reject);
      });
      server.once('end', () => ended.signal.aborted || client.end());
      server.once('close', (hadError) => ended.signal.aborted || (hadError ? client.destroy() : client.destroySoon()));
      void this.#route.untilReplaced?.(ended.signal).then(() => ended.signal.aborted || client.destroy());
      return server;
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

function splice(client: Socket, server: Socket): void {
  client.pipe(server).pipe(client);
}
