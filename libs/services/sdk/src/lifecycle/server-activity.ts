import type { InstanceActivity } from '@corral/registry';
import { CHECK_USER_AGENT } from '@corral/registry/internal';
import type { HostClock } from '@corral/timing';
import type { IncomingMessage, Server as HttpServer, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { InProgress } from './in-progress.js';
import { headerOf, type OpenRequest, OpenRequests } from './open-requests.js';

/** Anyone can send the user agent of a check, and must not be able to fill our memory with paths. */
const CHECKED_PATHS_MAX = 16;

/** Calls have stopped after a silence of this many of their usual pauses, and at the latest after `msMax`. */
const SILENCE = { pauses: 5, msMin: 100, msMax: 3000 };

/**
 * What the servers of the application are working on. Requests are counted at the servers, because a global interceptor would miss
 * middleware, guards and the microservices of a hybrid application.
 */
export class ServerActivity {
  /**
   * The work that a shutdown waits for. HTTP requests are added only once the shutdown begins, because adding them costs time for each
   * request.
   */
  readonly #awaited = new InProgress();
  #isShuttingDown = false;
  #requests: readonly OpenRequest[] = [];
  #begunRequestCount = 0;
  /** The paths that Corral's checks have asked for. */
  readonly #checkedPaths = new Set<string | undefined>();
  readonly #connections: HttpConnections;
  #hasUncountedConnections = false;
  #countsSocketMessages = false;
  #lastCallAtMs = -Infinity;
  /** A moving average of the pauses between calls, or 0 while no two calls have come close together. */
  #pauseMs = 0;

  constructor(private readonly clock: HostClock) {
    this.#connections = new HttpConnections(clock);
  }

  /** Whether a health check of Corral is being answered now, and no other probe that could be mistaken for it. */
  get isAnsweringCheck(): boolean {
    const has = (kind: OpenRequest['kind']): boolean => this.#requests.some((open) => open.kind === kind);
    return has('check') && !has('foreign-probe');
  }

  /** Whether calls keep arriving. After a drain, those come from a caller that Corral cannot see, such as an Ingress. */
  get isStillCalled(): boolean {
    const silenceMs = Math.min(SILENCE.msMax, Math.max(SILENCE.msMin, SILENCE.pauses * this.#pauseMs));
    return this.#pauseMs > 0 && this.clock.nowMs() - this.#lastCallAtMs < silenceMs;
  }

  attachHttp(server: HttpServer): void {
    // An HTTP/2 server has sessions instead of plain connections, and only its clients end them.
    if ('updateSettings' in server) this.#hasUncountedConnections = true;
    else this.#connections.attach(server);
    const requests = OpenRequests.of(server);
    this.#requests = requests.all;
    requests.observe({ began: (open) => this.#began(open) });
  }

  /** Returns the requests and messages that a shutdown waits for, now and from now on. */
  beginShutdown(): InProgress {
    if (!this.#isShuttingDown) for (const open of this.#requests) this.#await(open);
    this.#isShuttingDown = true;
    return this.#awaited;
  }

  /** Returns the counter for the messages of a server of another protocol. `hasConnections` is false if its callers connect to a broker. */
  attachMessages(hasConnections: boolean): InProgress {
    this.#hasUncountedConnections ||= hasConnections;
    return this.#awaited;
  }

  /** Notes that the messages on the WebSockets are counted. Only the shutdown itself ends those sockets, so it does not wait for them. */
  countSocketMessages(): void {
    this.#countsSocketMessages = true;
  }

  read(): InstanceActivity {
    const { plain } = this.#connections;
    const upgraded = this.#isShuttingDown && this.#countsSocketMessages ? [] : this.#connections.upgraded;
    const others = this.#requests.filter(({ kind, onEnd }) => kind !== 'check' && onEnd === undefined);
    const startedCalls = this.#awaited.begunCount + this.#begunRequestCount;
    return {
      calls: this.#awaited.size + others.length + upgraded.length,
      connections: plain.length + upgraded.length,
      ...(this.#hasUncountedConnections && { hasUncountedConnections: true, startedCalls }),
      peers: [...upgraded, ...plain].flatMap(({ remoteAddress }) => remoteAddress?.replace(/^::ffff:/, '') ?? []),
    };
  }

  /** While the instance gets no new calls, its server ends connections between two calls. */
  setDraining(isDraining: boolean): void {
    this.#connections.setDraining(isDraining);
  }

  #began(open: OpenRequest): void {
    open.kind = this.#kindOf(open.request);
    if (open.kind === 'call') this.noteCall();
    if (this.#isShuttingDown) this.#await(open);
    else if (isCallOnUncountedConnection(open)) this.#begunRequestCount += 1;
  }

  /** Records the arrival of a call, for `isStillCalled`. */
  noteCall(): void {
    const nowMs = this.clock.nowMs();
    const pauseMs = Math.max(1, nowMs - this.#lastCallAtMs);
    if (pauseMs < SILENCE.msMax) this.#pauseMs += (pauseMs - this.#pauseMs) * (this.#pauseMs === 0 ? 1 : 0.1);
    this.#lastCallAtMs = nowMs;
  }

  #await(open: OpenRequest): void {
    if (isAwaited(open)) open.onEnd = this.#awaited.begin(() => isEventStream(open.response));
  }

  /** A foreign probe is the readiness probe of another program, such as a kubelet or a load balancer. */
  #kindOf({ headers, method, url }: IncomingMessage): OpenRequest['kind'] {
    const agent = headers['user-agent'];
    if (agent === CHECK_USER_AGENT) {
      if (this.#checkedPaths.size < CHECKED_PATHS_MAX) this.#checkedPaths.add(url);
      return 'check';
    }
    if (method === 'GET' && headers.accept === 'text/event-stream') return 'event-source';
    return this.#checkedPaths.has(url) || agent?.startsWith('kube-probe/') === true ? 'foreign-probe' : 'call';
  }
}

/**
 * A shutdown does not wait for the requests of an `EventSource`, because they never end by themselves and their clients reconnect. Only a
 * drain counts them.
 */
function isAwaited({ kind }: OpenRequest): boolean {
  return kind === 'call' || kind === 'foreign-probe';
}

/** Probes and scrapes keep arriving during a drain, so they must not pass for callers that still use a connection of HTTP/2. */
function isCallOnUncountedConnection({ kind, request }: OpenRequest): boolean {
  return request.httpVersionMajor > 1 && kind === 'call' && !request.headers['user-agent']?.startsWith('Prometheus/');
}

function isEventStream(response: ServerResponse): boolean {
  return /^text\/event-stream/iu.test(headerOf(response, 'content-type') ?? '');
}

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
