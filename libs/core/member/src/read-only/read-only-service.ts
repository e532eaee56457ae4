import { formatSessionId, type Logger, type SessionId } from '@corral/primitives';
import type { SessionTouch } from '@corral/zab';
import { type Session, SessionTracker, type Tree } from '@corral/znode';
import type { Connection } from '../connections/connection.js';
import type { Clock, SessionPasswords } from '../ports.js';
import type { Service, ServiceInputs } from '../replication/service.js';
import { ClientRequests } from '../requests/client-requests.js';
import type { PendingRequest, PendingRequests } from '../requests/pending-request.js';
import type { SessionIds } from '../sessions/session-ids.js';
import { type SessionClaim, SessionConnections, type Sessions } from '../sessions/sessions.js';
import type { MemberStatistics } from '../status/statistics.js';

/**
 * Serves reads without a quorum, if the operator allows it and the client accepts a read-only member. The data may be stale.
 * Their sessions are this member's alone, and end with this service.
 */
export class ReadOnlyService implements Service {
  readonly requests: ClientRequests;
  readonly sessions: LocalSessions;
  readonly pendingRequests: PendingRequests;
  readonly tracker: SessionTracker;
  readonly pendingSyncs = 0;

  constructor(inputs: ServiceInputs) {
    const { closeConnection, options, ports, statistics, tree, watchEvents } = inputs;
    this.tracker = new SessionTracker(ports.clock.monotonicMs());
    const complete = (pending: PendingRequest): void => {
      this.requests.complete(pending, undefined);
    };
    this.pendingRequests = { size: 0, sizeBytes: 0, answerInOrder: complete };
    this.sessions = new LocalSessions({
      ...ports,
      tree,
      tracker: this.tracker,
      statistics,
      complete,
      closeConnection,
    });
    this.requests = new ClientRequests({
      options,
      ports,
      tree,
      sessions: this.sessions,
      pendingRequests: this.pendingRequests,
      decider: undefined,
      forwarder: undefined,
      statistics,
      watchEvents,
      member: { failure: undefined, hasQuorum: false, closeConnection },
    });
  }

  /** Transactions that were committed before the quorum was lost may still be applied. The tree sends their watch events. */
  applied(): void {}

  answer(): void {}

  deliver(): void {}

  readonly canKeepClients = false;

  hold(): void {}

  unanswered(): PendingRequest[] {
    return [];
  }

  adopted(): void {}

  takeTouches(): SessionTouch[] {
    return [];
  }

  tick(nowMs: number): void {
    this.sessions.expire(nowMs);
  }
}

interface LocalSessionsInputs {
  readonly tree: Pick<Tree<Connection>, 'sessions'>;
  readonly tracker: SessionTracker;
  readonly clock: Clock;
  readonly passwords: SessionPasswords;
  readonly sessionIds: SessionIds;
  readonly statistics: MemberStatistics;
  readonly logger: Logger;
  /** Answers a request that waits for nothing. */
  readonly complete: (pending: PendingRequest) => void;
  readonly closeConnection: (connection: Connection) => void;
}

/** Sessions of a read-only member. No other member knows them, no transaction creates them, and they own no ephemerals. */
class LocalSessions implements Sessions {
  readonly ending = [];
  readonly #in: LocalSessionsInputs;
  readonly #connections: SessionConnections;
  /** The sessions of the ensemble. The tree does not change while this member has no quorum. */
  readonly #ofEnsemble: ReadonlySet<SessionId>;

  constructor(inputs: LocalSessionsInputs) {
    this.#in = inputs;
    this.#ofEnsemble = new Set(Array.from(inputs.tree.sessions(), ([id]) => id));
    this.#connections = new SessionConnections(inputs.closeConnection);
  }

  create(connection: Connection, timeoutMs: number, pending: PendingRequest): void {
    const { clock, complete, sessionIds, tracker } = this.#in;
    const id = sessionIds.take((taken) => tracker.get(taken) !== undefined || this.#ofEnsemble.has(taken));
    this.#connections.attach(connection, tracker.add(id, timeoutMs, clock.monotonicMs()));
    complete(pending);
  }

  /**
   * A session of the ensemble may be alive among the others: a member without a leader can neither tell nor renew it. One that neither they nor this
   * member knew is over, as ZooKeeper has it.
   */
  reattach(connection: Connection, { id, password, timeoutMs }: SessionClaim): boolean | 'elsewhere' {
    const { clock, passwords, tracker } = this.#in;
    if (this.#ofEnsemble.has(id)) return 'elsewhere';
    const session = tracker.get(id);
    if (session === undefined || session.closing || !passwords.matches(id, password)) return false;
    tracker.touch(session, timeoutMs, clock.monotonicMs());
    this.#connections.attach(connection, session);
    return true;
  }

  /** These sessions begin and end with this service. */
  adopt(): boolean {
    return false;
  }

  touch(session: Session, nowMs: number): void {
    this.#in.tracker.touch(session, session.timeoutMs, nowMs);
  }

  close(session: Session, pending: PendingRequest): void {
    const { connection } = pending;
    session.closing = true;
    this.closed(session.id, connection);
    // After its answer the connection has nothing to wait for.
    if (connection !== undefined) connection.ended = true;
    this.#in.complete(pending);
  }

  /** Sessions of the ensemble take a quorum, and local ones are in no list. */
  end(): boolean {
    return false;
  }

  connectionOf(id: SessionId): Connection | undefined {
    return this.#connections.get(id);
  }

  /** Ends the sessions whose time is up. */
  expire(nowMs: number): void {
    const { logger, statistics, tracker } = this.#in;
    for (const { id, timeoutMs } of tracker.expire(nowMs)) {
      statistics.sessionsExpired += 1;
      logger('info', 'expired read-only session', { session: formatSessionId(id), timeoutMs });
      this.closed(id, undefined);
    }
  }

  closed(id: SessionId, spared: Connection | undefined): void {
    this.#in.tracker.remove(id);
    this.#connections.closed(id, spared);
  }

  release(connection: Connection): void {
    this.#connections.release(connection);
  }
}
