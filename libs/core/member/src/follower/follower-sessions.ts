import { ErrorCode, OpCode } from '@corral/model';
import type { SessionId } from '@corral/primitives';
import type { QuorumMessage, SessionTouch } from '@corral/zab';
import type { Session, SessionTracker } from '@corral/znode';
import type { Connection } from '../connections/connection.js';
import type { Clock, SessionPasswords } from '../ports.js';
import { internalRequest, type PendingRequest, type WriteForwarder } from '../requests/pending-request.js';
import type { SessionIds } from '../sessions/session-ids.js';
import { type SessionClaim, SessionConnections, type Sessions } from '../sessions/sessions.js';

export interface FollowerSessionsInputs {
  /** All sessions of the ensemble, from applied transactions. Only the leader expires them. */
  readonly tracker: SessionTracker;
  readonly clock: Clock;
  readonly passwords: SessionPasswords;
  readonly sessionIds: SessionIds;
  readonly forwarder: WriteForwarder;
  readonly sendToLeader: (message: QuorumMessage) => void;
  /** Whether the leader is told how much of its timeout a session has left. Apache's would shorten the life of a session that has moved. */
  readonly reportsAge: () => boolean;
  readonly complete: (pending: PendingRequest) => void;
  readonly closeConnection: (connection: Connection) => void;
}

/** A reconnected client that waits until the leader has validated its session. */
interface Revalidation {
  readonly connection: Connection;
  readonly claim: SessionClaim;
  readonly pending: PendingRequest;
}

const NO_BYTES = Buffer.alloc(0);

/** The sessions of a follower's clients. The leader creates, expires and closes them; the follower reports heartbeats with each ping. */
export class FollowerSessions implements Sessions {
  readonly ending = new Set<SessionId>();
  readonly #in: FollowerSessionsInputs;
  readonly #connections: SessionConnections;
  #touched = new Map<SessionId, Session>();
  /** The leader must hear of `#touched` by then: clients ping after a third of their timeout, and the report needs time to travel. */
  reportDueAtMs = Infinity;
  readonly #revalidations = new Map<SessionId, Revalidation[]>();

  constructor(inputs: FollowerSessionsInputs) {
    this.#in = inputs;
    this.#connections = new SessionConnections(inputs.closeConnection);
  }

  create(connection: Connection, timeoutMs: number, pending: PendingRequest): void {
    const { sessionIds, tracker } = this.#in;
    const id = sessionIds.take((taken) => tracker.get(taken) !== undefined);
    this.#connections.attach(connection, { id, timeoutMs, expiresAtMs: 0, closing: false });
    const request = Buffer.alloc(4);
    request.writeInt32BE(timeoutMs);
    this.#in.forwarder.forward(pending, id, connection, request);
  }

  reattach(connection: Connection, claim: SessionClaim, pending: PendingRequest): boolean | 'later' {
    if (!this.#in.passwords.matches(claim.id, claim.password)) return false;
    const revalidation = { connection, claim, pending };
    const others = this.#revalidations.get(claim.id);
    if (others === undefined) this.#revalidations.set(claim.id, [revalidation]);
    else others.push(revalidation);
    this.#in.sendToLeader({ kind: 'revalidate', sessionId: claim.id, timeoutMs: claim.timeoutMs });
    return 'later';
  }

  /** The leader has answered whether the session exists. */
  revalidated(id: SessionId, isValid: boolean): void {
    const waiting = this.#revalidations.get(id);
    const first = waiting?.shift();
    if (waiting === undefined || first === undefined) return;
    if (waiting.length === 0) this.#revalidations.delete(id);
    const { connection, claim, pending } = first;
    if (connection.closed) return;
    if (isValid) {
      const session = { id, timeoutMs: claim.timeoutMs, expiresAtMs: 0, closing: false };
      this.#connections.attach(connection, session);
      this.touch(session, this.#in.clock.monotonicMs());
      this.#in.complete(pending);
    } else {
      this.#in.complete({ ...pending, refusal: ErrorCode.sessionExpired });
    }
  }

  adopt(connection: Connection): boolean {
    const last = connection.session;
    if (last === undefined || this.#in.tracker.get(last.id) === undefined) return false;
    // The tracker has the timeout of the session's first connection. A later one may have been granted another.
    const session = { id: last.id, timeoutMs: last.timeoutMs, expiresAtMs: 0, closing: false };
    this.#connections.attach(connection, session);
    this.touch(session, this.#in.clock.monotonicMs());
    return true;
  }

  /** Closes the session's connection: its client has moved to another member. */
  moved(id: SessionId): void {
    this.#connections.close(id);
  }

  /** The connect requests that wait for the leader. */
  *unanswered(): Iterable<PendingRequest> {
    for (const waiting of this.#revalidations.values()) for (const { pending } of waiting) yield pending;
  }

  touch(session: Session, nowMs: number): void {
    session.expiresAtMs = nowMs + session.timeoutMs;
    this.#touched.set(session.id, session);
    this.reportDueAtMs = Math.min(this.reportDueAtMs, nowMs + session.timeoutMs / 4);
  }

  /** The service before has noted this heartbeat, and not reported it. */
  reported({ sessionId, timeoutMs }: SessionTouch): void {
    const { clock, tracker } = this.#in;
    if (this.#touched.has(sessionId)) return;
    const session = { id: sessionId, timeoutMs: tracker.get(sessionId)?.timeoutMs ?? timeoutMs, closing: false };
    this.#touched.set(sessionId, { ...session, expiresAtMs: clock.monotonicMs() + timeoutMs });
  }

  /** The sessions with a heartbeat since the last call. */
  takeTouches(): SessionTouch[] {
    const { clock, reportsAge } = this.#in;
    // Otherwise the session of a dead client would live longer, by the time until this report.
    const nowMs = reportsAge() ? clock.monotonicMs() : undefined;
    const touches = Array.from(this.#touched.values(), ({ expiresAtMs, id, timeoutMs }) => ({
      sessionId: id,
      timeoutMs: nowMs === undefined ? timeoutMs : Math.max(1, Math.ceil(expiresAtMs - nowMs)),
    }));
    this.#touched = new Map();
    this.reportDueAtMs = Infinity;
    return touches;
  }

  close(session: Session, pending: PendingRequest): void {
    session.closing = true;
    if (pending.connection !== undefined) this.#in.forwarder.forward(pending, session.id, pending.connection, NO_BYTES);
  }

  end(id: SessionId): boolean {
    const { clock, forwarder, tracker } = this.#in;
    if (tracker.get(id) === undefined) return false;
    this.ending.add(id);
    const pending = internalRequest(OpCode.closeSession, clock.monotonicMs(), 'administrator');
    forwarder.forward(pending, id, { identities: [] }, NO_BYTES);
    return true;
  }

  connectionOf(id: SessionId): Connection | undefined {
    return this.#connections.get(id);
  }

  /** The ensemble has created a session, on any member. */
  opened(id: SessionId, timeoutMs: number): void {
    this.#in.tracker.add(id, timeoutMs, this.#in.clock.monotonicMs());
  }

  closed(id: SessionId, answered: Connection | undefined): void {
    this.ending.delete(id);
    this.#in.tracker.remove(id);
    this.#connections.closed(id, answered);
  }

  release(connection: Connection): void {
    this.#connections.release(connection);
  }
}
