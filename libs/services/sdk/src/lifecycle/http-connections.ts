import type { HostClock } from '@corral/timing';
import type { Server as HttpServer, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { type OpenRequest, OpenRequests } from './open-requests.js';

/**
 * A draining server closes a connection that has been idle for this long. A request that is sent while its connection closes fails, but
 * Node.js closes idle connections after the same time by default, so most clients stop using them earlier.
 */
const IDLE_MS = 6000;
const SWEEP_MS = 250;

interface Connection {
  /** How many bytes the socket had received when this drain first found it idle, and when that was. */
  idle: { readonly bytesRead: number; readonly sinceMs: number } | undefined;
}

/**
 * The connections of an HTTP/1 server. A proxy that forwards TCP keeps sending calls on its open connections, whatever the registry says,
 * so a draining server must end them itself, between two calls.
 */
export class HttpConnections {
  readonly #open = new Map<Socket, Connection>();
  readonly #clock: HostClock;
  #requests: readonly OpenRequest[] = [];
  #stopSweeping: (() => void) | undefined;

  constructor(clock: HostClock) {
    this.#clock = clock;
  }

  /** The connections that carry HTTP. */
  get plain(): Socket[] {
    return [...this.#open.keys()].filter((socket) => !isUpgraded(socket));
  }

  /** The connections that another protocol has taken over, such as WebSockets. */
  get upgraded(): Socket[] {
    return [...this.#open.keys()].filter(isUpgraded);
  }

  attach(server: HttpServer): void {
    server.on(server instanceof TlsServer ? 'secureConnection' : 'connection', (socket: Socket) => {
      this.#open.set(socket, { idle: undefined });
      socket.once('close', () => this.#open.delete(socket));
    });
    server.once('close', () => this.setDraining(false));
    const requests = OpenRequests.of(server);
    this.#requests = requests.all;
    requests.observe({
      began: ({ response }) => {
        if (this.#stopSweeping !== undefined) endConnectionWith(response);
      },
    });
  }

  /** While the server drains, each response ends its connection, and idle connections are closed. */
  setDraining(isDraining: boolean): void {
    if (isDraining === (this.#stopSweeping !== undefined)) return;
    this.#stopSweeping?.();
    this.#stopSweeping = isDraining ? this.#clock.background.every(SWEEP_MS, () => this.#closeIdle()) : undefined;
    for (const connection of this.#open.values()) connection.idle = undefined;
    // A slow call may end after the drain, and its connection would then bring a new call into the shutdown.
    if (isDraining) for (const { response } of this.#requests) endConnectionWith(response);
  }

  #closeIdle(): void {
    const nowMs = this.#clock.nowMs();
    const busy = new Set(this.#requests.map(({ request }) => request.socket));
    for (const [socket, connection] of this.#open) {
      const { bytesRead } = socket;
      const { idle } = connection;
      if (busy.has(socket) || isUpgraded(socket)) connection.idle = undefined;
      else if (idle === undefined || idle.bytesRead !== bytesRead) connection.idle = { bytesRead, sinceMs: nowMs };
      else if (nowMs - idle.sinceMs >= IDLE_MS) socket.end(() => socket.destroy());
    }
  }
}

function endConnectionWith(response: ServerResponse): void {
  if (!response.headersSent) response.setHeader('connection', 'close');
}

/**
 * Node.js detaches its HTTP parser from an upgraded socket. A listener for `upgrade` would detect that too, but adding one changes how the
 * server treats upgrade requests.
 */
function isUpgraded(socket: Socket): boolean {
  return (socket as { parser?: unknown }).parser === null && !socket.destroyed;
}
