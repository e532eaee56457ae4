/**
 * The ephemeral znodes of a client must disappear when the client dies, but not when it merely moves to another member. So they belong to a
 * session, which outlives its connections. Creating and closing a session are transactions, and all members therefore agree on which
 * sessions exist. Heartbeats are not logged: only the leader times the sessions, and a new leader gives each its whole timeout again. A
 * session can thus expire late, but never before the leader has heard nothing of it for its timeout.
 *
 * `libs/core/znode/src/sessions.ts` keeps the deadlines, and `../follower/follower-sessions.ts` reports the heartbeats of a follower's clients.
 * `sessions.ts` ties a session to its connection, and `passwords/` lets only its own client resume it. The client's side is in
 * `libs/core/client/src/session/`.
 */

import { OpCode } from '@corral/model';
import { formatSessionId, type Logger, type SessionId } from '@corral/primitives';
import type { SessionTouch } from '@corral/zab';
import type { Session, SessionTracker, Tree } from '@corral/znode';
import type { Connection } from '../connections/connection.js';
import type { Clock, SessionPasswords } from '../ports.js';
import { internalRequest, type PendingRequest } from '../requests/pending-request.js';
import type { WriteDecider } from '../requests/write-decider.js';
import type { MemberStatistics } from '../status/statistics.js';
import type { SessionIds } from './session-ids.js';
import { type SessionClaim, SessionConnections, type Sessions } from './sessions.js';

export interface GlobalSessionsInputs {
  readonly tree: Tree<Connection>;
  readonly decider: WriteDecider;
  readonly tracker: SessionTracker;
  readonly statistics: MemberStatistics;
  readonly clock: Clock;
  readonly passwords: SessionPasswords;
  readonly sessionIds: SessionIds;
  readonly logger: Logger;
  readonly closeConnection: (connection: Connection) => void;
  /** Whether another leader follows on one that can propose nothing more. */
  readonly hasSuccessor?: boolean;
  /** A connection to this member has taken over the session. */
  readonly attached?: (id: SessionId) => void;
}

/** Creates, expires and closes all sessions of the ensemble: on a standalone member and on the leader. */
export class GlobalSessions implements Sessions {
  readonly ending = new Set<SessionId>();
  readonly #in: GlobalSessionsInputs;
  readonly #connections: SessionConnections;
  #touched: Set<Session> | undefined;

  /** Every session of the tree gets its whole timeout again: its client may have had no member to connect to. */
  constructor(inputs: GlobalSessionsInputs) {
    this.#in = inputs;
    const { clock, tracker, tree } = inputs;
    const nowMs = clock.monotonicMs();
    for (const [id, timeoutMs] of tree.sessions()) tracker.add(id, timeoutMs, nowMs);
    this.#connections = new SessionConnections(inputs.closeConnection);
  }

  create(connection: Connection, timeoutMs: number, pending: PendingRequest): void {
    const { sessionIds, tracker } = this.#in;
    const id = sessionIds.take((taken) => tracker.get(taken) !== undefined);
    this.#attach(connection, this.open(id, timeoutMs, pending));
  }

  /** Creates a session under an id that a follower may have given out. */
  open(id: SessionId, timeoutMs: number, pending: PendingRequest): Session {
    const { clock, decider, tracker } = this.#in;
    const session = tracker.add(id, timeoutMs, clock.monotonicMs());
    decider.proposals.propose(pending, id, clock.wallClockMs(), { type: OpCode.createSession, timeoutMs });
    return session;
  }

  reattach(connection: Connection, { id, password, timeoutMs }: SessionClaim): boolean {
    const { clock, passwords, tracker } = this.#in;
    const session = tracker.get(id);
    if (session === undefined || session.closing || !passwords.matches(id, password)) return false;
    tracker.touch(session, timeoutMs, clock.monotonicMs());
    this.#attach(connection, session);
    return true;
  }

  #attach(connection: Connection, session: Session): void {
    this.#connections.attach(connection, session);
    this.#in.attached?.(session.id);
  }

  adopt(connection: Connection): boolean {
    const { clock, tracker } = this.#in;
    const session = tracker.get(connection.sessionId);
    if (session === undefined || session.closing) return false;
    // The tree has the timeout of the session's first connection. A later one may have been granted another.
    tracker.touch(session, connection.session?.timeoutMs ?? session.timeoutMs, clock.monotonicMs());
    this.#attach(connection, session);
    return true;
  }

  /** Closes the session's connection to this member: its client has moved to another one. */
  moved(id: SessionId): void {
    this.#connections.close(id);
  }

  touch(session: Session, nowMs: number): void {
    this.#in.tracker.touch(session, session.timeoutMs, nowMs);
    this.#touched?.add(session);
  }

  /** This member no longer leads: from now on it reports heartbeats to the next leader. */
  reportTouches(): void {
    this.#touched = new Set();
  }

  /** The sessions with a heartbeat since the last call. */
  takeTouches(): SessionTouch[] {
    const nowMs = this.#in.clock.monotonicMs();
    const touches = Array.from(this.#touched ?? [], ({ expiresAtMs, id }) => {
      return { sessionId: id, timeoutMs: Math.max(1, Math.ceil(expiresAtMs - nowMs)) };
    });
    this.#touched?.clear();
    return touches;
  }

  close(session: Session, pending: PendingRequest): void {
    session.closing = true;
    this.closeById(session.id, pending);
  }

  end(id: SessionId): boolean {
    const { clock, decider, hasSuccessor = false, tracker } = this.#in;
    const { canPropose } = decider.proposals;
    const session = tracker.get(id);
    if (session === undefined || session.closing || !(canPropose || hasSuccessor)) return false;
    this.ending.add(id);
    if (canPropose) this.close(session, internalRequest(OpCode.closeSession, clock.monotonicMs(), 'administrator'));
    return true;
  }

  connectionOf(id: SessionId): Connection | undefined {
    return this.#connections.get(id);
  }

  /** Closes a session even if it is unknown here. */
  closeById(id: SessionId, pending: PendingRequest): void {
    const { clock, decider, tree } = this.#in;
    decider.closeSession(id, tree.owned, pending, clock.wallClockMs());
  }

  /** Expires sessions. When the epoch has no zxid left, the next leader expires them. */
  expire(nowMs: number): void {
    const { decider, tracker } = this.#in;
    for (const session of tracker.expire(nowMs)) {
      if (!decider.proposals.canPropose) {
        session.closing = false;
        tracker.touch(session, session.timeoutMs, nowMs);
        continue;
      }
      this.#in.statistics.sessionsExpired += 1;
      const fields = { session: formatSessionId(session.id), timeoutMs: session.timeoutMs };
      this.#in.logger('info', 'expired session', fields);
      this.close(session, internalRequest(OpCode.closeSession, nowMs, 'sessionExpired'));
    }
  }

  closed(id: SessionId, answered: Connection | undefined): void {
    this.ending.delete(id);
    this.#in.tracker.remove(id);
    this.#connections.closed(id, answered);
  }

  /** These proposals did not become durable: sessions that they were to close stay open. */
  reopen(lost: readonly PendingRequest[]): void {
    for (const { transaction, type } of lost) {
      const session = transaction === undefined ? undefined : this.#in.tracker.get(transaction.header.sessionId);
      if (type === OpCode.closeSession && session !== undefined) session.closing = false;
    }
  }

  release(connection: Connection): void {
    this.#connections.release(connection);
  }
}
