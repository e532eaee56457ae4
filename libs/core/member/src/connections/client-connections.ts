import type { Tree } from '@corral/znode';
import type { ClientChannel, ClientHandler } from '../ports.js';
import type { ClientRequests } from '../requests/client-requests.js';
import type { Sessions } from '../sessions/sessions.js';
import { Connection } from './connection.js';

/** Handles requests and sessions as long as the member keeps its role. */
export interface ClientService {
  readonly requests: ClientRequests;
  readonly sessions: Sessions;
}

export interface ClientConnectionsInputs {
  readonly tree: () => Tree<Connection>;
  /** Undefined while the member serves no clients. */
  readonly service: () => ClientService | undefined;
  readonly wallClockMs: () => number;
  readonly flushConnections: () => void;
}

/** How long a drain waits for answers. Without a quorum writes are never answered. */
const DRAIN_MS_MAX = 2_000;

/** All client connections, from accept to close. */
export class ClientConnections {
  readonly connections = new Set<Connection>();
  readonly #servedBy = new Map<Connection, { service: ClientService }>();
  readonly #in: ClientConnectionsInputs;
  #takesRequests = true;
  /** Connections that this member has not closed. */
  #openCount = 0;
  #drain: { readonly deadlineMs: number; readonly done: () => void } | undefined;

  constructor(inputs: ClientConnectionsInputs) {
    this.#in = inputs;
  }

  /** Accepts a client. Its connection is closed when the member's role ends. */
  open(channel: ClientChannel): ClientHandler {
    const service = this.#takesRequests ? this.#in.service() : undefined;
    if (service === undefined) return rejectClient(channel, this.#in.flushConnections);
    const connection = new Connection(channel, this.#in.wallClockMs());
    const served = { service };
    this.connections.add(connection);
    this.#servedBy.set(connection, served);
    this.#openCount += 1;
    return {
      onFrame: (buffer, start, end) => {
        if (this.#takesRequests) served.service.requests.handle(connection, buffer, start, end);
      },
      onTurnEnd: () => {
        served.service.requests.endTurn(connection);
      },
      onEnded: () => {
        connection.ended = true;
        if (connection.outstandingRequests === 0) this.close(connection);
        this.#in.flushConnections();
      },
      onDrained: () => {
        served.service.requests.drained(connection);
      },
      onClosed: () => {
        this.#release(connection);
        this.connections.delete(connection);
        this.#servedBy.delete(connection);
        served.service.requests.forget(connection);
      },
    };
  }

  /** Flushes the connection and closes it. Its watches are removed at once, because a client that never reads could keep the socket open. */
  close(connection: Connection): void {
    this.#release(connection);
    connection.channel.close();
  }

  /** Another service handles the connection from now on. */
  serveBy(connection: Connection, service: ClientService): void {
    const served = this.#servedBy.get(connection);
    if (served !== undefined) served.service = service;
  }

  #release(connection: Connection): void {
    if (!connection.closed) this.#openCount -= 1;
    connection.closed = true;
    const { childWatches, dataWatches } = this.#in.tree();
    dataWatches.removeWatcher(connection);
    childWatches.removeWatcher(connection);
    this.#servedBy.get(connection)?.service.sessions.release(connection);
    if (this.#openCount === 0) this.#drain?.done();
  }

  /** Ignores all requests that arrive from now on. Their connections must be closed soon, because clients get no answer. */
  stopTakingRequests(): void {
    this.#takesRequests = false;
  }

  /**
   * Ignores all requests that arrive from now on, and closes each connection after its last answer. Resolves when all are closed, after
   * `DRAIN_MS_MAX` at the latest. Needs `tick` until then.
   */
  drain(nowMs: number): Promise<void> {
    this.stopTakingRequests();
    return new Promise((done) => {
      this.#drain = { deadlineMs: nowMs + DRAIN_MS_MAX, done };
      for (const connection of [...this.connections]) {
        connection.ended = true;
        if (connection.outstandingRequests === 0) this.close(connection);
      }
      this.#in.flushConnections();
      if (this.#openCount === 0) done();
    });
  }

  /** Ends a drain at its deadline. */
  tick(nowMs: number): void {
    if (this.#drain !== undefined && nowMs >= this.#drain.deadlineMs) this.closeAll();
  }

  closeAll(): void {
    for (const connection of [...this.connections]) this.close(connection);
    this.#in.flushConnections();
  }
}

/**
 * Handles a connection while no clients are served. It is closed at its first request, so that the client tries another member. It stays open until
 * then, as in Apache ZooKeeper, because it may carry a four-letter word.
 */
function rejectClient(channel: ClientChannel, flushConnections: () => void): ClientHandler {
  const ignore = (): undefined => undefined;
  return {
    onFrame: () => {
      channel.close();
    },
    onTurnEnd: flushConnections,
    onEnded: () => {
      channel.close();
      flushConnections();
    },
    onDrained: ignore,
    onClosed: ignore,
  };
}
