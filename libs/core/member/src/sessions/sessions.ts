import type { SessionId } from '@corral/primitives';
import type { Session } from '@corral/znode';
import type { Connection } from '../connections/connection.js';
import type { PendingRequest } from '../requests/pending-request.js';

/** Sessions of a member's clients. The leader manages them itself, a follower asks the leader. */
export interface Sessions {
  /** Creates a session for the connection. `pending` is answered once it is committed. */
  create(connection: Connection, timeoutMs: number, pending: PendingRequest): void;
  /**
   * Attaches an existing session to a new connection. Returns false when it has expired or the password is wrong, `later` when the leader is
   * asked first and `pending` completes after its answer, and `elsewhere` when only members with a quorum know the session.
   */
  reattach(connection: Connection, claim: SessionClaim, pending: PendingRequest): boolean | 'later' | 'elsewhere';
  /** Takes over a connection with its session from the service before. Returns false if the session has ended. */
  adopt(connection: Connection): boolean;
  /** Notes a heartbeat: every request counts as one. */
  touch(session: Session, nowMs: number): void;
  /** Closes a session, at its client's request or because it has expired. */
  close(session: Session, pending: PendingRequest): void;
  /** Closes any session of the ensemble for an administrator. Returns false if there is none with this id, or the member cannot close it. */
  end(id: SessionId): boolean;
  /** Those whose closing transaction is not applied. The leader may have gone before it made one, so the next service ends them again. */
  readonly ending: Iterable<SessionId>;
  /** The session's connection to this member. */
  connectionOf(id: SessionId): Connection | undefined;
  /** The session's closing transaction is applied. Its connection is closed too, unless it is `answered`, which still gets its answer. */
  closed(id: SessionId, answered: Connection | undefined): void;
  /** The connection is closed. Its session stays until it expires or its client reconnects. */
  release(connection: Connection): void;
}

/** The session in a reconnecting client's connect request. */
export interface SessionClaim {
  readonly id: SessionId;
  readonly password: Uint8Array;
  readonly timeoutMs: number;
}

/** Maps each session to its connection to this member. */
export class SessionConnections {
  readonly #bySession = new Map<SessionId, Connection>();
  readonly #closeConnection: (connection: Connection) => void;

  constructor(closeConnection: (connection: Connection) => void) {
    this.#closeConnection = closeConnection;
  }

  get(id: SessionId): Connection | undefined {
    return this.#bySession.get(id);
  }

  /** Attaches the session to a connection, and closes its previous one. */
  attach(connection: Connection, session: Session): void {
    this.close(session.id);
    connection.session = session;
    this.#bySession.set(session.id, connection);
  }

  /** Closes the session's connection. */
  close(id: SessionId): void {
    const connection = this.#bySession.get(id);
    if (connection !== undefined) this.#closeConnection(connection);
  }

  /** The session is closed: closes its connection too, unless it is `answered`. */
  closed(id: SessionId, answered: Connection | undefined): void {
    if (this.#bySession.get(id) === answered) this.#bySession.delete(id);
    else this.close(id);
  }

  release(connection: Connection): void {
    const { session } = connection;
    if (session !== undefined && this.#bySession.get(session.id) === connection) this.#bySession.delete(session.id);
  }
}
