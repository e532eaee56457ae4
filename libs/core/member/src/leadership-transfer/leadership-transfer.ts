import type { ClientConnections } from '../connections/client-connections.js';
import type { Connection, Frame } from '../connections/connection.js';
import type { Service } from '../replication/service.js';

/**
 * Whether this member may keep its clients from one leader to the next.
 *
 * The old leader has committed everything, so the requests without an answer were not carried out. They may be sent to the next leader only if
 * there was none in between: a client could have moved then, and sent later requests through another member. Each leader has its own epoch, so the next epoch
 * shows that there was none.
 */
export class LeadershipTransfer {
  readonly #durationMsMax: number;
  #fromEpoch = 0;
  #endsAtMs: number | undefined;

  /** After `durationMsMax` clients are better off with another member. */
  constructor(durationMsMax: number) {
    this.#durationMsMax = durationMsMax;
  }

  begin(epoch: number, nowMs: number): void {
    this.#fromEpoch = epoch;
    this.#endsAtMs = nowMs + this.#durationMsMax;
  }

  get isUnderWay(): boolean {
    return this.#endsAtMs !== undefined;
  }

  /** Whether the leader of this epoch is the next one. */
  leadsTo(epoch: number | null): boolean {
    return this.isUnderWay && epoch === this.#fromEpoch + 1;
  }

  hasTimedOut(nowMs: number): boolean {
    return this.#endsAtMs !== undefined && nowMs > this.#endsAtMs;
  }

  end(): void {
    this.#endsAtMs = undefined;
  }
}

/**
 * Has `next` serve the clients of `last`, under the next leader: it adopts their sessions, then handles the requests that the last leader has not carried out.
 * A connection with any other request in flight is closed, because the outcome of that one is unknown.
 */
export function moveClients(clients: ClientConnections, last: Service, next: Service): void {
  const unanswered = framesOf(last);
  const moved: [Connection, readonly Frame[]][] = [];
  for (const connection of [...clients.connections]) {
    if (connection.closed) continue;
    const frames = unanswered.get(connection) ?? [];
    const isKnown = connection.takeBack(frames.length) && !last.requests.reads.isBusyWith(connection);
    if (isKnown && (connection.session === undefined || next.sessions.adopt(connection))) {
      clients.serveBy(connection, next);
      moved.push([connection, [...frames, ...connection.heldFrames.splice(0)]]);
    } else clients.close(connection);
  }
  next.adopted(last.takeTouches());
  for (const [connection, frames] of moved) next.requests.resume(connection, frames);
}

function framesOf(service: Service): Map<Connection, Frame[]> {
  const frames = new Map<Connection, Frame[]>();
  for (const { connection, frame } of service.unanswered()) {
    if (connection === undefined || frame === undefined) continue;
    const earlier = frames.get(connection);
    if (earlier === undefined) frames.set(connection, [frame]);
    else earlier.push(frame);
  }
  return frames;
}
