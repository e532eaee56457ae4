import type { ConnectionBacklog } from './connection-backlog.js';
import type { OpenStreams } from './open-streams.js';

/** The HTTP and gRPC connections of callers, with a way to ask each to reconnect. */
export class OpenConnections {
  readonly #streams: OpenStreams;
  /** Oldest first. Those that have been asked to move are no longer here. */
  readonly #open = new Map<object, () => void>();

  constructor(
    streams: OpenStreams,
    private readonly backlog?: Pick<ConnectionBacklog, 'isAccepting' | 'isCrowded'>,
  ) {
    this.#streams = streams;
  }

  /** Whether the platform is starting, or clients are arriving in a wave. `count` then says nothing about its share. */
  get isSettling(): boolean {
    return this.backlog?.isAccepting === true;
  }

  get isCrowded(): boolean {
    return this.backlog?.isCrowded === true;
  }

  get count(): number {
    return this.#open.size;
  }

  /** `drain` tells the caller to send no more requests on this connection. */
  opened(connection: object, drain: () => void): void {
    this.#open.set(connection, drain);
  }

  /** Replaces the `drain` of a connection that has changed its protocol. It is called at once if the connection was asked already. */
  onDrain(connection: object, drain: () => void): void {
    if (this.#open.has(connection)) this.#open.set(connection, drain);
    else drain();
  }

  closed(connection: object): void {
    this.#open.delete(connection);
  }

  /** Tells the caller of one connection to make its next call on a new one. */
  drain(connection: object): void {
    this.#open.get(connection)?.();
    this.#open.delete(connection);
  }

  /** Asks up to `count` connections to reconnect, and returns how many. Requests under way complete; watches end, and resume elsewhere. */
  move(count: number): number {
    const pinned = this.#streams.pinnedConnections();
    const moving = new Set<object>();
    for (const [connection, drain] of this.#open) {
      if (moving.size >= count) break;
      if (pinned.has(connection)) continue;
      moving.add(connection);
      this.#open.delete(connection);
      drain();
    }
    this.#streams.endOn(moving);
    return moving.size;
  }
}
