import type { ServerId } from '@corral/primitives';
import type { Prng } from '../../../harness/prng.js';
import type { Timeline } from './timeline.js';

/** One direction of a connection, in order. */
interface Lane<Payload> {
  readonly from: ServerId;
  readonly to: ServerId;
  queue: (Payload | 'end')[];
  /** When the newest message arrives. Messages of a connection do not overtake each other. */
  arrivesAtMs: number;
  /** The number of messages held back because this direction is blocked, from the head of the queue. */
  stuck: number;
}

/** The callbacks of one end of a connection. */
export interface Endpoint<Payload> {
  onMessage(connection: Connection<Payload>, payload: Payload): void;
  onClosed(connection: Connection<Payload>): void;
}

/** A connection between two members. Keeps messages in order. Each side learns of the end separately. */
export class Connection<Payload> {
  readonly opener: ServerId;
  readonly accepter: ServerId;
  readonly lanes: readonly [Lane<Payload>, Lane<Payload>];
  readonly endpoints = new Map<ServerId, Endpoint<Payload>>();

  constructor(opener: ServerId, accepter: ServerId) {
    this.opener = opener;
    this.accepter = accepter;
    const lane = (from: ServerId, to: ServerId): Lane<Payload> => ({ from, to, queue: [], arrivesAtMs: 0, stuck: 0 });
    this.lanes = [lane(opener, accepter), lane(accepter, opener)];
  }

  peerOf(member: ServerId): ServerId {
    return member === this.opener ? this.accepter : this.opener;
  }

  laneFrom(member: ServerId): Lane<Payload> {
    return this.lanes[member === this.opener ? 0 : 1];
  }
}

export interface NetworkPorts {
  readonly timeline: Timeline;
  readonly prng: Prng;
  /** The usual and the longest delay of a message. */
  readonly delayMsUsual: number;
  readonly delayMsMax: number;
}

/** Connections with delays, disconnections and blocked directions. */
export class Network<Payload> {
  readonly #ports: NetworkPorts;
  readonly #connections = new Set<Connection<Payload>>();
  readonly #cutOff = new Set<string>();
  #isCalm = false;

  constructor(ports: NetworkPorts) {
    this.#ports = ports;
  }

  /** Open connections, in the order in which they were opened. */
  get connections(): readonly Connection<Payload>[] {
    return [...this.#connections];
  }

  isCutOff(from: ServerId, to: ServerId): boolean {
    return this.#cutOff.has(`${String(from)}>${String(to)}`);
  }

  /** Holds back all messages from `from` to `to` until `restoreAll`. */
  cutOff(from: ServerId, to: ServerId): void {
    this.#cutOff.add(`${String(from)}>${String(to)}`);
  }

  restoreAll(): void {
    this.#cutOff.clear();
    for (const connection of this.#connections) {
      for (const lane of connection.lanes) {
        const { stuck } = lane;
        lane.stuck = 0;
        for (let count = 0; count < stuck; count += 1) this.#plan(connection, lane);
      }
    }
  }

  /** Ends the long delays. */
  calm(): void {
    this.#isCalm = true;
  }

  /** The delay of the next message. */
  delayMs(): number {
    const { prng, delayMsUsual, delayMsMax } = this.#ports;
    return !this.#isCalm && prng.chance(0.02) ? prng.next() * delayMsMax : (0.05 + prng.next()) * delayMsUsual;
  }

  open(opener: ServerId, accepter: ServerId): Connection<Payload> {
    const connection = new Connection<Payload>(opener, accepter);
    this.#connections.add(connection);
    return connection;
  }

  send(connection: Connection<Payload>, from: ServerId, payload: Payload): void {
    if (!connection.endpoints.has(from)) return;
    this.#put(connection, from, payload);
  }

  /** One side closes; the other learns it behind all earlier messages. */
  close(connection: Connection<Payload>, by: ServerId): void {
    if (!connection.endpoints.delete(by)) return;
    this.#put(connection, by, 'end');
    this.#forgetIfOver(connection);
  }

  /** One side crashes: messages in flight may be lost. */
  reset(connection: Connection<Payload>, by: ServerId): void {
    const lane = connection.laneFrom(by);
    const kept = this.#ports.prng.between(0, lane.queue.length);
    lane.queue.length = Math.max(kept, 0);
    lane.stuck = Math.min(lane.stuck, lane.queue.length);
    this.close(connection, by);
  }

  /** The connection breaks for both sides. */
  cut(connection: Connection<Payload>): void {
    for (const lane of connection.lanes) {
      lane.queue.length = Math.min(lane.queue.length, this.#ports.prng.between(0, lane.queue.length));
      lane.stuck = Math.min(lane.stuck, lane.queue.length);
      this.#put(connection, lane.from, 'end');
    }
  }

  #put(connection: Connection<Payload>, from: ServerId, payload: Payload | 'end'): void {
    const lane = connection.laneFrom(from);
    lane.queue.push(payload);
    this.#plan(connection, lane);
  }

  #plan(connection: Connection<Payload>, lane: Lane<Payload>): void {
    const { timeline } = this.#ports;
    lane.arrivesAtMs = Math.max(lane.arrivesAtMs, timeline.nowMs + this.delayMs());
    timeline.at(lane.arrivesAtMs, () => {
      this.#arrive(connection, lane);
    });
  }

  #arrive(connection: Connection<Payload>, lane: Lane<Payload>): void {
    if (lane.stuck > 0 || this.isCutOff(lane.from, lane.to)) {
      // Delivered once the direction is open again; there is one arrival event for each queued message.
      if (lane.stuck < lane.queue.length) lane.stuck += 1;
      return;
    }
    const payload = lane.queue.shift();
    const endpoint = connection.endpoints.get(lane.to);
    if (payload === undefined || endpoint === undefined) return;
    if (payload !== 'end') {
      endpoint.onMessage(connection, payload);
      return;
    }
    connection.endpoints.delete(lane.to);
    lane.queue.length = 0;
    endpoint.onClosed(connection);
    this.#forgetIfOver(connection);
  }

  #forgetIfOver(connection: Connection<Payload>): void {
    if (connection.endpoints.size === 0) this.#connections.delete(connection);
  }
}
